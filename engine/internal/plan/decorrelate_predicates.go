package plan

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
)

// pullUp pulls the correlated predicates, those with Params, up out of n, so that a join can apply
// them. They are over the columns of the result, which are those of n and then others that the
// conditions need. It reports whether that is possible, and the result then has no Param.
//
// It must not move a condition through an operator whose rows depend on those that the condition
// drops, such as a limit, or the NULL-supplying side of an outer join.
func pullUp(n Node) (Node, []Expr, bool) {
	if !HasParams(n) {
		return n, nil, true
	}
	switch n := n.(type) {
	case *Filter:
		in, conds, ok := pullUp(n.Input)
		with, without := split(Conjuncts(n.Cond), hasParam)
		if ok && !slices.ContainsFunc(without, hasParam) {
			return filter(in, without), append(conds, with...), true
		}
	case *Project:
		if slices.ContainsFunc(n.Exprs, hasParam) {
			break
		}
		in, conds, ok := pullUp(n.Input)
		if !ok {
			break
		}
		p := &Project{Input: in, Exprs: slices.Clone(n.Exprs), Names: slices.Clone(n.Names)}
		for i, c := range conds {
			conds[i] = Rewrite(c, func(e Expr) Expr {
				if c, ok := e.(*Column); ok {
					return p.column(c)
				}
				return e
			})
		}
		return p, conds, true
	case *Sort:
		if n.Limit < 0 && n.Offset == 0 {
			if in, conds, ok := pullUp(n.Input); ok {
				return n.WithInputs([]Node{in}), conds, true
			}
		}
	case *Limit:
		if in, conds, ok := pullUp(n.Input); ok {
			keys, conds, ok := keysOf(conds, WidthOf(n))
			return limitPerKey(n, in, keys), conds, ok
		}
	case *Aggregate:
		if len(n.Keys) == 0 || slices.ContainsFunc(Exprs(n), hasParam) {
			break
		}
		if in, conds, ok := pullUp(n.Input); ok {
			keys, conds, ok := keysOf(conds, len(n.Fields()))
			return regroup(n, in, keys), conds, ok
		}
	case *Window:
		return pullUpWindow(n)
	case *Join:
		return pullUpJoin(n)
	}
	return nil, nil, false
}

// pullUpWindow is pullUp for a Window. Conditions can only pass numbers that may have gaps.
func pullUpWindow(n *Window) (Node, []Expr, bool) {
	if !n.restoresOrder {
		return nil, nil, false
	}
	in, conds, ok := pullUp(n.Input)
	if !ok {
		return nil, nil, false
	}
	for i, c := range conds {
		conds[i] = makeRoom(c, WidthOf(n.Input), len(n.Calls))
	}
	return n.within(in, nil), conds, true
}

// column returns the column of p for column c of its input, and adds it if there is none.
func (p *Project) column(c *Column) Expr {
	i := slices.IndexFunc(p.Exprs, func(e Expr) bool { return Equal(e, c) })
	if i < 0 {
		i = len(p.Exprs)
		p.Exprs, p.Names = append(p.Exprs, c), append(p.Names, c.Name)
	}
	return &Column{Index: i, Name: c.Name, T: c.T}
}

// pullUpJoin is pullUp for a Join. Conditions can leave an inner join, and the preserved side of
// any other. They cannot leave a Single, which would then fail for rows that they drop.
func pullUpJoin(n *Join) (Node, []Expr, bool) {
	inner := n.Kind == Inner && !n.KeepLeft && !n.KeepRight
	if n.KeepRight || n.Kind == Single || !inner && (HasParams(n.Right) || slices.ContainsFunc(Exprs(n), hasParam)) {
		return nil, nil, false
	}
	left, lc, lok := pullUp(n.Left)
	right, rc, rok := pullUp(n.Right)
	on, stay := split(Conjuncts(n.On), hasParam)
	if !lok || !rok || slices.ContainsFunc(stay, hasParam) {
		return nil, nil, false
	}
	// The join has the columns that pullUp has added to a side after the others of that side.
	width, lw, rw := len(n.Fields()), len(n.Left.Fields()), len(n.Right.Fields())
	added := len(left.Fields()) - lw
	j := *n
	j.Left, j.Right, j.On = left, right, And(stay...)
	out := MapExprs(&j, func(e Expr) Expr { return makeRoom(e, lw, added) })
	cols := ColumnsOf(out)
	for i, c := range lc {
		lc[i] = makeRoom(c, lw, width-lw)
	}
	for i, c := range rc {
		rc[i] = shift(makeRoom(c, rw, added), lw)
	}
	out = selectColumns(out, cols[:lw], cols[lw+added:width+added], cols[lw:lw+added], cols[width+added:])
	return out, slices.Concat(on, lc, rc), true
}

