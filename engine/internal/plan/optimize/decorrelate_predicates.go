package optimize

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/plan"
)

// pullUp pulls the correlated predicates, those with Params, up out of n, so that a join can apply
// them. They are over the columns of the result, which are those of n and then others that the
// conditions need. It reports whether that is possible, and the result then has no Param.
//
// It must not move a condition through an operator whose rows depend on those that the condition
// drops, such as a limit, or the NULL-supplying side of an outer join.
func pullUp(n plan.Node) (plan.Node, []plan.Expr, bool) {
	if !plan.HasParams(n) {
		return n, nil, true
	}
	switch n := n.(type) {
	case *plan.Filter:
		in, conds, ok := pullUp(n.Input)
		with, without := split(plan.Conjuncts(n.Cond), plan.HasParam)
		if ok && !slices.ContainsFunc(without, plan.HasParam) {
			return filter(in, without), append(conds, with...), true
		}
	case *plan.Project:
		if slices.ContainsFunc(n.Exprs, plan.HasParam) {
			break
		}
		in, conds, ok := pullUp(n.Input)
		if !ok {
			break
		}
		p := &plan.Project{Input: in, Exprs: slices.Clone(n.Exprs), Names: slices.Clone(n.Names)}
		for i, c := range conds {
			conds[i] = plan.Rewrite(c, func(e plan.Expr) plan.Expr {
				if c, ok := e.(*plan.Column); ok {
					return projectedColumn(p, c)
				}
				return e
			})
		}
		return p, conds, true
	case *plan.Sort:
		if n.Limit < 0 && n.Offset == 0 && !slices.ContainsFunc(plan.Exprs(n), plan.HasParam) {
			if in, conds, ok := pullUp(n.Input); ok {
				return n.WithInputs([]plan.Node{in}), conds, true
			}
		}
	case *plan.Limit:
		if in, conds, ok := pullUp(n.Input); ok {
			if keys, on, ok := keysOf(conds, plan.WidthOf(n)); ok {
				return limitPerKey(n, in, keys), on, true
			}
			return nearestRow(n, in, conds)
		}
	case *plan.Aggregate:
		if len(n.Keys) == 0 || slices.ContainsFunc(plan.Exprs(n), plan.HasParam) {
			break
		}
		if in, conds, ok := pullUp(n.Input); ok {
			keys, conds, ok := keysOf(conds, plan.WidthOf(n))
			return regroup(n, in, keys), conds, ok
		}
	case *plan.Window:
		return pullUpWindow(n)
	case *plan.Join:
		return pullUpJoin(n)
	}
	return nil, nil, false
}

func isPulledUp(n plan.Node) bool {
	_, _, ok := pullUp(n)
	return ok
}

// pullUpWindow is pullUp for a Window. Conditions can only pass numbers that may have gaps.
func pullUpWindow(n *plan.Window) (plan.Node, []plan.Expr, bool) {
	if !n.RestoresOrder {
		return nil, nil, false
	}
	in, conds, ok := pullUp(n.Input)
	if !ok {
		return nil, nil, false
	}
	for i, c := range conds {
		conds[i] = plan.MakeRoom(c, plan.WidthOf(n.Input), len(n.Calls))
	}
	return windowWithin(n, in, nil), conds, true
}

// projectedColumn returns the column of p for column c of its input, and adds it if there is none.
func projectedColumn(p *plan.Project, c *plan.Column) plan.Expr {
	i := slices.IndexFunc(p.Exprs, func(e plan.Expr) bool { return plan.Equal(e, c) })
	if i < 0 {
		i = len(p.Exprs)
		p.Exprs, p.Names = append(p.Exprs, c), append(p.Names, c.Name)
	}
	return &plan.Column{Index: i, Name: c.Name, T: c.T}
}

// pullUpJoin is pullUp for a Join. Conditions can leave an inner join, and the preserved side of
// any other. They cannot leave a Single, which would then fail for rows that they drop.
func pullUpJoin(n *plan.Join) (plan.Node, []plan.Expr, bool) {
	inner := n.Kind == plan.Inner && !n.KeepLeft && !n.KeepRight
	if n.KeepRight || n.Kind == plan.Single || !inner && (plan.HasParams(n.Right) || slices.ContainsFunc(plan.Exprs(n), plan.HasParam)) {
		return nil, nil, false
	}
	left, lc, lok := pullUp(n.Left)
	right, rc, rok := pullUp(n.Right)
	on, stay := split(plan.Conjuncts(n.On), plan.HasParam)
	if !lok || !rok || slices.ContainsFunc(stay, plan.HasParam) {
		return nil, nil, false
	}
	// The join has the columns that pullUp has added to a side after the others of that side.
	width, lw, rw := plan.WidthOf(n), plan.WidthOf(n.Left), plan.WidthOf(n.Right)
	added := plan.WidthOf(left) - lw
	j := *n
	j.Left, j.Right, j.On = left, right, plan.And(stay...)
	out := plan.MapExprs(&j, func(e plan.Expr) plan.Expr { return plan.MakeRoom(e, lw, added) })
	cols := plan.ColumnsOf(out)
	for i, c := range lc {
		lc[i] = plan.MakeRoom(c, lw, width-lw)
	}
	for i, c := range rc {
		rc[i] = plan.Shift(plan.MakeRoom(c, rw, added), lw)
	}
	out = selectColumns(out, cols[:lw], cols[lw+added:width+added], cols[lw:lw+added], cols[width+added:])
	return out, slices.Concat(on, lc, rc), true
}

