package optimize

import (
	"slices"

	"github.com/eau2db/eau2/engine/internal/plan"
)

// pushJoin is push for a join.
func (p *pusher) pushJoin(n *plan.Join, conds []plan.Expr) plan.Node {
	j := simplifyOuterJoin(n, conds)
	width := plan.WidthOf(j.Left)
	if i := slices.IndexFunc(conds, func(c plan.Expr) bool { return meansUnmatched(j, c) }); i >= 0 {
		anti := &plan.Join{Kind: plan.Anti, Left: j.Left, Right: j.Right, On: j.On}
		padded := &plan.Project{Input: anti, Exprs: append(plan.ColumnsOf(anti), nulls(j.Right)...), Names: plan.NamesOf(j)}
		return p.push(padded, slices.Concat(conds[:i], conds[i+1:]))
	}
	var left, right, on, stay []plan.Expr
	dropsLeftRows := !keepsLeft(j) || slices.ContainsFunc(conds, func(c plan.Expr) bool {
		return plan.SideOf(c, width)&plan.RightSide != 0 || plan.VariesPerRow(c) // it stays above
	})
	for _, c := range conds {
		s := plan.SideOf(c, width)
		goesLeft := s&plan.RightSide == 0 && !j.KeepRight
		goesRight := s&plan.LeftSide == 0 && !j.KeepLeft && j.Kind == plan.Inner
		goesDown := goesLeft || goesRight
		if goesDown && dropsLeftRows && rejectsValuesOf(j, c) {
			var written plan.Expr
			written, c = p.postpone(j, c)
			stay = append(stay, written)
		}
		switch {
		case c == nil:
		case plan.VariesPerRow(c), p.isOrdered && canFail(c):
			stay = append(stay, c)
		case goesLeft:
			left = append(left, c)
		case goesRight:
			right = append(right, plan.Shift(c, -width))
		case isPlainInner(j) && !isRecheck(c):
			on = append(on, c)
		default:
			stay = append(stay, c)
		}
	}
	on = append(slices.Clone(plan.Conjuncts(j.On)), on...)
	derived, pairs := p.derive(j, left, right, on), &plan.Join{Left: j.Left, Right: j.Right}
	returnsUnmatched := j.KeepLeft || j.Kind == plan.Anti || j.Kind == plan.Mark
	var kept []plan.Expr
	for i, c := range append(on, derived...) {
		// Rows without a match must stay on a preserved side.
		s, isDerived := plan.SideOf(c, width), i >= len(on)
		goesRight := s&plan.LeftSide == 0 && !j.KeepRight
		goesLeft := s&plan.RightSide == 0 && !returnsUnmatched
		if (goesLeft || goesRight) && rejectsValuesOf(pairs, c) {
			var written plan.Expr
			written, c = p.postpone(j, c)
			if !isDerived {
				kept = append(kept, written)
			}
		}
		switch {
		case c == nil:
		case isPlainInner(j) && !j.AsOf && plan.HasSideEffects(c):
			stay = append(stay, c)
		case plan.VariesPerRow(c), p.isOrdered && canFail(c) && !isDerived:
			kept = append(kept, c)
		case goesRight:
			right = append(right, plan.Shift(c, -width))
		case goesLeft:
			left = append(left, c)
		case !isDerived:
			kept = append(kept, c)
		}
	}
	j.On = plan.And(kept...)
	j.Left, j.Right = p.push(j.Left, left), p.push(j.Right, right)
	return filter(j, stay)
}

// spansRelations reports whether e, an expression over n, uses several relations of its region.
func spansRelations(n plan.Node, e plan.Expr) bool {
	if !hasJoins(n) {
		return false
	}
	switch n := n.(type) {
	case *plan.Project:
		return plan.ExprSize(e, n.Exprs, maxLiftedSize) <= maxLiftedSize && spansRelations(n.Input, substitute(e, n.Exprs))
	case *plan.Join:
		switch width := plan.WidthOf(n.Left); plan.SideOf(e, width) {
		case plan.LeftSide:
			return !n.KeepRight && spansRelations(n.Left, e)
		case plan.RightSide:
			return (isInner(n) || n.KeepRight) && spansRelations(n.Right, plan.Shift(e, -width))
		case plan.NoSide:
			return false
		}
		return true
	}
	return spansRelations(n.Inputs()[0], e)
}

// simplifyOuterJoin returns a copy of n that no longer preserves a side if conds, the conditions
// above the join, reject the NULLs that pad its unmatched rows.
func simplifyOuterJoin(n *plan.Join, conds []plan.Expr) *plan.Join {
	j, width := *n, plan.WidthOf(n.Left)
	j.Domain = nil // Domain would keep its tables alive in the plan cache
	for _, c := range conds {
		j.KeepLeft = j.KeepLeft && !rejectsNulls(c, func(i int) bool { return i >= width })
		j.KeepRight = j.KeepRight && !rejectsNulls(c, func(i int) bool { return i < width })
	}
	return &j
}

// derive returns conditions that are true for all rows that match. They follow from the conditions
// on and from those over the sides.
func (p *pusher) derive(n *plan.Join, left, right, on []plan.Expr) []plan.Expr {
	width := plan.WidthOf(n.Left)
	f := newFacts()
	eachFact(&plan.Filter{Input: n.Left, Cond: plan.And(left...)}, 0, f.add)
	eachFact(&plan.Filter{Input: n.Right, Cond: plan.And(right...)}, width, f.add)
	eachFact(&plan.Filter{Input: &plan.Values{}, Cond: plan.And(on...)}, 0, f.add)
	all := f.implied()
	for _, c := range on {
		all = append(all, impliedByOr(c, func(i int) bool { return i < width }), impliedByOr(c, func(i int) bool { return i >= width }))
		plan.EachColumn(c, func(x *plan.Column) {
			if (x.Index < width && nullable(n.Left, x.Index) || x.Index >= width && nullable(n.Right, x.Index-width)) &&
				rejectsNulls(c, func(i int) bool { return i == x.Index }) {
				all = append(all, &plan.IsNull{X: x, Negate: true}) // an outer join below may become an inner one
			}
		})
	}
	derived, _ := split(all, func(e plan.Expr) bool { return e != nil && p.charge(e, nil, 1) })
	return derived
}

// meansUnmatched reports whether n is a left join, and cond is true exactly for its unmatched rows.
func meansUnmatched(n *plan.Join, cond plan.Expr) bool {
	null, ok := cond.(*plan.IsNull)
	if !ok || null.Negate || !plan.IsColumn(null.X) || n.Kind != plan.Inner || !n.KeepLeft || n.KeepRight || n.On == nil {
		return false
	}
	col, width := null.X.(*plan.Column).Index, plan.WidthOf(n.Left)
	return col >= width && (rejectsNulls(n.On, func(i int) bool { return i == col }) || plan.BoundsOf(n.Right, plan.Shift(null.X, -width)).NonNull)
}
