package optimize

import (
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/plan"
)

// After eager aggregation, a row of the join stands for several pairs of rows. The functions in
// this file return the result of an aggregate for these pairs, which the second phase then merges.

// twoPhase is for TwoPhase.
func (ph *phases) twoPhase(g plan.Agg, merge *aggregate.Func) plan.Expr {
	x := ph.partial(g)
	if x == nil {
		ph.impossible = true
		return ph.addSecond(g, "")
	}
	t := g.T
	if merge == aggregate.Sum {
		t = x.Type()
	}
	return ph.addSecond(plan.Agg{Func: merge, Args: []plan.Expr{x}, T: t, Label: g.Label}, g.String())
}

// partial returns the result of g for the pairs for which a row of the new join stands, or nil.
func (ph *phases) partial(g plan.Agg) plan.Expr {
	switch {
	case len(g.Args) == 0:
		return ph.weight(nil)
	case len(g.Args) > 1, plan.Volatile(g.Args[0]):
		return nil
	}
	x := g.Args[0]
	for _, s := range ph.sides {
		if v := ph.inGroups(s, g); v != nil {
			return ph.weighted(g, v, s)
		}
	}
	if c, ok := x.(*plan.Case); ok && len(c.Whens) == 1 && plan.IsNullConst(c.Else) {
		return plan.OnlyWhere(c.Whens[0].Cond, ph.partial(withArg(g, c.Whens[0].Then)))
	}
	if v := ph.sumOfProduct(g); v != nil {
		return v
	}
	return ph.weighted(g, ofOneRow(g, x), nil)
}

// sumOfProduct is partial for SUM(x * y), if a first phase can add up x and its side lacks y.
func (ph *phases) sumOfProduct(g plan.Agg) plan.Expr {
	factors := plan.CallOf(plan.LookupFunc("*"), g.Args[0])
	if factors == nil || g.Func != aggregate.Sum || !sumFits(ph.join, g.Args[0], plan.MaxRows(ph.join)) {
		return nil
	}
	for _, s := range ph.sides {
		for i, x := range factors {
			if s == nil || refersTo(factors[1-i], s.hasColumn) {
				continue
			}
			if v := ph.inGroups(s, withArg(g, x)); v != nil {
				return ph.weighted(g, plan.Operator("*", v, factors[1-i]), s)
			}
		}
	}
	return nil
}

func withArg(g plan.Agg, x plan.Expr) plan.Agg {
	return plan.Agg{Func: g.Func, Args: []plan.Expr{x}, T: g.T, Label: g.Label}
}

// ofOneRow returns what the second phase gets for g if x is its only value.
func ofOneRow(g plan.Agg, x plan.Expr) plan.Expr {
	if g.Func == aggregate.Count {
		return plan.Convert(&plan.IsNull{X: x, Negate: true}, column.Int)
	}
	return x
}

// inGroups returns the result of g for each group of s, or nil unless the first phase can compute
// it.
func (ph *phases) inGroups(s *groupedSide, g plan.Agg) plan.Expr {
	x := g.Args[0]
	if s == nil || !s.has(x) || !neverFails(s.first.Input, plan.Agg{Func: g.Func, Args: []plan.Expr{plan.Shift(x, -s.from)}}) {
		return nil
	}
	v := ph.addNarrow(s, g)
	if s.isNullIfPadded(x) {
		if g.Func == aggregate.Count && s.padded {
			return plan.Operator("COALESCE", v, plan.IntConst(0))
		}
		return v
	}
	padding := ofOneRow(g, overNulls(x))
	if padding.Type() != v.Type() {
		padding = wideOfInt(padding)
	}
	return ph.orIfPadded(s, v, padding)
}

// overNulls returns x with NULLs in place of its columns.
func overNulls(x plan.Expr) plan.Expr {
	return plan.Rewrite(x, func(e plan.Expr) plan.Expr {
		if plan.IsColumn(e) {
			return &plan.Const{Value: column.Null(e.Type())}
		}
		return e
	})
}

// orIfPadded returns v for the groups of s, and padding for the rows that an outer join adds to it.
func (ph *phases) orIfPadded(s *groupedSide, v, padding plan.Expr) plan.Expr {
	return &plan.Case{Whens: []plan.When{{Cond: &plan.IsNull{X: ph.count(s)}, Then: Simplify(padding)}}, Else: v, T: v.Type()}
}

// addNarrow is addFirst, but gives a wide sum as an INT if the sums of the side fit one.
func (ph *phases) addNarrow(s *groupedSide, g plan.Agg) plan.Expr {
	x := g.Args[0]
	if g.Func != aggregate.WideSum || x.Type() != column.Int {
		return ph.addFirst(s, g)
	}
	most := magnitude(s.first.Input, plan.Shift(unwhole(x), -s.from)) * float64(min(plan.MaxRows(s.first.Input), maxSummands))
	switch {
	case unwhole(x) != x && most < function.MaxUnits: // whole FLOATs are added faster as they are
		sum := ph.addFirst(s, plan.Agg{Func: aggregate.Sum, Args: []plan.Expr{unwhole(x)}, T: column.Float, Label: g.Label})
		return plan.MustCall(function.WholeInt, sum)
	case most < safeInt:
		g.Func, g.T = aggregate.Sum, column.Int
	}
	return ph.addFirst(s, g)
}

func wideOfInt(x plan.Expr) plan.Expr {
	return plan.MustCall(function.WideOfUnits, x, plan.IntConst(0), plan.IntConst(0))
}

// weighted returns v, a result of g, as often as the groups of the sides other than own have rows.
// It returns nil if that might overflow, although g does not.
func (ph *phases) weighted(g plan.Agg, v plan.Expr, own *groupedSide) plan.Expr {
	w := ph.weight(own)
	if w == nil || g.Func.Idempotent {
		return v
	}
	x, pairs := g.Args[0], plan.MaxRows(ph.join)
	switch {
	case g.Func == aggregate.Count:
	case g.Func == aggregate.WideSum:
		if v.Type() != column.Int || magnitude(ph.join, unwhole(x))*float64(pairs) >= safeInt {
			return plan.MustCall(function.WideMul, v, w, plan.IntConst(0))
		}
	case g.Func != aggregate.Sum, !sumFits(ph.join, x, pairs) && !isNeverNegative(ph.join, x):
		return nil
	}
	return plan.Operator("*", v, w)
}

// isNeverNegative reports whether x has only INTs from 0 up. No part of their sum is then larger
// than the whole.
func isNeverNegative(n plan.Node, x plan.Expr) bool {
	b := plan.BoundsOf(n, x)
	return x.Type() == column.Int && b.Min.Valid && b.Min.Int >= 0
}

// weight returns the product of the sizes of the groups of all sides but one, or nil if there is
// none.
func (ph *phases) weight(except *groupedSide) (w plan.Expr) {
	for _, s := range ph.sides {
		if s == nil || s == except {
			continue
		}
		rows := ph.count(s)
		if s.padded {
			rows = plan.Operator("COALESCE", rows, plan.IntConst(1))
		}
		if w != nil {
			rows = plan.Operator("*", w, rows)
		}
		w = rows
	}
	return w
}
