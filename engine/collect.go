package engine

import (
	"cmp"
	"errors"
	"fmt"
	"iter"
	"reflect"
	"slices"

	"github.com/eau2db/eau2/engine/internal/goapi/govalue"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/system/task"
)

// Collect reads a result to its end, each row as a T, and closes it. It takes what Query returns:
//
//	users, err := engine.Collect[User](eng.Query(ctx, "SELECT name, age FROM users"))
//
// A struct, or a pointer to one, takes each column into the exported field of the same name,
// whatever its case and underscores, or whose tag names the column (`db:"column"`). Every column
// must have a field, except one that With has renamed. A map with strings as keys takes the columns
// by their names, but a single text or nested column as its JSON. Any other T takes the only
// column, as Scan does, and so does a struct if that is one, too. Of several columns with one name,
// a field gets the first in a DataFrame, as Col does, and the last in SQL.
func Collect[T any](rows *Rows, err error) ([]T, error) {
	if err != nil || rows == nil {
		return nil, err
	}
	defer rows.Close()
	defer rows.inside().Hold()()
	d, err := newRowDecoder(rows, reflect.TypeFor[T]())
	if err != nil || !rows.nextBatch() {
		return nil, cmp.Or(err, rows.Err())
	}
	all := make([]T, rows.batch.Len()) // most errors show in the first rows
	if _, err := d.decode(govalue.SliceOf(all), rows.batch); err != nil {
		return nil, err
	}
	// The others wait as columns until their number is known. A slice that grew would be copied,
	// and scanned by the garbage collector, many times.
	batches, n := rows.remainingBatches()
	if n > 0 {
		all = append(make([]T, 0, len(all)+n), all...)
	}
	for i, b := range batches {
		start := len(all)
		all, batches[i] = all[:start+b.Len()], nil
		if _, err := d.decode(govalue.SliceOf(all[start:]), b); err != nil {
			return nil, err
		}
	}
	return all, rows.Err()
}

// remainingBatches reads r to its end, and also returns the number of rows.
func (r *Rows) remainingBatches() (batches []*vector.Batch, rows int) {
	for r.nextBatch() {
		batches, rows = append(batches, r.batch), rows+r.batch.Len()
	}
	return batches, rows
}

// Stream is Collect for a loop, and needs the same memory for any number of rows:
//
//	for user, err := range engine.Stream[User](eng.Query(ctx, "SELECT name, age FROM users")) {
//
// An error comes with the zero T, and is the last pair. The caller may keep the values. The end of
// the loop closes the result, also after a break, so range over the sequence exactly once.
func Stream[T any](rows *Rows, err error) iter.Seq2[T, error] {
	return func(yield func(T, error) bool) {
		if err == nil && rows != nil {
			err = streamRows(rows, yield)
		}
		if err != nil {
			var zero T
			yield(zero, err)
		}
	}
}

// streamRows yields the rows before the first error. It returns nil if yield returns false.
func streamRows[T any](rows *Rows, yield func(T, error) bool) error {
	defer rows.Close()
	d, err := newRowDecoder(rows, reflect.TypeFor[T]())
	var buffer []T
	for err == nil && rows.nextBatch() {
		n := rows.batch.Len()
		buffer = slices.Grow(buffer[:0], n)[:n]
		clear(buffer)
		n, err = d.decode(govalue.SliceOf(buffer), rows.batch)
		for i := range buffer[:n] {
			if !yield(buffer[i], nil) {
				return nil
			}
		}
	}
	return cmp.Or(err, rows.Err())
}

// rowDecoder converts the batches of a result to Go values.
type rowDecoder struct {
	rows    *Rows
	columns []*govalue.Decoder // nil for a column that is skipped
	done    int                // rows
}

func newRowDecoder(rows *Rows, t reflect.Type) (*rowDecoder, error) {
	optional := cmp.Or(rows.ofFrame, &frameColumns{}).optional
	columns, err := govalue.RowDecoders(t, rows.inside().Schema, optional)
	if errors.Is(err, govalue.ErrOneColumn) && !rows.More() {
		err = nil // any type serves a statement without rows
	}
	if err != nil {
		return nil, asError(fmt.Errorf("collect rows: %w", err))
	}
	for i, d := range columns {
		if d != nil {
			d.Narrow = rows.narrowIn(i)
		}
	}
	if rows.ofFrame != nil {
		seen := map[string]bool{}
		for i, c := range rows.Columns()[:len(columns)] {
			if seen[c.Name] {
				columns[i] = nil
			}
			seen[c.Name] = true
		}
	}
	return &rowDecoder{rows: rows, columns: columns}, nil
}

// decode sets zero values to the rows of b. It returns the number of those before the first error.
func (d *rowDecoder) decode(to govalue.Slice, b *vector.Batch) (int, error) {
	var first error
	n := b.Len()
	fault := task.Read(func() error {
		for i, c := range d.columns {
			if c == nil {
				continue
			}
			if err, ok := errors.AsType[*govalue.Error](c.Decode(to, b.Native(i))); ok && err.Row < n {
				n, first = err.Row, err
			}
		}
		return nil
	})
	if fault != nil {
		d.rows.fail(fault)
		n, first = 0, fault
	}
	d.done += n
	if first != nil {
		return n, asError(fmt.Errorf("collect row %d: %w", d.done+1, first))
	}
	return n, nil
}
