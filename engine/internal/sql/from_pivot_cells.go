package sql

import (
	"fmt"
	"math"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/eval"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
)

// A PIVOT with many values does not test each row for each of them. A join gives the row the number
// of its cell, and optimize.Spread aggregates by that number.

// minNumberedCells is the number of values from which that is faster.
const minNumberedCells = 24

// numberCells returns in with a further column, and makes the conditions of cells test that. It
// returns nil if they do not all compare the same expressions with constants.
func (b *binder) numberCells(in *rel, cells []pivoted, outer *scope) (*rel, error) {
	keys, rows, err := b.cellValues(cells, &scope{outer: outer, cols: in.cols, clause: inPivot})
	if rows == nil {
		return nil, err
	}
	values, numbers := numberedValues(keys, rows)
	// A Single keeps the order of the rows, which FIRST and LIST show.
	j := &plan.Join{Kind: plan.Single, KeepLeft: true, Left: in.node, Right: values}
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
		cond := compareInt(number, "=", numbers[i])
		cells[i].conds, cells[i].number = []ast.Expr{&bound{c.conds[0].Place(), cond}}, number
	}
	return numbered, nil
}

// cellValues returns what the conditions of cells compare, and a row with the constants of each.
func (b *binder) cellValues(cells []pivoted, sc *scope) (keys []plan.Expr, rows [][]column.Value, err error) {
	defer func(budget int) { b.budget = budget }(b.budget) // the plan will have only one of each key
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
			}
			if key == nil || !plan.Equal(key, keys[k]) {
				return nil, nil, nil
			}
			row[k] = value
		}
		rows = append(rows, row)
	}
	b.varies = b.varies || len(b.params) > 0
	return keys, rows, nil
}

// numberedValues returns a table of the distinct rows with their numbers, and the number of each of
// rows.
func numberedValues(keys []plan.Expr, rows [][]column.Value) (values *plan.Values, numbers []int64) {
	values = &plan.Values{}
	for _, key := range keys {
		values.Add("value", plan.TypeOf(key))
	}
	values.Add("cell", intType)
	known := map[string]int64{}
	for _, row := range rows {
		var text []byte
		for _, v := range row {
			if v.Float == 0 {
				v.Float = 0 // -0 becomes 0
			}
			text = fmt.Appendf(text, "%t %d %b %q", v.Valid, v.Int, v.Float, v.Str)
		}
		number, ok := known[string(text)]
		if !ok {
			number = int64(len(known))
			known[string(text)] = number
			values.Rows = append(values.Rows, append(row, column.IntValue(number)))
		}
		numbers = append(numbers, number)
	}
	return values, numbers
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
	hasMoreDigits := constant.Type != column.String && constant.Str != ""
	if hasMoreDigits || math.Abs(constant.Float) >= 1<<53 { // the join would compare rounded numbers
		return nil, constant
	}
	return c.Args[0], constant
}
