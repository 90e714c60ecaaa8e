package engine

import (
	"cmp"
	stdsql "database/sql"
	"errors"
	"fmt"

	"github.com/eau2db/eau2/engine/internal/files/format"
	"github.com/eau2db/eau2/engine/internal/goapi/govalue"
	"github.com/eau2db/eau2/internal/system/task"
)

// Scan copies the current row into dest, one pointer per column: to a bool, number, string, []byte,
// time.Time, time.Duration, slice, map, struct, any or Value, or to a Scanner of database/sql.
// docs/go-values.md has all types and rules. A NULL needs a destination that can be nil, a Value,
// or a Scanner such as sql.Null. A value that does not fit is an error.
//
// A string, big.Int, big.Rat or Scanner gets all digits of a DECIMAL or HUGEINT. A float or any
// gets the nearest float64 of a DECIMAL, with a warning if digits are lost.
func (r *Rows) Scan(dest ...any) error {
	if !r.atRow() {
		return errors.New("scan: no row; call Next first")
	}
	columns := r.Columns()
	if len(dest) != len(columns) {
		return fmt.Errorf("scan: %d destinations for %d columns", len(dest), len(columns))
	}
	i, err := r.scan(0, dest...)
	if err != nil && r.inside().Err() == nil {
		return fmt.Errorf("scan: column %s: %w", columns[i].Name, err)
	}
	return err
}

// scan copies the columns of the current row from first on. It returns the one that failed.
func (r *Rows) scan(first int, dest ...any) (col int, err error) {
	if err := r.inside().Err(); err != nil {
		return first, asError(err)
	}
	batch, row := r.batch, r.row
	fault := task.Read(func() error {
		for i, d := range dest {
			col = first + i
			v := batch.Native(col)
			if govalue.ScanPlain(d, v, row) {
				continue
			}
			if err = r.source(col).Scan(d, v, row); err != nil {
				break
			}
		}
		return nil
	})
	if fault != nil {
		r.fail(fault)
		return col, asError(fault)
	}
	return col, err
}

// source returns the conversion of column i.
func (r *Rows) source(i int) *govalue.Source {
	if r.sources == nil {
		r.sources = new(make([]*govalue.Source, len(r.Columns())))
	}
	sources := *r.sources
	if sources[i] == nil {
		sources[i] = govalue.NewSource(r.inside().Type(i))
		sources[i].Narrow = r.narrowIn(i)
	}
	return sources[i]
}

// narrowIn returns a function that reports that the program takes a number in column i as a float64
// or an int64, which does not hold its digits. That is a warning for a FLOAT, and else an error.
func (r *Rows) narrowIn(i int) func(t Type, digits string) error {
	return func(t Type, digits string) error {
		if r.narrower == nil {
			r.narrower = new(r.inside().Converter(format.Untyped))
		}
		return r.narrower.Narrow(r.Columns()[i].Name, t, digits)
	}
}

// narrow is narrowIn for a whole value of column i.
func (r *Rows) narrow(i int, digits string) error { return r.narrowIn(i)(r.Columns()[i].Type, digits) }

// ErrNoRows is what a Row's Scan returns when the query gave no row. It is the ErrNoRows of
// database/sql.
var ErrNoRows = stdsql.ErrNoRows

// Row is the first row of a query, as QueryRow returns it.
type Row struct {
	rows *Rows
	err  error
}

// FirstRow returns the first row of a result. Use it around a call of Query.
func FirstRow(rows *Rows, err error) *Row { return &Row{rows, err} }

// Scan copies the row into dest as Rows.Scan does, and closes the result. It returns ErrNoRows when
// there is no row.
func (r *Row) Scan(dest ...any) error {
	if r.err != nil || r.rows == nil {
		return cmp.Or(r.err, ErrNoRows)
	}
	defer r.rows.Close()
	if !r.rows.Next() {
		if err := r.rows.Err(); err != nil {
			return err
		}
		return ErrNoRows
	}
	return r.rows.Scan(dest...)
}
