package plan

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
)

// outer has the rows of the outer query, for which subqueries are computed. The value of each
// subquery becomes a column on the right of them.
type outer struct {
	*unnester
	first  Node // the rows before any subquery
	rows   Node
	known  []*Subquery
	values []Expr
	used   Node // the rows of the last domain that decorrelate has made of first
}

func (u *unnester) outer(rows Node) *outer { return &outer{unnester: u, first: rows, rows: rows} }

// replace replaces the correlated subqueries in e by columns of o.rows.
func (o *outer) replace(e Expr) Expr {
	return rewrite(e, func(e Expr) Expr {
		s, ok := e.(*Subquery)
		if !ok || !s.Nested() {
			return e
		}
		for i, k := range o.known {
			if Equal(k, s) && (k.Plan == s.Plan || !variesWithin(s.Plan)) {
				return o.values[i]
			}
		}
		var v Expr
		if s.Kind == Scalar {
			v = o.scalar(s)
		} else {
			n, on, test := o.matches(s)
			o.rows = &Join{Kind: Mark, Left: o.rows, Right: n, On: on, Test: test, Name: s.String()}
			cols := ColumnsOf(o.rows)
			v = cols[len(cols)-1]
		}
		o.known, o.values = append(o.known, s), append(o.values, v)
		return v
	})
}

// semiJoin keeps the rows for which s, which is not Scalar, is true (kind is Semi) or false (Anti).
func (o *outer) semiJoin(kind JoinKind, s *Subquery) {
	e, _ := MapChildren(s, func(e Expr) (Expr, error) { return o.replace(e), nil })
	n, on, test := o.matches(e.(*Subquery))
	if kind == Anti && test != nil {
		test = Or(test, &IsNull{X: test}) // a NULL is a reason to drop the row, too
	}
	o.rows = &Join{Kind: kind, Left: o.rows, Right: n, On: And(on, test)}
}

// matches returns the rows with which s, which is not Scalar, compares those of o: on says which
// belong to a row of o, and test is the comparison. Both are over the columns of o.rows and then
// those of n.
func (o *outer) matches(s *Subquery) (n Node, on, test Expr) {
	n = anyOrder(o.plan(s.Plan), s.Kind == Exists)
	if s.Kind == Exists && len(s.Args) == 0 {
		n = &Limit{Input: n, Limit: 1}
	}
	n, conds := o.decorrelate(n, s)
	width := len(o.rows.Fields())
	switch s.Kind {
	case InRows:
		test = o.call("=", s.X, shift(ColumnsOf(n)[0], width))
	case AnyRow:
		test = bind(s.Test, s.Args, width)
	}
	return n, And(conds...), test
}

// anyOrder returns n without operators that only sort its rows or leave out repeated ones. If only
// the existence of rows matters, the result may have other columns.
func anyOrder(n Node, exists bool) Node {
	switch x := n.(type) {
	case *Sort:
		if x.Limit < 0 && x.Offset == 0 {
			return anyOrder(x.Input, exists)
		}
	case *Aggregate:
		if len(x.Keys) > 0 && len(x.Aggs) == 0 {
			return anyOrder(&Project{Input: x.Input, Exprs: x.Keys, Names: x.Names}, exists)
		}
	case *Project:
		if exists {
			return anyOrder(x.Input, exists)
		}
	case *Limit:
		if exists && x.Limit != 0 && x.Offset == 0 {
			return anyOrder(x.Input, exists)
		}
	}
	return n
}

// decorrelate returns n without Params, and the conditions under which a row of it belongs to a row
// of o. They are over the columns of o.rows and then those of n, which is a part of s.
func (o *outer) decorrelate(n Node, s *Subquery) (Node, []Expr) {
	if d := o.rowDomain(n, s); d != nil {
		out, conds := d.decorrelate(n)
		return out, bindAll(conds, d.of.Args, len(o.rows.Fields()))
	}
	out, conds, ok := pullUp(n)
	if !ok {
		d := o.domain(s)
		o.used = d.rows
		out, conds = d.decorrelate(n)
	}
	return out, bindAll(conds, s.Args, len(o.rows.Fields()))
}

func bindAll(es, args []Expr, width int) []Expr {
	bound := make([]Expr, len(es))
	for i, e := range es {
		bound[i] = bind(e, args, width)
	}
	return bound
}

