package fileformat

// The formats that other packages have code for.
var (
	Gzip = &Format{Name: "gzip", Class: Compression, Endings: []string{".gz"}, begins: magic("\x1f\x8b")}
	Zstd = &Format{Name: "zstd", Class: Compression, Endings: []string{".zst"}, begins: magic("\x28\xb5\x2f\xfd")}

	SoR   = &Format{Name: "sor", Class: Text, Endings: []string{".sor"}}
	CSV   = &Format{Name: "csv", Class: Text, Endings: []string{".csv"}}
	TSV   = &Format{Name: "tsv", Class: Text, Endings: []string{".tsv", ".tab"}}
	JSON  = &Format{Name: "json", Class: Text, Endings: []string{".json"}}
	JSONL = &Format{Name: "jsonl", Class: Text, Endings: []string{".jsonl", ".ndjson"}}

	Parquet = &Format{Name: "parquet", Class: Columnar, Endings: []string{".parquet", ".pq"}, begins: magic("PAR1")}
	Arrow   = &Format{Name: "arrow", Class: Columnar, Endings: []string{".arrow", ".feather", ".arrows"}, begins: magic("ARROW1")}
)

// table has every format. Those that wrap others come first, as their endings come last.
var table = []*Format{
	Gzip, Zstd, SoR, CSV, TSV, JSON, JSONL, Parquet, Arrow,

	{Name: "markdown", Class: Report, Endings: []string{".md"}},
	{Name: "html", Class: Report, Endings: []string{".html"}},
	{Name: "insert", Class: Report, Endings: []string{".sql"}},
}
