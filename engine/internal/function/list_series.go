package function

import (
	"errors"
	"math"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/engine/internal/vector/nested"
	"github.com/eau2db/eau2/internal/types/shapes"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/internal/types/times"
)

// Series returns the INTs from the first column to the second, in steps of the third. If the fourth
// is true, it leaves out the end. Dates does the same with dates, and has a unit in its fifth
// column.
var (
	Series = &Flat{Name: "series", Result: column.Int, New: func(sqltype.Schema) FlatRun { return intSeries }}
	Dates  = &Flat{Name: "dates", Result: column.String, New: func(sqltype.Schema) FlatRun { return dateSeries }}
)

// seriesBytes returns about the memory for the lists of Series in the rows of out.
func seriesBytes(args []*vector.Vec, out *vector.Vec) (bytes float64) {
	for i := range out.Len() {
		if step := args[2].Int[i]; step != 0 && !out.IsNull(i) {
			bytes += float64(8 * max(0, (float64(args[1].Int[i])-float64(args[0].Int[i]))/float64(step)))
		}
	}
	return bytes
}

// seriesList returns an overload that makes a list of what a Flat returns for its arguments.
func seriesList(f *Flat, args ...column.Type) Overload {
	return Overload{Args: args, Result: column.String, Nested: true, Eval: func(args []*vector.Vec, out *vector.Vec) error {
		var m nested.Maker
		m.Begin(out)
		all, in := column.NewBuilder(f.Result, nil), vector.NewBatch(out.Len(), args)
		in.Stop = out.Stop
		all.Brief()
		if f == Series && seriesBytes(args, out) > shapes.MaxWeight { // refuse it before it is made
			return out.TakeElements(shapes.MaxWeight + 1)
		}
		err := f.New(sqltype.Schema{})(in, func(rows []int32, values *vector.Vec) error {
			err := out.TakeElements(8*int64(len(rows)) + values.TextLen())
			if err == nil {
				values.AppendTo(all, 0, len(rows))
				for i, row := range rows {
					if i == len(rows)-1 || rows[i+1] != row {
						m.EndAt(int(row), all.Len()-len(rows)+i+1)
					}
				}
			}
			return err
		})
		if err == nil {
			m.Finish(all.Finish())
		}
		return err
	}}
}

var errNoStep = errors.New("the step of a series must not be 0")

func intSeries(b *vector.Batch, push func(rows []int32, values *vector.Vec) error) error {
	from, to, step, open := b.Col(0).Int, b.Col(1).Int, b.Col(2).Int, b.Col(3).Bool
	return forRows(b, push, func(row int, n int64, dst []int64) (int, bool, error) {
		last, ok, err := LastOfSeries(from[row], to[row], step[row], open[row])
		if !ok {
			return 0, false, err
		}
		more := last-uint64(n) >= uint64(len(dst))
		if !more {
			dst = dst[:last-uint64(n)+1]
		}
		x, by := from[row]+n*step[row], step[row]
		for i := range dst {
			dst[i] = x
			x += by
		}
		return len(dst), more, nil
	})
}

// LastOfSeries returns the number of steps to the last value of a series. ok is false if it has no
// values.
func LastOfSeries(from, to, step int64, open bool) (last uint64, ok bool, err error) {
	distance, size := uint64(to)-uint64(from), uint64(step)
	if step < 0 {
		distance, size = -distance, -size
	}
	switch {
	case step == 0:
		return 0, false, errNoStep
	case from != to && (to < from) != (step < 0), from == to && open:
		return 0, false, nil
	case open:
		distance--
	}
	return distance / size, true, nil
}

func dateSeries(b *vector.Batch, push func(rows []int32, values *vector.Vec) error) error {
	return pushDates(b, push, datesOf)
}

