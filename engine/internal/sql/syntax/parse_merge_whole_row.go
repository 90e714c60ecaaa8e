package syntax

import "github.com/eau2db/eau2/engine/internal/sql/ast"

// wholeRow reads what follows the INSERT or UPDATE [SET] of a branch that writes the columns of the
// source: *, BY NAME, BY POSITION, or nothing. It reports whether w is such a branch.
func (p *queryParser) wholeRow(w *ast.Branch) bool {
	first := p.i
	w.ByName = p.byName()
	if p.isOp(p.i, "*") {
		p.i++
	}
	w.WholeRow = p.i > first || p.i == p.end || p.is(p.i, "when", "returning")
	return w.WholeRow
}
