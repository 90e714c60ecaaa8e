package sql

import (
	"fmt"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
)

// withSourceColumns returns w with an assignment for each column of the source. cols are those of
// the table, its ids, and those of the source. keys are the columns of USING.
func (b *binder) withSourceColumns(w ast.Branch, cols []scopeCol, source *rel, keys []pair) (*ast.Branch, error) {
	width := len(b.Target.Columns)
	var given []scopeCol
	for _, i := range source.starIndexes() {
		given = append(given, source.cols[i])
	}
	names := namesAt(w.At, given)
	if !w.ByName {
		if len(given) != width {
			return nil, b.Errorf(w.At, "write INSERT BY NAME or UPDATE BY NAME, for which the source can have fewer columns",
				"the source has %s, for %s of %s", syntax.Count(len(given), "column"), syntax.Count(width,
					"column"), b.Change.Table.Name)
		}
		b.warnOfOtherOrder(given, cols[:width])
		names = namesAt(w.At, cols[:width])
	}
	of, err := b.targetColumns(names)
	if err != nil {
		return nil, err
	}
	a := &ast.Assignments{}
	for k, i := range source.starIndexes() {
		i += width + 1
		isKey := func(p pair) bool { return p.left == of[k] && p.right == i }
		if w.Set != nil && of[k] == b.Target.Identity && slices.ContainsFunc(keys, isKey) {
			continue // the column has that value already, and may refuse to be set
		}
		var x plan.Expr = columnOf(cols, i)
		if cols[i].null {
			x = &plan.Const{Value: column.Null(x.Type())}
		}
		a.Columns = append(a.Columns, names[k])
		a.Values = append(a.Values, &bound{names[k].Span, x})
	}
	if w.Set != nil {
		w.Set = a
	} else {
		w.Insert = a
	}
	return &w, nil
}

// warnOfOtherOrder warns if a column of the source goes by its position to one column of the table,
// but has the name of another.
func (b *binder) warnOfOtherOrder(given, table []scopeCol) {
	for i, c := range given {
		if c.name == table[i].name {
			continue
		}
		if named, _ := (&scope{cols: table}).find("", c.name); named >= 0 && named != i {
			b.warn(fmt.Sprintf("MERGE assigns by position, so column %s of the source goes to %s; INSERT BY NAME and UPDATE "+
				"BY NAME go by names", c.name, table[i].name))
			return
		}
	}
}
