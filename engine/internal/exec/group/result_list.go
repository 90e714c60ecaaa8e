package group

import (
	"cmp"
	"context"
	"math"
	"slices"
	"unsafe"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/kernel"
	"github.com/eau2db/eau2/internal/system/task"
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
		if done, err := s.fromRuns(r, valueRuns{runs, n}, out, i); err != nil {
			return err
		} else if done {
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

// fromRuns sets row i of out without joining the runs of many values. It reports whether it could.
func (s *listResults) fromRuns(r *reader, all valueRuns, out []*vector.Vec, i int) (bool, error) {
	isOther := func(a *plan.Agg) bool { return a.Func != aggregate.Quantile && a.Func != aggregate.QuantileDisc }
	if all.n < longFrom || slices.ContainsFunc(s.aggs, isOther) {
		return false, nil
	}
	for k, a := range s.aggs {
		at, fraction := rankOf(a.Param, all.n)
		if a.Func == aggregate.QuantileDisc {
			at = aggregate.DiscreteIndex(a.Param, all.n)
		}
		lo, hi, ok, err := r.selector.pairOfRuns(r.ctx, len(r.a.readers), all, at)
		if !ok {
			return false, err
		}
		out[k].Float[i] = lo
		if a.Func == aggregate.Quantile {
			out[k].Float[i] = aggregate.Interpolate(lo, hi, fraction)
		}
	}
	return true, nil
}

// floatRuns returns the n FLOATs of a list, without copying them. runs is valid until the next
// call.
func (r *reader) floatRuns(list []uint64) (runs [][]float64, n int, err error) {
	if n := int(list[listCount]); n >= 2*longFrom {
		runs, err = r.longRuns(list)
		return runs, n, err
	}
	runs = r.runs[:0]
	err = r.entries(list, 1, func(run []uint64) { runs, n = append(runs, floatBits(run)), n+len(run) })
	r.runs = runs
	return runs, n, err
}

// longRuns is floatRuns for a long list. Each block costs a cache miss, so workers share the lists
// that are linked in it.
func (r *reader) longRuns(list []uint64) ([][]float64, error) {
	var heads []uint64
	for head := list[listHead]; head != 0; {
		_, first := r.a.list(head)
		heads, head = append(heads, head), first[0]
	}
	runs, workers := make([][][]float64, len(heads)), min(len(r.a.readers), int(list[listCount]/longFrom))
	err := task.ForEach(r.ctx, workers, len(heads), func(ctx context.Context, _, i int) error {
		walk := listWalk{a: r.a, entryWords: 1, head: heads[i], count: list[listCount]}
		var own [][]float64
		for run := walk.next(math.MaxInt); run != nil; run = walk.next(math.MaxInt) {
			own, walk.head = append(own, floatBits(run)), 0
			if len(own)%1024 == 0 && ctx.Err() != nil {
				break
			}
		}
		runs[i] = own
		return ctx.Err()
	})
	return slices.Concat(runs...), err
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
