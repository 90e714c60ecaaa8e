package sql

import (
	"strconv"

	"github.com/eau2db/eau2/engine/internal/sql/ast"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/eval"
	"github.com/eau2db/eau2/engine/internal/plan"
)

// values binds VALUES (a, b), … as a table with the columns col0, col1, ….
func (b *binder) values(list []ast.Expr) (*rel, error) {
	v, consts := &plan.Values{}, [][]plan.Expr{}
	for _, x := range list {
		row, ok := tuple(x)
		if !ok {
			row = []ast.Expr{x}
		}
		at := start(x)
		if len(consts) > 0 && len(row) != len(consts[0]) {
			return nil, b.errorf(at, "", "the rows of VALUES need the same number of values: %d and %d", len(consts[0]), len(row))
		}
		if err := b.take(at, len(row)); err != nil {
			return nil, err
		}
		cells := make([]plan.Expr, len(row))
		for i, e := range row {
			c, err := b.cell(e)
			if err != nil {
				return nil, err
			}
			cells[i] = c
		}
		consts = append(consts, cells)
	}
	v.Rows = make([][]column.Value, len(consts))
	for i := range consts[0] {
		all := make([]plan.Expr, len(consts))
		for r, cells := range consts {
			all[r] = cells[i]
		}
		t, bad, ok := plan.Unify(all...)
		if !ok {
			return nil, b.errorf(start(list[bad]), "CAST one of them", "column %d of VALUES is %s and %s", i+1, t, all[bad].Type())
		}
		v.Schema = append(v.Schema, column.Field{Name: "col" + strconv.Itoa(i), Type: t})
		if t == column.String {
			v.Kinds.Set(i, plan.CommonKind(all...))
		}
		for r := range all {
			x, err := eval.Constant(plan.Convert(all[r], t))
			if err != nil {
				return nil, err
			}
			v.Rows[r] = append(v.Rows[r], x)
		}
	}
	return relOf(v), nil
}

// cell returns a value of VALUES as a constant.
func (b *binder) cell(e ast.Expr) (plan.Expr, error) {
	x, err := b.expr(e, &scope{place: "VALUES"})
	if err != nil {
		return nil, err
	}
	closed := true
	plan.Walk(x, func(x plan.Expr) bool {
		if _, ok := x.(*plan.Subquery); ok {
			closed = false
		}
		return closed
	})
	if !closed {
		return nil, b.errorf(start(e), "write SELECT … UNION ALL SELECT …", "VALUES takes no subqueries")
	}
	v, err := eval.Constant(x)
	if err != nil {
		return nil, b.wrap(start(e), "", err)
	}
	return &plan.Const{Value: v, Kind: plan.KindOf(x)}, nil
}
