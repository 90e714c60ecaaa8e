package plan

import "slices"

// pushJoin is push for a join.
func (p *pusher) pushJoin(n *Join, conds []Expr) Node {
	j := simplifyOuterJoin(n, conds)
	width := WidthOf(j.Left)
	if i := slices.IndexFunc(conds, j.meansUnmatched); i >= 0 {
		anti := &Join{Kind: Anti, Left: j.Left, Right: j.Right, On: j.On}
		padded := &Project{Input: anti, Exprs: append(ColumnsOf(anti), nulls(j.Right)...), Names: NamesOf(j)}
		return p.push(padded, slices.Concat(conds[:i], conds[i+1:]))
	}
	var left, right, on, stay []Expr
	for _, c := range conds {
		switch s := sideOf(c, width); {
		case VariesPerRow(c):
			stay = append(stay, c)
		case s&rightSide == 0 && !j.KeepRight:
			left = append(left, c)
		case s&leftSide == 0 && !j.KeepLeft && j.Kind == Inner:
			right = append(right, shift(c, -width))
		case j.Kind == Inner && !j.KeepLeft && !j.KeepRight:
			on = append(on, c)
		default:
			stay = append(stay, c)
		}
	}
	on = append(Conjuncts(j.On), on...)
	derived := p.derive(j, left, right, on)
	var kept []Expr
	for i, c := range append(on, derived...) {
		// Rows without a match must stay on a preserved side.
		switch s := sideOf(c, width); {
		case j.Kind == Inner && !j.KeepLeft && !j.KeepRight && !j.AsOf && HasSideEffects(c):
			stay = append(stay, c)
		case VariesPerRow(c):
			kept = append(kept, c)
		case s&leftSide == 0 && !j.KeepRight:
			right = append(right, shift(c, -width))
		case s&rightSide == 0 && !j.KeepLeft && j.Kind != Anti && j.Kind != Mark:
			left = append(left, c)
		case i < len(on):
			kept = append(kept, c)
		}
	}
	j.On = And(kept...)
	j.Left, j.Right = p.push(j.Left, left), p.push(j.Right, right)
	return filter(j, stay)
}

// simplifyOuterJoin returns a copy of n that no longer preserves a side if conds, the conditions
// above the join, reject the NULLs that pad its unmatched rows.
func simplifyOuterJoin(n *Join, conds []Expr) *Join {
	j, width := *n, WidthOf(n.Left)
	j.Domain = nil // Domain would keep its tables alive in the plan cache
	for _, c := range conds {
		j.KeepLeft = j.KeepLeft && !rejectsNulls(c, func(i int) bool { return i >= width })
		j.KeepRight = j.KeepRight && !rejectsNulls(c, func(i int) bool { return i < width })
	}
	return &j
}

// derive returns conditions that are true for all rows that match. They follow from the conditions
// on and from those over the sides.
func (p *pusher) derive(n *Join, left, right, on []Expr) []Expr {
	width := WidthOf(n.Left)
	f := newFacts()
	eachFact(&Filter{Input: n.Left, Cond: And(left...)}, 0, f.add)
	eachFact(&Filter{Input: n.Right, Cond: And(right...)}, width, f.add)
	eachFact(&Filter{Input: &Values{}, Cond: And(on...)}, 0, f.add)
	all := f.implied()
	for _, c := range on {
		all = append(all, impliedByOr(c, func(i int) bool { return i < width }), impliedByOr(c, func(i int) bool { return i >= width }))
		eachColumn(c, func(x *Column) {
			if (x.Index < width && nullable(n.Left, x.Index) || x.Index >= width && nullable(n.Right, x.Index-width)) &&
				rejectsNulls(c, func(i int) bool { return i == x.Index }) {
				all = append(all, &IsNull{X: x, Negate: true}) // an outer join below may become an inner one
			}
		})
	}
	derived, _ := split(all, func(e Expr) bool { return e != nil && p.charge(e, nil, 1) })
	return derived
}

// meansUnmatched reports whether n is a left join, and cond is true exactly for its unmatched rows.
func (n *Join) meansUnmatched(cond Expr) bool {
	null, ok := cond.(*IsNull)
	if !ok || null.Negate || !isColumn(null.X) || n.Kind != Inner || !n.KeepLeft || n.KeepRight || n.On == nil {
		return false
	}
	col, width := null.X.(*Column).Index, WidthOf(n.Left)
	return col >= width && (rejectsNulls(n.On, func(i int) bool { return i == col }) || BoundsOf(n.Right, shift(null.X, -width)).NonNull)
}
