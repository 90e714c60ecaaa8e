package syntax

import (
	"strings"

	"github.com/eau2db/eau2/engine/internal/sql/ast"
)

// This file gives the binder the text of a statement, for errors and for the names of columns.

// TextOf returns the text of a node on one line, without comments.
func (s *Tokens) TextOf(e ast.Node) string {
	lo, hi := e.Place().Lo, e.Place().Hi
	var text strings.Builder
	text.WriteString(s.raw(lo))
	for i := lo + 1; i <= hi; i++ {
		gap := s.Source[s.token(i-1).end:s.token(i).pos]
		if strings.Trim(gap, " ") != "" {
			gap = " "
		}
		text.WriteString(gap)
		text.WriteString(s.raw(i))
	}
	return text.String()
}

// NameAt returns the name, number or string at token i, without its quotes.
func (s *Tokens) NameAt(i int) string { return s.value(i) }

// SameArguments reports whether two calls have the same tokens in their parentheses.
func (s *Tokens) SameArguments(c, d *ast.Call) bool {
	if c.Hi-c.Lo != d.Hi-d.Lo {
		return false
	}
	for i := 1; c.Lo+i < c.Hi; i++ {
		if s.raw(c.Lo+i) != s.raw(d.Lo+i) && !s.is(c.Lo+i, s.raw(d.Lo+i)) {
			return false
		}
	}
	return true
}

// Len returns the number of tokens, as a measure of the size of the statement.
func (s *Tokens) Len() int { return len(s.all) }
