package sql

import (
	"strings"

	"github.com/eau2db/eau2/engine/internal/sql/ast"
)

// Query is a parsed SELECT, with its WITH and UNIONs, that is not bound to tables yet. Several
// goroutines may bind it, any number of times.
type Query struct {
	*tokens
	body   *ast.Query
	lo, hi int // tokens of the query

	isView       bool // no search path applies
	uniqueNames  bool // the result becomes a table, so its columns need distinct names
	extraColumns int  // that the user has not written, and that do not count towards the limit

	// renamed is the query as a derived table with the column list of CREATE VIEW v (a, b), or nil.
	// Then body selects all of its columns.
	renamed *ast.Source

	change *Change // if it is set, the query has no body: see Change.For
	target *Target

	resolution *Resolution // nil unless the binder reports what it resolves

	noValues  bool       // see BindTypes
	inference *inference // nil unless it is bound to find the types of its parameters
}

// parseQuery parses the tokens from lo up to, but not including, hi.
func parseQuery(s *tokens, lo, hi int) (*Query, error) {
	body, err := parseTokens(s, lo, hi, (*queryParser).query)
	return &Query{tokens: s, body: body, lo: lo, hi: hi}, err
}

// Text returns the query as it was written.
func (q *Query) Text() string { return q.between(q.lo, q.hi) }

// selectAll returns the query SELECT * FROM from.
func selectAll(from ast.Node) *ast.Query {
	at := from.Place()
	return &ast.Query{Span: at, Body: &ast.Select{Span: at, Items: []*ast.Item{{X: &ast.Star{Span: at}}}, From: from}}
}

// start returns the first token of a node.
func start(n ast.Node) int { return n.Place().Lo }

// opAfter returns the operator after an expression.
func opAfter(left ast.Expr) int { return left.Place().Hi + 1 }

// textOf returns the text of an expression, as the name of its column: on one line, without
// comments.
func (b *binder) textOf(e ast.Expr) string {
	lo, hi := e.Place().Lo, e.Place().Hi
	var s strings.Builder
	s.WriteString(b.raw(lo))
	for i := lo + 1; i <= hi; i++ {
		gap := b.text[b.tok(i-1).end:b.tok(i).pos]
		if strings.Trim(gap, " ") != "" {
			gap = " "
		}
		s.WriteString(gap)
		s.WriteString(b.raw(i))
	}
	return s.String()
}
