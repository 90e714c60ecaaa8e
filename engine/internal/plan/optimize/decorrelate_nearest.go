package optimize

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/plan"
)

// nearestRow is pullUp for the latest row before an outer value, or the first after it:
//
//	WHERE currency = s.currency AND day <= s.sold ORDER BY day DESC LIMIT 1
//
// As in an ASOF join, each row gets the interval in which it is the nearest. in and conds are what
// pullUp has returned for the input of n.
func nearestRow(n *plan.Limit, in plan.Node, conds []plan.Expr) (plan.Node, []plan.Expr, bool) {
	rows, order := sortedRows(in)
	takesFirst := n.Limit == 1 && n.Offset == 0 && order != nil
	if !takesFirst || plan.Varies(in) || slices.ContainsFunc(conds, plan.Volatile) {
		return nil, nil, false
	}
	// The Params become the columns of a left side.
	var params []plan.Expr
	for _, c := range conds {
		plan.Walk(c, func(e plan.Expr) bool {
			if _, ok := e.(*plan.Param); ok && !contains(params, e) {
				params = append(params, e)
			}
			return true
		})
	}
	width, on := len(params), make([]plan.Expr, len(conds))
	for i, c := range conds {
		on[i] = plan.Rewrite(plan.Shift(c, width), func(e plan.Expr) plan.Expr {
			if _, ok := e.(*plan.Param); ok {
				return plan.ColumnFor(e, plan.IndexOf(params, e), e.String())
			}
			return e
		})
	}
	c, order, ok := nearestByOrder(on, order, width)
	if !ok {
		return nil, nil, false
	}
	// A join computes these for all left rows, also those that the conditions on them exclude.
	guarded := func(e plan.Expr) plan.Expr {
		if c.onLeft == nil || !canFail(e) {
			return e
		}
		return plan.OnlyWhere(plan.And(c.onLeft...), e)
	}
	c.by.Left = guarded(c.by.Left)
	for i, k := range c.equal {
		c.equal[i].Left = guarded(k.Left)
	}
	// The sort is stable, so the later ones of equally near rows get empty intervals.
	w := &plan.Window{Input: filter(rows, []plan.Expr{&plan.IsNull{X: c.by.Right, Negate: true}}), Order: order}
	on = slices.Concat(c.intervals(w, aggregate.Lag, width), c.onLeft, c.across)
	columns := append(params, plan.ColumnsOf(w)...)
	for i, e := range on {
		on[i] = substitute(e, columns)
	}
	return w, on, true
}

// sortedRows returns n without the sort that orders it, and the keys of that over the result. That
// has the columns of n and perhaps others. The keys are nil if there is no sort.
func sortedRows(n plan.Node) (plan.Node, []plan.SortKey) {
	switch n := n.(type) {
	case *plan.Sort:
		if onlyOrders(n) {
			return n.Input, n.Keys
		}
	case *plan.Project:
		in, keys := sortedRows(n.Input)
		p := &plan.Project{Input: in, Exprs: slices.Clone(n.Exprs), Names: slices.Clone(n.Names)}
		keys = slices.Clone(keys)
		for i, k := range keys {
			keys[i].Expr = plan.Rewrite(k.Expr, func(e plan.Expr) plan.Expr {
				if c, ok := e.(*plan.Column); ok {
					return projectedColumn(p, c)
				}
				return e
			})
		}
		return p, keys
	}
	return n, nil
}

// nearestByOrder takes the conditions of a join apart, if the first match of each left row in an
// order of the right side is the nearest by one of them. The left side has width columns. It also
// returns the order from the key on that says what is near.
func nearestByOrder(on []plan.Expr, order []plan.SortKey, width int) (c asOf, rest []plan.SortKey, ok bool) {
	var others []plan.Expr
	for _, e := range on {
		if k, isKey := plan.JoinKeyOf(e, width); isKey {
			c.equal = append(c.equal, k)
		} else if plan.SideOf(e, width)&plan.RightSide == 0 {
			c.onLeft = append(c.onLeft, e)
		} else {
			others = append(others, e)
		}
	}
	for _, e := range others {
		q, compares := plainInequality(e, width)
		if ok || !compares || !sortsByDistance(c.withoutConstantKeys(order, q), q) {
			c.across = append(c.across, e)
			continue
		}
		c.by, c.sign, rest, ok = plan.JoinKey{Left: q.Left, Right: q.Right}, q.sign(), c.withoutConstantKeys(order, q), true
	}
	return c, rest, ok && !slices.ContainsFunc(c.across, func(e plan.Expr) bool { return !c.limitsDistance(e, width) })
}

// withoutConstantKeys returns order without the first keys that are the same for all right rows
// that have equal join keys and can satisfy q.
func (c asOf) withoutConstantKeys(order []plan.SortKey, q Inequality) []plan.SortKey {
	for i, k := range order {
		null, placesNulls := k.Expr.(*plan.IsNull)
		isJoinKey := slices.ContainsFunc(c.equal, func(equal plan.JoinKey) bool { return plan.Equal(equal.Right, k.Expr) })
		if !isJoinKey && !(placesNulls && nullWith(q.Right, null.X)) {
			return order[i:]
		}
	}
	return nil
}

