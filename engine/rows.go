package engine

import (
	"cmp"
	"fmt"
	"io"
	"iter"
	"math"
	"strings"
	"time"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/files/format"
	"github.com/eau2db/eau2/engine/internal/goapi/govalue"
	"github.com/eau2db/eau2/engine/internal/statement"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/system/task"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/internal/types/times"
)

// Rows is the result of a statement, for one goroutine. Read it with Next and Scan or Value, or
// with All, Batches, Arrow or Write, and close it. They may be mixed: each continues after the row
// where the one before stopped.
type Rows struct {
	result *statement.Result
	batch  *vector.Batch
	row    int // the current one of batch: -1 before the first, Len after the last

	sources  *[]*govalue.Source // each column as Scan needs it; a pointer keeps Rows comparable
	narrower *format.Converter  // see narrow; nil before its first call
	ofFrame  *frameColumns      // nil for the rows of SQL
}

// NewRows returns rows that the program has made itself: for Write, and to test code that takes
// Rows. A row must have a value of the column's type, or NULL, for every column; Err reports one
// that does not.
func NewRows(columns []Column, rows ...[]Value) *Rows {
	r := &Rows{result: &statement.Result{Schema: sqltype.Schema{Columns: columns}}}
	values := make([][]column.Value, len(rows))
	for i, row := range rows {
		if len(row) != len(columns) {
			r.result.Fail(fmt.Errorf("row %d has %d values for %d columns", i+1, len(row), len(columns)))
			return r
		}
		for c, v := range row {
			if v.Valid && v.Type != columns[c].Type {
				r.result.Fail(fmt.Errorf("row %d: %s is no value of column %s, which is %s", i+1, v, columns[c].Name, columns[c].Type))
				return r
			}
			values[i] = append(values[i], column.Value(v))
		}
	}
	r.result = statement.Values(columns, values)
	return r
}

// inside returns the result, of empty Rows too.
func (r *Rows) inside() *statement.Result {
	if r.result == nil {
		return &statement.Result{}
	}
	return r.result
}

// Columns returns the names and types of the result's columns; none for a statement that gives no
// rows.
func (r *Rows) Columns() []Column { return r.inside().Columns }

// Kind returns the kind of column i, such as Digits.
func (r *Rows) Kind(i int) Kind { return r.inside().Kinds.At(i).Shown() }

// LogicalType returns the type of column i as CREATE TABLE writes it, such as INT, DECIMAL(10, 2)
// or STRUCT(day DATE)[].
func (r *Rows) LogicalType(i int) string {
	if r.Kind(i) == NoKind {
		return r.Columns()[i].Type.String()
	}
	return r.inside().Type(i).String()
}

// Time returns column i of the current row as an instant in UTC. It returns an error for NULL, and
// for a value that is not a time.
func (r *Rows) Time(i int) (time.Time, error) {
	if t, form := r.instant(i); form != nil {
		return t, nil
	}
	return govalue.ParseTime(r.Value(i).String(), r.inside().Kinds.At(i))
}

// instant returns column i of the current row and its form, if the result has it as the number of
// a time. Otherwise the form is nil.
func (r *Rows) instant(i int) (time.Time, *times.Form) {
	if !r.atRow() {
		return time.Time{}, nil
	}
	v := r.batch.Native(i)
	if v.Times == nil || v.IsNull(r.row) || !v.IsInstant(r.row) {
		return time.Time{}, nil
	}
	return v.Times.Unit.Time(v.Int[r.row]).UTC(), v.Times.Form(r.row)
}

// Next advances to the next row and reports whether there is one. After false, Err tells why.
func (r *Rows) Next() bool {
	if !r.More() {
		return false
	}
	r.row++
	return true
}

// More waits for a row after the current one, and reports whether there is one. It does not
// advance to it. After false, Err tells why.
func (r *Rows) More() bool {
	for r.batch == nil || r.row+1 >= r.batch.Len() {
		r.batch, r.row = r.inside().Next(), -1
		if r.batch == nil {
			return false
		}
	}
	return true
}

// Buffered returns how many rows after the current one Next gives without waiting. More may follow
// them. A reader that wants only the last rows can skip the values of the others.
func (r *Rows) Buffered() int {
	if r.batch == nil {
		return 0
	}
	return max(0, r.batch.Len()-r.row-1)
}

// nextBatch makes batch the rows after the current one, up to the end of their batch, and advances
// past them. It returns false when there are none.
func (r *Rows) nextBatch() bool {
	if !r.More() {
		return false
	}
	if r.row >= 0 {
		r.batch = r.batch.Part(r.row+1, r.batch.Len())
	}
	r.row = r.batch.Len()
	return true
}

