package engine

import (
	"context"
	"slices"

	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/sor"
)

// LoadColumn names a column of a file, and gives its type where Typed.
type LoadColumn struct {
	Name  string
	Type  Type
	Typed bool
}

// The values of LoadOptions.OnError, for malformed rows, and of OnMismatch, for values that do not
// fit their column.
const (
	SkipRow      = sor.SkipRow      // drop a malformed row, count and report it
	FailLoad     = sor.FailLoad     // end the load at a malformed row
	MismatchNull = sor.MismatchNull // make a value that does not fit NULL, count and report it
	MismatchSkip = sor.MismatchSkip // drop its row
	MismatchFail = sor.MismatchFail // end the load
)

// The values of LoadOptions.Format, if the name and the first lines of a file do not show it, and
// of LoadOptions.Header.
const (
	SoR        = sor.SoR
	CSV        = sor.CSV
	JSON       = sor.JSON       // objects: one per line, in an array, or one after the other
	XLSX       = sor.XLSX       // an Excel workbook; the program must import engine/xlsx
	WithHeader = sor.WithHeader // the first row has the column names
	NoHeader   = sor.NoHeader   // the first line has values
)

// CSVOptions describe the dialect of a CSV, such as its quotes.
type CSVOptions = sor.CSVOptions

// NoQuote as the Quote of CSVOptions says that all quotes are text.
const NoQuote = sor.NoQuote

// LoadOptions say how to read a file. The zero value gives each column the narrowest type that
// holds all of its values.
type LoadOptions struct {
	Format sor.Format
	// Delimiter is between the fields of a CSV, if it cannot be detected.
	//
	// Deprecated: Use CSV.Separator, which may also be longer than a byte.
	Delimiter byte
	Header    sor.Header
	CSV       CSVOptions // the dialect of a CSV, if it cannot be detected
	// Sheet is the name or number of a sheet of a workbook, and Range its cells, such as B3:F100. ""
	// is the first sheet with values, and the table on it.
	Sheet, Range string

	// Columns are names in place of those in a CSV, or of c0, c1, … in SoR; and types. For JSON, they
	// are the keys to read.
	Columns []LoadColumn
	// Types gives types to some of the columns, by the names that they have without Columns.
	Types []LoadColumn
	// Kinds makes some of the columns STRINGs of these kinds, by their names.
	Kinds map[string]Kind
	// AllText makes STRINGs of all other columns.
	AllText bool
	// Dates says how to read 01/02/2024 and 1/2/24: "dmy", "mdy" or "ymd". With "" the values decide.
	Dates      string
	OnError    sor.OnError
	OnMismatch sor.OnMismatch

	// Sample is how many rows to infer the types of columns from. 0 is all. A negative number is
	// all, too, but in a separate pass before the load.
	Sample    int
	From, Len int64 // the part of the file to read, in bytes; see docs/sor.md

	// Home is the id of the node that must have a replica of all chunks, as app.Node.ID returns it; ""
	// is none.
	Home string
	// FromAll lets all nodes of the cluster read the file together. Each must see it under this
	// path, below a directory of its remote.ServeOptions.Files.
	FromAll bool
}

// LoadReport says what a load read and what was lost.
type LoadReport struct {
	Columns     []Column
	Rows        int64
	Bytes       int64         // the size after decompression
	Dropped     int64         // rows
	Mismatches  []int64       // values that became NULL, by column
	ExtraFields int64         // rows with more fields than the table has columns
	Problems    []LoadProblem // the first 20 of all these
	Warnings    []string      // about totals, encodings, the cells of a workbook and the like
}

// LoadProblem is a dropped row, a value that became NULL, or a row with too many fields.
type LoadProblem struct {
	File   string // set if there are several files
	Line   int64  // lines count from 1
	Offset int64  // the position of the row's first byte in the file, or in its text when it is compressed
	Column string
	Reason string
}

// Load reads a SoR, CSV or JSON file (plain, .gz or .zst; "-" is standard input) or a sheet of a
// workbook into a new table. The table is created atomically.
func (e *Engine) Load(ctx context.Context, name, path string, o LoadOptions) (*LoadReport, error) {
	var columns, types []sor.Column
	for _, c := range o.Columns {
		columns = append(columns, sor.Column(c))
	}
	for _, c := range o.Types {
		types = append(types, sor.Column(c))
	}
	for name := range o.Kinds {
		types = append(types, sor.Column{Name: name, Type: String, Typed: true})
	}
	st := &syntax.Load{Path: syntax.Ref{Name: path}, Table: syntax.Ref{Name: name}, Home: o.Home, FromAll: o.FromAll}
	st.Options = sor.Options{
		Format: o.Format, Delimiter: o.Delimiter, Header: o.Header, CSV: o.CSV, Types: types, Kinds: o.Kinds, Dates: o.Dates,
		Columns: columns, OnError: o.OnError, OnMismatch: o.OnMismatch, Sample: o.Sample, From: o.From, Len: o.Len,
		Sheet: o.Sheet, Range: o.Range, AllText: o.AllText,
	}
	r, err := e.inside().Load(ctx, st)
	if err != nil {
		return nil, asError(err)
	}
	report := loadReport(r.Loaded)
	report.Warnings = slices.Concat(report.Warnings, r.Warnings)
	return report, nil
}

func loadReport(from *sor.Report) *LoadReport {
	r := &LoadReport{
		Columns: from.Fields, Rows: from.Rows, Bytes: from.Bytes,
		Dropped: from.Dropped, Mismatches: from.Mismatches, ExtraFields: from.ExtraFields, Warnings: from.TextWarnings(),
	}
	for _, p := range from.Problems {
		r.Problems = append(r.Problems, LoadProblem(p))
	}
	return r
}

// Report returns what a LOAD read and what was lost; nil for another statement.
func (r *Rows) Report() *LoadReport {
	if from := r.inside().Loaded; from != nil {
		return loadReport(from)
	}
	return nil
}

// LoadLines reads text files, which must be regular ones, into a new table with one STRING column,
// line. Its rows are the lines of one file after the other, without their line endings: \n or
// \r\n. The table is created atomically. LoadLines returns it as a DataFrame.
func (e *Engine) LoadLines(ctx context.Context, name string, paths ...string) (*DataFrame, error) {
	if err := e.inside().LoadLines(ctx, name, paths); err != nil {
		return nil, asError(err)
	}
	return e.storedTable(name), nil
}
