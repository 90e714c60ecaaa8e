package optimize

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/plan"
)

// safeInt is a magnitude below which INTs do not overflow, even if it was computed with FLOATs.
const safeInt = 1 << 62

// ReduceAggregates computes once for each group what need not be computed for each row: keys that
// are constants or arithmetic on other keys, and SUM(x + c) beside another sum of x, which is
// SUM(x) + c * COUNT(x). It does so only if the statistics exclude an overflow. An ANY_VALUE of
// all rows reads no more of them than it needs.
func ReduceAggregates(n plan.Node) plan.Node {
	return plan.Transform(n, func(n plan.Node) plan.Node {
		a, ok := n.(*plan.Aggregate)
		if !ok {
			return n
		}
		if first := firstValueOnly(a); first != nil {
			return first
		}
		derived := func(k plan.Expr) bool { return derivedKey(a, k) }
		keys := slices.DeleteFunc(slices.Clone(a.Keys), derived)
		if len(keys) == 0 {
			keys = a.Keys // an empty input would otherwise give a group
		}
		sums := map[int]int{} // the keys are columns
		for _, g := range a.Aggs {
			if x, _ := shiftedSum(a.Input, g, false); x != nil {
				sums[x.Index]++
			}
		}
		split := func(g plan.Agg) (*plan.Column, *plan.Call) {
			if x, shift := shiftedSum(a.Input, g, false); shift != nil && sums[x.Index] > 1 {
				return shiftedSum(a.Input, g, true)
			}
			return nil, nil
		}
		if len(keys) == len(a.Keys) && !slices.ContainsFunc(a.Aggs, func(g plan.Agg) bool { x, _ := split(g); return x != nil }) {
			return a
		}
		return reduce(a, keys, split)
	})
}

// firstValueOnly returns a over the first row that has a value, if it is just an ANY_VALUE of a
// column without groups. Otherwise it returns nil.
func firstValueOnly(a *plan.Aggregate) plan.Node {
	if len(a.Keys) > 0 || len(a.Aggs) != 1 || plan.MaxRows(a.Input) <= 1 {
		return nil
	}
	g := a.Aggs[0]
	if g.Func != aggregate.AnyValue || g.Distinct || len(g.OrderBy) > 0 || !plan.IsColumn(g.Args[0]) || plan.AnySideEffects(a) {
		return nil
	}
	some := &plan.Filter{Input: a.Input, Cond: &plan.IsNull{X: g.Args[0], Negate: true}}
	return a.WithInputs([]plan.Node{&plan.Limit{Input: some, Limit: 1}})
}

// reduce returns a as a projection of an aggregate with only some of its keys. split returns the
// parts of the sums that it rewrites, as shiftedSum does.
func reduce(a *plan.Aggregate, keys []plan.Expr, split func(plan.Agg) (*plan.Column, *plan.Call)) plan.Node {
	r := &plan.Aggregate{Input: a.Input, Keys: keys}
	for _, k := range keys {
		r.Names = append(r.Names, a.Names[slices.Index(a.Keys, k)])
	}
	key := func(k plan.Expr) plan.Expr {
		i := slices.IndexFunc(keys, func(o plan.Expr) bool { return o == k || plan.IsColumn(k) && plan.Equal(o, k) })
		if i < 0 {
			return k
		}
		return plan.ColumnFor(keys[i], i, r.Names[i])
	}
	p := &plan.Project{Input: r, Exprs: plan.ColumnsOf(a), Names: a.Names}
	for i, k := range a.Keys {
		if p.Exprs[i] = key(k); p.Exprs[i] == k {
			p.Exprs[i] = plan.Rewrite(k, func(e plan.Expr) plan.Expr {
				if plan.IsColumn(e) {
					return key(e)
				}
				return e
			})
		}
	}
	add := func(g plan.Agg, name string) int {
		r.Aggs, r.Names = append(r.Aggs, g), append(r.Names, name)
		return len(r.Names) - 1
	}
	part := func(f *aggregate.Func, x plan.Expr) plan.Expr {
		g := plan.Agg{Func: f, Args: []plan.Expr{x}, T: column.Int}
		i := len(keys) + slices.IndexFunc(r.Aggs, func(o plan.Agg) bool { return plan.EqualAgg(g, o) })
		if i < len(keys) {
			i = add(g, g.String())
		}
		return &plan.Column{Index: i, Name: r.Names[i], T: column.Int}
	}
	for i, g := range a.Aggs {
		out := p.Exprs[len(a.Keys)+i].(*plan.Column)
		if x, shift := split(g); x == nil {
			out.Index = add(g, a.Names[out.Index])
		} else {
			args := slices.Clone(shift.Args)
			at := slices.Index(args, plan.Expr(x))
			args[at], args[1-at] = part(aggregate.Sum, x), plan.Operator("*", args[1-at], part(aggregate.Count, x))
			p.Exprs[len(a.Keys)+i] = plan.MustCall(shift.Func, args...)
		}
	}
	return p
}

// derivedKey reports whether the key k of a is a constant, or arithmetic on columns that are keys.
func derivedKey(a *plan.Aggregate, k plan.Expr) bool {
	switch k.(type) {
	case *plan.Const:
		return true
	case *plan.Call:
		ok := k.Type() == column.Int
		plan.EachColumn(k, func(c *plan.Column) { ok = ok && contains(a.Keys, c) })
		return ok && intMagnitude(a.Input, k) < safeInt
	}
	return false
}

// intMagnitude is magnitude for sums and products of INT columns and constants.
func intMagnitude(n plan.Node, e plan.Expr) float64 {
	if c, ok := e.(*plan.Call); ok && c.Type() == column.Int && len(c.Args) == 2 {
		switch c.Func.Name {
		case "+", "-":
			return intMagnitude(n, c.Args[0]) + intMagnitude(n, c.Args[1])
		case "*":
			return intMagnitude(n, c.Args[0]) * intMagnitude(n, c.Args[1])
		}
	}
	return magnitude(n, e)
}

// shiftedSum returns x if g is the SUM of an INT column x, or of shift, which is the sum or
// difference of x and a constant. If safe is set, it returns nil unless no sum over in can
// overflow.
func shiftedSum(in plan.Node, g plan.Agg, safe bool) (x *plan.Column, shift *plan.Call) {
	if g.Func != aggregate.Sum || g.Distinct || g.Args[0].Type() != column.Int {
		return nil, nil
	}
	shift, ok := g.Args[0].(*plan.Call)
	if !ok || len(shift.Args) != 2 || shift.Func.Name != "+" && shift.Func.Name != "-" {
		x, _ = g.Args[0].(*plan.Column)
		return x, nil
	}
	for i, arg := range shift.Args {
		x, _ := arg.(*plan.Column)
		c, _ := shift.Args[1-i].(*plan.Const)
		if x != nil && x.T == column.Int && c != nil && (!safe || intMagnitude(in, shift)*float64(plan.MaxRows(in)) < safeInt) {
			return x, shift
		}
	}
	return nil, nil
}
