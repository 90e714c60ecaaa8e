package sql

import (
	"slices"
	"strings"

	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/sqlstate"
)

// starColumns returns the columns of *, t.*, or * EXCLUDE … as items.
func (s *selectBinder) starColumns(e *ast.Star, sc *scope) ([]item, error) {
	items, err := s.starOf(e, sc)
	for i := 0; i < len(e.Changes) && err == nil; i++ {
		if err := s.ctx.Err(); err != nil { // each change looks at all columns
			return nil, err
		}
		items, err = s.changeStar(items, e.Changes[i], sc)
	}
	return items, err
}

// changeStar changes the columns of a * by one element of EXCLUDE, REPLACE or RENAME.
func (s *selectBinder) changeStar(items []item, a ast.Change, sc *scope) ([]item, error) {
	at, word := start(a.X), a.Op
	name, _ := a.X.(*ast.Name)
	if word == "REPLACE" {
		name = a.Alias
	}
	if name == nil || (a.Alias == nil) != (word != "REPLACE" && word != "RENAME") {
		return nil, s.Errorf(at, "write * EXCLUDE (a, b), * REPLACE (expression AS a) or * RENAME (a AS b)", "wrong element of %s", word)
	}
	table := strings.Join(name.Qualifiers, ".")
	named := func(it item) bool {
		c, plain := it.expr.(*plan.Column)
		return strings.EqualFold(it.name, name.Name) && (table == "" || plain && strings.EqualFold(s.cols[c.Index].table, table))
	}
	if !slices.ContainsFunc(items, named) {
		implicit, ambiguous := sc.findImplicit(table, name.Name)
		found := implicit >= 0 && !ambiguous && strings.EqualFold(sc.cols[implicit].implicitName, name.Name)
		named = func(it item) bool {
			c, plain := it.expr.(*plan.Column)
			return found && plain && c.Index == implicit
		}
	}
	i := slices.IndexFunc(items, named)
	if i < 0 && word != "" {
		return nil, s.CodedErrorf(sqlstate.UndefinedColumn, name.Hi, syntax.DidYouMean(name.Name, itemNames(items)),
			"* has no column %s", name.Name)
	}
	var err error
	switch word {
	case "REPLACE":
		items[i].expr, err = s.expr(a.X, sc)
		items[i].alias = true // ORDER BY then means the new column
	case "RENAME":
		items[i].name, items[i].alias = a.Alias.Name, true
	default:
		items = slices.DeleteFunc(items, named)
	}
	return items, err
}
