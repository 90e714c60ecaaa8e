package optimize

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/plan"
)

// dropNullKeys removes the keys for NULLS FIRST and NULLS LAST where no value is NULL. Without a
// limit, numbers need none either: their opposites are sorted in the other direction.
func dropNullKeys(n plan.Node) plan.Node {
	needed := func(keys []plan.SortKey, flip bool) []plan.SortKey {
		for i := len(keys) - 2; i >= 0; i-- {
			null, ok := keys[i].Expr.(*plan.IsNull)
			if ok && hasNoNulls(n.Inputs()[0], null.X, new(int)) {
				keys = slices.Concat(keys[:i], keys[i+1:])
			} else if k := keys[i+1]; ok && flip && !null.Negate && k.Desc == keys[i].Desc && plan.Equal(null.X, k.Expr) {
				if x, err := plan.NewCall(map[column.Type]string{column.Int: "~", column.Float: "NEG"}[k.Expr.Type()], k.Expr); err == nil {
					keys = slices.Concat(keys[:i], []plan.SortKey{{Expr: x, Desc: !k.Desc}}, keys[i+2:])
				}
			}
		}
		return keys
	}
	switch n := n.(type) {
	case *plan.Sort:
		c := *n
		if len(n.Keys) > 1 {
			c.Keys = needed(n.Keys, n.Limit < 0)
			return &c
		}
	case *plan.Aggregate:
		c := *n
		if slices.ContainsFunc(n.Aggs, func(g plan.Agg) bool { return len(g.OrderBy) > 1 }) {
			c.Aggs = slices.Clone(n.Aggs)
			for i, g := range c.Aggs {
				c.Aggs[i].OrderBy = needed(g.OrderBy, !g.Distinct)
			}
			return &c
		}
	case *plan.Window:
		c := *n
		if len(n.Order) > 1 {
			c.Order = needed(n.Order,
				!slices.ContainsFunc(n.Calls, func(c plan.WindowCall) bool { return c.Frame.From.Value != nil || c.Frame.To.Value != nil }))
			return &c
		}
	}
	return n
}

// hasNoNulls reports whether e is known to have a value in each row of n.
func hasNoNulls(n plan.Node, e plan.Expr, visits *int) bool {
	if *visits++; *visits > plan.MaxVisits {
		return false
	}
	all := func(n plan.Node, es []plan.Expr) bool {
		return !slices.ContainsFunc(es, func(e plan.Expr) bool { return !hasNoNulls(n, e, visits) })
	}
	switch x := e.(type) {
	case *plan.Const:
		return x.Value.Valid
	case *plan.Cast:
		return x.X.Type() <= x.To && all(n, plan.Children(x))
	case *plan.Call:
		if name := x.Func.Name; !x.Func.MayLose(x.Overload) && (name == "+" || name == "*" || name == "-" && x.Args[0].Type() == x.Type()) ||
			x.Func == function.Units || x.Func == function.OfUnits || x.Func.Class == function.ClassWide && !x.Func.Partial {
			return all(n, x.Args)
		}
	case *plan.Column:
		if a, ok := n.(*plan.Aggregate); ok && x.Index >= len(a.Keys) {
			g := a.Aggs[x.Index-len(a.Keys)]
			return g.Func == aggregate.Count || g.Func.Total && len(a.Keys) > 0 && all(a.Input, g.Args)
		} else if from := plan.Origin(n, x); from.Input != nil {
			return !from.Padded && hasNoNulls(from.Input, from.Expr, visits)
		}
	}
	return plan.BoundsOf(n, e).NonNull
}
