package sql

import (
	"strings"

	"github.com/eau2db/eau2/engine/internal/sql/ast"
)

// start returns the first token of a node.
func start(n ast.Node) int { return n.Place().Lo }

// opAfter returns the operator after an expression.
func opAfter(left ast.Expr) int { return left.Place().Hi + 1 }

// textOf returns the text of an expression, as the name of its column: on one line, without
// comments.
func (b *binder) textOf(e ast.Expr) string {
	lo, hi := e.Place().Lo, e.Place().Hi
	var s strings.Builder
	s.WriteString(b.Raw(lo))
	for i := lo + 1; i <= hi; i++ {
		gap := b.Source[b.Token(i-1).End:b.Token(i).Pos]
		if strings.Trim(gap, " ") != "" {
			gap = " "
		}
		s.WriteString(gap)
		s.WriteString(b.Raw(i))
	}
	return s.String()
}