// selectColumns returns the columns of n in another order.
func selectColumns(n plan.Node, cols ...[]plan.Expr) plan.Node {
	p := &plan.Project{Input: n, Exprs: slices.Concat(cols...)}
	for _, c := range p.Exprs {
		p.Names = append(p.Names, c.String())
	}
	return p
}

// keysOf returns the expressions that conds, conditions with Params, compare with a Param for
// equality. The new conditions are over the columns from index at on, which have these expressions.
// It reports whether all conditions are of that kind, or use no columns at all.
func keysOf(conds []plan.Expr, at int) (keys, on []plan.Expr, ok bool) {
	for _, c := range conds {
		if !hasColumn(c) {
			on = append(on, c)
			continue
		}
		equal, ok := c.(*plan.Call)
		if !ok || !equal.Func.Equality {
			return nil, nil, false
		}
		key, param := equal.Args[0], equal.Args[1]
		if plan.HasParam(key) {
			key, param = param, key
		}
		if plan.HasParam(key) || hasColumn(param) {
			return nil, nil, false
		}
		x := *equal
		x.Args = []plan.Expr{&plan.Column{Index: at + len(keys), Name: key.String(), T: key.Type()}, param}
		keys, on = append(keys, key), append(on, &x)
	}
	return keys, on, true
}

// regroup returns a over in, with more keys. Its columns are those of a and then the new keys.
func regroup(a *plan.Aggregate, in plan.Node, more []plan.Expr) plan.Node {
	old, all := len(a.Keys), len(a.Keys)+len(more)
	g := &plan.Aggregate{Input: in, Keys: slices.Concat(a.Keys, more), Aggs: a.Aggs, Names: slices.Clone(a.Names[:old])}
	for _, k := range more {
		g.Names = append(g.Names, k.String())
	}
	g.Names = append(g.Names, a.Names[old:]...)
	cols := plan.ColumnsOf(g)
	return selectColumns(g, cols[:old], cols[all:], cols[old:all])
}

// FirstRows returns the first row of in for each value of keys. Its columns are the first width
// columns of in and then the keys.
func FirstRows(in plan.Node, width int, keys []plan.Expr) plan.Node {
	if len(keys) == 0 {
		return &plan.Limit{Input: firstColumns(in, width), Limit: 1}
	}
	// ANY_VALUE returns the first value that is not NULL.
	a := &plan.Aggregate{Input: in, Aggs: make([]plan.Agg, 0, 2*width)}
	any := func(x plan.Expr) {
		a.Aggs = append(a.Aggs, plan.Agg{Func: aggregate.AnyValue, Args: []plan.Expr{x}, T: x.Type()})
		a.Names = append(a.Names, x.String())
	}
	for _, c := range plan.ColumnsOf(in)[:width] {
		any(&plan.IsNull{X: c})
		any(c)
	}
	groups := regroup(a, in, keys)
	cols := plan.ColumnsOf(groups)
	out := &plan.Project{Input: groups, Names: plan.NamesOf(in)[:width]}
	for i := range width {
		null, value := cols[2*i], cols[2*i+1]
		t := value.Type()
		out.Exprs = append(out.Exprs, &plan.Case{Whens: []plan.When{{Cond: null, Then: &plan.Const{Value: column.Null(t)}}}, Else: value, T: t})
	}
	out.Exprs, out.Names = append(out.Exprs, cols[2*width:]...), append(slices.Clone(out.Names), plan.NamesOf(groups)[2*width:]...)
	return out
}

func hasColumn(e plan.Expr) bool { return refersTo(e, func(int) bool { return true }) }

// FirstRowsBy returns the first row of each partition of in, in an order. Further columns
// follow those of in. The optimizer gives its window a Top, so the other rows are not sorted.
func FirstRowsBy(in plan.Node, partition []plan.Expr, order []plan.SortKey) plan.Node {
	w := &plan.Window{Input: in, Partition: partition}
	for _, k := range order {
		if !contains(partition, k.Expr) || plan.VariesPerRow(k.Expr) {
			w.Order = append(w.Order, k)
		}
	}
	if w.Order == nil {
		return FirstRows(in, plan.WidthOf(in), partition)
	}
	number := w.Add(plan.WindowCall{Agg: plan.Agg{Func: aggregate.RowNumber, T: column.Int}, Frame: plan.DefaultFrame}, w.Result)
	return &plan.Filter{Input: w, Cond: plan.Operator("=", number, plan.IntConst(1))}
}
