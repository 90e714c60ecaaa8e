package syntax

import (
	"github.com/eau2db/eau2/engine/internal/sql/ast"
)

// bareCalls has the functions that PostgreSQL calls without parentheses.
var bareCalls = WordSet("user", "current_user", "session_user", "current_role", "current_schema", "current_catalog")

// postgresOperand is keyword for the spellings of PostgreSQL. w is the word in lower case.
func (p *queryParser) postgresOperand(w string) ast.Expr {
	lo, next := p.i, p.Kind(p.i+1)
	if bareCalls[w] && next != OpenToken && p.Dialect.Rules().ServerFunctions {
		c := p.callName()
		c.Span = p.span(lo)
		return c
	}
	after := lo + 1
	if next == OpenToken {
		after = p.Skip(after)
	}
	if p.Kind(after) != StringToken && !p.Is(after, "with", "without", "precision", "varying") {
		return nil
	}
	// A type before a string is a cast.
	t, err := p.parseScalarType(lo)
	if err != nil || t.Hi+1 >= p.end || p.Kind(t.Hi+1) != StringToken {
		return nil
	}
	p.i = t.Hi + 1
	return &ast.Cast{X: p.literal(), Type: t, At: lo, Span: p.span(lo)}
}

// noColumns reports whether the SELECT that was just read is that of EXISTS (SELECT FROM …).
func (p *queryParser) noColumns() bool {
	return p.Dialect.Rules().emptySelectList && p.Is(p.i-3,
		"exists") && p.Kind(p.i-2) == OpenToken && (p.peekWord("from", "where") || p.Kind(p.i) == CloseToken)
}
