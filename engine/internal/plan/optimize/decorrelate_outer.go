package optimize

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/plan"
)

// outer has the rows of the outer query, for which subqueries are computed. The value of each
// subquery becomes a column on the right of them.
type outer struct {
	*unnester
	first plan.Node // the rows before any subquery
	rows  plan.Node
	known []joinedSubquery
	used  plan.Node // the rows of the last domain that decorrelate has made of first

	shared map[*plan.Subquery]*sharedSubquery // of the expressions that are being replaced
}

// joinedSubquery has the value of a subquery for the rows that pass a guard.
type joinedSubquery struct {
	of    *plan.Subquery
	guard guard
	value plan.Expr
}

func (u *unnester) outer(rows plan.Node) *outer { return &outer{unnester: u, first: rows, rows: rows} }

// replace replaces the correlated subqueries in e by columns of o.rows.
func (o *outer) replace(e plan.Expr) plan.Expr { return subqueryMapper(o.valueOf).apply(e, nil) }

// valueOf returns the value of s for the rows that pass g, and joins s unless that has been done.
func (o *outer) valueOf(s *plan.Subquery, g guard) plan.Expr {
	for _, k := range o.known {
		if k.guard.covers(g) && isSameSubquery(k.of, s) {
			return k.value
		}
	}
	join := func(g guard) plan.Expr {
		k := o.joinSubquery(s, g)
		o.known = append(o.known, k)
		return k.value
	}
	shared := o.shared[s]
	if shared == nil {
		return join(g)
	}
	if shared.value == nil {
		shared.value = join(shared.guard)
	}
	return shared.value
}

func isSameSubquery(a, b *plan.Subquery) bool {
	return plan.Equal(a, b) && (a.Plan == b.Plan || !variesWithin(b.Plan))
}

// joinSubquery adds the value of s to o.rows, at least for the rows that pass g.
func (o *outer) joinSubquery(s *plan.Subquery, g guard) joinedSubquery {
	k := joinedSubquery{of: s}
	s = o.withGuardedArgs(s, g)
	if s != k.of {
		k.guard = g
	}
	if s.Kind != plan.Scalar {
		n, on, test := o.matches(s)
		o.rows = &plan.Join{Kind: plan.Mark, Left: o.rows, Right: n, On: on, Test: test, Name: s.String()}
		k.value = plan.ColumnsOf(o.rows)[plan.WidthOf(o.rows)-1]
		return k
	}
	n := o.plan(s.Plan)
	if a, value := aggregateOf(n); a != nil {
		k.value = o.aggregate(a, value, s)
	} else {
		k.value, k.guard = o.single(n, s, g), g
	}
	return k
}

// semiJoin keeps the rows for which s, which is not Scalar, is true (kind is Semi) or false (Anti).
func (o *outer) semiJoin(kind plan.JoinKind, s *plan.Subquery) {
	e, _ := plan.MapChildren(s, func(e plan.Expr) (plan.Expr, error) { return o.replace(e), nil })
	n, on, test := o.matches(e.(*plan.Subquery))
	if kind == plan.Anti && test != nil {
		test = plan.Or(test, &plan.IsNull{X: test}) // a NULL is a reason to drop the row, too
	}
	o.rows = &plan.Join{Kind: kind, Left: o.rows, Right: n, On: plan.And(on, test)}
}

// matches returns the rows with which s, which is not Scalar, compares those of o: on says which
// belong to a row of o, and test is the comparison. Both are over the columns of o.rows and then
// those of n.
func (o *outer) matches(s *plan.Subquery) (n plan.Node, on, test plan.Expr) {
	n = anyOrder(o.plan(s.Plan), s.Kind == plan.Exists)
	if s.Kind == plan.Exists && len(s.Args) == 0 {
		n = &plan.Limit{Input: n, Limit: 1}
	}
	n, conds := o.decorrelate(n, s)
	width := plan.WidthOf(o.rows)
	switch s.Kind {
	case plan.InRows:
		test = o.call("=", s.X, plan.Shift(plan.ColumnsOf(n)[0], width))
	case plan.AnyRow:
		test = bind(s.Test, s.Args, width)
	}
	return n, plan.And(conds...), test
}

