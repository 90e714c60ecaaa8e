package sql

import (
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
)

const (
	pivotUsage   = "PIVOT t ON column [IN (value, …)], … USING SUM(x) [GROUP BY column, …]"
	unpivotUsage = "UNPIVOT t ON column, … [INTO NAME name VALUE value]"
)

// startsPivot reports whether PIVOT t ON … or UNPIVOT t ON … begins at token i. In (pivot p JOIN t
// ON …) the word is a table.
func (s *source) startsPivot(i int) bool {
	if !s.is(i, "pivot", "unpivot") {
		return false
	}
	on := s.next(i, "on")
	return i == 0 || s.is(on, "on") && on < s.next(i, "join")
}

// isPivot reports whether token i is the PIVOT of FROM t PIVOT (SUM(x) FOR column IN (…)).
func (s *source) isPivot(i int) bool {
	return s.is(i, "pivot") && s.kind(i+1) == open && s.isOperandEnd(i-1) && s.is(s.next(i+2, "for"), "for")
}

// pivot reads what pivotUsage shows.
func (p *tree) pivot() *ast.Pivot {
	v, lo := &ast.Pivot{}, p.i
	if p.i++; p.i < p.end && !p.sees("on") {
		v.From = p.joined()
	}
	if v.From == nil || !p.skips("on") {
		p.fail(lo, "the statement is "+pivotUsage, "PIVOT needs a table, and ON")
	}
	for more := true; more; more = p.acceptKind(comma) {
		p.pivotKey(v)
	}
	if p.skips("using") {
		v.Aggregates = p.items()
	} else if p.i < p.end && p.kind(p.i) != closed && !p.startsClause(p.i) {
		p.fail(p.i, "the statement is "+pivotUsage, "expected a comma or USING, not %s", p.raw(p.i))
	}
	if p.skips("group", "by") {
		p.exprs(&v.Group)
	}
	v.Span = p.span(lo)
	return v
}

// pivotOf reads PIVOT (SUM(x) FOR column IN (…)) after a table.
func (p *tree) pivotOf(table ast.Node) *ast.Query {
	v, lo := &ast.Pivot{From: table}, p.i
	p.i += 2
	p.upTo(p.next(p.i, "for"), func() { v.Aggregates = p.items() })
	p.want("for")
	for p.pivotKey(v); p.kind(p.i) != closed && !p.startsClause(p.i); {
		p.pivotKey(v)
	}
	if p.skips("group", "by") {
		p.exprs(&v.Group)
	}
	p.wantKind(closed)
	v.Span = p.span(lo)
	return &ast.Query{Span: v.Span, Body: v}
}

// pivotKey reads column [IN (value, …)].
func (p *tree) pivotKey(v *ast.Pivot) {
	if p.i >= p.end || p.kind(p.i) == comma || p.sees("using", "in") {
		p.fail(p.i, "the statement is "+pivotUsage, "PIVOT needs a column here")
	}
	k := &ast.PivotKey{}
	v.Keys = append(v.Keys, k)
	if p.upTo(p.next(p.i, "in"), func() { p.expr(&k.X) }); !p.skips("in") {
		return
	}
	if p.startsQuery(p.i+1) || !p.acceptKind(open) {
		p.fail(p.i, "the statement is "+pivotUsage, "PIVOT needs a list of values after IN")
	}
	p.each(func() {
		it := &ast.Item{}
		if p.expr(&it.X); p.sees("as") {
			it.Alias = p.alias()
		}
		k.Values = append(k.Values, it)
	})
	if !p.acceptKind(closed) {
		p.fail(p.i, "a comma stands between two values, and AS before the name of a column", "unexpected %s in the values of PIVOT", p.raw(p.i))
	}
}

// unpivot reads what unpivotUsage shows, as a UNION of a query for each column.
func (p *tree) unpivot() *ast.Set {
	lo := p.i
	need := func(ok bool) {
		if !ok {
			p.fail(lo, "the statement is "+unpivotUsage, "UNPIVOT needs a table and the names of columns")
		}
	}
	p.i++
	need(p.i < p.end && !p.sees("on"))
	from, others := p.joined(), &ast.Star{Span: p.span(lo)}
	need(p.skips("on"))
	p.each(func() {
		need(p.isName(p.i))
		others.Changes = append(others.Changes, ast.Change{Op: "EXCLUDE", Item: &ast.Item{X: p.name()}})
	})
	name, value := &ast.Name{Name: "name"}, &ast.Name{Name: "value"}
	if p.skips("into", "name") {
		name = p.anyName()
		need(p.skips("value") && p.i < p.end)
		value = p.anyName()
	}
	need(p.i >= p.end || p.kind(p.i) == closed || p.startsClause(p.i))
	var all []ast.SetOperand
	for _, c := range others.Changes {
		at := c.X.Place()
		items := []*ast.Item{{X: others}, {X: &ast.Value{Span: at, Value: column.StringValue(p.value(at.Lo))}, Alias: name}, {X: c.X, Alias: value}}
		one := &ast.Select{Span: at, Items: items, From: from, Where: &ast.Is{Span: at, Not: true, What: "NULL", X: c.X}}
		all = append(all, ast.SetOperand{Op: "UNION", All: true, Body: one})
	}
	return &ast.Set{Span: p.span(lo), First: all[0].Body, Rest: all[1:]}
}
