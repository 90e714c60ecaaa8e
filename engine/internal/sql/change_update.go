package sql

import (
	"slices"

	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/internal/sqlstate"
)

// assignAll returns the values of a row after SET, and which of them are those of old.
func (b *binder) assignAll(a *ast.Assignments, old []plan.Expr, sc *scope) (values []plan.Expr, unchanged []bool, err error) {
	of, err := b.assignedColumns(a)
	values, unchanged = slices.Clone(old), slices.Repeat([]bool{true}, len(old))
	for i := 0; i < len(of) && err == nil; i++ {
		col, e := of[i], a.Values[i]
		if col == b.Target.Identity && (b.Target.Always || isDefault(e)) {
			return nil, nil, b.CodedErrorf(sqlstate.GeneratedAlways, start(e), "",
				"the identity column %s gets its value when a row is inserted", a.Columns[i].Name)
		}
		unchanged[col] = false
		if path := a.Paths[a.Columns[i]]; path != nil {
			values[col], err = b.assignedPart(values[col], path, e, col, sc)
		} else {
			values[col], err = b.assigned(e, col, sc)
		}
	}
	return values, unchanged, err
}

// assignedColumns is targetColumns for SET, which may have several parts of one column.
func (b *binder) assignedColumns(a *ast.Assignments) (of []int, err error) {
	if a.Paths == nil {
		return b.targetColumns(a.Columns)
	} else if len(a.Paths) > maxDepth {
		return nil, b.CodedErrorf(sqlstate.StatementTooComplex, a.Columns[0].Lo, "", "SET has too many subscripts")
	}
	for _, n := range a.Columns {
		col, err := b.targetColumns([]*ast.Name{n})
		if err != nil {
			return nil, err
		}
		if first := slices.Index(of, col[0]); first >= 0 && (a.Paths[n] == nil || a.Paths[a.Columns[first]] == nil) {
			return nil, b.givenTwice(n)
		}
		of = append(of, col[0])
	}
	return of, nil
}

func (b *binder) update(u *ast.Update) (_ *changedRows, err error) {
	width := len(b.Target.Columns)
	r, err := b.scanWithCTID(b.Target.Rows, width)
	if err != nil {
		return nil, err
	}
	r = b.asTarget(r)
	rows := &changedRows{id: columnOf(r.cols, width), onlyDeletes: u.Set == nil, repeats: u.Set == nil && u.Join != nil}
	if u.Join == nil && len(r.cols) == width+1 {
		r.cols = r.cols[:width] // messages then name columns without their table
	} else if u.Join != nil {
		join := *u.Join
		join.Left = boundFrom{rel: r}
		if r, err = b.join(&join, nil); err != nil {
			return nil, err
		}
		rows.others = r.star[width:]
	}
	rows.reads = u.Join != nil || u.Order != nil
	if u.Where != nil {
		cond, err := b.cond(u.Where, &scope{cols: r.cols, clause: inWhere})
		if err != nil {
			return nil, err
		}
		r.node = &plan.Filter{Input: r.node, Cond: cond}
		rows.reads = rows.reads || plan.ColumnsIn(cond) != nil
	}
	var keys []plan.SortKey
	for _, k := range u.Order {
		x, err := b.expr(k.X, &scope{cols: r.cols, clause: inOrderBy})
		if err != nil {
			return nil, err
		}
		if _, constant := x.(*plan.Const); constant {
			return nil, b.Errorf(start(k.X), "", "ORDER BY needs the name of a column here")
		}
		b.warnIfUnclear(x)
		keys = append(keys, sortKeys(k, x)...)
	}
	if keys != nil {
		r.node = &plan.Sort{Input: r.node, Keys: keys, Limit: -1}
	}
	if r.node, err = b.limit(r.node, u.Limit, nil); err != nil {
		return nil, err
	}
	rows.from, rows.values = r, b.storedRow(r.cols, 0)
	if u.Set != nil {
		old := rows.values
		rows.values, rows.unchanged, err = b.assignAll(u.Set, old, &scope{cols: r.cols, clause: inSet})
		if err != nil {
			return nil, err
		}
		rows.updated = updatedColumns(old, rows.values)
		for col, x := range rows.values {
			rows.reads = rows.reads || !rows.unchanged[col] && plan.ColumnsIn(x) != nil
		}
	}
	return rows, nil
}
