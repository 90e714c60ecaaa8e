package fileformat

import (
	"bytes"

	"github.com/eau2db/eau2/internal/match"
)

// The formats that other packages have code for.
var (
	Gzip  = &Format{Name: "gzip", Class: Compression, Endings: []string{".gz"}, begins: magic("\x1f\x8b")}
	Zstd  = &Format{Name: "zstd", Class: Compression, Endings: []string{".zst"}, begins: magic("\x28\xb5\x2f\xfd")}
	Bzip2 = &Format{Name: "bzip2", Class: Compression, Endings: []string{".bz2"}, begins: isBzip2}

	Zip = &Format{Name: "zip", Class: Archive, Endings: []string{".zip"}, begins: magic("PK\x03\x04", "PK\x05\x06"),
		What: "a ZIP archive", Advice: "unpack it, or give it the ending .zip"}
	Tar = &Format{Name: "tar", Class: Archive, Endings: []string{".tar", ".tgz", ".tbz2"}, begins: at(257, "ustar\x00", "ustar  \x00"),
		What: "a tar archive", Advice: "unpack it, or give it the ending .tar"}

	SoR   = &Format{Name: "sor", Class: Text, Endings: []string{".sor"}}
	CSV   = &Format{Name: "csv", Class: Text, Endings: []string{".csv"}}
	TSV   = &Format{Name: "tsv", Class: Text, Endings: []string{".tsv", ".tab"}}
	JSON  = &Format{Name: "json", Class: Text, Endings: []string{".json"}}
	JSONL = &Format{Name: "jsonl", Class: Text, Endings: []string{".jsonl", ".ndjson"}}

	Parquet = &Format{Name: "parquet", Class: Columnar, Endings: []string{".parquet", ".pq"},
		begins: withControl(magic("PAR1"))}
	Arrow = &Format{Name: "arrow", Class: Columnar, Endings: []string{".arrow", ".feather", ".arrows"},
		begins: withControl(magic("ARROW1"))}

	HTML = &Format{Name: "html", Class: Report, Endings: []string{".html"}, begins: isHTML,
		What: "an HTML page", Advice: "if it was downloaded, look on it for a link to the file itself"}
	XML = unsupported("xml", "an XML file", "convert it to CSV or JSON, as pandas.read_xml and to_csv do", isXML, ".xml")
	XLS = unsupported("xls", "an old Excel file", saveAsXLSX, magic("\xd0\xcf\x11\xe0"), ".xls")

	// These are ZIP archives, and their members tell them apart.
	Excel = &Format{Name: "xlsx", Class: Workbook, Endings: []string{".xlsx", ".xlsm"}}
	XLSB  = unsupported("xlsb", "a binary Excel workbook", saveAsXLSX, nil, ".xlsb")
	ODS   = unsupported("ods", "an OpenDocument file", saveAsXLSX, nil, ".ods")
)