// bind replaces each Param in e by its value in args. The other columns of e follow width columns
// of the row for which args are computed.
func bind(e Expr, args []Expr, width int) Expr {
	return rewrite(e, func(e Expr) Expr {
		switch e := e.(type) {
		case *Param:
			return args[e.Index]
		case *Column:
			return shift(e, width)
		}
		return e
	})
}

// scalar returns the value of s.
func (o *outer) scalar(s *Subquery) Expr {
	n := o.plan(s.Plan)
	if a, value := aggregateOf(n); a != nil {
		return o.aggregate(a, value, s)
	}
	n, value := withoutOuterResult(n, s.Args)
	n, conds := o.decorrelate(n, s)
	width := len(o.rows.Fields())
	o.rows = &Join{Kind: Single, KeepLeft: true, Left: o.rows, Right: n, On: And(conds...)}
	return bind(value, s.Args, width)
}

// withoutOuterResult returns the rows of a scalar subquery, and its value as an expression over
// them. If the value has Params, it is computed after the join, which then needs no domain.
func withoutOuterResult(n Node, args []Expr) (rows Node, value Expr) {
	p, ok := n.(*Project)
	varies := Varies(n) || slices.ContainsFunc(args, VariesPerRow)
	if !ok || !hasParam(p.Exprs[0]) || varies {
		return n, ColumnsOf(n)[0]
	}
	in, t := p.Input, p.Exprs[0].Type()
	rows = &Project{Input: in, Exprs: append(ColumnsOf(in), boolean(true)), Names: append(NamesOf(in), "found")}
	found := ColumnsOf(rows)[widthOf(in)]
	return rows, &Case{Whens: []When{{found, p.Exprs[0]}}, Else: &Const{Value: column.Null(t)}, T: t}
}

// aggregateOf returns the aggregate without keys from whose single row n computes its only column,
// and the expression for it. It returns nil if n is something else.
func aggregateOf(n Node) (*Aggregate, Expr) {
	value := ColumnsOf(n)[0]
	for {
		switch x := n.(type) {
		case *Aggregate:
			if len(x.Keys) > 0 || slices.ContainsFunc(x.Aggs, severalRows) || slices.ContainsFunc(Exprs(x), hasParam) || slices.ContainsFunc(Exprs(x), VariesPerRow) {
				return nil, nil
			}
			return x, value
		case *Project:
			if !mergeable(x, []Expr{value}) {
				return nil, nil
			}
			value, n = substitute(value, x.Exprs), x.Input
		case *Sort:
			if x.Limit >= 0 || x.Offset > 0 {
				return nil, nil
			}
			n = x.Input
		case *Limit:
			if x.Limit == 0 || x.Offset > 0 {
				return nil, nil
			}
			n = x.Input
		default:
			return nil, nil
		}
	}
}

// aggregate returns value, an expression over the aggregates of a and Params. It computes a for
// each group of rows that the conditions with Params compare with the same values.
func (o *outer) aggregate(a *Aggregate, value Expr, s *Subquery) Expr {
	in, conds, ok := pullUp(a.Input)
	var keys []Expr
	if ok {
		keys, conds, ok = keysOf(conds, len(a.Aggs))
	}
	d := o.rowDomain(a.Input, s)
	if d == nil && !ok {
		d = o.domain(s)
	}
	if d != nil {
		s = d.of
		in, conds = d.decorrelate(a.Input)
		keys, conds, _ = keysOf(conds, len(a.Aggs))
	}
	width := len(o.rows.Fields())
	o.rows = &Join{KeepLeft: true, Left: o.rows, Right: regroup(a, in, keys), On: And(bindAll(conds, s.Args, width)...)}
	return bind(substitute(value, o.orEmptyResult(a.Aggs)), s.Args, width)
}

// severalRows reports whether a, such as LARGEST, returns several rows for a group, or none.
func severalRows(a Agg) bool { return a.Func.Param == function.RowLimit }

// orEmptyResult returns expressions for the results of aggs, which are the first columns. They give
// what the aggregates give for no rows if the columns are NULL because there was no group.
func (u *unnester) orEmptyResult(aggs []Agg) []Expr {
	es := make([]Expr, len(aggs))
	for i, a := range aggs {
		es[i] = &Column{Index: i, Name: a.String(), T: a.T}
		if a.Func.Counts {
			es[i] = u.call("COALESCE", es[i], &Const{Value: column.IntValue(0)})
		}
	}
	return es
}