// anyOrder returns n without operators that only sort its rows or leave out repeated ones. If only
// the existence of rows matters, the result may have other columns.
func anyOrder(n plan.Node, exists bool) plan.Node {
	switch x := n.(type) {
	case *plan.Sort:
		if x.Limit < 0 && x.Offset == 0 {
			return anyOrder(x.Input, exists)
		}
	case *plan.Aggregate:
		if len(x.Keys) > 0 && len(x.Aggs) == 0 {
			return anyOrder(&plan.Project{Input: x.Input, Exprs: x.Keys, Names: x.Names}, exists)
		}
	case *plan.Project:
		if exists {
			return anyOrder(x.Input, exists)
		}
	case *plan.Limit:
		if exists && x.Limit != 0 && x.Offset == 0 {
			return anyOrder(x.Input, exists)
		}
	}
	return n
}

// decorrelate returns n without Params, and the conditions under which a row of it belongs to a row
// of o. They are over the columns of o.rows and then those of n, which is a part of s.
func (o *outer) decorrelate(n plan.Node, s *plan.Subquery) (plan.Node, []plan.Expr) {
	if d := o.rowDomain(n, s); d != nil {
		out, conds := d.decorrelate(n)
		return out, bindAll(conds, d.of.Args, plan.WidthOf(o.rows))
	}
	out, conds, ok := pullUp(n)
	ok = ok && !o.hasFewForTexts(n, conds, s)
	if ok && o.failsForOthers(n, out, s) {
		out, conds, ok = o.pullUpOwnRows(n, s)
	}
	if !ok {
		d := o.domain(s)
		o.used = d.rows
		out, conds = d.decorrelate(n)
	}
	return out, bindAll(conds, s.Args, plan.WidthOf(o.rows))
}

func bindAll(es, args []plan.Expr, width int) []plan.Expr {
	bound := make([]plan.Expr, len(es))
	for i, e := range es {
		bound[i] = bind(e, args, width)
	}
	return bound
}

// bind replaces each Param in e by its value in args. The other columns of e follow width columns
// of the row for which args are computed.
func bind(e plan.Expr, args []plan.Expr, width int) plan.Expr {
	return plan.Rewrite(e, func(e plan.Expr) plan.Expr {
		switch e := e.(type) {
		case *plan.Param:
			return args[e.Index]
		case *plan.Column:
			return plan.Shift(e, width)
		}
		return e
	})
}

// single returns the value of the scalar subquery s, whose unnested plan is n. It may be NULL for
// the rows that g excludes.
func (o *outer) single(n plan.Node, s *plan.Subquery, g guard) plan.Expr {
	n, values := withoutOuterResult(n, s.Args, true)
	if plan.MaxRows(n) <= 1 { // no second row needs a guard
		g = nil
	}
	right, conds := o.decorrelate(n, s)
	width := plan.WidthOf(o.rows)
	j := &plan.Join{Kind: plan.Single, KeepLeft: true, Left: o.rows, Right: right, On: plan.And(conds...)}
	markAsOf(j, n)
	if keys, rest := j.Keys(); rest == nil && len(g) > 0 {
		j.GuardedKeys = len(keys)
	}
	j.On = plan.And(j.On, g.passes())
	o.rows = j
	return bind(values[0], s.Args, width)
}

// withoutOuterResult returns the rows of a subquery, and its columns as expressions over them. If
// these have Params or can fail, they are computed after the join, which then needs no domain.
// isPadded says that the join adds NULLs where it finds no row.
func withoutOuterResult(n plan.Node, args []plan.Expr, isPadded bool) (rows plan.Node, values []plan.Expr) {
	in, values := liftProjects(n)
	isLate := func(e plan.Expr) bool { return plan.HasParam(e) || rejectsValuesOf(in, e) }
	if !slices.ContainsFunc(values, isLate) || plan.Varies(n) || slices.ContainsFunc(args, plan.VariesPerRow) {
		return n, plan.ColumnsOf(n)
	}
	marked := extended(identityOf(in), plan.BoolConst(true), "found")
	rows = in
	for i, e := range values {
		if isPadded && !rejectsNulls(&plan.IsNull{X: e, Negate: true}, func(int) bool { return true }) {
			rows, values[i] = marked, plan.OnlyWhere(lastColumn(marked), e)
		}
	}
	return rows, values
}

