package sql

// wholeRow reads what follows the INSERT or UPDATE [SET] of a branch that writes the columns of the
// source: *, BY NAME, BY POSITION, or nothing. It reports whether w is such a branch.
func (p *queryParser) wholeRow(w *branch) bool {
	first := p.i
	w.byName = p.byName()
	if p.isOp(p.i, "*") {
		p.i++
	}
	w.wholeRow = p.i > first || p.i == p.end || p.is(p.i, "when", "returning")
	return w.wholeRow
}
