package plan

import (
	"slices"
	"strings"
)

// Format returns the plan as a tree with one operator a line. The inputs of an operator follow it,
// and are indented by two more spaces. Subqueries follow the operator that uses them.
func Format(n Node) string {
	var b strings.Builder
	format(&b, n, 0)
	return b.String()
}

func format(b *strings.Builder, n Node, depth int) {
	b.WriteString(strings.Repeat("  ", depth))
	b.WriteString(n.String())
	b.WriteByte('\n')
	for _, s := range Subqueries(n) {
		b.WriteString(strings.Repeat("  ", depth+1) + "Subquery\n")
		format(b, s.Plan, depth+2)
	}
	if x, ok := n.(*Exchange); ok && x.Input != nil && x.Shows() {
		format(b, x.Input, depth+1)
	}
	for _, in := range n.Inputs() {
		format(b, in, depth+1)
	}
}

// Exprs returns the expressions of n itself, without those of its inputs.
func Exprs(n Node) []Expr {
	var es []Expr
	MapExprs(n, func(e Expr) Expr {
		es = append(es, e)
		return e
	})
	return es
}

// MapExprs returns n with f applied to each of its expressions. It returns n itself if f changes
// none.
func MapExprs(n Node, f func(Expr) Expr) Node {
	changed := false
	one := func(e Expr) Expr {
		if e == nil {
			return nil
		}
		r := f(e)
		changed = changed || r != e
		return r
	}
	each := func(es []Expr) []Expr {
		r := make([]Expr, len(es))
		for i, e := range es {
			r[i] = one(e)
		}
		return r
	}
	keys := func(ks []SortKey) []SortKey {
		r := make([]SortKey, len(ks))
		for i, k := range ks {
			r[i] = SortKey{Expr: one(k.Expr), Desc: k.Desc, Tie: k.Tie}
		}
		return r
	}
	var c Node
	switch n := n.(type) {
	case *Scan:
		s := *n
		s.Filter = one(n.Filter)
		c = &s
	case *Filter:
		c = &Filter{Input: n.Input, Cond: one(n.Cond)}
	case *Project:
		c = &Project{Input: n.Input, Exprs: each(n.Exprs), Names: n.Names}
	case *Aggregate:
		a := &Aggregate{Input: n.Input, Keys: each(n.Keys), Names: n.Names, Aggs: make([]Agg, len(n.Aggs))}
		for i, g := range n.Aggs {
			g.Args, g.OrderBy = each(g.Args), keys(g.OrderBy)
			a.Aggs[i] = g
		}
		c = a
	case *Sort:
		c = &Sort{Input: n.Input, Keys: keys(n.Keys), Limit: n.Limit, Offset: n.Offset}
	case *Window:
		w := &Window{Input: n.Input, Partition: each(n.Partition), Order: keys(n.Order), Ties: keys(n.Ties), Top: n.Top, Positions: n.Positions}
		for _, g := range n.Calls {
			g.Args, g.OrderBy, g.Only = each(g.Args), keys(g.OrderBy), one(g.Only)
			g.Frame.From.Value, g.Frame.To.Value = one(g.Frame.From.Value), one(g.Frame.To.Value)
			w.Calls = append(w.Calls, g)
		}
		c = w
	case *FlatMap:
		f := *n
		f.Lists = slices.Clone(n.Lists)
		for i, l := range n.Lists {
			f.Lists[i].X = one(l.X)
		}
		c = &f
	case *Join:
		j := *n
		j.On, j.Test = one(n.On), one(n.Test)
		c = &j
	}
	if !changed {
		return n
	}
	return c
}
