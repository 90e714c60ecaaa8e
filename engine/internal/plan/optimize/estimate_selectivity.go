package optimize

import (
	"slices"
	"time"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
)

// defaultSelectivity is the selectivity assumed for a condition of which nothing is known.
const defaultSelectivity = 0.3

// Selectivity estimates from statistics for which fraction of the rows of n cond is true.
func Selectivity(n plan.Node, cond plan.Expr) float64 {
	part := 1.0
	var ranges []rangeFraction
	for _, c := range plan.Conjuncts(cond) {
		r, ok := rangeSelectivity(n, c)
		if !ok {
			part *= termSelectivity(n, c)
			continue
		}
		i := slices.IndexFunc(ranges, func(s rangeFraction) bool { return s.col.Index == r.col.Index })
		if i < 0 {
			ranges = append(ranges, r)
			continue
		}
		ranges[i].from, ranges[i].to = max(ranges[i].from, r.from), min(ranges[i].to, r.to)
	}
	for _, r := range ranges {
		part *= max(r.to-r.from, 1/Distinct(n, r.col))
	}
	return part
}

// termSelectivity is Selectivity for a condition that is no AND.
func termSelectivity(n plan.Node, e plan.Expr) float64 {
	switch e := e.(type) {
	case *plan.Const:
		if isTrue(e) {
			return 1
		}
		return 0
	case *plan.Column:
		return 0.5
	case *plan.Logic:
		if !e.Or {
			return Selectivity(n, e)
		}
		none := 1.0
		for _, a := range e.Args {
			none *= 1 - Selectivity(n, a)
		}
		return 1 - none
	case *plan.Not:
		return 1 - termSelectivity(n, e.X)
	case *plan.IsNull:
		part := 0.1
		if plan.BoundsOf(n, e.X).NonNull || plan.CallOf(function.Try, e.X) != nil {
			part = 0
		}
		if e.Negate {
			return 1 - part
		}
		return part
	case *plan.In:
		values := float64(len(e.List))
		if e.Set != nil {
			values = float64(e.Set.Len())
		}
		return min(1, values/Distinct(n, e.X))
	case *plan.Call:
		switch f := e.Func; {
		case isRecheck(e):
			return 1
		case plan.IsChecked(e):
			return Selectivity(n, plan.WithoutCheck(e))
		case prefiltered(e) != nil:
			return Selectivity(n, prefiltered(e))
		case f.Equality:
			return 1 / max(Distinct(n, e.Args[0]), Distinct(n, e.Args[1]))
		case f.Name == "<>":
			return 1 - 1/max(Distinct(n, e.Args[0]), Distinct(n, e.Args[1]))
		case patternOf(e) != nil:
			return patternSelectivity(n, patternOf(e))
		case f.Name == "LIKE":
			return 0.1
		}
	}
	return defaultSelectivity
}

// matchFuncs test a text against a pattern, which is their second argument.
var matchFuncs = []string{"LIKE", "STARTS_WITH", "ENDS_WITH", "CONTAINS", "REGEXP_LIKE"}

// patternOf returns the pattern that cond tests a text against, if it comes from a column.
func patternOf(cond plan.Expr) plan.Expr {
	if original := prefiltered(cond); original != nil {
		cond = original
	}
	c, ok := cond.(*plan.Call)
	matches := ok && !c.Func.IsUser() && slices.Contains(matchFuncs, c.Func.Name)
	if !matches || !hasColumn(c.Args[1]) {
		return nil
	}
	return c.Args[1]
}

// patternSelectivity takes the patterns of a column for a lookup table, in which a text finds few.
func patternSelectivity(n plan.Node, pattern plan.Expr) float64 {
	const matches = 2
	return min(defaultSelectivity, matches/Distinct(n, pattern))
}

// rangeFraction is a part of the range of a column's values, whose limits are 0 and 1.
type rangeFraction struct {
	col      *plan.Column
	from, to float64
}

// rangeSelectivity returns for which fraction of the values of a column e is true, if e is a
// comparison such as x < 5 and the bounds of the column are known.
func rangeSelectivity(n plan.Node, e plan.Expr) (rangeFraction, bool) {
	c, ok := e.(*plan.Call)
	if !ok || len(c.Args) != 2 {
		return rangeFraction{}, false
	}
	col, _ := c.Args[0].(*plan.Column)
	k, _ := c.Args[1].(*plan.Const)
	if col == nil || k == nil || !k.Value.Valid {
		return rangeFraction{}, false
	}
	b := plan.BoundsOf(n, col)
	if !b.Min.Valid || !b.Max.Valid {
		return rangeFraction{}, false
	}
	lo, hi := position(b.Min), position(b.Max)
	at := min(1, max(0, (position(k.Value)-lo)/max(hi-lo, 1e-9)))
	switch c.Func.Name {
	case "<", "<=":
		return rangeFraction{col, 0, at}, true
	case ">", ">=":
		return rangeFraction{col, at, 1}, true
	}
	return rangeFraction{}, false
}

// position returns a number that grows with v. The number of a date is its day.
func position(v column.Value) float64 {
	if v.Type != column.String {
		return float64(v.Int) + v.Float
	}
	if len(v.Str) >= len(time.DateOnly) {
		if t, err := time.Parse(time.DateOnly, v.Str[:len(time.DateOnly)]); err == nil {
			return float64(t.Unix() / (24 * 60 * 60))
		}
	}
	p, scale := 0.0, 1.0
	for i := range min(len(v.Str), 6) {
		scale /= 256
		p += float64(v.Str[i]) * scale
	}
	return p
}
