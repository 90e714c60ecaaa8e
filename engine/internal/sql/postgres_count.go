package sql

import (
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
)

// In PostgreSQL, COUNT(t.*) and COUNT(t) count a row of t that has only NULLs, but not one that an
// outer join adds. No column tells these apart, so the table gets one that is always true.

// presenceColumn is the name of that column.
const presenceColumn = "row is present"

// countedTable returns t for COUNT(t.*) and COUNT(t), and else "". The latter may mean a column.
func countedTable(e *ast.Call) string {
	if e.Name != "COUNT" || len(e.Args) != 1 {
		return ""
	}
	switch x := ast.Bare(e.Args[0]).(type) {
	case *ast.Star:
		return x.Table
	case *ast.Name:
		if x.Qualifiers == nil {
			return x.Name
		}
	}
	return ""
}

// countedTables returns the tables of a SELECT that may need a presenceColumn.
func (b *binder) countedTables(s *ast.Select, order []*ast.Key) (tables []string) {
	if !b.Dialect.Rules().CountsOwnRows || !hasOuterJoin(s.From) {
		return nil
	}
	clauses := *s
	clauses.From, clauses.Where = nil, nil
	ast.Walk(&ast.Query{Body: &clauses, Order: order}, func(n ast.Node) {
		if c, ok := n.(*ast.Call); ok && countedTable(c) != "" {
			tables = append(tables, countedTable(c))
		}
	})
	return tables
}

func hasOuterJoin(from ast.Node) bool {
	j, ok := from.(*ast.Join)
	if !ok {
		return false
	}
	t := syntax.JoinTypes[j.Kind]
	return t.KeepLeft || t.KeepRight || hasOuterJoin(j.Left) || hasOuterJoin(j.Right)
}

// withPresence returns a side that a join pads with NULLs, with a presenceColumn for each of its
// tables that is counted.
func (b *binder) withPresence(r *rel) *rel {
	for _, table := range b.counted {
		if !(&scope{cols: r.cols}).hasTable(table) || presenceOf(r.cols, table) >= 0 {
			continue
		}
		exprs := append(plan.ColumnsOf(r.node), &plan.Const{Value: column.BoolValue(true)})
		r = &rel{
			node: &plan.Project{Input: r.node, Exprs: exprs, Names: append(plan.NamesOf(r.node), presenceColumn)},
			cols: append(slices.Clip(r.cols), scopeCol{table: table, name: presenceColumn, t: boolType, system: true, hidden: true}),
			star: r.starIndexes(),
		}
	}
	return r
}

// presenceOf returns the index of the presenceColumn of a table, or -1.
func presenceOf(cols []scopeCol, table string) int {
	return slices.IndexFunc(cols, func(c scopeCol) bool {
		return c.system && c.name == presenceColumn && strings.EqualFold(c.table, table)
	})
}

// ofPresentRows returns the scope for an aggregate. If that counts the rows of a table, its filter
// leaves out those that a join has added.
func (sc *scope) ofPresentRows(e *ast.Call) *scope {
	table := countedTable(e)
	at := presenceOf(sc.cols, table)
	if at < 0 || !isStar(e.Args[0]) && sc.has("", table) {
		return sc
	}
	present := *sc
	present.filter = plan.And(columnOf(sc.cols, at), sc.filter)
	return &present
}
