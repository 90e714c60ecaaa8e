package engine

import (
	"cmp"
	"context"
	"fmt"
	"iter"
	"runtime"
	"time"

	"github.com/eau2db/eau2/engine/internal/exec/eval"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/goapi/govalue"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/statement"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/system/task"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// Batch is a few thousand rows of a result or a running DataFrame, all columns, for a Go function.
// A Batch and its slices are valid only during the call, or until the next one in a loop.
//
// A column can be read as its own type or as a wider number: BOOL as INT, 0 or 1, and both as
// FLOAT. (A file's column of 0 and 1 is BOOL, and one of integers is INT.) Digits and amounts can
// be read as numbers, too. Any other type gives zeros, and the statement ends after the call with
// an error that names both types.
type Batch struct {
	rows *vector.Batch
	use  *batchUse
}

// batchUse is what the accessors of a Batch share.
type batchUse struct {
	sqltype.Schema
	casts map[castColumn]*vector.Vec
	err   error // the error of the first column that was read as the wrong type
	// texts has the STRING columns whose strings can be read. It is nil if the caller of the user's
	// function recovers from a memory fault.
	texts []bool
	// narrow is Rows.narrow. It is nil unless the rows are those of a result.
	narrow func(i int, digits string) error
}

// castColumn is a column of a Batch as another type.
type castColumn struct {
	i  int
	as Type
}

func newBatch(s sqltype.Schema, b *vector.Batch) Batch {
	return Batch{b, &batchUse{Schema: s}}
}

// callBatch calls f, a user function, with a batch; in names it in errors. It returns an error if
// f panics, or reads a column as a type that it does not have.
func callBatch(in string, s sqltype.Schema, rows *vector.Batch, f func(Batch) error) error {
	return newBatch(s, rows).call(in, f)
}

// call is callBatch for a Batch that exists.
func (b Batch) call(in string, f func(Batch) error) (err error) {
	defer func() {
		if b.use.err != nil {
			err = fmt.Errorf("%s: %w", in, b.use.err)
		}
	}()
	defer function.Recover(&err, in, b.rows.Place)
	return f(b)
}

// column returns column i as a type.
func (b Batch) column(i int, t Type) *vector.Vec {
	if v := b.rows.Col(i); v.Type == t && v.Digits == nil {
		return v
	}
	return b.cast(i, t)
}

// cast is column for a column of another type, or with more digits than its type holds.
func (b Batch) cast(i int, t Type) *vector.Vec {
	key := castColumn{i, t}
	if v := b.use.casts[key]; v != nil {
		return v
	}
	field, k := b.use.Columns[i], b.use.Kinds.At(i)
	err := fmt.Errorf("column %s is %s, not %s", field.Name, field.Type, t)
	var v *vector.Vec
	if own := b.rows.Col(i); own.Type == t {
		v, err = own, nil
	} else if field.Type < t && t <= Float || k.Of.IsNumber() && t >= k.NumberType() {
		v, err = eval.New(plan.Convert(plan.NewColumn(i, field.Name, b.use.Type(i)), t)).Eval(b.rows)
	}
	if digits := b.rows.Col(i).FirstDigits(); digits != "" && err == nil {
		err = b.use.narrow(i, digits)
	}
	if err != nil {
		v, b.use.err = vector.Make(t, b.Len()), cmp.Or(b.use.err, err)
	}
	if b.use.casts == nil {
		b.use.casts = map[castColumn]*vector.Vec{}
	}
	b.use.casts[key] = v
	return v
}

// Times returns the values of column i as instants in UTC, and the zero Time for NULL. A string
// that is not a time fails the statement, as a wrong type does.
func (b Batch) Times(i int) []time.Time {
	all := make([]time.Time, b.Len())
	for row, s := range b.Strings(i) {
		if b.rows.Col(i).IsNull(row) || b.use.err != nil {
			continue
		}
		var err error
		if all[row], err = govalue.ParseTime(s, b.use.Kinds.At(i)); err != nil {
			b.use.err = fmt.Errorf("column %s: %w", b.use.Columns[i].Name, err)
		}
	}
	return all
}

// Len returns the number of rows.
func (b Batch) Len() int { return b.rows.Len() }

// Bools returns the values of column i as BOOL. The value of a NULL row is undefined: see Nulls.
func (b Batch) Bools(i int) []bool { return b.column(i, Bool).Bool }

// Ints returns the values of column i as INT.
func (b Batch) Ints(i int) []int64 { return b.column(i, Int).Int }

// Floats returns the values of column i as FLOAT.
func (b Batch) Floats(i int) []float64 { return b.column(i, Float).Float }

// Strings returns the values of column i, a STRING column. Clone a string to keep it.
func (b Batch) Strings(i int) []string {
	v := b.rows.Col(i)
	if v.Type != String { // this repeats column, whose call would slow down BatchRow.String
		v = b.cast(i, String)
	}
	if b.use.texts != nil && !b.use.texts[i] {
		return b.checked(i, v)
	}
	return v.Strings()
}

// checked returns the strings of v, column i, after it has touched each. The disk may have failed
// since they were mapped, and the user's loop could not recover from the fault. Then all are
// empty.
func (b Batch) checked(i int, v *vector.Vec) []string {
	b.use.texts[i] = true
	var seen byte
	err := task.Read(func() error {
		for _, s := range v.Strings() {
			if len(s) > 0 {
				seen |= s[0] | s[len(s)-1]
			}
		}
		return nil
	})
	runtime.KeepAlive(seen)
	if err != nil {
		b.use.err = cmp.Or(b.use.err, err)
		v.Dict, v.Code, v.Str = nil, nil, make([]string, b.Len())
	}
	return v.Strings()
}

// Nulls returns which rows of column i are NULL, or nil when none is.
func (b Batch) Nulls(i int) []bool { return b.rows.Nulls(i) }

// Rows iterates over the rows one at a time. That is easier to write than a loop over each column's
// slice, and several times slower:
//
//	for row := range b.Rows() {
//		if !row.Null(0) {
//			sum += row.Int(0)
//		}
//	}
func (b Batch) Rows() iter.Seq[BatchRow] {
	return func(yield func(BatchRow) bool) {
		for i := range b.rows.Len() {
			if !yield(BatchRow{b, i}) {
				return
			}
		}
	}
}

// BatchRow is one row of a Batch, and valid as long as that is.
type BatchRow struct {
	batch Batch
	i     int
}

// Index returns the row's number in its Batch.
func (r BatchRow) Index() int { return r.i }

// Null reports whether column i is NULL.
func (r BatchRow) Null(i int) bool { return r.batch.rows.Col(i).IsNull(r.i) }

// Bool returns the value of column i as BOOL, as Batch.Bools does. It is undefined where that is
// NULL.
func (r BatchRow) Bool(i int) bool { return r.batch.Bools(i)[r.i] }

// Int returns the value of column i as INT.
func (r BatchRow) Int(i int) int64 { return r.batch.Ints(i)[r.i] }

// Float returns the value of column i as FLOAT.
func (r BatchRow) Float(i int) float64 { return r.batch.Floats(i)[r.i] }

// String returns the value of column i, a STRING column. Clone it to keep it.
func (r BatchRow) String(i int) string { return r.batch.Strings(i)[r.i] }

// ForEachBatch runs the pipeline and calls f for its rows, a few thousand at a time, in their
// order.
func (d *DataFrame) ForEachBatch(ctx context.Context, f func(Batch) error) error {
	rows, err := d.Collect(ctx)
	if err != nil {
		return err
	}
	defer rows.Close()
	for rows.nextBatch() {
		b := newBatch(rows.result.Schema, rows.batch)
		b.use.narrow = rows.narrow
		err := task.Read(func() error { return b.call("a Go function", f) })
		if err != nil {
			return refine(ctx, err)
		}
	}
	return rows.Err()
}

// Reduce runs the pipeline on all cores and folds its rows: every worker begins with start() and
// adds its batches, in no particular order, with step; merge then combines the workers' results.
// step and merge may change and return their first argument. When a function fails or panics,
// Reduce returns T's zero value and an error.
func Reduce[T any](ctx context.Context, d *DataFrame, start func() T, step func(T, Batch) (T, error), merge func(a, b T) T) (total T, err error) {
	fold := &foldRunner[T]{Fold: Fold[T]{Start: start, Step: step, Merge: func(a, b T) (T, error) { return merge(a, b), nil }}, in: "Reduce"}
	err = d.fold(ctx, func(ctx context.Context, core *statement.Core, n plan.Node, kinds sqltype.Kinds) error {
		fold.kinds = kinds
		total, err = fold.rows(ctx, n, core.Runner.Options(ctx))
		return err
	})
	if err != nil {
		var zero T
		return zero, err
	}
	return total, nil
}
