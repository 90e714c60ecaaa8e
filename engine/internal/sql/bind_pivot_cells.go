package sql

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/eval"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
)

// A PIVOT with many values does not test each row for each of them. A join gives the row the number
// of its cell, and plan.Spread aggregates by that number.

// minNumberedCells is the number of values from which that is faster.
const minNumberedCells = 24

// numberCells returns in with a further column, and makes the conditions of cells test that. It
// returns nil if they do not all compare the same expressions with constants.
func (b *binder) numberCells(in *rel, cells []pivoted, outer *scope) (*rel, error) {
	keys, values, err := b.cellValues(cells, &scope{outer: outer, cols: in.cols, clause: inPivot})
	if values == nil {
		return nil, err
	}
	j := &plan.Join{KeepLeft: true, Left: in.node, Right: values}
	cols := plan.ColumnsOf(j)
	for i, key := range keys {
		j.On = plan.And(j.On, sameKey(key, cols[len(in.cols)+i]))
	}
	exprs := append(cols[:len(in.cols)], cols[len(cols)-1])
	numbered := &rel{
		node: &plan.Project{Input: j, Exprs: exprs, Names: append(plan.NamesOf(in.node), "cell")},
		cols: append(slices.Clip(in.cols), scopeCol{name: "cell", t: intType, system: true, hidden: true}),
		star: in.starIndexes(),
	}
	number := columnOf(numbered.cols, len(in.cols))
	for i, c := range cells {
		cond := compareInt(number, "=", int64(i))
		cells[i].conds, cells[i].number = []ast.Expr{&bound{c.conds[0].Place(), cond}}, number
	}
	return numbered, nil
}

// cellValues returns what the conditions of cells compare, and a row with the constants and the
// number of each cell.
func (b *binder) cellValues(cells []pivoted, sc *scope) (keys []plan.Expr, values *plan.Values, err error) {
	defer func(budget int) { b.budget = budget }(b.budget) // the plan will have only one of each key
	values = &plan.Values{}
	for i, c := range cells {
		row := make([]column.Value, len(c.conds))
		for k, written := range c.conds {
			cond, err := b.cond(written, sc)
			if err != nil {
				return nil, nil, err
			}
			key, value := comparedConstant(cond)
			if i == 0 && key != nil {
				keys = append(keys, key)
				values.Add("value", plan.TypeOf(key))
			}
			if key == nil || !plan.Equal(key, keys[k]) {
				return nil, nil, nil
			}
			row[k] = value
		}
		values.Rows = append(values.Rows, append(row, column.IntValue(int64(i))))
	}
	values.Add("cell", intType)
	*b.varies = *b.varies || len(b.params) > 0
	return keys, values, nil
}

// comparedConstant returns the two sides of a condition that means x <=> constant, or nil.
func comparedConstant(cond plan.Expr) (x plan.Expr, constant column.Value) {
	c, ok := cond.(*plan.Call)
	if !ok || !c.Func.Equality || !isConstant(c.Args[1]) {
		return nil, constant
	}
	constant, err := eval.Constant(c.Args[1])
	neverTrue := !constant.Valid && !c.Overload.NullSafe
	if err != nil || neverTrue || constant.Type != c.Args[0].Type() {
		return nil, constant
	}
	return c.Args[0], constant
}
