package sql

import "github.com/eau2db/eau2/engine/internal/sql/ast"

// This file reads the syntax of the rules shorthands, textKeywords, columnsInWhere and
// nullOrderSetting.

// prefixAlias reads the name: before an item of a SELECT list, or returns nil.
func (p *queryParser) prefixAlias() *ast.Name {
	if !p.dialect.Rules().shorthands || p.kind(p.i+1) != colon || !p.isName(p.i) && p.kind(p.i) != stringLit {
		return nil
	}
	name := p.anyName()
	p.i++
	return name
}

// isGlob reports whether token i, which follows an operand, is the operator GLOB.
func (p *queryParser) isGlob(i int) bool {
	return p.dialect.Rules().textKeywords && p.is(i, "glob") && i+1 < p.end && p.startsOperand(i+1) && !p.startsClause(i+1)
}

// where reads the condition after WHERE.
func (p *queryParser) where(s *ast.Select) {
	if !p.dialect.Rules().columnsInWhere {
		p.expr(&s.Where)
		return
	}
	around := p.columns
	p.columns = nil
	p.expr(&s.Where)
	s.WhereColumns, p.columns = p.columns, around
}

func (p *parser) acceptNullOrder() bool {
	return p.dialect.Rules().nullOrderSetting && p.accept("default_null_order")
}

// nullOrder reads what follows SET default_null_order. The order is a rule, so it sets the dialect.
func (p *parser) nullOrder() (Statement, error) {
	const usage = "SET default_null_order = 'nulls_first' or 'nulls_last'"
	if p.isOp(p.i, "=") || p.is(p.i, "to") {
		p.i++
	}
	d := DuckDB
	switch value := p.value(p.i); {
	case keywordIn(value, "nulls_first", "nulls first"):
		d = DuckDBNullsFirst
	case !keywordIn(value, "nulls_last", "nulls last", "default"):
		return nil, p.expected("'nulls_first' or 'nulls_last'", usage)
	}
	p.i++
	return p.finish(setDialect(d), usage)
}

func setDialect(d Dialect) *Set {
	return &Set{Kind: "SET", Assignments: []Assignment{{Name: "dialect", Value: d.String()}}, Dialect: d}
}
