package optimize

import (
	"math"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/internal/types/times"
)

// mappedRange returns the range of a monotonic function of numbers in a chunk, from its values at
// the ends of the ranges of its arguments. It returns false if one of these is NULL or an error.
func (p *pruner) mappedRange(e plan.Expr) (valueRange, bool) {
	if e.Type() == column.String {
		return valueRange{}, false
	}
	switch e := e.(type) {
	case *plan.Const:
		return valueRange{lo: e.Value, hi: e.Value, bounded: true}, e.Value.Valid
	case *plan.Cast:
		return p.castRange(e)
	case *plan.Call:
		if e.Func.Name == "COALESCE" && e.Check == function.NoCheck {
			return p.coalescedRange(e.Args)
		}
		if n := monotonicArgs(e); n > 0 {
			return p.callRange(e, n)
		}
		return p.zoneRange(e)
	}
	return valueRange{}, false
}

// monotonicArgs returns in how many of its first arguments c is monotonic.
func monotonicArgs(c *plan.Call) int {
	if c.Func.Name == "NATIVE DATE_ADD" && len(c.Args) == 3 && plan.ConstAt(c, 2).Str == "MICROSECOND" {
		return 2 // DATE_TRUNC in a time zone has this
	}
	return c.Func.MonotonicArgs()
}

// zoneRange returns the range of a conversion between UTC and a time zone. That is monotonic except
// where clocks change, which they do at most once a day, and by less than two days.
func (p *pruner) zoneRange(c *plan.Call) (valueRange, bool) {
	if c.Func.Name != "NATIVE CONVERT_TZ" {
		return valueRange{}, false
	}
	from, to := plan.ConstAt(c, 1), plan.ConstAt(c, 2)
	hasUTC := from.Str == "UTC" || to.Str == "UTC"
	if !from.Valid || !to.Valid || !hasUTC {
		return valueRange{}, false
	}
	r, ok := p.rangeOf(c.Args[0])
	if !ok || !r.bounded || r.all {
		return valueRange{}, false
	}
	convert := func(micros int64) column.Value { return p.probe(c, []column.Value{column.IntValue(micros), from, to}) }
	lo, hi := r.lo.Int, r.hi.Int
	r.lo, r.hi = convert(lo), convert(hi)
	if hi-lo > times.DayMicros || r.hi.Int-r.lo.Int != hi-lo {
		r.lo, r.hi = convert(lo-2*times.DayMicros), convert(hi+2*times.DayMicros)
	}
	return r, r.lo.Valid && r.hi.Valid
}

func (p *pruner) castRange(c *plan.Cast) (valueRange, bool) {
	r, ok := p.rangeOf(c.X)
	switch {
	case !ok || c.X.Type() == column.String || c.To == column.Bool:
		return r, false
	case c.X.Type() <= c.To:
		if r.bounded {
			r.lo, r.hi = widen(r.lo, c.To), widen(r.hi, c.To)
		}
		return r, true
	case !r.bounded || max(-r.lo.Float, r.hi.Float) > 1<<62:
		return r, false
	}
	r.lo, r.hi = column.IntValue(int64(math.Floor(r.lo.Float))), column.IntValue(int64(math.Ceil(r.hi.Float)))
	return r, true
}

func widen(v column.Value, to column.Type) column.Value {
	return plan.Convert(&plan.Const{Value: v}, to).(*plan.Const).Value
}

func (p *pruner) coalescedRange(args []plan.Expr) (all valueRange, ok bool) {
	for _, x := range args {
		r, ok := p.rangeOf(x)
		if !ok || !r.all && !r.bounded {
			return all, false
		}
		if !r.all {
			all.include(r.lo)
			all.include(r.hi)
		}
		all.nulls = r.nulls
		if !r.nulls {
			break
		}
	}
	return all, all.bounded
}

// include widens r to v.
func (r *valueRange) include(v column.Value) {
	if !r.bounded || v.Compare(r.lo) < 0 {
		r.lo = v
	}
	if !r.bounded || v.Compare(r.hi) > 0 {
		r.hi = v
	}
	r.bounded = true
}

func (p *pruner) callRange(c *plan.Call, monotonic int) (result valueRange, ok bool) {
	corners := [][]column.Value{make([]column.Value, len(c.Args))}
	for i, x := range c.Args {
		r := valueRange{lo: plan.ConstAt(c, i), hi: plan.ConstAt(c, i)}
		if !r.lo.Valid {
			r, ok = p.rangeOf(x)
			if !ok || !r.bounded || r.all || x.Type() == column.String || i >= monotonic {
				return result, false
			}
		}
		result.nulls = result.nulls || r.nulls
		for _, row := range corners {
			row[i] = r.hi
			if r.lo != r.hi {
				corners = append(corners, slices.Clone(row))
			}
			row[i] = r.lo
		}
	}
	for _, row := range corners {
		v := p.probe(c, row)
		if !v.Valid {
			return result, false
		}
		result.include(v)
	}
	return result, true
}

// probe returns the value of c for some arguments, or NULL. Its kernel serves all chunks.
func (p *pruner) probe(c *plan.Call, row []column.Value) column.Value {
	if p.probes[c] == nil {
		if p.probes == nil {
			p.probes = map[*plan.Call]func([]column.Value) column.Value{}
		}
		p.probes[c] = c.Overload.Prober()
		if c.Func == function.Rescale && (plan.ScaleIn(c.Args[1]) == nil || plan.ScaleIn(c.Args[1]).HasOdd()) { // some values become NULL
			p.probes[c] = func([]column.Value) column.Value { return column.Value{} }
		}
	}
	return p.probes[c](row)
}

// disjoint returns the outcomes of a comparison of two expressions, which are known if their ranges
// do not overlap.
func (p *pruner) disjoint(c *plan.Call) outcomes {
	x, xOK := p.rangeOf(c.Args[0])
	y, yOK := p.rangeOf(c.Args[1])
	if !xOK || !yOK || !x.bounded || !y.bounded || x.hi.Compare(y.lo) >= 0 && y.hi.Compare(x.lo) >= 0 || plan.Reporters(c) > 0 {
		return anything
	}
	x.nulls = x.nulls || y.nulls
	return callOutcomes(c.Func.Name, x, y.lo, len(c.Args))
}
