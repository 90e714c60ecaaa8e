package window

import (
	"cmp"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/kernel"
)

// aggregate computes an aggregate for the frame of each row.
func (r *run) aggregate() {
	c, f := r.call, r.call.Func
	args := make([]*vector.Vec, len(c.Args))
	for i, e := range c.Args {
		args[i] = r.values(e)
	}
	counts := r.counterOf(args...)
	switch sum := f == function.Sum || f == function.Avg; {
	case f == function.Count && c.Distinct, f == function.ApproxCountDistinct:
		r.countDistinct(args, counts)
	case c.Distinct || len(c.OrderBy) > 0:
		r.recompute(args, counts)
	case f == function.Count:
		for i, frame := range r.pieces {
			r.out.Int[i] = int64(counts.in(frame))
		}
	case f == function.WideSum:
		r.sumNumbers(args, counts)
	case sum && args[0].Type == column.Int:
		r.sumInts(zeroed(args[0].Int, args[0].Null), counts)
	case sum:
		r.sumFloats(zeroed(args[0].Float, args[0].Null), counts)
	case (f == function.Min || f == function.Max) && c.T == column.Int:
		extremes(r, r.out.Int, args[0].Int, counts)
	case (f == function.Min || f == function.Max) && c.T == column.Float:
		extremes(r, r.out.Float, args[0].Float, counts)
	case (f == function.Min || f == function.Max) && c.T == column.String:
		extremes(r, r.out.Str, args[0].Strings(), counts)
	case f == function.Quantile:
		r.quantiles(args[0], counts)
	case f.Grows || f.User || f == function.GroupConcat:
		r.recompute(args, counts)
	default:
		r.merge(args, counts)
	}
}

func zeroed[T int64 | float64](v []T, null []bool) []T {
	if null != nil {
		kernel.Fill(v, v, null, 0)
	}
	return v
}

func (r *run) sumInts(v []int64, counts counter) {
	add := func(s function.IntSum, i int32) function.IntSum { return s.Plus(function.IntSumOf(v[i])) }
	slide(r, counts, monoid[function.IntSum]{add, function.IntSum.Plus}, func(i int, s function.IntSum, n int32) {
		if r.call.Func == function.Avg {
			r.out.Float[i] = s.Float() / float64(n)
		} else if x, fits := s.Int(); fits {
			r.out.Int[i] = x
		} else {
			r.fail(function.RangeError(column.Int))
		}
	})
}

func (r *run) sumNumbers(args []*vector.Vec, counts counter) {
	add := func(s function.NumberSum, i int32) function.NumberSum {
		if !args[0].IsNull(int(i)) {
			_ = s.Add(args, int(i)) // it never fails
		}
		return s
	}
	merge := func(a, b function.NumberSum) function.NumberSum { return a.Plus(b.Sum, b.Rounded) }
	slide(r, counts, monoid[function.NumberSum]{add, merge}, func(i int, s function.NumberSum, _ int32) {
		r.out.SetTail(i, s.Append(r.out.Tail()))
	})
}

func (r *run) sumFloats(v []float64, counts counter) {
	add := func(s function.FloatSum, i int32) function.FloatSum { return s.Plus(function.FloatSum{Sum: v[i]}) }
	of := plan.SummandsOf(r.node.Input, &r.call.Agg)
	slide(r, counts, monoid[function.FloatSum]{add, function.FloatSum.Plus}, func(i int, s function.FloatSum, n int32) {
		x := of.Round(s.Sum+s.Lost, int64(n))
		if r.call.Func == function.Avg {
			x /= float64(n)
		}
		r.fail(function.SetFinite(&r.out, i, x))
	})
}

// extremes computes MIN and MAX. It combines the indexes after those of the best rows.
func extremes[T cmp.Ordered](r *run, out, v []T, counts counter) {
	least := r.call.Func == function.Min
	plus := func(a, b int32) int32 {
		if a == 0 || b != 0 && v[b-1] < v[a-1] == least {
			return b
		}
		return a
	}
	add := func(a, i int32) int32 {
		if !counts.has(i) {
			return a
		}
		return plus(a, i+1)
	}
	slide(r, counts, monoid[int32]{add, plus}, func(i int, best, _ int32) { out[i] = v[best-1] })
}
