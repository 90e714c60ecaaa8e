package sql

import (
	"slices"
	"strconv"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/eval"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/engine/internal/vector/loss"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// values binds VALUES (a, b), … as a table with the columns col0, col1, …. A column that has more
// than constants is computed from the numbers of the rows.
func (b *binder) values(list []ast.Expr, outer *scope) (*rel, error) {
	v, rows := &plan.Values{}, [][]plan.Expr{}
	var losses loss.Tally
	defer func() {
		for _, w := range losses.Warnings() {
			b.warn(w)
		}
	}()
	b.same(&scope{outer: outer, clause: inValues}, list...)
	for _, x := range list {
		row, ok := tuple(x)
		if !ok {
			row = []ast.Expr{x}
		}
		at := start(x)
		if len(rows) > 0 && len(row) != len(rows[0]) {
			return nil, b.CodedErrorf(sqlstate.SyntaxError, at, "", "the rows of VALUES need the same number of values: %d and %d", len(rows[0]), len(row))
		}
		if err := b.charge(at, len(row)); err != nil {
			return nil, err
		}
		cells := make([]plan.Expr, len(row))
		for i, e := range row {
			c, err := b.cell(e, outer, &losses)
			if err != nil {
				return nil, err
			}
			cells[i] = c
		}
		rows = append(rows, cells)
	}
	v.Rows = make([][]column.Value, len(rows))
	computed := map[int][]plan.Expr{}
	for i := range rows[0] {
		all := make([]plan.Expr, len(rows))
		for r, cells := range rows {
			all[r] = cells[i]
		}
		if err := b.typeLiterals(start(list[0]), all); err != nil {
			return nil, err
		}
		if t, _, ok := plan.Unify(all...); ok && t == column.String {
			all = plan.ConvertAll(all, t)
		}
		common, bad, ok := plan.CommonType(all...)
		t := common.Storage
		if !ok {
			return nil, b.CodedErrorf(sqlstate.DatatypeMismatch, start(list[bad]), "CAST one of them",
				"column %d of VALUES is %s and %s", i+1, b.commonTypeName(all[:bad]), b.typeNameOf(all[bad]))
		}
		if b.Dialect.Rules().ValuesFromOne {
			v.Add("column"+strconv.Itoa(i+1), common)
		} else {
			v.Add("col"+strconv.Itoa(i), common)
		}
		if common.Is(floatType) && common.Domain == sqltype.NoDomain {
			v.Kinds.Set(i, plan.FloatType(all...).Kind)
		}
		if slices.ContainsFunc(all, b.isComputedCell) {
			computed[i] = all
		}
		for r := range all {
			x := column.Null(t)
			if common.Of == column.Decimal && plan.TypeOf(all[r]).IsHuge() {
				all[r] = plan.Numeric(all[r])
			}
			all[r] = plan.Convert(all[r], t)
			if computed[i] == nil {
				var err error
				if x, err = eval.Cell(all[r], "VALUES", &losses); err != nil {
					return nil, err
				}
			}
			v.Rows[r] = append(v.Rows[r], x)
		}
	}
	if len(computed) == 0 {
		return relOf(v), nil
	}
	p := &plan.Project{Input: v, Exprs: plan.ColumnsOf(v), Names: plan.NamesOf(v)}
	v.Add("row", intType)
	for r := range v.Rows {
		v.Rows[r] = append(v.Rows[r], column.IntValue(int64(r)))
	}
	for i, cells := range computed {
		p.Exprs[i] = cellOf(plan.ColumnsOf(v)[len(p.Exprs)], cells, 0)
	}
	return relOf(p), nil
}

// cellOf returns cells[row-first], as a binary search.
func cellOf(row plan.Expr, cells []plan.Expr, first int) plan.Expr {
	half := len(cells) / 2
	if half == 0 {
		return cells[0]
	}
	before, _ := plan.NewCall("<", row, &plan.Const{Value: column.IntValue(int64(first + half))})
	return &plan.Case{Whens: []plan.When{{Cond: before, Then: cellOf(row, cells[:half], first)}},
		Else: cellOf(row, cells[half:], first+half), T: cells[0].Type()}
}

// isComputedCell reports whether a value of VALUES cannot become a constant.
func (b *binder) isComputedCell(x plan.Expr) bool {
	return plan.NeedsOtherQuery(x) || b.inRound && draws(x)
}

// cell binds a value of VALUES, as a constant if possible.
func (b *binder) cell(e ast.Expr, outer *scope, losses *loss.Tally) (plan.Expr, error) {
	x, err := b.expr(e, &scope{outer: outer, clause: inValues})
	if err != nil || b.isComputedCell(x) || b.hasTyped(e) { // a constant NULL would lose its type
		return x, err
	}
	v, err := eval.Cell(x, "VALUES", losses)
	if err != nil {
		return nil, b.Wrap(start(e), "", err)
	}
	if v.Type != x.Type() && plan.TypeOf(x).IsHuge() {
		return plan.OfDigits(&plan.Const{Value: v}, plan.TypeOf(x)), nil
	}
	c := &plan.Const{Value: v, Kind: plan.TypeOf(x).Computed()}
	if plan.TypeOf(x).Is(floatType) && v.Valid && plan.FloatType(x).Domain != sqltype.Literal {
		return plan.Inexact(c), nil
	}
	return c, nil
}
