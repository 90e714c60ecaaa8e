package syntax

import (
	"cmp"

	"github.com/eau2db/eau2/engine/internal/sql/ast"
)

// This file reads the syntax of the rules shorthands, textKeywords, columnsInWhere,
// StarExpressions, MoreReferences and nullOrderSetting.

// prefixAlias reads the name: before an item of a SELECT list or a table, or returns nil.
func (p *queryParser) prefixAlias() *ast.Name {
	if !p.Dialect.Rules().shorthands || p.kind(p.i+1) != colonToken || !p.isName(p.i) && p.kind(p.i) != stringToken {
		return nil
	}
	name := p.anyName()
	p.i++
	return name
}

// isGlob reports whether token i, which follows an operand, is the operator GLOB.
func (p *queryParser) isGlob(i int) bool {
	return p.Dialect.Rules().textKeywords && p.is(i, "glob") && i+1 < p.end && p.startsOperand(i+1) && !p.startsClause(i+1)
}

// where reads the condition after WHERE.
func (p *queryParser) where(s *ast.Select) {
	if !p.Dialect.Rules().columnsInWhere {
		p.expr(&s.Where)
		return
	}
	around := p.columns
	p.columns = nil
	p.expr(&s.Where)
	s.WhereColumns, p.columns = p.columns, around
}

func (p *parser) acceptNullOrder() bool {
	return p.Dialect.Rules().nullOrderSetting && p.accept("default_null_order", "null_order")
}

// nullOrder reads what follows SET default_null_order. The order is a rule, so it sets the dialect.
func (p *parser) nullOrder() (Statement, error) {
	const usage = "SET default_null_order = 'nulls_first' or 'nulls_last'"
	if p.isOp(p.i, "=") || p.is(p.i, "to") {
		p.i++
	}
	d := DuckDB
	switch value := p.value(p.i); {
	case KeywordIn(value, "nulls_first", "nulls first"):
		d = DuckDBNullsFirst
	case !KeywordIn(value, "nulls_last", "nulls last", "default"):
		return nil, p.expected("'nulls_first' or 'nulls_last'", usage)
	}
	p.i++
	return p.finish(setDialect(d), usage)
}

func setDialect(d Dialect) *Set {
	return &Set{Kind: "SET", Assignments: []Assignment{{Name: "dialect", Value: d.String()}}, Dialect: d}
}

// isBareStar reports whether token i is a * that may stand for ALL.
func (s *Tokens) isBareStar(i int) bool { return s.Dialect.Rules().StarExpressions && s.isOp(i, "*") }

// sortKey reads the expression of k.
func (p *queryParser) sortKey(k *ast.Key) {
	switch {
	case !p.Dialect.Rules().StarExpressions:
		p.expr(&k.X)
	case p.isBareStar(p.i):
		k.X = p.anyName()
	default:
		around := p.columns
		p.columns = nil
		p.expr(&k.X)
		k.Columns, p.columns = p.columns, cmp.Or(around, p.columns)
	}
}

// starFilter reads the rest of * LIKE 'a%' as COLUMNS(*, lambda name: name LIKE 'a%'). It returns
// nil if no pattern follows the star.
func (p *queryParser) starFilter(star *ast.Star) *ast.Call {
	if !p.Dialect.Rules().StarExpressions || !p.peekWord("not", "like", "ilike") && !p.isSimilarTo(p.i) && !p.isGlob(p.i) {
		return nil
	}
	name, first := &ast.Name{Span: star.Span, Name: "*"}, len(p.parts)
	keep := &ast.Lambda{Params: []*ast.Name{name}}
	p.parts = append(p.parts, part{":n", star.Lo, name})
	for p.infix() {
		p.signedOperand()
	}
	p.groupOperands(first)
	p.complete(first, slot{one: &keep.Body})
	keep.Span = p.span(star.Lo)
	return &ast.Call{Span: keep.Span, Name: "COLUMNS", Args: []ast.Expr{star, keep}}
}

// startsUnpack reports whether *COLUMNS(…) or UNPACK(…) starts at token i.
func (s *Tokens) startsUnpack(i int) bool {
	return s.Dialect.Rules().StarExpressions && (s.isOp(i, "*") && s.is(i+1,
		"columns") && s.kind(i+2) == openToken || s.is(i, "unpack") && s.kind(i+1) == openToken)
}

func (p *queryParser) unpack() *ast.Unpack {
	lo, around := p.i, p.columns
	p.columns = nil
	p.i++
	x := p.primary()
	if p.columns == nil {
		p.fail(lo, "", "UNPACK needs an expression with COLUMNS(…)")
	}
	u := &ast.Unpack{Span: p.span(lo), Item: &ast.Item{X: x, Columns: p.columns}}
	p.columns = around
	return u
}
