package sor

import (
	"cmp"
	"fmt"
	"io"
	"runtime"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/files/readoptions"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// Defaults for Options.
const (
	DefaultSample = 500      // rows from which a read first infers the types
	DefaultMaxRow = 16 << 20 // longest row in bytes
)

// Column names a column, and gives its type if Typed is set.
type Column struct {
	Name  string
	Type  column.Type
	Typed bool
}

// Options say how to read. The zero value reads the whole input with an inferred schema.
//
// A slice begins after the first line break at or after byte From, or at the beginning of the input
// if From is 0. It ends with the first line break at or after byte From+Len. So a row belongs to
// the slice that has the line break before it, and every row is in exactly one slice, wherever an
// input is cut. To begin a slice with the row at some offset, cut at offset-1.
type Options struct {
	Format    Format // the zero value detects it
	Delimiter byte   // between the fields of a CSV; 0 detects it
	Header    Header // applies to CSV and SoR
	CSV       CSVOptions
	// Rows, if not "", is a key of the outermost objects of a JSON. The rows are the elements of its
	// array, such as the features of GeoJSON.
	Rows string
	// Sheet is the name of a sheet of a workbook, or its number from 1. "" is the first visible one
	// that has values.
	Sheet string
	// Range has the cells of the table on the sheet: B3:F100, B3:F, B:F, or B3 for all from there.
	// With "" the values decide.
	Range string

	// Columns names the columns instead of c0, c1, … and fixes their number. A column without a
	// name keeps the default.
	Columns []Column
	// Types gives types to some of the columns, by their names.
	Types []Column
	// AllText makes STRINGs without a kind of the columns that are given no type.
	AllText bool
	// Dates says how to read 01/02/2024 and 1/2/24: "dmy" or "mdy". With "" the values of each
	// column decide. It is for tables: the strings stay as they are.
	Dates string
	// Kinds gives kinds to columns that Columns or Types make STRINGs, and to FileFields, by their
	// names there.
	Kinds map[string]column.TextKind
	// Logical gives types such as "DECIMAL(10, 2)" or "INT[]" to columns of Columns or Types, by their
	// names there. With ForTable, DECIMALs are rounded. Nested values stay as they are written.
	Logical map[string]string
	// ForTable prepares the chunks for a table. Dates and times of all ISO forms become numbers, as
	// with column.Builder.FindTimes. In CSV and JSON, a column of numbers is a STRING if an INT or
	// FLOAT would lose some of their digits, and amounts such as $9.50 get a kind: see Report.Kinds.
	ForTable bool
	// LendsNested allows the Arrays of columns that get a shape to be Reused, and valid only until
	// emit returns. A table takes their texts apart, and so needs no copy.
	LendsNested bool
	// InOrder refuses a CSV whose header has names of Columns at other positions. Without it, names
	// in a header do not matter if Columns has others.
	InOrder bool
	// Required has the names of those Columns that the first rows must have, if only as NULLs. Other
	// columns that the rows lack are NULL.
	Required []string
	// FileColumn, if not "", is the name of an extra column with the name of the file of each row.
	FileColumn string
	// FileFields are extra columns that are constant for a file: FileValues returns them for its name.
	// They take the place of columns of these names in the files.
	FileFields []column.Field
	FileValues func(file string) []column.Value
	OnError    OnError
	OnMismatch OnMismatch
	// Sample is the number of rows that inference looks at. 0 means as many as needed: see Restart.
	// A negative number means all rows, before any is emitted.
	Sample    int
	From, Len int64 // the slice to read, in bytes; a Len of 0 reads to the end
	Threads   int   // 0 means one per core
	MaxRow    int   // longest row in bytes; 0 means 16 MiB
	// ChunkRows is the usual number of rows in a chunk, and no chunk has more than twice as many. 0
	// means column.ChunkRows.
	ChunkRows int
	Progress  func(Progress)
	// Memory limits the memory for rows until they are emitted. nil means no limit.
	Memory Budget
	// Kept says that chunks stay in memory. Memory then also has to cover, until Read ends, what
	// they take far beyond the size of their text.
	Kept bool
	// Temp is the directory for the text of a stream that must be read again. "" means the system's
	// directory.
	Temp string

	// SQL has the options that only statements of the engine give. Other callers leave it zero.
	SQL readoptions.Options `json:",omitzero"`

	// Restart lets Read begin with the types of the first 500 rows if Sample is 0. If a later value
	// does not fit, Read calls Restart and restarts: the chunks so far must be discarded, and all rows
	// are emitted again, in chunks numbered from 0. Without Restart, and for a slice, Read looks at
	// all rows before it emits any. The schema is the same either way.
	Restart func() error

	// Schema, if not nil, is the Schema of the whole input, and Read does not infer it. Use it to
	// read one of several slices: the lines in the report then count from the beginning of the
	// slice, and [Input.Join] joins the reports.
	Schema *Schema

	// Use, if not nil, says that the caller consumes each chunk at once, and which columns it needs.
	Use *Use

	partial  bool    // the text may end within a row, which does not count
	comments bool    // see Layout.Comments
	allLines bool    // the files that were joined have no delimiter
	headOnly bool    // Unpack is called for Head
	notes    []notes // describe the columns of a workbook, from the types of their cells

	remarks *remarks // nil outside of Read

	block  int // bytes read at a time, for tests
	part   int // bytes of a part, for tests
	vector int // rows of a vector, for tests
	head   int // rows that a survey begins with, for tests

	marksAll bool // no rows are only counted, for tests
}

// OnError says what a Read does with a malformed row.
type OnError uint8

// The values of OnError.
const (
	SkipRow  OnError = iota // drop it, count it and report it
	FailLoad                // end the load with an error
)

// OnMismatch says what a Read does with a value that does not fit its column's type.
type OnMismatch uint8

// The values of OnMismatch.
const (
	MismatchNull OnMismatch = iota // replace it by NULL, count it and report it
	MismatchSkip                   // drop its row
	MismatchFail                   // end the load with an error
)

// Progress says how far a read is. Bytes and Total count bytes of the file, compressed or not.
// Total is 0 if the size of the input is not known. If a read goes through the file more than once,
// to infer the schema or after a restart, both count each time.
type Progress struct{ Bytes, Total, Rows int64 }

// Chunk is a range of rows with all columns. The chunks of a read are numbered 0, 1, … in the order
// of their rows.
type Chunk struct {
	Seq    int
	Arrays []*column.Array // arrays with codes have no Dict until Read returns, except with a Use

	// These let a table store parts of nested values. They are by column, and may be shorter than
	// Arrays.
	Shapes sqltype.Kinds         // the shapes of the rows so far, with Options.ForTable
	Dicts  []*column.DictBuilder // the dictionaries of the Arrays with codes

	Spellings []readoptions.Spelling // see Schema.Spellings
	// Admitted marks the columns whose values are those that an existing table stores.
	Admitted []bool
}

// Budget limits the memory for data. A Read reserves memory before it allocates it, and releases
// it afterwards.
type Budget interface {
	column.Budget
	Limit() int64 // the bytes for all who share the budget
}

// Source is an input of known size. Any number of goroutines may read from it at any offset.
// Examples are an *io.SectionReader of an *os.File, a mapped file, and a *bytes.Reader.
type Source interface {
	io.ReaderAt
	Size() int64
}

// filled returns o with defaults in place of zero values, or an error for values out of range.
func (o Options) filled() (Options, error) {
	if o.From < 0 || o.Len < 0 {
		return o, fmt.Errorf("a slice from byte %d of length %d: neither can be negative", o.From, o.Len)
	}
	if len(o.Columns) > maxFields {
		return o, sqlstate.Errorf(sqlstate.ProgramLimitExceeded, "%d columns are too many: a row has at most %d fields", len(o.Columns), maxFields)
	}
	if o.MaxRow < 0 || o.ChunkRows < 0 || o.Threads < 0 {
		return o, fmt.Errorf("limits cannot be negative: row %d, chunk %d, threads %d", o.MaxRow, o.ChunkRows, o.Threads)
	}
	if err := o.CSV.Check(); err != nil {
		return o, err
	}
	o.Threads = cmp.Or(o.Threads, runtime.GOMAXPROCS(0))
	o.MaxRow = cmp.Or(o.MaxRow, o.SQL.MaxRow, DefaultMaxRow)
	o.ChunkRows = cmp.Or(o.ChunkRows, column.ChunkRows)
	o.block = cmp.Or(o.block, blockBytes)
	o.vector = cmp.Or(o.vector, vectorRows)
	if o.Use != nil {
		o.head = cmp.Or(o.head, max(o.Use.First, 0))
	}
	o.head = cmp.Or(o.head, DefaultSample)
	if o.MaxRow > maxRowLimit {
		return o, fmt.Errorf("a limit of %d bytes for a row is too high: it can be at most %d", o.MaxRow, maxRowLimit)
	}
	return o, nil
}

// maxRowLimit is the greatest MaxRow. It keeps positions in a block within 32 bits.
const maxRowLimit = 1 << 30
