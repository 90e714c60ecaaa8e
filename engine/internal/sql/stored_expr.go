package sql

import (
	"context"

	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/sqltext"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// RowExpr is the expression of a CHECK or an index, with the columns that it uses.
type RowExpr struct {
	text  string
	query *syntax.Query // nil if it cannot be scanned
	uses  []columnUse
}

// ResolveRow binds an expression over the columns of a table, whose name has no schema.
//
// An index that is not unique is never computed, and may call functions that do not exist. In an
// expression that cannot be bound, each name of a column in the syntax tree counts, and in one that
// cannot be parsed, each that looks like an operand.
func ResolveRow(ctx context.Context, d syntax.Dialect, text, table string, columns sqltype.Schema,
	cat Catalogue) RowExpr {
	q, err := ParserOf(d).ParseExpr(text)
	var candidates []*ast.Name
	if err != nil {
		q, candidates = d.GuessColumns(text)
	}
	if q == nil {
		return RowExpr{text: text}
	}
	q.IsView = true
	r, b, sc := newResolution(q), newBinder(ctx, q, cat), &scope{clause: inWhere}
	b.resolution = r
	for i, f := range columns.Columns {
		stored := &storedColumn{name: f.Name, position: i}
		sc.cols = append(sc.cols, scopeCol{table: table, name: f.Name, t: columns.Type(i).Seen(), stored: stored})
	}
	if err == nil {
		if _, err := b.expr(q.Expr, sc); err != nil {
			ast.Walk(q.Expr, func(n ast.Node) {
				if name, ok := n.(*ast.Name); ok {
					candidates = append(candidates, name)
				}
			})
		}
	}
	for _, name := range candidates {
		_, _ = b.dotted(sc, name) // dotted notes the column, if it is one
	}
	r.sortColumns()
	return RowExpr{text, q, r.columns}
}

// Columns returns the exact name of the column at each place that uses one.
func (e RowExpr) Columns() (all []string) {
	for _, u := range e.uses {
		all = append(all, u.name)
	}
	return all
}

// Renamed returns the expression with another name for a column.
func (e RowExpr) Renamed(from, to string) string {
	var edits []syntax.Edit
	for _, u := range e.uses {
		if u.named && u.name == from {
			edits = append(edits, e.query.Replacing(u.at, u.at, e.query.Dialect.QuoteName(to)))
		}
	}
	return e.with(edits)
}

// Unqualified returns the expression without the name of its table, which may change.
func (e RowExpr) Unqualified() string {
	var edits []syntax.Edit
	for _, u := range e.uses {
		if u.named {
			edits = append(edits, e.query.Unqualifying(u.at)...)
		}
	}
	return e.with(edits)
}

func (e RowExpr) with(edits []syntax.Edit) string {
	if edits == nil {
		return e.text
	}
	_, marker := sqltext.CutMarker(e.text)
	return marker.Mark(e.query.Edited(edits))
}
