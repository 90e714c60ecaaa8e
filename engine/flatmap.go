package engine

import (
	"fmt"

	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/goapi/gocodec"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// RegisterFlatMap registers a function that produces any number of values from each row. It
// returns a function that applies it to a DataFrame: the result has a row for each value, with the
// columns of its source row and after them the value, in a column of the given name.
//
//	var words = engine.RegisterFlatMap("words", split)
//
//	func split(b engine.Batch, emit func(row int, word string)) error {
//		for row, text := range b.Strings(0) {
//			for word := range strings.FieldsSeq(text) {
//				emit(row, word)
//			}
//		}
//		return nil
//	}
//
//	count := words(lines.Select(engine.Col("line")), "word").GroupBy("word").Agg(engine.Count())
//
// row is the number of a row in the Batch, and must not be less than in the call before. The rows
// of the result keep the order of the calls. The function runs where the rows are, as one of
// RegisterFunc does. All columns are copied for each value, so Select the ones you need first.
func RegisterFlatMap[R Native](name string, f func(c Batch, emit func(row int, v R)) error) func(d *DataFrame, column string) *DataFrame {
	fn := &function.Flat{Name: name, Result: nativeType[R](), User: true, New: func(s sqltype.Schema) function.FlatRun {
		return (&flatRun[R]{in: "FlatMap " + name, schema: s, f: f}).run
	}}
	mustRegisterFlat(fn)
	return func(d *DataFrame, column string) *DataFrame {
		return d.then(d.step().FlatMap(fn, column))
	}
}

// RegisterFlatMapWith is RegisterFlatMap for a function with an argument, which is given where the
// function is applied:
//
//	var near = engine.RegisterFlatMapWith("near", func(all []point, b engine.Batch, emit func(int, int64)) error { … })
//
//	pairs := near(points, "centroid", centroids)
//
// The argument is serialized at that time, like that of a fold, and each goroutine that calls f
// decodes one copy for all its batches. RegisterFlatMapWith panics if an A cannot be serialized.
func RegisterFlatMapWith[A any, R Native](
	name string, f func(arg A, c Batch, emit func(row int, v R)) error,
) func(d *DataFrame, column string, arg A) *DataFrame {
	checkRegistration(name, gocodec.Check[A]())
	registered := &function.Flat{Name: name, Result: nativeType[R](), User: true}
	registered.With = func(encoded []byte) *function.Flat {
		fn := *registered
		fn.Arg = encoded
		fn.New = func(s sqltype.Schema) function.FlatRun {
			arg, err := decodeValue[A](encoded)
			call := func(c Batch, emit func(row int, v R)) error {
				if err != nil {
					return fmt.Errorf("decode the argument: %w", err)
				}
				return f(arg, c, emit)
			}
			return (&flatRun[R]{in: "FlatMap " + name, schema: s, f: call}).run
		}
		return &fn
	}
	mustRegisterFlat(registered)
	return func(d *DataFrame, column string, arg A) *DataFrame {
		encoded, err := encodeValue(arg)
		if err != nil {
			return d.then(d.step().Fail("FlatMap "+name, fmt.Errorf("encode the argument: %w", err)))
		}
		return d.then(d.step().FlatMap(registered.With(encoded), column))
	}
}

func mustRegisterFlat(fn *function.Flat) {
	if !function.Flats.Add(fn.Name, fn) {
		panic(fmt.Sprintf("engine: a FlatMap called %q is registered already", fn.Name))
	}
}

// flatRun calls the function for one worker.
type flatRun[R Native] struct {
	in     string // errors name this place
	schema sqltype.Schema
	f      func(c Batch, emit func(row int, v R)) error
	rows   []int32
	values []R
	out    vector.Vec
}

func (r *flatRun[R]) run(b *vector.Batch, push func(rows []int32, values *vector.Vec) error) error {
	r.rows, r.values = r.rows[:0], r.values[:0]
	last, n := 0, b.Len()
	var failed error // the first error of push; later rows do not matter
	err := callBatch(r.in, r.schema, b, func(c Batch) error {
		err := r.f(c, func(row int, v R) {
			if row < last || row >= n {
				panic(fmt.Sprintf("row %d of %d is emitted after row %d", row, n, last))
			}
			last = row
			r.rows, r.values = append(r.rows, int32(row)), append(r.values, v)
			if len(r.rows) == vector.Size && failed == nil {
				failed = r.flush(push)
			}
		})
		if err != nil {
			err = fmt.Errorf("%s: %w", r.in, err)
		}
		return err
	})
	switch {
	case failed != nil:
		return failed
	case err != nil:
		return err
	}
	return r.flush(push)
}

// flush pushes what was emitted.
func (r *flatRun[R]) flush(push func(rows []int32, values *vector.Vec) error) error {
	if len(r.rows) == 0 {
		return nil
	}
	r.out.Reset(nativeType[R](), len(r.values))
	copy(nativeSlice[R](&r.out), r.values)
	if err := checkReturned(r.in, &r.out); err != nil {
		return err
	}
	err := push(r.rows, &r.out)
	r.rows, r.values = r.rows[:0], r.values[:0]
	return err
}
