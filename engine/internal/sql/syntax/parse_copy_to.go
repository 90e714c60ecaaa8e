package syntax

import (
	"cmp"
	"errors"
	"math"
	"strings"

	"github.com/eau2db/eau2/engine/internal/files/format"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/internal/files/destination"
	address "github.com/eau2db/eau2/internal/files/objstore"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/system/machine"
)

// CopyFiles says which files a COPY makes.
type CopyFiles struct {
	// IsDirectory says that the path is that of a directory for the files.
	IsDirectory bool
	Existing    ExistingFiles
	// Pattern is the name of a file in that directory, with {i} or {uuid}, and with its extension.
	Pattern      string
	RowsPerFile  int64 // 0 is no limit
	KeepsColumns bool  // the files also have the columns of PARTITION_BY
	SkipsEmpty   bool  // no file is written if there are no rows
	ReturnsFiles bool  // the result has the number of rows and the names of the files
}

// ExistingFiles says what a COPY does with the files that its directory has.
type ExistingFiles uint8

// The ways to treat existing files.
const (
	RefuseExisting ExistingFiles = iota
	KeepExisting                 // new files replace only those with their names
	RemoveExisting
)

// copyTarget collects the options of a COPY … TO, some of which depend on others.
type copyTarget struct {
	*Copy
	given         map[string]option
	existing      string // the option that has set Existing
	extension     string
	groupsPerFile int64
}

// tableQuery returns SELECT * FROM the table or file that the tokens from lo up to hi name.
func (p *parser) tableQuery(lo, hi int) (*Query, error) {
	body, err := parseTokens(p.Tokens, lo, hi, func(p *queryParser) *ast.Query {
		if p.kind(lo) == stringToken {
			return selectAll(p.table())
		}
		name := p.qualified() // unlike FROM, COPY takes a reserved word
		return selectAll(&ast.Source{Span: name.Span, Of: name})
	})
	return &Query{Tokens: p.Tokens, Body: body, Lo: lo, Hi: hi}, err
}

// copyTo reads what follows TO in the COPY of a query.
func (p *parser) copyTo(q *Query) (_ Statement, err error) {
	st, at := &copyTarget{Copy: &Copy{Query: q}, given: map[string]option{}}, p.i
	if p.accept("stdout") {
		st.Path = Ref{Name: destination.Standard, File: true, Pos: p.Pos(at)}
	} else if p.isName(at) && p.kind(at+1) == dotToken {
		st.Path = p.unquotedFile()
	} else if st.Path, err = p.file(copyUsage); err != nil {
		return nil, err
	}
	st.Path.Name = address.Canonical(st.Path.Name)
	name := address.Name(st.Path.Name)
	st.Format, st.Options.Compression = format.OfFile(st.Path.Name), format.CompressionOf(name)
	st.Options.Macros = strings.HasSuffix(strings.ToLower(name), ".xlsm")
	if err := p.copyOptions(copyUsage, func(o option) error { return p.copyOption(st, o) }); err != nil {
		return nil, err
	}
	if st.PartitionBy != nil && st.Path.Name == destination.Standard {
		return nil, p.Errorf(at, "name a new folder", "standard output cannot have the folders of PARTITION_BY")
	}
	if err := p.settleCopyFormat(st, at); err != nil {
		return nil, err
	}
	if err := cmp.Or(st.settleFiles(), st.Format.Check(st.Options)); err != nil {
		return nil, p.Wrap(at, "", err)
	}
	return p.finish(st.Copy, copyUsage)
}

// unquotedFile reads names with dots between them, such as lineitem.csv.
func (p *parser) unquotedFile() Ref {
	file := Ref{Name: p.value(p.i), File: true, Pos: p.Pos(p.i)}
	for p.i++; p.kind(p.i) == dotToken && p.isName(p.i+1); p.i += 2 {
		file.Name += "." + p.value(p.i+1)
	}
	return file
}

