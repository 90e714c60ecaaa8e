package sql

import (
	"maps"
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/plan/optimize"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/sqlstate"
)

// boundCTE is a bound CTE, and its size in the plan.
type boundCTE struct {
	rel   *rel
	size  int
	outer *scope // the scope that its Params belong to, or nil if it has none

	recurring  *rel // within a recursion with USING KEY, its result so far
	readsClock bool // see shared
}

// enter records the enclosing scope of q for its CTEs, which are bound when they are used.
func (b *binder) enter(q *ast.Query, outer *scope) {
	for _, w := range q.With {
		b.cteScopes[w] = outer
	}
}

// with returns the CTE that name refers to, from w outwards, or nil if there is none. outer is the
// scope around the query that has the name in its FROM.
func (b *binder) with(w *ast.With, name *ast.Name, outer *scope) (*rel, error) {
	for w != nil && !strings.EqualFold(w.Name.Name, name.Name) {
		w = w.Before
	}
	if w == nil {
		return nil, nil
	}
	known, ok := b.ctes[w]
	b.readsClock = b.readsClock || known.readsClock
	var err error
	switch {
	case !ok, known.outer != nil && known.outer != b.cteScopes[w]: // a subquery may be bound twice
		known, err = b.bindWith(w)
	case known.rel == nil:
		err = b.Errorf(name.Lo, "", "%s can use itself only after the last UNION of its query", name.Name)
	case known.outer != nil && plan.Varies(known.rel.node): // each use would have other values
		err = b.Errorf(name.Lo, "", "%s has random values and columns of the query around it, so it can be used only once", name.Name)
	default:
		err = b.charge(name.Lo, known.size)
	}
	if err != nil || known.outer == nil || known.outer == outer {
		return known.rel, err
	}
	var between []*scope
	for ; outer != known.outer; outer = outer.outer {
		if outer == nil {
			return nil, b.CodedErrorf(sqlstate.FeatureNotSupported, name.Lo, "",
				"%s uses columns of the query around it, which is not possible here", name.Name)
		}
		between = append(between, outer)
	}
	r := *known.rel
	r.node = plan.MapParams(r.node, func(x plan.Expr) plan.Expr {
		for _, sc := range slices.Backward(between) {
			x = sc.param(x)
		}
		return x
	})
	return &r, nil
}

// bindWith binds the query of w, and caches it for later uses.
func (b *binder) bindWith(w *ast.With) (boundCTE, error) {
	defer func(sc *scope) { b.cteOuter = sc }(b.cteOuter)
	before, outer := b.budget, b.cteScopes[w]
	b.ctes[w], b.cteOuter = boundCTE{}, outer
	r, err := b.withBody(w, outer)
	if err == nil {
		r, err = b.rename(r, w.Name, w.Columns)
	}
	if err == nil {
		r = b.labeled(w, r)
	}
	if err == nil && b.runsCTEs && isWorthRunning(r.node, before-b.budget) {
		b.budget = before - tableSize
		r, err = b.materialized(r)
	}
	if err != nil {
		delete(b.ctes, w)
		return boundCTE{}, err
	}
	if outer != nil && !plan.HasParams(r.node) {
		outer = nil
	}
	b.ctes[w] = boundCTE{rel: r, size: before - b.budget, outer: outer}
	return b.ctes[w], nil
}

// isWorthRunning reports whether a CTE should run while a query is bound that is too large
// with a copy of it for each use.
func isWorthRunning(n plan.Node, size int) bool {
	if size < maxSize/100 || plan.HasParams(n) || plan.ReadsWorking(n) {
		return false
	}
	const maxRows = 1 << 26 // rows that double with each CTE would only fail later
	return optimize.Rows(optimize.PushFilters(n)) < maxRows && (plan.Has[*plan.Join](n) || plan.Has[*plan.Aggregate](n))
}

