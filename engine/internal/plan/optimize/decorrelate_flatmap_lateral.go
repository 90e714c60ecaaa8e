package optimize

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
)

// lateralUnnest is Lateral for a right side that only unnests lists of the left side, filters the
// elements and computes columns. It needs no join, and returns nil for other right sides.
func lateralUnnest(n *plan.Join, args []plan.Expr) plan.Node {
	var steps []plan.Node // the lowest comes first
	bottom := n.Right
	for ; len(bottom.Inputs()) == 1; bottom = bottom.Inputs()[0] {
		steps = append(steps, bottom)
	}
	slices.Reverse(steps)
	if !isOneRow(bottom) || n.Kind != plan.Inner || n.KeepLeft && !alwaysTrue(n.On) {
		return nil
	}
	out, width, unnested := n.Left, plan.WidthOf(n.Left), false
	for _, step := range steps {
		switch m := plan.MapExprs(step, func(e plan.Expr) plan.Expr { return bind(e, args, width) }).WithInputs([]plan.Node{out}).(type) {
		case *plan.Project:
			if n.KeepLeft && (!unnested || !keepsNulls(step.(*plan.Project))) {
				return nil
			}
			out = &plan.Project{Input: out, Exprs: append(plan.ColumnsOf(n.Left), m.Exprs...), Names: append(plan.NamesOf(n.Left), m.Names...)}
		case *plan.Filter:
			out = m
			if n.KeepLeft {
				return nil
			}
		case *plan.FlatMap:
			if m.Func != nil || n.KeepLeft && unnested {
				return nil
			}
			out, m.Outer, unnested = m, m.Outer || n.KeepLeft, true
		default:
			return nil
		}
	}
	if !unnested {
		return nil
	}
	return filter(out, plan.Conjuncts(n.On))
}

func isOneRow(n plan.Node) bool {
	v, ok := n.(*plan.Values)
	return ok && len(v.Rows) == 1 && len(v.Columns) == 0
}

// keepsNulls reports whether p makes only NULLs of a row of NULLs.
func keepsNulls(p *plan.Project) bool {
	hasValue := func(e plan.Expr) bool { return !plan.IsNullConst(Simplify(substitute(e, nulls(p.Input)))) }
	return !slices.ContainsFunc(p.Exprs, hasValue)
}

// digestLists makes d have digests in place of the values that n uses only for the lists of UNNEST.
// Otherwise each element would take its whole list along, as a key of joins and groups. It returns
// the columns of d as expressions over Params.
func (d *domain) digestLists(n plan.Node) []plan.Expr {
	values := plan.ColumnsOf(d.rows)
	keys, params, inList, elsewhere := slices.Clone(values), paramsFor(values), map[int]bool{}, map[int]bool{}
	plan.Transform(n, func(n plan.Node) plan.Node {
		for _, e := range plan.Exprs(n) {
			plan.Walk(e, func(e plan.Expr) bool {
				if p, ok := e.(*plan.Param); ok && unnestOf(n) != nil {
					inList[p.Index] = true
				} else if ok {
					elsewhere[p.Index] = true
				}
				return true
			})
		}
		return n
	})
	for i, v := range values {
		if inList[i] && !elsewhere[i] && v.Type() == column.String {
			keys[i], params[i] = d.digest(v), d.digest(params[i])
		}
	}
	if !plan.EqualAll(keys, values) {
		d.rows, d.lists = selectColumns(d.rows, keys), selectColumns(d.rows, keys, values)
	}
	return params
}

// digest returns a short key for a STRING.
func (u *unnester) digest(x plan.Expr) plan.Expr {
	short := u.call("<", u.call("OCTET_LENGTH", x), plan.IntConst(64))
	return &plan.Case{Whens: []plan.When{{Cond: short, Then: x}}, Else: u.call("SHA256", x), T: column.String}
}

// unnest is evalPerRow for an UNNEST that takes values from d.lists.
func (d *domain) unnest(n *plan.FlatMap) plan.Node {
	if !d.copies(d.lists) {
		return d.emptyResult(n)
	}
	in, keys := d.lists, plan.WidthOf(d.rows)
	if !isOneRow(n.Input) || plan.ReadsWorking(d.rows) {
		j := &plan.Join{Left: d.evalPerRow(n.Input), Right: d.lists}
		cols := plan.ColumnsOf(j)[plan.WidthOf(n.Input):]
		in, j.On = j, plan.And(d.same(cols[:keys], cols[keys:])...)
	}
	cols := plan.ColumnsOf(in)[plan.WidthOf(in)-2*keys:]
	return flatMapOver(plan.MapExprs(n, func(e plan.Expr) plan.Expr { return d.bind(e, cols[keys:]) }).(*plan.FlatMap), in, cols[:keys])
}

// flatMapOver returns the columns of n, and then more, over an input that has further columns after
// its own.
func flatMapOver(n *plan.FlatMap, in plan.Node, more []plan.Expr) plan.Node {
	out := n.WithInputs([]plan.Node{in})
	cols := plan.ColumnsOf(out)
	return selectColumns(out, cols[:plan.WidthOf(n.Input)], cols[plan.WidthOf(in):], more)
}