// table has every format. Those that wrap others come first, as their extensions come last.
var table = []*Format{
	Gzip, Zstd, Bzip2, Zip, Tar, SoR, CSV, TSV, JSON, JSONL, Parquet, Arrow, Excel,

	HTML,
	{Name: "markdown", Class: Report, Endings: []string{".md"}},
	{Name: "insert", Class: Report, Endings: []string{".sql"}},

	XLS, XLSB, ODS,
	unsupported("avro", "an Avro file", "fastavro FILE > FILE.jsonl converts it to JSON", isAvro, ".avro"),
	unsupported("orc", "an ORC file", "convert it to Parquet, as pyarrow.orc.read_table and pyarrow.parquet.write_table do", isORC, ".orc"),
	unsupported("duckdb", "a DuckDB database", `duckdb FILE "COPY t TO 't.parquet'" writes its table t as Parquet`, binary(at(8, "DUCK")), ".duckdb", ".ddb"),
	sqlite,
	unsupported("access", "an Access database", export, at(4, "Standard Jet DB\x00", "Standard ACE DB\x00"), ".mdb", ".accdb"),
	unsupported("pgdump", "a dump of PostgreSQL", "restore it, and write a table with COPY … (FORMAT csv, HEADER)", binary(magic("PGDMP"))),
	unsupported("feather1", "a Feather file of version 1", "write it again with a newer program, or as Parquet", binary(magic("FEA1"))),
	unsupported("hdf5", "an HDF5 file", export, magic("\x89HDF\r\n"), ".h5", ".hdf5"),
	unsupported("numpy", "a NumPy array", export, magic("\x93NUMPY"), ".npy"),
	unsupported("pickle", "a pickle of Python", export, binary(magic("\x80\x04\x95", "\x80\x05\x95")), ".pkl"),
	unsupported("r", "a data file of R", export, magic("X\n\x00\x00\x00", "RDX2\nX\n", "RDX3\nX\n"), ".rds", ".rdata"),
	unsupported("stata", "a Stata file", export, magic("<stata_dta>"), ".dta"),
	unsupported("spss", "an SPSS file", export, magic("$FL2@(#)", "$FL3@(#)"), ".sav"),
	unsupported("sas", "a SAS file", export, at(12, "\xc2\xea\x81\x60\xb3\x14\x11\xcf"), ".sas7bdat"),
	unsupported("pdf", "a PDF document", "look for the data as CSV", magic("%PDF-"), ".pdf"),
	unsupported("xz", "a file compressed with xz", "xz -dc FILE unpacks it to standard output", magic("\xfd7zXZ"), ".xz"),
	unsupported("lz4", "a file compressed with LZ4", "lz4 -dc FILE unpacks it to standard output", magic("\x04\x22\x4d\x18"), ".lz4"),
	unsupported("7z", "a 7z archive", "7z x FILE unpacks it", magic("7z\xbc\xaf\x27\x1c"), ".7z"),
	unsupported("rar", "a RAR archive", "unrar x FILE unpacks it", magic("Rar!\x1a\x07"), ".rar"),
	XML, // must follow Stata, which has tags, too
}

const (
	saveAsXLSX = "save it as .xlsx in Excel or LibreOffice"
	export     = "export the table as Parquet or CSV with the program that wrote it"
)

func unsupported(name, what, advice string, begins func([]byte) bool, endings ...string) *Format {
	return &Format{Name: name, Class: Unsupported, Endings: endings, What: what, Advice: advice, begins: begins}
}

// sqlite has many tables, which only ATTACH reads.
var sqlite = unsupported("sqlite", "an SQLite database", "after ATTACH 'FILE' AS db, its tables are db.name", magic("SQLite format 3"), ".sqlite", ".sqlite3")

func isBzip2(start []byte) bool {
	return len(start) > 3 && string(start[:3]) == "BZh" && start[3] >= '1' && start[3] <= '9'
}

// isAvro is false for a Hive text file, in which \x01 ends a field.
func isAvro(start []byte) bool {
	return bytes.HasPrefix(start, []byte("Obj\x01")) && len(start) > 4 && start[4] < ' '
}

// isORC is false for a CSV whose first column is ORCID. A file without rows may have no zero byte,
// but it ends with the letters again.
func isORC(start []byte) bool {
	return bytes.HasPrefix(start, []byte("ORC")) && (bytes.IndexByte(start, 0) >= 0 || bytes.Contains(start, []byte("\x03ORC")))
}

func isHTML(start []byte) bool {
	const doctype = "<!doctype html"
	tag := bytes.TrimSpace(start)
	tag = bytes.ToLower(tag[:min(len(tag), len(doctype))])
	return string(tag) == doctype || bytes.HasPrefix(tag, []byte("<html")) && isXML(start)
}

// isXML is false for SoR, whose fields look like tags: only a declaration, a comment, an attribute
// or text in an element tells.
func isXML(start []byte) bool {
	start = bytes.TrimSpace(start)
	return bytes.HasPrefix(start, []byte("<")) && xmlStart().Match(start[:min(len(start), 4<<10)])
}

const xmlName = `[A-Za-z_][\w:.-]*`

var xmlStart = match.Regexp(`^(</?` + xmlName + `\s?/?>\s*)*<(\?xml\s|!--\s|!DOCTYPE\s|!\[CDATA\[|` +
	xmlName + `\s+` + xmlName + `\s*=\s*["']|` + xmlName + `>\s*[^<\s][^<]*</)`)
