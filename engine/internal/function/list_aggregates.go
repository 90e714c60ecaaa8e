package function

import (
	"fmt"
	"math"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/kernel"
)

// aggregateElements has the name of the aggregate and its fraction as further arguments.
func aggregateElements(result column.Type) Overload {
	return withLambda(result, func(l *lambda) error {
		name := l.args[LambdaParams].Text(0)
		if l.aggregate = aggregate.BuiltIn(name); l.aggregate == nil || !l.aggregate.OfElements() {
			return fmt.Errorf("no aggregate is called %s", name)
		}
		return l.foldGroups(func() error {
			if l.aggregateNumbers() {
				return nil
			}
			l.stateArgs = append(l.stateArgs[:0], l.values)
			if l.aggregate.Ordered {
				positions := vector.Make(column.Int, l.elements)
				for i := range positions.Int {
					positions.Int[i] = int64(i)
				}
				l.stateArgs = append(l.stateArgs, positions)
			}
			return l.eachSpan(aggregateWithState)
		})
	}, column.String, column.Float)
}

func aggregateWithState(l *lambda, s span) error {
	state, empty := l.aggregate.NewState(l.args[LambdaParams+1].Float[0], ""), true
	var summands aggregate.Summands
	for i := s.lo; i < s.hi; i++ {
		if l.values.IsNull(i) {
			continue
		}
		if err := state.Add(l.stateArgs, i); err != nil {
			return err
		}
		empty = false
		if l.values.Type == column.Float {
			x := l.values.Float[i]
			summands.Largest, summands.Signed = max(summands.Largest, math.Abs(x)), summands.Signed || x < 0
		}
	}
	if empty && !l.aggregate.Counts {
		return errAbsent
	}
	if l.aggregate == aggregate.Sum && l.out.Type == column.Float {
		return summands.Result(state, l.out, s.row)
	}
	return state.Result(l.out, s.row)
}

// aggregateNumbers computes the commonest aggregates of a group without states. It returns false
// for all others.
func (l *lambda) aggregateNumbers() bool {
	v, f := l.values, l.aggregate
	isVariance := f == aggregate.VarPop || f == aggregate.VarSamp
	isDeviation := f == aggregate.StddevPop || f == aggregate.StddevSamp
	switch {
	case l.elements == 0 || v.Null != nil && slices.Contains(v.Null, true):
		return false
	case f == aggregate.Count && l.out.Type == column.Int:
		for _, s := range l.spans {
			l.out.Int[s.row] = int64(s.hi - s.lo)
		}
		return true
	case v.Type == column.Int && l.out.Type == column.Int && f.Extreme != 0:
		extremes(l.out.Int, v.Int, l.spans, f.Extreme)
	case v.Type == column.Float && l.out.Type == column.Float && f.Extreme != 0:
		extremes(l.out.Float, v.Float, l.spans, f.Extreme)
	case v.Type == column.Int && l.out.Type == column.Int && f == aggregate.Sum:
		if !l.sumInts() {
			return false
		}
	case v.Type == column.Float && l.out.Type == column.Float && (f == aggregate.Sum || f == aggregate.Avg):
		if !l.sumFloats(f == aggregate.Avg) {
			return false
		}
	case v.Type == column.Int && l.out.Type == column.Float && f == aggregate.Avg:
		if !l.averageInts() {
			return false
		}
	case l.out.Type == column.String && f == aggregate.WideSum:
		l.sumNumbers()
	case v.Type == column.Int && f == aggregate.Quantile:
		quantiles(l, v.Int)
	case v.Type == column.Float && f == aggregate.Quantile:
		quantiles(l, v.Float)
	case v.Type == column.Float && f == aggregate.Product:
		if !l.multiplyFloats() {
			return false
		}
	case v.Type != column.Bool && (isVariance || isDeviation):
		return v.Type == column.Int && deviations(l, v.Int) || v.Type == column.Float && deviations(l, v.Float)
	default:
		return false
	}
	null := l.out.Nulls()
	for _, s := range l.spans {
		null[s.row] = s.lo == s.hi
	}
	return true
}