// makeRoom returns e for an input that has n more columns from index at on.
func makeRoom(e Expr, at, n int) Expr {
	return Rewrite(e, func(e Expr) Expr {
		if c, ok := e.(*Column); ok && c.Index >= at {
			return shift(c, n)
		}
		return e
	})
}

// selectColumns returns the columns of n in another order.
func selectColumns(n Node, cols ...[]Expr) Node {
	p := &Project{Input: n, Exprs: slices.Concat(cols...)}
	for _, c := range p.Exprs {
		p.Names = append(p.Names, c.String())
	}
	return p
}

// keysOf returns the expressions that conds, conditions with Params, compare with a Param for
// equality. The new conditions are over the columns from index at on, which have these expressions.
// It reports whether all conditions are of that kind, or use no columns at all.
func keysOf(conds []Expr, at int) (keys, on []Expr, ok bool) {
	for _, c := range conds {
		if !hasColumn(c) {
			on = append(on, c)
			continue
		}
		equal, ok := c.(*Call)
		if !ok || !equal.Func.Equality {
			return nil, nil, false
		}
		key, param := equal.Args[0], equal.Args[1]
		if hasParam(key) {
			key, param = param, key
		}
		if hasParam(key) || hasColumn(param) {
			return nil, nil, false
		}
		x := *equal
		x.Args = []Expr{&Column{Index: at + len(keys), Name: key.String(), T: key.Type()}, param}
		keys, on = append(keys, key), append(on, &x)
	}
	return keys, on, true
}

// regroup returns a over in, with more keys. Its columns are those of a and then the new keys.
func regroup(a *Aggregate, in Node, more []Expr) Node {
	old, all := len(a.Keys), len(a.Keys)+len(more)
	g := &Aggregate{Input: in, Keys: slices.Concat(a.Keys, more), Aggs: a.Aggs, Names: slices.Clone(a.Names[:old])}
	for _, k := range more {
		g.Names = append(g.Names, k.String())
	}
	g.Names = append(g.Names, a.Names[old:]...)
	cols := ColumnsOf(g)
	return selectColumns(g, cols[:old], cols[all:], cols[old:all])
}

// FirstRows returns the first row of in for each value of keys. Its columns are the first width
// columns of in and then the keys.
func FirstRows(in Node, width int, keys []Expr) Node {
	if len(keys) == 0 {
		return &Limit{Input: firstColumns(in, width), Limit: 1}
	}
	// ANY_VALUE returns the first value that is not NULL.
	a := &Aggregate{Input: in, Aggs: make([]Agg, 0, 2*width)}
	any := func(x Expr) {
		a.Aggs = append(a.Aggs, Agg{Func: aggregate.AnyValue, Args: []Expr{x}, T: x.Type()})
		a.Names = append(a.Names, x.String())
	}
	for _, c := range ColumnsOf(in)[:width] {
		any(&IsNull{X: c})
		any(c)
	}
	groups := regroup(a, in, keys)
	cols := ColumnsOf(groups)
	out := &Project{Input: groups, Names: NamesOf(in)[:width]}
	for i := range width {
		null, value := cols[2*i], cols[2*i+1]
		t := value.Type()
		out.Exprs = append(out.Exprs, &Case{Whens: []When{{Cond: null, Then: &Const{Value: column.Null(t)}}}, Else: value, T: t})
	}
	out.Exprs, out.Names = append(out.Exprs, cols[2*width:]...), append(slices.Clone(out.Names), NamesOf(groups)[2*width:]...)
	return out
}

func hasParam(e Expr) bool { return HasExpr[*Param](e) }

func hasColumn(e Expr) bool { return refersTo(e, func(int) bool { return true }) }

// HasParams reports whether an expression in n has a Param.
func HasParams(n Node) bool {
	return slices.ContainsFunc(Exprs(n), hasParam) || slices.ContainsFunc(n.Inputs(), HasParams)
}

// MapParams returns n with f applied to its Params.
func MapParams(n Node, f func(Expr) Expr) Node {
	param := func(e Expr) Expr {
		if _, ok := e.(*Param); ok {
			return f(e)
		}
		return e
	}
	return Transform(n, func(n Node) Node {
		return MapExprs(n, func(e Expr) Expr { return Rewrite(e, param) })
	})
}
