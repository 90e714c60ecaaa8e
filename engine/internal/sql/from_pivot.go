package sql

import (
	"cmp"
	"errors"
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/plan/optimize"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/sqlstate"
)

// maxPivot is the largest number of values of the column, or of combinations of several ones.
const maxPivot = maxColumns

// pivoted is a combination of values of the keys of a PIVOT.
type pivoted struct {
	conds  []ast.Expr
	names  []string
	number *plan.Column // see numberCells; may be nil
}

// boundFrom is a FROM clause that is bound already.
type boundFrom struct {
	ast.Span
	rel *rel
}

// pivotCell is an expression of USING, whose aggregates see only the rows for which cond is true.
type pivotCell struct {
	ast.Span
	x, cond ast.Expr
	number  *plan.Column // see pivoted
}

// pivot binds a PIVOT as a SELECT with a pivotCell for each column.
func (b *binder) pivot(p *ast.Pivot, around *ast.Query, outer *scope) (*rel, error) {
	in, err := b.from(p.From, outer)
	if err != nil {
		return nil, err
	}
	from := boundFrom{p.From.Place(), in}
	combinations, err := b.combinations(p, from, outer)
	if err != nil {
		return nil, err
	}
	if len(combinations) >= minNumberedCells {
		numbered, err := b.numberCells(in, combinations, outer)
		if err != nil {
			return nil, err
		}
		from.rel = cmp.Or(numbered, in)
	}
	s := &ast.Select{Span: p.Span, From: from, Group: p.Group, GroupAll: p.Group == nil}
	for _, x := range p.Group {
		s.Items = append(s.Items, &ast.Item{X: x})
	}
	if s.GroupAll {
		others, err := b.otherColumns(p, in, outer)
		if err != nil {
			return nil, err
		}
		s.Items = []*ast.Item{{X: others}}
	}
	aggs := p.Aggregates
	if aggs == nil {
		aggs = []*ast.Item{{X: &ast.Call{Span: p.Span, Name: "COUNT"}}}
	}
	for _, c := range combinations {
		for _, a := range aggs {
			name, at := strings.Join(c.names, "_"), a.X.Place()
			if a.Alias != nil || len(aggs) > 1 {
				name += "_" + b.nameOf(a)
			}
			cell := &pivotCell{at, a.X, &ast.Logic{Span: at, Args: c.conds}, c.number}
			s.Items = append(s.Items, &ast.Item{X: cell, Alias: &ast.Name{Name: name}})
		}
	}
	return b.selectStmt(s, around, outer)
}

func (b *binder) pivotCell(e *pivotCell, sc *scope) (plan.Expr, error) {
	inner := *sc
	inner.cell, inner.named = e.cond, nil
	sc.aggs.cell = e.number
	x, err := b.expr(e.x, &inner)
	if err == nil && !hasAggregate(x) && (!plan.HasExpr[*windowRef](x) || len(sc.aggs.list) == 0) {
		err = b.Errorf(e.Lo, "the statement is "+syntax.PivotUsage, "PIVOT needs aggregates such as SUM(x)")
	}
	return x, err
}

// nameOf returns what a value or an aggregate adds to the name of a column.
func (b *binder) nameOf(it *ast.Item) string {
	if it.Alias != nil {
		return it.Alias.Name
	}
	if values, ok := tuple(it.X); ok {
		names := make([]string, len(values))
		for i, x := range values {
			names[i] = b.nameOf(&ast.Item{X: x})
		}
		return strings.Join(names, "_")
	}
	if at := it.X.Place(); at.Lo < at.Hi {
		return b.TextOf(it.X)
	} else if ast.LiteralOf(it.X, ast.Null) != nil {
		return "NULL"
	}
	return b.NameAt(start(it.X))
}

// otherColumns returns a * without the columns of in that the keys and aggregates of p use.
func (b *binder) otherColumns(p *ast.Pivot, in *rel, outer *scope) (*ast.Star, error) {
	sc := &scope{outer: outer, cols: in.cols, clause: inPivot, aggs: &aggregates{}, windows: &windows{}, used: make([]bool, len(in.cols))}
	var all []ast.Expr
	for _, k := range p.Keys {
		all = append(all, partsOf(k.X)...)
	}
	for _, a := range p.Aggregates {
		all = append(all, a.X)
	}
	_, err := b.exprs(all, sc)
	star := &ast.Star{Span: p.Span}
	for i, c := range in.cols {
		if sc.used[i] {
			star.Changes = append(star.Changes, ast.Change{Item: &ast.Item{X: &ast.Name{Name: c.name}}})
		}
	}
	return star, err
}

// partsOf returns the elements of (a, b), or else x itself.
func partsOf(x ast.Expr) []ast.Expr {
	if parts, ok := tuple(x); ok {
		return parts
	}
	return []ast.Expr{x}
}

