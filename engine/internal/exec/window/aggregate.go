package window

import (
	"cmp"
	"math"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/kernel"
)

// aggregate computes an aggregate for the frame of each row.
func (r *run) aggregate() {
	c, f := r.call, r.call.Func
	args := r.arguments()
	counts := r.counterOf(args...)
	switch sum := f.IsSum() || f == aggregate.Avg; {
	case f == aggregate.Count && c.Distinct, f == aggregate.ApproxCountDistinct:
		r.countDistinct(args, counts)
	case f == aggregate.Mode:
		r.computeModes(args, counts)
	case f == aggregate.Quantile || f == aggregate.QuantileDisc || f == aggregate.WideQuantile:
		r.computeQuantiles(args, counts)
	case f == aggregate.Mad:
		r.computeMAD(args, counts)
	case r.picking:
		r.pickBest(args, counts)
	case f == aggregate.Count && r.summing:
		r.sumUp(counts, nil, nil)
	case f == aggregate.Count:
		for i, frame := range r.pieces {
			r.out.Int[i] = int64(counts.in(frame) + r.carried())
		}
	case f == aggregate.WideSum:
		r.sumNumbers(args, counts)
	case sum && args[0].Type == column.Int:
		r.sumInts(zeroed(args[0].Int, args[0].Null), counts)
	case sum:
		r.sumFloats(zeroed(args[0].Float, args[0].Null), counts)
	case f == aggregate.BoolAnd || f == aggregate.BoolOr:
		r.logical(args[0].Bool, counts)
	case f.OfMoments():
		r.computeMoments(args, counts)
	case f == aggregate.GroupConcat && !c.Distinct && len(c.OrderBy) == 0 && c.Frame.Exclude == plan.NoOthers:
		r.concatenate(args[0].Strings(), counts)
	case f.Grows || f.User || f == aggregate.GroupConcat || c.Distinct || len(c.OrderBy) > 0:
		r.recompute(args, counts)
	default:
		r.merge(args, counts)
	}
}

// arguments returns the arguments of the call for all rows.
func (r *run) arguments() []*vector.Vec {
	args := make([]*vector.Vec, len(r.call.Args))
	for i, e := range r.call.Args {
		args[i] = r.values(e)
	}
	return args
}

func zeroed[T int64 | float64](v []T, null []bool) []T {
	if null != nil {
		kernel.Fill(v, v, null, 0)
	}
	return v
}

func (r *run) sumInts(v []int64, counts counter) {
	if !r.summing && !r.call.Distinct {
		before, _ := r.carry.before.value.(aggregate.IntSum)
		after, _ := r.carry.after.value.(aggregate.IntSum)
		beyond, fits := before.Plus(after).As(aggregate.Sum)
		least, most := kernel.MinMax(v)
		limit := (math.MaxInt64 - max(beyond, -(beyond+1))) / int64(len(v))
		if fits && -limit <= least && most <= limit {
			r.sumSmallInts(v, counts, beyond)
			return
		}
	}
	add := func(s aggregate.IntSum, i int32) aggregate.IntSum { return s.Plus(aggregate.IntSumOf(v[i])) }
	slide(r, counts, monoid[aggregate.IntSum]{add, aggregate.IntSum.Plus}, func(i int, s aggregate.IntSum, n int32) {
		if r.call.Func == aggregate.Avg {
			r.out.Float[i] = s.Float() / float64(n)
		} else if x, fits := s.As(r.call.Func); fits {
			r.out.Int[i] = x
		} else {
			r.fail(aggregate.RangeError(column.Int))
		}
	})
}

// sumSmallInts is sumInts for values whose sums cannot overflow. It replaces them by prefix sums.
// beyond is the sum of the carried rows.
func (r *run) sumSmallInts(v []int64, counts counter, beyond int64) {
	total := int64(0)
	for i, x := range v {
		total += x
		v[i] = total
	}
	for i, frame := range r.pieces {
		sum := beyond
		for _, s := range frame {
			if s.hi > 0 {
				sum += v[s.hi-1]
			}
			if s.lo > 0 {
				sum -= v[s.lo-1]
			}
		}
		if n := counts.in(frame) + r.carried(); n == 0 {
			r.setNull(i)
		} else if r.call.Func == aggregate.Avg {
			r.out.Float[i] = float64(sum) / float64(n)
		} else {
			r.out.Int[i], _ = aggregate.IntSumOf(sum).As(r.call.Func)
		}
	}
}

func (r *run) sumNumbers(args []*vector.Vec, counts counter) {
	add := func(s aggregate.NumberSum, i int32) aggregate.NumberSum {
		if !args[0].IsNull(int(i)) {
			_ = s.Add(args, int(i)) // cannot fail
		}
		return s
	}
	merge := func(a, b aggregate.NumberSum) aggregate.NumberSum { return a.Plus(b.Sum, b.Rounded) }
	slide(r, counts, monoid[aggregate.NumberSum]{add, merge}, func(i int, s aggregate.NumberSum, _ int32) {
		r.out.SetTail(i, s.Append(r.out.Tail()))
	})
}

