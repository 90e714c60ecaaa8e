package syntax

import (
	"github.com/eau2db/eau2/engine/internal/sql/ast"
)

const (
	PivotUsage     = "PIVOT t ON column [IN (value, …)], … USING SUM(x) [GROUP BY column, …]"
	unpivotUsage   = "UNPIVOT t ON column, … [INTO NAME name VALUE value]"
	unpivotOfUsage = "FROM t UNPIVOT [INCLUDE NULLS] (value FOR name IN (column, …))"
)

// startsPivot reports whether PIVOT t ON … or UNPIVOT t ON … begins at token i. In (pivot p JOIN t
// ON …) the word is a table.
func (s *Tokens) startsPivot(i int) bool {
	if !s.is(i, "pivot", "unpivot") {
		return false
	}
	on := s.next(i, "on")
	return i == 0 || s.is(on, "on") && on < s.next(i, "join")
}

// isPivot reports whether token i is the PIVOT of FROM t PIVOT (SUM(x) FOR column IN (…)), or such
// an UNPIVOT.
func (s *Tokens) isPivot(i int) bool {
	if !s.is(i, "pivot", "unpivot") || !s.isOperandEnd(i-1) {
		return false
	}
	return s.kind(i+1) == openToken && s.is(s.next(i+2, "for"), "for") || s.is(i, "unpivot") && s.is(i+1, "include",
		"exclude") && s.is(i+2, "nulls")
}

// pivot reads what PivotUsage shows.
func (p *queryParser) pivot() *ast.Pivot {
	v, lo := &ast.Pivot{}, p.i
	if p.i++; p.i < p.end && !p.peekWord("on") {
		v.From = p.joined()
	}
	if v.From == nil || !p.acceptWords("on") {
		p.fail(lo, "the statement is "+PivotUsage, "PIVOT needs a table, and ON")
	}
	for more := true; more; more = p.acceptKind(commaToken) {
		p.pivotKey(v)
	}
	if p.acceptWords("using") {
		v.Aggregates = p.items()
	} else if p.i < p.end && p.kind(p.i) != closeToken && !p.startsClause(p.i) {
		p.fail(p.i, "the statement is "+PivotUsage, "expected a comma or USING, not %s", p.raw(p.i))
	}
	if p.acceptWords("group", "by") {
		p.exprs(&v.Group)
	}
	v.Span = p.span(lo)
	return v
}

// pivotOf reads PIVOT (SUM(x) FOR column IN (…)) or UNPIVOT (…) after a table.
func (p *queryParser) pivotOf(table ast.Node) *ast.Query {
	if p.peekWord("unpivot") {
		return p.unpivotOf(table)
	}
	v, lo := &ast.Pivot{From: table}, p.i
	p.i += 2
	p.upTo(p.next(p.i, "for"), func() { v.Aggregates = p.items() })
	p.expectWord("for")
	for p.pivotKey(v); p.kind(p.i) != closeToken && !p.startsClause(p.i); {
		p.pivotKey(v)
	}
	if p.acceptWords("group", "by") {
		p.exprs(&v.Group)
	}
	p.expectKind(closeToken)
	v.Span = p.span(lo)
	return &ast.Query{Span: v.Span, Body: v}
}

// pivotKey reads column [IN (value, …)], or column IN (SELECT …).
func (p *queryParser) pivotKey(v *ast.Pivot) {
	if p.i >= p.end || p.kind(p.i) == commaToken || p.peekWord("using", "in") {
		p.fail(p.i, "the statement is "+PivotUsage, "PIVOT needs a column here")
	}
	k := &ast.PivotKey{}
	v.Keys = append(v.Keys, k)
	p.upTo(p.next(p.i, "in"), func() { p.expr(&k.X) })
	if !p.acceptWords("in") {
		return
	}
	if p.isQuery(p.i, true) {
		k.Query = p.inParens()
		return
	}
	if !p.acceptKind(openToken) {
		p.fail(p.i, "the statement is "+PivotUsage, "PIVOT needs a list of values after IN")
	}
	p.each(func() {
		it := &ast.Item{}
		p.expr(&it.X)
		if p.peekWord("as") {
			it.Alias = p.alias()
		}
		k.Values = append(k.Values, it)
	})
	if !p.acceptKind(closeToken) {
		p.fail(p.i, "a comma stands between two values, and AS before the name of a column", "unexpected %s in the values of PIVOT", p.raw(p.i))
	}
}

// unpivot reads what unpivotUsage shows.
func (p *queryParser) unpivot() *ast.Unpivot {
	v, lo := &ast.Unpivot{Name: &ast.Name{Name: "name"}, Values: []*ast.Name{{Name: "value"}}}, p.i
	need := func(ok bool) {
		if !ok {
			p.fail(lo, "the statement is "+unpivotUsage, "UNPIVOT needs a table and the names of columns")
		}
	}
	p.i++
	need(p.i < p.end && !p.peekWord("on"))
	v.From = p.joined()
	need(p.acceptWords("on") && p.i < p.end && !p.peekWord("into"))
	p.upTo(p.next(p.i, "into"), func() { v.Columns = p.items() })
	if p.acceptWords("into", "name") {
		v.Name = p.newName()
		need(p.accept("value", "values"))
		v.Values = p.newNames()
	}
	need(p.i >= p.end || p.kind(p.i) == closeToken || p.startsClause(p.i))
	v.Span = p.span(lo)
	return v
}

// unpivotOf reads the UNPIVOT of unpivotOfUsage.
func (p *queryParser) unpivotOf(table ast.Node) *ast.Query {
	v, lo := &ast.Unpivot{From: table}, p.i
	need := func(ok bool) {
		if !ok {
			p.unexpected("the statement is " + unpivotOfUsage)
		}
	}
	p.i++
	v.IncludeNulls = !p.acceptWords("exclude", "nulls") && p.acceptWords("include", "nulls")
	need(p.acceptKind(openToken) && !p.peekWord("for"))
	v.Values = p.newNames()
	need(p.acceptWords("for"))
	names := p.newNames()
	v.Name = names[0]
	if len(names) > 1 {
		p.fail(names[1].Lo, "", "UNPIVOT has only one column for the names")
	}
	need(p.acceptWords("in") && p.acceptKind(openToken) && p.kind(p.i) != closeToken)
	v.Columns = p.items()
	need(p.acceptKind(closeToken)) // the list of IN ends
	need(p.acceptKind(closeToken))
	v.Span = p.span(lo)
	return &ast.Query{Span: v.Span, Body: v}
}

// newName reads the name of a new column, which may be a string.
func (p *queryParser) newName() *ast.Name {
	if p.i < p.end && p.isString(p.i) {
		return p.anyName()
	}
	return p.name()
}

// newNames reads names of new columns, with or without parentheses around them.
func (p *queryParser) newNames() (names []*ast.Name) {
	inside := p.acceptKind(openToken)
	p.each(func() { names = append(names, p.newName()) })
	if inside {
		p.expectKind(closeToken)
	}
	return names
}