// settleCopyFormat chooses the format once all options are known. Errors refer to token at.
func (p *parser) settleCopyFormat(st *copyTarget, at int) error {
	if st.Format == nil && (st.Path.Name == destination.Standard || st.IsDirectory) {
		st.Format = format.OfFile(".csv")
	}
	if st.Format == nil {
		return p.Errorf(at, "the endings are "+format.Endings()+"; (FORMAT csv) writes CSV to any file",
			"%q does not have the ending of a known format", address.Parse(st.Path.Name))
	}
	name, hasTypes := st.Format.Name, st.Format.Open != nil || st.Format == format.XLSX
	endsWithGzip := format.CompressionOf(address.Name(st.Path.Name)) == "gzip"
	array, choosesArray := st.given["array"]
	switch {
	case st.Options.Typing != format.Untyped && !hasTypes:
		return p.Errorf(at, "", "%s has only strings for times and lists: parquet and arrow have types", name)
	case (st.DateFormat != "" || st.TimestampFormat != "") && hasTypes:
		return p.Errorf(at, "", "%s has no format for dates: csv and json have", name)
	case name == "parquet" && st.Options.Compression == "gzip" && endsWithGzip:
		return p.Errorf(at, "", "parquet is not compressed as a whole: leave out .gz, and add (COMPRESSION gzip)")
	case !choosesArray:
		return nil
	case name != "json" && name != "jsonl":
		return p.Errorf(array.at, "", "ARRAY is an option of json, not of %s", name)
	}
	isArray, err := p.flag(array, "")
	st.extension = cmp.Or(st.extension, st.Format.Ending(st.Options))
	st.Format = format.OfFile(".jsonl")
	if isArray {
		st.Format = format.OfFile(".json")
	}
	return err
}