func (b *binder) combinations(p *ast.Pivot, from boundFrom, outer *scope) ([]pivoted, error) {
	all := []pivoted{{}}
	for _, k := range p.Keys {
		values, err := b.pivotValues(k, from, outer)
		if err != nil {
			return nil, err
		}
		if len(all)*len(values) > maxPivot {
			return nil, b.Errorf(start(k.X), "write them: PIVOT t ON column IN (value, …)",
				"the column of PIVOT has too many values: the limit is %d", maxPivot)
		}
		var next []pivoted
		for _, c := range all {
			for _, v := range values {
				conds, err := b.hasValue(k.X, v.X, &scope{outer: outer, cols: from.rel.cols})
				if err != nil {
					return nil, err
				}
				names := append(slices.Clip(c.names), b.nameOf(v))
				next = append(next, pivoted{conds: slices.Concat(c.conds, conds), names: names})
			}
		}
		all = next
	}
	return all, nil
}

// hasValue returns the conditions that a key of PIVOT has a value, which may be NULL. A name that
// means no column of sc is a string.
func (b *binder) hasValue(key, value ast.Expr, sc *scope) (conds []ast.Expr, err error) {
	keys, values := partsOf(key), partsOf(value)
	if len(keys) != len(values) {
		return nil, b.Errorf(start(value), "", "PIVOT has %s, for %s", syntax.Count(len(values), "value"),
			syntax.Count(len(keys), "column"))
	}
	for i, v := range values {
		if n, ok := v.(*ast.Name); ok && n.Qualifiers == nil && !sc.has("", n.Name) {
			v = &ast.Value{Span: n.Span, Value: column.StringValue(n.Name)}
		}
		equal := &ast.Compare{Span: keys[i].Place(), Op: "<=>", Left: keys[i], Right: v}
		if _, known := v.(*ast.Value); known || ast.LiteralOf(v, ast.String) != nil {
			equal.Op = "=" // the value is not NULL, and this is faster
		}
		conds = append(conds, equal)
	}
	return conds, nil
}

// pivotValues returns the values of a key: those of its list or query, or else those in the table.
func (b *binder) pivotValues(k *ast.PivotKey, from boundFrom, outer *scope) ([]*ast.Item, error) {
	if k.Values != nil {
		return k.Values, nil
	}
	at, q := k.X.Place(), k.Query
	if q == nil {
		q = &ast.Query{Span: at, Body: &ast.Select{Span: at, Distinct: true, Items: []*ast.Item{{X: k.X}},
			From: from, Where: &ast.Is{Span: at, Not: true, What: "NULL", X: k.X}}}
	}
	r, err := b.query(q, outer)
	if err != nil {
		return nil, err
	}
	if plan.HasParams(r.node) || plan.ReadsWorking(r.node) {
		return nil, b.unreadablePivot(at.Lo)
	}
	if len(r.cols) != 1 {
		return nil, b.CodedErrorf(sqlstate.SyntaxError, q.Lo, "", "IN (SELECT …) needs one column, not %d", len(r.cols))
	}
	x := columnOf(r.cols, 0)
	n, order := r.node, plan.OrderKeyOf(x)
	if k.Query == nil && plan.AnySideEffects(n) { // the pivot reads these rows again
		n = plan.Prunable(n)
	}
	if k.Query != nil { // the first row of each value
		w := &plan.Window{Input: &plan.Filter{Input: n, Cond: &plan.IsNull{X: x, Negate: true}}}
		number := w.Add(plan.WindowCall{Agg: plan.Agg{Func: aggregate.RowNumber, T: column.Int}}, w.Result)
		n = optimize.FirstRows(w, 2, []plan.Expr{order})
		if q.Order != nil || isSorted(r.node) {
			order = number
		}
	}
	sorted := &plan.Sort{Input: n, Keys: []plan.SortKey{{Expr: order}}, Limit: -1}
	values, err := b.cat.Values(b.ctx, &plan.Limit{Input: sorted, Limit: maxPivot + 1})
	if errors.Is(err, errCannotRun) {
		return nil, b.unreadablePivot(at.Lo)
	}
	items := make([]*ast.Item, len(values))
	for i, v := range values {
		items[i] = &ast.Item{X: &ast.Value{Span: at, Value: v}, Alias: &ast.Name{Name: v.String()}}
	}
	return items, err
}

// isSorted reports whether the rows of n have the order of an ORDER BY, which may be that of a
// derived table, a CTE or a view.
func isSorted(n plan.Node) bool {
	switch n.(type) {
	case *plan.Sort:
		return true
	case *plan.Project, *plan.Filter, *plan.Limit, *plan.Window, *plan.FlatMap:
		return isSorted(n.Inputs()[0])
	}
	return false
}

// unreadablePivot returns the error of a PIVOT whose values cannot be computed while it is bound.
func (b *binder) unreadablePivot(at int) error {
	return b.Errorf(at, "write them: PIVOT t ON column IN (value, …)", "the values of the column of PIVOT cannot be read here")
}
