package engine

import (
	"errors"
	"fmt"
	"iter"
	"reflect"
	"slices"

	"github.com/eau2db/eau2/engine/internal/govalue"
	"github.com/eau2db/eau2/internal/task"
)

// Collect reads a result to its end, each row as a T, and closes it. It takes what Query returns:
//
//	users, err := engine.Collect[User](eng.Query(ctx, "SELECT name, age FROM users"))
//
// A struct, or a pointer to one, takes each column into the exported field of the same name,
// whatever its case and underscores, or whose tag names the column (`db:"column"`). Every column
// must have a field. Any other T takes the only column, as Scan does, and so does a struct if that
// is one, too.
func Collect[T any](rows *Rows, err error) ([]T, error) {
	var parts [][]T // one slice that grew would be copied many times
	err = decodeRows(rows, err, func(n int) []T { return make([]T, n) }, func(part []T) bool {
		parts = append(parts, part)
		return true
	})
	switch {
	case err != nil:
		return nil, err
	case len(parts) == 1:
		return parts[0], nil
	}
	return slices.Concat(parts...), nil
}

// Stream is Collect for a loop, and needs the same memory for any number of rows:
//
//	for user, err := range engine.Stream[User](eng.Query(ctx, "SELECT name, age FROM users")) {
//
// An error comes with the zero T, and is the last pair. The caller may keep the values. The end of
// the loop closes the result, also after a break, so range over the sequence exactly once.
func Stream[T any](rows *Rows, err error) iter.Seq2[T, error] {
	return func(yield func(T, error) bool) {
		var buffer []T
		reuse := func(n int) []T {
			buffer = slices.Grow(buffer[:0], n)[:n]
			clear(buffer)
			return buffer
		}
		err := decodeRows(rows, err, reuse, func(part []T) bool {
			for i := range part {
				if !yield(part[i], nil) {
					return false
				}
			}
			return true
		})
		if err != nil {
			var zero T
			yield(zero, err)
		}
	}
}

// decodeRows passes the remaining rows to take, a batch at a time, in the zero values that buffer
// returns. It closes rows, and returns nil if take returns false.
func decodeRows[T any](rows *Rows, err error, buffer func(n int) []T, take func([]T) bool) error {
	if err != nil || rows == nil {
		return err
	}
	defer rows.Close()
	decoders, err := govalue.RowDecoders(reflect.TypeFor[T](), rows.inside().Schema)
	if errors.Is(err, govalue.ErrOneColumn) {
		if !rows.More() {
			return rows.Close()
		}
		err = fmt.Errorf("1 destinations for %d columns", len(rows.Columns()))
	}
	if err != nil {
		return asError(fmt.Errorf("collect rows: %w", err))
	}
	for i, d := range decoders {
		d.Narrow = rows.narrowIn(i)
	}
	for done := 0; rows.nextBatch(); {
		part := buffer(rows.batch.Len())
		n, err := rows.decode(decoders, govalue.SliceOf(part))
		if !take(part[:n]) {
			return nil
		}
		done += n
		if err != nil {
			return asError(fmt.Errorf("collect row %d: %w", done+1, err))
		}
	}
	return rows.Close()
}

// decode converts the current batch. It returns the number of rows before the first error.
func (r *Rows) decode(decoders []*govalue.Decoder, to govalue.Slice) (n int, first error) {
	n = r.batch.Len()
	fault := task.Read(func() error {
		for i, d := range decoders {
			if err, ok := errors.AsType[*govalue.Error](d.Decode(to, r.batch.Native(i))); ok && err.Row < n {
				n, first = err.Row, err
			}
		}
		return nil
	})
	if fault != nil {
		r.fail(fault)
		return 0, fault
	}
	return n, first
}
