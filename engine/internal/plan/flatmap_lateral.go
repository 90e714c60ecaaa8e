package plan

import (
	"slices"

	"github.com/eau2db/eau2/column"
)

// lateralUnnest is Lateral for a right side that only unnests lists of the left side, filters the
// elements and computes columns. It needs no join, and returns nil for other right sides.
func lateralUnnest(n *Join, args []Expr) Node {
	var steps []Node // the lowest comes first
	bottom := n.Right
	for ; len(bottom.Inputs()) == 1; bottom = bottom.Inputs()[0] {
		steps = append(steps, bottom)
	}
	slices.Reverse(steps)
	if !isOneRow(bottom) || n.Kind != Inner || n.KeepLeft && !alwaysTrue(n.On) {
		return nil
	}
	out, width, unnested := n.Left, WidthOf(n.Left), false
	for _, step := range steps {
		switch m := MapExprs(step, func(e Expr) Expr { return bind(e, args, width) }).WithInputs([]Node{out}).(type) {
		case *Project:
			if n.KeepLeft && (!unnested || !keepsNulls(step.(*Project))) {
				return nil
			}
			out = &Project{Input: out, Exprs: append(ColumnsOf(n.Left), m.Exprs...), Names: append(NamesOf(n.Left), m.Names...)}
		case *Filter:
			out = m
			if n.KeepLeft {
				return nil
			}
		case *FlatMap:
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
	return filter(out, Conjuncts(n.On))
}

func isOneRow(n Node) bool {
	v, ok := n.(*Values)
	return ok && len(v.Rows) == 1 && len(v.Columns) == 0
}

// keepsNulls reports whether p makes only NULLs of a row of NULLs.
func keepsNulls(p *Project) bool {
	hasValue := func(e Expr) bool { return !IsNullConst(Simplify(substitute(e, nulls(p.Input)))) }
	return !slices.ContainsFunc(p.Exprs, hasValue)
}

// digestLists makes d have digests in place of the values that n uses only for the lists of UNNEST.
// Otherwise each element would take its whole list along, as a key of joins and groups. It returns
// the columns of d as expressions over Params.
func (d *domain) digestLists(n Node) []Expr {
	values := ColumnsOf(d.rows)
	keys, params, inList, elsewhere := slices.Clone(values), paramsFor(values), map[int]bool{}, map[int]bool{}
	Transform(n, func(n Node) Node {
		for _, e := range Exprs(n) {
			Walk(e, func(e Expr) bool {
				if p, ok := e.(*Param); ok && unnestOf(n) != nil {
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
	if !equalAll(keys, values) {
		d.rows, d.lists = selectColumns(d.rows, keys), selectColumns(d.rows, keys, values)
	}
	return params
}

// digest returns a short key for a STRING.
func (u *unnester) digest(x Expr) Expr {
	short := u.call("<", u.call("OCTET_LENGTH", x), IntConst(64))
	return &Case{Whens: []When{{Cond: short, Then: x}}, Else: u.call("SHA256", x), T: column.String}
}

// unnest is evalPerRow for an UNNEST that takes values from d.lists.
func (d *domain) unnest(n *FlatMap) Node {
	if !d.copies(d.lists) {
		return d.emptyResult(n)
	}
	in, keys := d.lists, WidthOf(d.rows)
	if !isOneRow(n.Input) || ReadsWorking(d.rows) {
		j := &Join{Left: d.evalPerRow(n.Input), Right: d.lists}
		cols := ColumnsOf(j)[WidthOf(n.Input):]
		in, j.On = j, And(d.same(cols[:keys], cols[keys:])...)
	}
	cols := ColumnsOf(in)[WidthOf(in)-2*keys:]
	return MapExprs(n, func(e Expr) Expr { return d.bind(e, cols[keys:]) }).(*FlatMap).over(in, cols[:keys])
}

// over returns the columns of n, and then more, over an input that has further columns after its
// own.
func (n *FlatMap) over(in Node, more []Expr) Node {
	out := n.WithInputs([]Node{in})
	cols := ColumnsOf(out)
	return selectColumns(out, cols[:WidthOf(n.Input)], cols[WidthOf(in):], more)
}