func extremes[T int64 | float64](out, values []T, spans []span, sign int) {
	for _, s := range spans {
		if s.lo == s.hi {
			continue
		}
		best := values[s.lo]
		for _, x := range values[s.lo+1 : s.hi] {
			if sign > 0 {
				best = max(best, x)
			} else {
				best = min(best, x)
			}
		}
		out[s.row] = best
	}
}

// sumInts returns false if a sum may overflow.
func (l *lambda) sumInts() bool {
	values := l.values.Int
	if mayOverflow(values) {
		return false
	}
	if len(l.spans) == 1 {
		l.out.Int[l.spans[0].row] = kernel.Sum(values)
		return true
	}
	l.sums.Reset(column.Int, len(values)+1)
	before := l.sums.Int // the sum of the values before each
	before[0] = 0
	for i, x := range values {
		before[i+1] = before[i] + x
	}
	for _, s := range l.spans {
		l.out.Int[s.row] = before[s.hi] - before[s.lo]
	}
	return true
}

// sumNumbers computes WideSum.
func (l *lambda) sumNumbers() {
	args := []*vector.Vec{l.values}
	small := l.values.Type == column.Int && !mayOverflow(l.values.Int)
	for _, s := range l.spans {
		if small {
			var n int64
			for _, x := range l.values.Int[s.lo:s.hi] {
				n += x
			}
			l.out.SetPackedInt(s.row, n)
			continue
		}
		var sum aggregate.NumberSum
		for i := s.lo; i < s.hi; i++ {
			_ = sum.Add(args, i) // Add never fails
		}
		l.out.SetTail(s.row, sum.Append(l.out.Tail()))
	}
}

func mayOverflow(values []int64) bool {
	lo, hi := kernel.MinMax(values)
	return max(hi, ^lo) >= math.MaxInt64/int64(len(values))
}

// averageInts returns false if a sum may overflow.
func (l *lambda) averageInts() bool {
	if mayOverflow(l.values.Int) {
		return false
	}
	for _, s := range l.spans {
		var sum int64
		for _, x := range l.values.Int[s.lo:s.hi] {
			sum += x
		}
		l.out.Float[s.row] = float64(sum) / float64(max(s.hi-s.lo, 1))
	}
	return true
}

func quantiles[T int64 | float64](l *lambda, values []T) {
	p := l.args[LambdaParams+1].Float[0]
	for _, s := range l.spans {
		if order, n := l.sorted(s, 1); n > 0 {
			l.out.Float[s.row] = aggregate.QuantileOf(p, n, func(k int) float64 { return float64(values[order[k]]) })
		}
	}
}

// sumFloats returns false if a sum may overflow, or its values may cancel each other.
func (l *lambda) sumFloats(mean bool) bool {
	values := l.values.Float
	if lo, hi := kernel.MinMax(values); lo < 0 || hi > 1e290 {
		return false
	}
	for _, s := range l.spans {
		var sum, lost float64
		for _, x := range values[s.lo:s.hi] {
			var e float64
			sum, e = aggregate.TwoSum(sum, x)
			lost += e
		}
		l.out.Float[s.row] = sum + lost
		if mean && s.hi > s.lo {
			l.out.Float[s.row] /= float64(s.hi - s.lo)
		}
	}
	return true
}

// multiplyFloats returns false if a product overflows.
func (l *lambda) multiplyFloats() bool {
	for _, s := range l.spans {
		product := aggregate.One()
		product.Times(l.values.Float[s.lo:s.hi])
		if product.Result(l.out, s.row) != nil {
			return false
		}
	}
	return true
}

// deviations computes variances or standard deviations in two passes. It returns false if one
// overflows.
func deviations[T int64 | float64](l *lambda, values []T) bool {
	for _, s := range l.spans {
		list, n := values[s.lo:s.hi], float64(s.hi-s.lo)
		var mean, squares float64 // relative to the first element, which may be far from 0
		for _, x := range list {
			mean += float64(x) - float64(list[0])
		}
		mean /= n
		for _, x := range list {
			d := float64(x) - float64(list[0]) - mean
			squares += float64(d * d)
		}
		x, ok := aggregate.Deviation(l.aggregate, squares, n)
		switch {
		case !ok || len(list) == 0:
			l.out.SetNull(s.row)
		case !finite(x):
			return false
		default:
			l.out.Float[s.row] = x
		}
	}
	return true
}