// sortsByDistance reports whether the right rows that satisfy q come in an order from the nearest
// to the farthest.
func sortsByDistance(order []plan.SortKey, q Inequality) bool {
	if order == nil || order[0].Desc != q.Greater {
		return false
	}
	key := order[0].Expr
	if key.Type() == column.String && plan.CallOf(function.Key, key) == nil {
		return plan.Equal(q.Right, key) // a text may be compared as something else
	}
	return trend{right: withoutKey(key), nearer: 1}.follows(q.Right, 1)
}

// extremeAsFirstRow returns the row of a, an aggregate without keys, as ORDER BY with LIMIT 1 if it
// is one MIN, MAX, ARG_MIN or ARG_MAX, and pullUp can serve that form. Otherwise it returns nil.
// conds are those of pullUp.
func extremeAsFirstRow(a *plan.Aggregate) (first plan.Node, conds []plan.Expr) {
	if len(a.Aggs) != 1 || a.Aggs[0].OrderBy != nil {
		return nil, nil
	}
	g := a.Aggs[0]
	if g.Func.Extreme == 0 && g.Func != aggregate.ArgMin && g.Func != aggregate.ArgMax {
		return nil, nil
	}
	key := plan.SortKey{Expr: g.Args[len(g.Args)-1], Desc: g.Func.Extreme > 0 || g.Func == aggregate.ArgMax}
	if args := plan.CallOf(function.Sortable, key.Expr); args != nil {
		key.Expr = plan.MustCall(function.Key, args...)
	}
	counting := []plan.Expr{&plan.IsNull{X: key.Expr, Negate: true}}
	if len(g.Args) > 1 {
		counting = append(counting, &plan.IsNull{X: g.Args[0], Negate: true})
	}
	sorted := &plan.Sort{Input: filter(a.Input, counting), Keys: []plan.SortKey{key}, Limit: -1}
	first = &plan.Project{Input: &plan.Limit{Input: sorted, Limit: 1}, Exprs: g.Args[:1], Names: a.Names}
	_, conds, ok := pullUp(first)
	if !ok {
		return nil, nil
	}
	return first, conds
}

// hasFewForTexts reports whether conds, the conditions that pullUp has returned for n, look for the
// nearest text, and s has so few outer values that comparing all texts is quicker than sorting
// them.
func (o *outer) hasFewForTexts(n plan.Node, conds []plan.Expr, s *plan.Subquery) bool {
	const fewValues = 32
	ordersTexts := func(e plan.Expr) bool {
		c := inequality(e)
		if c == nil || !hasColumn(c) {
			return false
		}
		return c.Args[1].Type() == column.String && plan.CallOf(function.Key, c.Args[1]) == nil
	}
	findsText := plan.MaxRows(n) <= 1 && slices.ContainsFunc(conds, ordersTexts)
	if !findsText || plan.HasParams(o.rows) || plan.Varies(o.rows) {
		return false
	}
	return Rows(PushFilters(distinctArgs(s, o.rows))) <= fewValues
}

// hasFewPairs reports whether the outer values of s or the values of n, the input of an aggregate,
// repeat so often that a join of the distinct ones is quicker than an ASOF join of the rows.
func (o *outer) hasFewPairs(n plan.Node, s *plan.Subquery) bool {
	const pairsPerRow = 2
	in, conds, ok := pullUp(n)
	if !ok || plan.HasParams(o.rows) || plan.Varies(o.rows) {
		return false
	}
	in = PushFilters(in)
	var compared []plan.Expr
	columns := plan.ColumnsOf(in)
	for _, i := range plan.ColumnsIn(conds...) {
		compared = append(compared, columns[i])
	}
	groups, rows := distinctOf(in, compared), PushFilters(o.rows)
	values := distinctArgs(s, rows)
	on := plan.And(bindAll(conds, plan.ColumnsOf(values), len(s.Args))...)
	pairs := Rows(&plan.Join{Left: values, Right: in, On: on}) * Rows(groups) / max(Rows(in), 1)
	// The ASOF join may run before the joins that multiply the outer rows.
	all := min(Rows(rows), largestTable(rows)) + Rows(in)
	return pairs <= pairsPerRow*all && minRowsPerValue*(Rows(values)+Rows(groups)) <= all
}

// largestTable estimates the rows of the largest table that n reads.
func largestTable(n plan.Node) (rows float64) {
	if len(n.Inputs()) == 0 {
		return Rows(n)
	}
	for _, in := range n.Inputs() {
		rows = max(rows, largestTable(in))
	}
	return rows
}

// markAsOf makes n an ASOF join if its right side has the intervals of nearestRow. from is that
// side with its Params, which has at most one row for each left one if it has them.
func markAsOf(n *plan.Join, from plan.Node) {
	w, ok := withoutProjects(n.Right).(*plan.Window)
	isNew := ok && !plan.AnyNode(from, func(in plan.Node) bool { return in == plan.Node(w) })
	if isNew && w.Calls[0].Func == aggregate.Lag && plan.MaxRows(from) <= 1 {
		n.Kind, n.AsOf = plan.Single, true
	}
}

func withoutProjects(n plan.Node) plan.Node {
	if p, ok := n.(*plan.Project); ok {
		return withoutProjects(p.Input)
	}
	return n
}