// settleFiles completes CopyFiles once the format is known.
func (st *copyTarget) settleFiles() error {
	appends, pattern := st.existing == "append", "data_{i}"
	if appends {
		pattern = "{uuid}"
	}
	pattern = strings.ReplaceAll(cmp.Or(st.Pattern, pattern), "{uuidv4}", "{uuid}")
	isRandom := strings.Contains(pattern, "{uuid}") || strings.Contains(pattern, "{uuidv7}")
	if !isRandom && !strings.Contains(pattern, "{i}") {
		pattern += "{i}"
	}
	st.Pattern = pattern + cmp.Or(st.extension, st.Format.Ending(st.Options))
	if st.groupsPerFile > 0 {
		st.Options.Parquet.GroupRows = st.Options.Parquet.RowsOfGroup()
		st.RowsPerFile = min(st.groupsPerFile, math.MaxInt32) * int64(st.Options.Parquet.GroupRows)
	}
	switch {
	case st.IsDirectory && st.Path.Name == destination.Standard:
		return errors.New("standard output cannot have several files")
	case strings.ContainsAny(st.Pattern, `/\`):
		return errors.New("FILENAME_PATTERN and FILE_EXTENSION cannot have a slash or a backslash")
	case appends && !st.IsDirectory:
		return errors.New("APPEND adds files to a directory, as with PARTITION_BY, and no rows to a file")
	case appends && !isRandom:
		return errors.New("APPEND needs {uuid} in FILENAME_PATTERN")
	case st.groupsPerFile > 0 && st.Options.Parquet.GroupBytes > 0:
		return errors.New("ROW_GROUPS_PER_FILE works with ROW_GROUP_SIZE, not with ROW_GROUP_SIZE_BYTES")
	}
	return nil
}

const copyOptionsHint = "the options are FORMAT csv|tsv|json|jsonl|parquet|arrow|sor|xlsx, HEADER true|false, " +
	"SHEET name, DELIMITER text, NULL text, FORCE_QUOTE (column, …), TYPED true|false, " +
	"COMPRESSION gzip|zstd|snappy|none, DATEFORMAT text, PARTITION_BY (column, …), " +
	"and others that the manual lists under Writing files"

var (
	// tuningCopyOptions change how DuckDB writes, and no value that a reader gets.
	tuningCopyOptions = WordSet("use_tmp_file", "preserve_order", "batch_size", "batch_size_bytes",
		"parquet_version", "geoparquet_version", "dictionary_size_limit", "string_dictionary_page_size_limit",
		"dictionary_compression_ratio_threshold", "write_bloom_filter", "bloom_filter_false_positive_ratio")
	// refusedCopyOptions has the reason for each option of DuckDB that cannot be honoured.
	refusedCopyOptions = map[string]string{
		"encryption_config": "files are not encrypted",
		"shredding":         "JSON is written as text, not as a variant",
		"return_stats":      "RETURN_FILES returns the names of the files",
		"hive_file_pattern": "each partition has its own directory",
	}
)

// copyOption sets an option.
func (p *parser) copyOption(st *copyTarget, o option) (err error) {
	st.given[o.name] = o
	switch value := strings.ToLower(o.value); o.name {
	case "format":
		f, err := format.Named(value)
		if err != nil {
			return p.Wrap(o.of, "", err)
		}
		if st.Format == nil || f.Name != "json" || st.Format.Name != "jsonl" { // DuckDB calls both json
			st.Format = f
		}
	case "array": // see settleCopyFormat
	case "sheet":
		st.Options.Sheet = o.value
	case "times", "typed":
		on, err := p.flag(o, copyOptionsHint)
		st.HasTyping = true
		st.Options.Typing = max(st.Options.Typing, format.TypingOf(on, on && o.name == "typed"))
		return err
	case "dateformat", "date_format":
		st.DateFormat, err = p.timeFormat(o)
	case "timestampformat", "timestamp_format":
		st.TimestampFormat, err = p.timeFormat(o)
	case "compression", "codec":
		aliases := map[string]string{
			"uncompressed": format.Uncompressed, "lz4_raw": "lz4", "auto": st.Options.Compression,
		}
		st.Options.Compression = value
		if name, ok := aliases[value]; ok {
			st.Options.Compression = name
		}
	default:
		return p.otherCopyOption(st, o)
	}
	return err
}

// otherCopyOption sets an option of the files or of one format.
func (p *parser) otherCopyOption(st *copyTarget, o option) error {
	for _, set := range []func(*copyTarget, option) (bool, error){p.filesOption, p.csvOutOption, p.parquetOutOption} {
		if known, err := set(st, o); known {
			return err
		}
	}
	if tuningCopyOptions[o.name] {
		return nil
	}
	if reason, ok := refusedCopyOptions[o.name]; ok {
		return p.CodedErrorf(sqlstate.FeatureNotSupported, o.at, reason, "option %s is not supported", p.value(o.at))
	}
	return p.Errorf(o.at, copyOptionsHint, "unknown option %s", p.value(o.at))
}

// filesOption sets an option that concerns the number or the names of the files.
func (p *parser) filesOption(st *copyTarget, o option) (known bool, err error) {
	var on bool
	switch o.name {
	case "partition_by":
		st.IsDirectory = true
		st.PartitionBy, err = p.optionColumns(o)
	case "per_thread_output": // all threads write one file
		on, err = p.flag(o, "")
		st.IsDirectory = st.IsDirectory || on
	case "file_size_bytes":
		st.IsDirectory = true
		st.Options.FileBytes, err = p.byteCount(o)
	case "row_groups_per_file":
		st.IsDirectory = true
		st.groupsPerFile, err = p.count(o, 1)
	case "overwrite_or_ignore", "append":
		err = p.existingOption(st, o, KeepExisting)
	case "overwrite":
		err = p.existingOption(st, o, RemoveExisting)
	case "filename_pattern":
		st.Pattern, err = p.optionText(o)
	case "file_extension":
		st.extension, err = p.optionText(o)
		st.extension = "." + st.extension
	case "write_partition_columns":
		st.KeepsColumns, err = p.flag(o, "")
	case "write_empty_file":
		on, err = p.flag(o, "")
		st.SkipsEmpty = !on
	case "return_files":
		st.ReturnsFiles, err = p.flag(o, "")
	default:
		return false, nil
	}
	return true, err
}

func (p *parser) existingOption(st *copyTarget, o option, how ExistingFiles) error {
	if on, err := p.flag(o, ""); !on {
		return err
	}
	if st.existing != "" {
		return p.Errorf(o.at, "", "options %s and %s exclude each other", st.existing, o.name)
	}
	st.existing, st.Existing = o.name, how
	return nil
}

// optionText returns the value of an option that must have one.
func (p *parser) optionText(o option) (string, error) {
	if o.of == o.at {
		return "", p.Errorf(o.at, "", "option %s needs a value", o.name)
	}
	return o.value, nil
}

// byteCount returns the value of an option such as 1000 or '2MB'.
func (p *parser) byteCount(o option) (int64, error) {
	n, err := machine.ParseSize(o.value)
	if err != nil {
		return 0, p.bad(o, "a size such as '100MB'", "")
	}
	return n, nil
}

// optionColumns reads the columns of an option: a name, or several in parentheses.
func (p *parser) optionColumns(o option) (columns []Ref, _ error) {
	usage := strings.ToUpper(o.name) + " (column, …)"
	if o.of != o.at {
		return []Ref{{Name: o.value, Pos: p.Pos(o.of)}}, nil
	}
	if !p.acceptKind(openToken) {
		return nil, p.expected("a list of columns", usage)
	}
	for {
		if p.i >= p.end || !p.isName(p.i) && !p.isString(p.i) {
			return nil, p.expected("a column", usage)
		}
		columns = append(columns, Ref{Name: p.value(p.i), Pos: p.Pos(p.i)})
		p.i++
		if p.acceptKind(closeToken) {
			return columns, nil
		}
		if !p.acceptKind(commaToken) {
			return nil, p.expected(", or )", usage)
		}
	}
}
