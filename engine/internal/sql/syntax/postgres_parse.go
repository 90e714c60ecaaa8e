package syntax

import (
	"github.com/eau2db/eau2/engine/internal/sql/ast"
)

// bareCalls has the functions that PostgreSQL calls without parentheses.
var bareCalls = WordSet("user", "current_user", "session_user", "current_role", "current_schema", "current_catalog")

// postgresOperand is keyword for the spellings of PostgreSQL. w is the word in lower case.
func (p *queryParser) postgresOperand(w string) ast.Expr {
	lo, next := p.i, p.kind(p.i+1)
	if bareCalls[w] && next != openToken && p.Dialect.Rules().ServerFunctions {
		c := p.callName()
		c.Span = p.span(lo)
		return c
	}
	after := lo + 1
	if next == openToken {
		after = p.skip(after)
	}
	if p.kind(after) != stringToken && !p.is(after, "with", "without", "precision", "varying") {
		return nil
	}
	// A type before a string is a cast.
	t, err := p.parseScalarType(lo)
	if err != nil || t.Hi+1 >= p.end || p.kind(t.Hi+1) != stringToken {
		return nil
	}
	p.i = t.Hi + 1
	return &ast.Cast{X: p.literal(), Type: t, At: lo, Span: p.span(lo)}
}

// noColumns reports whether the SELECT that was just read is that of EXISTS (SELECT FROM …).
func (p *queryParser) noColumns() bool {
	return p.Dialect.Rules().emptySelectList && p.is(p.i-3,
		"exists") && p.kind(p.i-2) == openToken && (p.peekWord("from", "where") || p.kind(p.i) == closeToken)
}