func (r *run) sumFloats(v []float64, counts counter) {
	add := func(s aggregate.FloatSum, i int32) aggregate.FloatSum { return s.Plus(aggregate.FloatSum{Sum: v[i]}) }
	of := plan.SummandsOf(r.node.Input, &r.call.Agg)
	slide(r, counts, monoid[aggregate.FloatSum]{add, aggregate.FloatSum.Plus}, func(i int, s aggregate.FloatSum, n int32) {
		x := of.Round(s.Sum+s.Lost, int64(n))
		if r.call.Func == aggregate.Avg {
			x /= float64(n)
		}
		r.fail(aggregate.SetFinite(&r.out, i, x))
	})
}

func (r *run) computeMoments(args []*vector.Vec, counts counter) {
	add := func(s aggregate.Moments, i int32) aggregate.Moments {
		if !counts.has(i) {
			return s
		}
		return s.Plus(aggregate.MomentsOf(args, int(i)))
	}
	slide(r, counts, monoid[aggregate.Moments]{add, aggregate.Moments.Plus}, func(i int, s aggregate.Moments, _ int32) {
		r.fail(s.Statistic(r.call.Func, &r.out, i))
	})
}

// logical computes BOOL_AND and BOOL_OR by counting the rows that are true.
func (r *run) logical(v []bool, counts counter) {
	trues := make(counter, len(v)+1)
	for i, x := range vector.BoolBytes(v) {
		trues[i+1] = trues[i]
		if counts.has(int32(i)) {
			trues[i+1] += int32(x)
		}
	}
	if r.summing {
		plus := func(a, b any) any { return a.(int32) + b.(int32) }
		r.sumUp(counts, func(s span) any { return trues.in([]span{s}) }, plus)
		return
	}
	before, _ := r.carry.before.value.(int32)
	after, _ := r.carry.after.value.(int32)
	for i, frame := range r.pieces {
		needed := counts.in(frame) + r.carried()
		if needed == 0 {
			r.setNull(i)
		}
		if needed == 0 || r.call.Func == aggregate.BoolOr {
			needed = 1
		}
		r.out.Bool[i] = before+trues.in(frame)+after >= needed
	}
}

// concatenate computes GROUP_CONCAT. It joins all rows once, and each result is a substring.
func (r *run) concatenate(v []string, counts counter) {
	separator, starts := r.call.Separator, make([]int, len(v)+1)
	for i, s := range v {
		starts[i+1] = starts[i]
		if counts.has(int32(i)) {
			starts[i+1] += len(separator) + len(s)
		}
	}
	if r.fail(r.grow(starts[len(v)])) {
		return
	}
	var all strings.Builder
	all.Grow(starts[len(v)])
	for i, s := range v {
		if counts.has(int32(i)) {
			all.WriteString(separator)
			all.WriteString(s)
		}
	}
	last, bytes := span{}, 0
	for i, frame := range r.pieces {
		if counts.in(frame) == 0 {
			r.out.Set(int(i), column.Null(column.String))
			continue
		}
		text := all.String()[starts[frame[0].lo]:starts[frame[0].hi]]
		r.out.Str[i] = text[len(separator):]
		if frame[0] != last {
			last, bytes = frame[0], bytes+len(r.out.Str[i])
			r.fail(column.CheckString(len(text)))
		}
	}
	r.fail(r.grow(max(bytes-all.Len(), 0))) // the operators above may copy each result
}

// pickBest computes the aggregates that return the value of the row with the best key: MIN,
// ARG_MAX, LAST and the like.
func (r *run) pickBest(args []*vector.Vec, counts counter) {
	f, keys := r.call.Func, args[len(args)-1]
	least := f == aggregate.Min || f == aggregate.ArgMin || f == aggregate.AnyValue
	switch {
	case f.ByPosition:
		extremes(r, vector.Range(0, len(r.entries)), least, counts)
	case keys.Type == column.Bool:
		extremes(r, vector.BoolBytes(keys.Bool), least, counts)
	case keys.Type == column.Int:
		extremes(r, keys.Int, least, counts)
	case keys.Type == column.Float:
		extremes(r, keys.Float, least, counts)
	default:
		extremes(r, keys.Strings(), least, counts)
	}
}

// extremes picks the first row with the least or the greatest key. It combines the indexes after
// those of the best rows.
func extremes[T cmp.Ordered](r *run, keys []T, least bool, counts counter) {
	plus := func(a, b int32) int32 {
		if a == 0 || b != 0 && (least && keys[b-1] < keys[a-1] || !least && keys[b-1] > keys[a-1]) {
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
	m, numbers := monoid[int32]{add, plus}, r.numbers
	if r.summing {
		r.sumUp(counts, func(s span) any {
			i := m.of(s) - 1
			return bestRow{keys[i], numbers[i]}
		}, func(a, b any) any {
			if x, y := a.(bestRow).key.(T), b.(bestRow).key.(T); least && y < x || !least && y > x {
				return b
			}
			return a
		})
		return
	}
	for _, beyond := range []*total{&r.carry.before, &r.carry.after} {
		if best, ok := beyond.value.(bestRow); ok { // it gets an index behind the others
			keys, numbers = append(keys, best.key.(T)), append(numbers, best.row)
			beyond.value = int32(len(keys))
		}
	}
	slide(r, counts, m, func(i int, best, _ int32) { r.from[i] = numbers[best-1] })
}

// bestRow is the value of a total of extremes.
type bestRow struct {
	key any
	row int32
}