// pushDates pushes the values of the function that start returns for each row, in their order.
func pushDates(b *vector.Batch, push func(rows []int32, values *vector.Vec) error,
	start func(b *vector.Batch, row int) (func(n int64) (string, bool), error)) error {
	var nth func(n int64) (string, bool)
	return forRows(b, push, func(row int, n int64, dst []string) (_ int, more bool, err error) {
		if n == 0 {
			nth, err = start(b, row)
		}
		if nth == nil {
			return 0, false, err
		}
		for i := range dst {
			if dst[i], more = nth(n + int64(i)); !more {
				return i, false, nil
			}
		}
		return len(dst), true, nil
	})
}

// CountDates returns the number of values that Dates has for a row, or 0 after an error.
func CountDates(row []column.Value) int64 {
	cols := make([]*vector.Vec, len(row))
	for i, v := range row {
		cols[i] = new(vector.Vec)
		cols[i].Fill(v, 1)
	}
	nth, _ := datesOf(vector.NewBatch(1, cols), 0)
	if nth == nil {
		return 0
	}
	count := int64(0)
	for step := int64(1) << 59; step > 0; step /= 2 {
		if math.Abs(float64(count+step-1)*float64(row[2].Int)) >= 1<<62 {
			continue
		}
		if _, ok := nth(count + step - 1); ok {
			count += step
		}
	}
	return count
}

// datesOf returns the function that gives value n of Dates for a row, or false after the last. It
// is nil if the row has none.
func datesOf(b *vector.Batch, row int) (func(n int64) (string, bool), error) {
	step, open := b.Col(2).Int[row], b.Col(3).Bool[row]
	u, err := findUnit(b.Col(4).Text(row))
	if err != nil {
		return nil, err
	}
	from, to, ok, err := boundsOfDates(b, row, step)
	if !ok {
		return nil, err
	}
	return func(n int64) (string, bool) {
		iv, ok := u.times(n * step) // counting from the start lets months keep the day
		m, ok2 := from.add(iv)
		left := to.sinceEpoch() - m.sinceEpoch()
		if step < 0 {
			left = -left
		}
		var text [32]byte
		return string(m.append(text[:0])), ok && ok2 && left >= 0 && !(open && left == 0)
	}, nil
}

// boundsOfDates returns the first two columns of a row. ok is false if its series has no values.
func boundsOfDates(b *vector.Batch, row int, step int64) (from, to dateTime, ok bool, err error) {
	first, last := b.Col(0).Text(row), b.Col(1).Text(row)
	if step == 0 {
		return from, to, false, errNoStep
	} else if times.Infinity(first)+times.Infinity(last) != "" {
		return from, to, false, errors.New("a series cannot begin or end with infinity")
	}
	from, hasFirst := parseDateTime(first)
	to, hasLast := parseDateTime(last)
	return from, to, hasFirst && hasLast, nil
}

// forRows pushes the series of each row without NULLs. fill writes the values of a row from number
// n on to dst. It returns how many these are, and whether more may follow.
func forRows[T value](b *vector.Batch, push func(rows []int32, values *vector.Vec) error,
	fill func(row int, n int64, dst []T) (count int, more bool, err error)) error {
	var out vector.Vec
	rows, values := make([]int32, vector.Size), make([]T, vector.Size)
	flush := func(count int) error {
		out.Reset(typeOf[T](), count)
		copy(of[T](&out), values)
		if err := push(rows[:count], &out); err != nil || b.Stop == nil {
			return err
		}
		return b.Stop()
	}
	from, to, step, count := b.Col(0), b.Col(1), b.Col(2), 0
	for row := range b.Len() {
		if from.IsNull(row) || to.IsNull(row) || step.IsNull(row) {
			continue
		}
		for n, more := int64(0), true; more; {
			added, goesOn, err := fill(row, n, values[count:])
			if err != nil {
				return err
			}
			for i := range added {
				rows[count+i] = int32(row)
			}
			n, more, count = n+int64(added), goesOn, count+added
			if count == vector.Size {
				if err := flush(count); err != nil {
					return err
				}
				count = 0
			}
		}
	}
	if count == 0 {
		return nil
	}
	return flush(count)
}