// Value returns column i of the current row; NULL where there is no row. For the kinds Digits and
// LongDigits, Int or Float has the numeric value of the string. If a DECIMAL or HUGEINT has more
// digits than Float or Int holds, that is the nearest value, and Str has all digits.
func (r *Rows) Value(i int) Value {
	if !r.atRow() {
		return Value{Type: r.inside().Columns[i].Type}
	}
	col := r.batch.Native(i)
	if col.Times != nil {
		if col.IsNull(r.row) { // a caller that takes the others as time.Time needs no strings
			return Value(column.Null(String))
		}
		col = r.batch.Col(i)
	}
	if col.Type != String || col.IsNull(r.row) {
		return Value(col.Value(r.row))
	}
	v := column.StringValue("")
	if err := task.Read(func() error { v.Str = strings.Clone(col.Text(r.row)); return nil }); err != nil {
		r.fail(err)
		return NullValue(String)
	}
	return Value(govalue.WithNumber(v, r.inside().Kinds.At(i)))
}

// fail ends the rows, because their memory cannot be read.
func (r *Rows) fail(err error) {
	r.inside().Fail(err)
	r.batch = nil
}

// atRow reports whether there is a current row.
func (r *Rows) atRow() bool { return r.batch != nil && r.row >= 0 && r.row < r.batch.Len() }

// All iterates over the remaining rows. Each slice belongs to the caller. Check Err after the
// loop.
func (r *Rows) All() iter.Seq[[]Value] {
	return func(yield func([]Value) bool) {
		for r.Next() {
			row := make([]Value, len(r.inside().Columns))
			for i := range row {
				row[i] = r.Value(i)
			}
			if !yield(row) {
				return
			}
		}
	}
}

// Batches iterates over the remaining rows a few thousand at a time, without a copy or conversion,
// which is the fastest way to read a result. A Batch is valid until the next one. Check Err after
// the loop: it also reports a column that was read as the wrong type.
func (r *Rows) Batches() iter.Seq[Batch] {
	return func(yield func(Batch) bool) {
		for r.nextBatch() {
			c := newBatch(r.inside().Schema, r.batch)
			c.use.narrow = r.narrow
			c.use.texts = make([]bool, len(c.use.Columns))
			more := yield(c)
			if c.use.err != nil {
				r.inside().Fail(c.use.err)
			}
			if !more {
				return
			}
		}
	}
}

// WriteOptions say how Rows.Write writes.
type WriteOptions struct {
	Format   string // csv, which "" is, tsv, json, jsonl, sor, arrow, parquet or xlsx
	NoHeader bool   // omit the header of csv, tsv and xlsx
	MaxRows  int64  // stop after this many rows; 0 is no limit
	// Sheet names the sheet of xlsx, which needs an import of engine/xlsx. "" is Sheet1.
	Sheet string
	// Delimiter separates the values of csv and tsv. 0 is the format's default.
	Delimiter byte
	// EscapeFormulas puts an apostrophe before strings in csv and tsv that a spreadsheet would run.
	EscapeFormulas bool
	// Times writes dates and timestamps to arrow and parquet, and not their strings.
	Times bool
	// Typed is Times for times of day, intervals, decimals, lists, structs and maps, too.
	Typed bool
}

// Write writes the remaining rows to w, as COPY writes them to a file, and returns how many it has
// written. They are streamed to w. Nothing is written when the statement fails before its first
// row.
func (r *Rows) Write(w io.Writer, o WriteOptions) (rows int64, err error) {
	f, err := format.Named(cmp.Or(o.Format, "csv"))
	if err != nil || len(r.Columns()) == 0 {
		return 0, cmp.Or(err, r.Err())
	}
	defer r.inside().Hold()()
	left := cmp.Or(o.MaxRows, math.MaxInt64)
	next := func() (*vector.Batch, error) {
		if left <= 0 || !r.nextBatch() {
			return nil, r.Err()
		}
		b := r.batch
		if int64(b.Len()) > left {
			b = b.Part(0, int(left))
			r.row = b.Len() - 1
		}
		left -= int64(b.Len())
		return b, nil
	}
	options := format.Options{NoHeader: o.NoHeader, Delimiter: o.Delimiter, EscapeFormulas: o.EscapeFormulas}
	options.Sheet, options.Converter = o.Sheet, r.inside().Converter(format.TypingOf(o.Times, o.Typed))
	r.inside().LimitWriter(f, &options)
	err = task.Read(func() error {
		rows, err = f.Copy(w, r.Columns(), options, next)
		return err
	})
	return rows, err
}

// Err returns what ended the rows early, or nil.
func (r *Rows) Err() error { return asError(r.inside().Err()) }

// Affected returns the number of rows that a statement without rows loaded, saved or wrote to a
// file; 0 for a query.
func (r *Rows) Affected() int64 { return r.inside().Affected }

// Message says what a statement without rows did, such as "t: 1,000 rows loaded"; it is empty for a
// query.
func (r *Rows) Message() string { return r.inside().Message }

// Warnings lists what the user should know: dropped rows, values that became NULL. The list is
// complete after the last row, or after Close.
func (r *Rows) Warnings() []string { return r.inside().Warnings }

// Close ends the statement if it still runs, and returns Err. There are no rows after it.
func (r *Rows) Close() error {
	r.batch = nil
	return asError(r.inside().Close())
}
