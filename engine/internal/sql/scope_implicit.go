package sql

import (
	"slices"
	"strconv"
	"strings"

	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/internal/tables/names"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// A column may have an implicit name beside its own: that of its table function, as in r.range, or
// id_1 for the second id of a derived table. It counts only where nothing else has that name.

// withImplicitNames returns r, the rows of a table in FROM, with the implicit names of its columns.
// It changes r.cols, which rel.as has copied.
func withImplicitNames(r *rel, e *ast.Source) *rel {
	if len(r.cols) == 0 || r.cols[0].origin.table != nil { // the names of a table are distinct
		return r
	}
	call, isCall := e.Of.(*ast.Call)
	if isCall && e.Columns == nil && r.cols[0].name == r.cols[0].table {
		r.cols[0].implicitName = strings.ToLower(writtenName(call))
	}
	for i, name := range numberRepeated(r.cols) {
		if name != "" {
			r.cols[i].implicitName, r.cols[i].repeated = name, true
		}
	}
	return r
}

// numberRepeated returns a free name for each column that has the name of an earlier one, and ""
// for the others. It returns nil if no name repeats.
func numberRepeated(cols []scopeCol) (numbered []string) {
	seen, taken := map[string]bool{}, map[string]bool{}
	last := map[string]int{} // the last number of each folded name
	for i, c := range cols {
		if !seen[c.name] {
			seen[c.name] = true
			continue
		}
		if numbered == nil {
			numbered = make([]string, len(cols))
			for _, c := range cols {
				taken[names.Fold(c.name)] = true
			}
		}
		name, key := c.name, names.Fold(c.name)
		for taken[names.Fold(name)] {
			last[key]++
			name = c.name + "_" + strconv.Itoa(last[key])
		}
		numbered[i] = name
	}
	return numbered
}

// withDistinctNames returns r with its repeated columns numbered, if it is the result of the query
// of a table or a view, and if the dialect does that.
func (b *binder) withDistinctNames(r *rel) *rel {
	isView := b.Stored != nil && b.Stored.Columns != nil
	if !b.Dialect.Rules().NumbersRepeatedNames || !b.UniqueNames && !isView {
		return r
	}
	numbered := numberRepeated(r.cols)
	if numbered == nil {
		return r
	}
	cols, all := slices.Clone(r.cols), slices.Clone(plan.NamesOf(r.node))
	for i, name := range numbered {
		if name != "" {
			cols[i].name, all[i] = name, name
		}
	}
	return &rel{node: renamed(r.node, all), cols: cols}
}

// findImplicit is find for implicit names. A repeated column has no other name here.
func (sc *scope) findImplicit(table, name string) (at int, ambiguous bool) {
	at = -1
	for i := range sc.cols {
		switch c := &sc.cols[i]; {
		case table == "" && c.hidden, table != "" && !c.belongsTo(table):
		case name != "" && strings.EqualFold(c.implicitName, name), !c.repeated && strings.EqualFold(c.name, name):
			at, ambiguous = i, at >= 0
		}
	}
	return at, ambiguous
}

// implicitColumn resolves an implicit name in sc or a scope around it. It returns nil if there is
// none.
func (b *binder) implicitColumn(sc *scope, table string, n *ast.Name) (plan.Expr, error) {
	if sc == nil || table == "" && sc.hasTable(n.Name) { // the name of a table stands for its row
		return nil, nil
	}
	switch i, ambiguous := sc.findImplicit(table, n.Name); {
	case ambiguous:
		return nil, b.ambiguous(sc, n.Name, n.Hi)
	case i >= 0:
		return b.useColumn(sc, i, n), nil
	case table != "":
		return nil, nil
	}
	x, err := b.implicitColumn(sc.outer, table, n)
	if x == nil {
		return nil, err
	}
	return sc.outer.param(x), nil
}

// isImplicitColumn reports whether table.name is a column under its implicit name, as in
// u.unnest, and no member of the column u.
func (sc *scope) isImplicitColumn(table, name string) bool {
	if !sc.hasTable(table) {
		return false
	}
	i, _ := sc.findImplicit(table, name)
	if i < 0 {
		return false
	}
	t := sc.cols[i].t
	return !t.IsAnyJSON() && !t.IsMap() && sqltype.NewTree(t).Find(name) < 0
}