// withBody binds the query of w, which may use itself.
func (b *binder) withBody(w *ast.With, outer *scope) (*rel, error) {
	u, ok := w.Query.Body.(*ast.Set)
	if !ok || !w.Recursive || len(u.Rest) == 0 || u.Rest[len(u.Rest)-1].Op != "UNION" {
		if w.Key != nil {
			return nil, b.Errorf(w.Name.Lo, "", "USING KEY needs WITH RECURSIVE and a UNION")
		}
		return b.query(w.Query, outer)
	}
	b.enter(w.Query, outer)
	last := u.Rest[len(u.Rest)-1]
	first, err := b.query(&ast.Set{Span: u.Span, First: u.First, Rest: u.Rest[:len(u.Rest)-1]}, outer)
	if err != nil {
		return nil, err
	}
	if w.Key != nil {
		return b.keyedRecursion(w, first, last, outer)
	}
	known := maps.Clone(b.ctes)
	for all := first; ; b.ctes = maps.Clone(known) { // repeat until the types of the columns stay the same
		working := &plan.Working{Name: w.Name.Name, Schema: plan.SchemaOf(all.node)}
		self, err := b.rename(&rel{node: working, cols: all.cols}, w.Name, w.Columns)
		if err != nil {
			return nil, err
		}
		b.ctes[w] = boundCTE{rel: self}
		next, err := b.round(last.Body, working, outer)
		if err != nil {
			return nil, err
		}
		if reads(next.node, working) {
			if next, err = b.likeAnchor(w, withLabelLiterals(next, all), all); err != nil {
				return nil, err
			}
		}
		before := all.cols
		switch all, err = b.combine(all, next, last); {
		case err != nil:
			return nil, err
		case !reads(next.node, working):
			return b.orderUnion(all, w.Query, outer)
		case w.Query.Order != nil || last.ByName:
			return nil, b.Errorf(w.Name.Lo, "", "a recursive query cannot have ORDER BY or BY NAME")
		case slices.Equal(before, all.cols):
			first = b.withMemberNames(first, all)
			return b.orderUnion(&rel{node: recursion(first.node, next.node, working, last.All), cols: withoutJSON(all.cols, nil)}, w.Query, outer)
		}
	}
}

// likeAnchor converts the rows of a round of w where the dialect keeps the types of the first rows.
func (b *binder) likeAnchor(w *ast.With, next, anchor *rel) (*rel, error) {
	if len(next.cols) != len(anchor.cols) { // the UNION reports that
		return next, nil
	}
	for i, c := range anchor.cols {
		isWhole := c.t.Storage == column.Int && !c.null
		if !isWhole || next.cols[i].t.Storage != column.Float || !b.Dialect.Rules().RoundsKeepInts {
			continue
		}
		cast := "a::BIGINT"
		if c.t.IsHuge() {
			cast = "a::HUGEINT"
		}
		call := &ast.Call{Span: w.Name.Span}
		x, err := b.formulaIn(b.Dialect, cast, formulaParams, call, &scope{}, columnOf(next.cols, i))
		if err != nil {
			return nil, err
		}
		next = next.withColumn(i, x)
	}
	return respelled(b.withMemberNames(next, anchor), anchor, asAnchor), nil
}

// reads reports whether n reads w.
func reads(n plan.Node, w *plan.Working) bool { return slices.Contains(plan.WorkingTables(n), w) }

func recursion(first, next plan.Node, w *plan.Working, all bool) plan.Node {
	n, types := &plan.Recursion{Working: w}, []column.Type(nil)
	for _, c := range plan.ColumnsOf(w) {
		types = append(types, c.Type())
		if !all {
			n.Distinct = append(n.Distinct, plan.KeyOf(c))
		}
	}
	n.First, n.Next = coerce(first, types), coerce(next, types)
	return n
}

// rename returns r with the names of the columns from x (a, b), if there are any.
func (b *binder) rename(r *rel, name *ast.Name, columns []*ast.Name) (*rel, error) {
	if len(columns) == 0 {
		return r, nil
	}
	if len(columns) > len(r.cols) || len(columns) < len(r.cols) && !b.Dialect.Rules().FewerNames {
		return nil, b.CodedErrorf(sqlstate.InvalidColumnReference, columns[0].Lo, "", "%s has %s, but its query returns %s",
			name.Name, syntax.Count(len(columns), "column name"), syntax.Count(len(r.cols), "column"))
	}
	n := *r
	n.cols = slices.Clone(r.cols)
	for i, t := range columns {
		n.cols[i].name = t.Name
	}
	return &n, nil
}