// liftProjects returns the columns of n as expressions over the same sorts and limits without the
// projections between them.
func liftProjects(n plan.Node) (rows plan.Node, values []plan.Expr) {
	switch n := n.(type) {
	case *plan.Project:
		rows, values = liftProjects(n.Input)
		if mergeable(&plan.Project{Input: rows, Exprs: values}, n.Exprs) {
			return rows, substituteAll(n.Exprs, values)
		}
		return n.Input, slices.Clone(n.Exprs)
	case *plan.Sort, *plan.Limit:
		rows, values = liftProjects(n.Inputs()[0])
		over := plan.MapExprs(n, func(e plan.Expr) plan.Expr { return withColumns(e, values) })
		return over.WithInputs([]plan.Node{rows}), values
	}
	return n, plan.ColumnsOf(n)
}

// aggregateOf returns the aggregate without keys from whose single row n computes its only column,
// and the expression for it. It returns nil if n is something else.
func aggregateOf(n plan.Node) (*plan.Aggregate, plan.Expr) {
	value := plan.ColumnsOf(n)[0]
	for {
		switch x := n.(type) {
		case *plan.Aggregate:
			if len(x.Keys) > 0 || slices.ContainsFunc(x.Aggs, severalRows) ||
				slices.ContainsFunc(plan.Exprs(x), plan.HasParam) || slices.ContainsFunc(plan.Exprs(x), plan.VariesPerRow) {
				return nil, nil
			}
			return x, value
		case *plan.Project:
			if !mergeable(x, []plan.Expr{value}) {
				return nil, nil
			}
			value, n = substitute(value, x.Exprs), x.Input
		case *plan.Sort:
			if x.Limit >= 0 || x.Offset > 0 {
				return nil, nil
			}
			n = x.Input
		case *plan.Limit:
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
func (o *outer) aggregate(a *plan.Aggregate, value plan.Expr, s *plan.Subquery) plan.Expr {
	in, conds, ok := pullUp(a.Input)
	var keys []plan.Expr
	if ok {
		keys, conds, ok = keysOf(conds, len(a.Aggs))
	}
	if !ok {
		first, conds := extremeAsFirstRow(a)
		if first != nil && !o.hasFewForTexts(first, conds, s) && !o.hasFewPairs(a.Input, s) {
			return bind(substitute(value, []plan.Expr{o.single(first, s, nil)}), s.Args, 0)
		}
	}
	if ok && o.failsForOthers(a, regroup(a, in, keys), s) {
		if in, conds, ok = o.pullUpOwnRows(a.Input, s); ok {
			keys, conds, ok = keysOf(conds, len(a.Aggs))
		}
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
	width := plan.WidthOf(o.rows)
	o.rows = &plan.Join{KeepLeft: true, Left: o.rows, Right: regroup(a, in, keys), On: plan.And(bindAll(conds, s.Args, width)...)}
	return bind(substitute(value, o.orEmptyResult(a.Aggs)), s.Args, width)
}

// severalRows reports whether a, such as LARGEST, returns several rows for a group, or none.
func severalRows(a plan.Agg) bool { return a.Func.Param == aggregate.RowLimit }

// orEmptyResult returns expressions for the results of aggs, which are the first columns. They give
// what the aggregates give for no rows if the columns are NULL because there was no group.
func (u *unnester) orEmptyResult(aggs []plan.Agg) []plan.Expr {
	es := make([]plan.Expr, len(aggs))
	for i, a := range aggs {
		es[i] = &plan.Column{Index: i, Name: a.String(), T: a.T}
		if a.Func.Counts {
			es[i] = u.call("COALESCE", es[i], &plan.Const{Value: column.IntValue(0)})
		}
	}
	return es
}
