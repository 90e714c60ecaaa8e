package group

import (
	"cmp"
	"math"
	"slices"
	"unsafe"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/kernel"
)

// listResults has the aggregates that are computed from the same list. The list is read once for
// all of them.
type listResults struct {
	list *list
	aggs []*plan.Agg
	of   []aggregate.Summands // the summands of each of aggs
}

// listResult is the result of one of these aggregates.
type listResult struct {
	all *listResults
	nth int
}

// listValues has the listResults for the current records of a reader.
type listValues struct {
	turn int
	vecs []*vector.Vec
}

func (s *listResult) emit(r *reader, state []uint64, off []uint32, out *vector.Vec) error {
	v := r.listed[s.all]
	if v == nil {
		v = &listValues{}
		for range s.all.aggs {
			v.vecs = append(v.vecs, &vector.Vec{})
		}
		if r.listed == nil {
			r.listed = map[*listResults]*listValues{}
		}
		r.listed[s.all] = v
	}
	if v.turn != r.turn {
		v.turn = r.turn
		if err := s.all.compute(r, state, off, v.vecs); err != nil {
			return err
		}
	}
	if s.all.aggs[s.nth].T == column.Int { // QUANTILE_DISC
		out.Reset(column.Int, len(off))
		for i, x := range v.vecs[s.nth].Float {
			out.Int[i] = int64(x)
		}
	} else {
		out.Reset(column.Float, len(off))
		copy(out.Float, v.vecs[s.nth].Float)
	}
	out.AddNulls(v.vecs[s.nth].Null)
	return nil
}

// compute computes one vector for each aggregate.
func (s *listResults) compute(r *reader, state []uint64, off []uint32, out []*vector.Vec) error {
	for _, v := range out {
		v.Reset(column.Float, len(off))
	}
	for i, o := range off {
		runs, n, err := r.floatRuns(state[s.list.at+int(o):][:listWords])
		if err != nil {
			return err
		}
		if n >= longFrom && s.fromRuns(r, runs, n, out, i) {
			continue
		}
		if more := n - cap(r.floats); more > longFrom {
			if err := r.memory.Use(8 * int64(more)); err != nil {
				return err
			}
		}
		values := slices.Grow(r.floats[:0], n)
		for _, run := range runs {
			values = append(values, run...)
		}
		r.floats = values
		// Quantiles come last, because they reorder the values.
		for _, quantiles := range []bool{false, true} {
			for k, a := range s.aggs {
				if (a.Func.Param == aggregate.Fraction) != quantiles {
					continue
				}
				x, ok := 0.0, len(values) > 0
				switch {
				case !ok:
				case a.Func == aggregate.QuantileDisc:
					x, _ = r.selector.pair(values, aggregate.DiscreteIndex(a.Param, n))
				case quantiles:
					x = r.selector.quantile(values, a.Param)
				default:
					if x, ok = momentOf(a.Func, values); ok && !finite(x) {
						return rangeError(a)
					}
					x = s.of[k].Round(x, int64(len(values)))
				}
				out[k].Float[i] = x
				if !ok {
					setNull(out[k], i)
				}
			}
		}
	}
	return nil
}

// fromRuns sets row i of out without joining the runs of n values. It reports whether it could.
func (s *listResults) fromRuns(r *reader, runs [][]float64, n int, out []*vector.Vec, i int) bool {
	ok := !slices.ContainsFunc(s.aggs, func(a *plan.Agg) bool { return a.Func != aggregate.Quantile })
	for k := 0; ok && k < len(s.aggs); k++ {
		out[k].Float[i], ok = r.selector.quantileOfRuns(runs, n, s.aggs[k].Param)
	}
	return ok
}

// floatRuns returns the n FLOATs of a list, without copying them. runs is valid until the next
// call.
func (r *reader) floatRuns(list []uint64) (runs [][]float64, n int, err error) {
	runs = r.runs[:0]
	err = r.entries(list, 1, func(run []uint64) { runs, n = append(runs, floatBits(run)), n+len(run) })
	r.runs = runs
	return runs, n, err
}

// entries calls f with runs of whole entries of a list, until the context ends.
func (r *reader) entries(list []uint64, entryWords int, f func(run []uint64)) error {
	walk := listWalk{a: r.a, entryWords: entryWords}
	walk.begin(list)
	for {
		if err := r.cancelled(); err != nil {
			return err
		}
		run := walk.next(math.MaxInt)
		if run == nil {
			return nil
		}
		f(run)
	}
}

// floatBits returns the FLOATs with the bits in w, without copying.
func floatBits(w []uint64) []float64 {
	return unsafe.Slice((*float64)(unsafe.Pointer(unsafe.SliceData(w))), len(w))
}

// intBits is floatBits for INTs.
func intBits(w []uint64) []int64 {
	return unsafe.Slice((*int64)(unsafe.Pointer(unsafe.SliceData(w))), len(w))
}

// topListResult has the k largest or smallest values of a list with all values.
type topListResult struct {
	list    *list
	k       int
	reverse bool
	typ     column.Type
}

func (s *topListResult) rows(state []uint64) int {
	return int(min(state[s.list.at+listCount], uint64(s.k)))
}

func (s *topListResult) emit(r *reader, state []uint64, off []uint32, out *vector.Vec) error {
	out.Reset(s.typ, len(off))
	top := r.tops[s]
	for i, o := range off {
		if top == nil || top.of != o {
			values, err := s.best(r, state[s.list.at+int(o):][:listWords])
			if err != nil {
				return err
			}
			top = &topValues{o, values}
		}
		if k := r.nth[i]; k < len(top.values) {
			out.Set(i, r.a.plainValue(s.list.args[0], s.typ, top.values[k]))
		} else {
			setNull(out, i)
		}
	}
	if r.tops == nil {
		r.tops = map[*topListResult]*topValues{}
	}
	r.tops[s] = top // more rows of the last group may follow
	return nil
}

// topValues has the words of the first values of the record at of, in order.
type topValues struct {
	of     uint32
	values []uint64
}

// best returns the first k values of a list, in order. It never has many more in memory.
func (s *topListResult) best(r *reader, list []uint64) ([]uint64, error) {
	value := func(w uint64) column.Value { return r.a.plainValue(s.list.args[0], s.typ, w) }
	compare := func(x, y uint64) int {
		if s.reverse {
			return value(x).Compare(value(y))
		}
		return value(y).Compare(value(x))
	}
	var best []uint64
	var failed error
	full := false // the first k are sorted, and only values before the last of them matter
	trim := func() {
		if err := kernel.SortFunc(best, r.ctx.Err, compare); err != nil {
			failed = err
		}
		full = len(best) >= s.k
		best = best[:min(s.k, len(best))]
	}
	err := r.entries(list, 1, func(run []uint64) {
		for _, w := range run {
			if full && compare(w, best[s.k-1]) >= 0 {
				continue
			}
			if best = append(best, w); len(best) >= 2*s.k {
				trim()
			}
		}
	})
	trim()
	return best, cmp.Or(err, failed)
}
