package function

import (
	"errors"
	"math"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/nested"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/collate"
	"github.com/eau2db/eau2/internal/shapes"
	"github.com/eau2db/eau2/internal/times"
)

// Series returns the INTs from the first column to the second, in steps of the third. If the fourth
// is true, it leaves out the end. Dates does the same with dates, and has a unit in its fifth
// column.
var (
	Series = &Flat{Name: "series", Result: column.Int, New: func(collate.Schema) FlatRun { return intSeries }}
	Dates  = &Flat{Name: "dates", Result: column.String, New: func(collate.Schema) FlatRun { return dateSeries }}
)

func init() {
	Flats.Add(Series.Name, Series)
	Flats.Add(Dates.Name, Dates)
}

// seriesBytes returns about the memory for the lists of Series in the rows of out.
func seriesBytes(args []*vector.Vec, out *vector.Vec) (bytes float64) {
	for i := range out.Len() {
		if step := args[2].Int[i]; step != 0 && !out.IsNull(i) {
			bytes += 8 * max(0, (float64(args[1].Int[i])-float64(args[0].Int[i]))/float64(step))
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
		err := f.New(collate.Schema{})(in, func(rows []int32, values *vector.Vec) error {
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
	return forRows(b, push, func(row int) (func(n int64) (int64, bool), error) {
		from, to, step := b.Col(0).Int[row], b.Col(1).Int[row], b.Col(2).Int[row]
		distance, size := uint64(to)-uint64(from), uint64(step)
		if step < 0 {
			distance, size = -distance, -size
		}
		switch {
		case step == 0:
			return nil, errNoStep
		case from != to && (to < from) != (step < 0), from == to && b.Col(3).Bool[row]:
			return nil, nil
		case b.Col(3).Bool[row]:
			distance--
		}
		last := distance / size
		return func(n int64) (int64, bool) { return from + n*step, uint64(n) <= last }, nil
	})
}

func dateSeries(b *vector.Batch, push func(rows []int32, values *vector.Vec) error) error {
	return forRows(b, push, func(row int) (func(n int64) (string, bool), error) { return datesOf(b, row) })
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

// datesOf returns the function that gives the values of Dates for a row: see forRows.
func datesOf(b *vector.Batch, row int) (func(n int64) (string, bool), error) {
	from, ok := parseDateTime(b.Col(0).Text(row))
	to, ok2 := parseDateTime(b.Col(1).Text(row))
	step, open := b.Col(2).Int[row], b.Col(3).Bool[row]
	u, err := findUnit(b.Col(4).Text(row))
	switch {
	case err != nil:
		return nil, err
	case step == 0:
		return nil, errNoStep
	case times.Infinity(b.Col(0).Text(row))+times.Infinity(b.Col(1).Text(row)) != "":
		return nil, errors.New("a series cannot begin or end with infinity")
	case !ok || !ok2:
		return nil, nil
	}
	return func(n int64) (string, bool) {
		iv, ok := u.times(n * step) // from the start, so that months keep the day
		m, ok2 := from.add(iv)
		left := to.sinceEpoch() - m.sinceEpoch()
		if step < 0 {
			left = -left
		}
		var text [32]byte
		return string(m.append(text[:0])), ok && ok2 && left >= 0 && !(open && left == 0)
	}, nil
}

// forRows pushes the values that start's function returns for 0, 1, 2 and so on, for each row
// without NULLs, until it returns false. There are none if the function is nil.
func forRows[T value](b *vector.Batch, push func(rows []int32, values *vector.Vec) error, start func(row int) (func(n int64) (T, bool), error)) error {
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
		next, err := start(row)
		if err != nil {
			return err
		}
		for n := int64(0); next != nil; n++ {
			v, more := next(n)
			if !more {
				break
			}
			rows[count], values[count] = int32(row), v
			count++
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
