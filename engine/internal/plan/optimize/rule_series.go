package optimize

import (
	"cmp"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
)

// minCountedDates is the length of a series from which its numbers save more than their plan costs.
const minCountedDates = 256

// countDates turns a long series of dates between constants into one of INTs that are added to its
// start. The dates then are numbers, and the estimates know their count.
func countDates(n plan.Node) plan.Node {
	f, ok := n.(*plan.FlatMap)
	if !ok || f.Func != function.Dates {
		return n
	}
	v := constantRows(f.Input)
	if v == nil || len(v.Rows) != 1 || len(v.Columns) != 5 {
		return n
	}
	row := v.Rows[0]
	var args []plan.Expr
	for _, x := range row {
		if !x.Valid {
			return n
		}
		args = append(args, &plan.Const{Value: x})
	}
	count, step := function.CountDates(row), row[2].Int
	if count < minCountedDates {
		return n
	}
	steps := plan.NewValues(
		[]column.Field{{Type: column.Int}, {Type: column.Int}, {Type: column.Int}, {Type: column.Bool}},
		[]column.Value{column.IntValue(0), column.IntValue((count - 1) * step), row[2], column.BoolValue(false)},
	)
	offsets := &plan.FlatMap{Input: steps, Func: function.Series, Name: f.Name}
	date := plan.MustCall(function.BuiltIn("DATE_ADD"), args[0], plan.ColumnsOf(offsets)[plan.WidthOf(steps)], args[4]).(*plan.Call)
	date.Try = true
	return &plan.Project{Input: offsets, Exprs: append(args, cmp.Or(toNative(date), plan.Expr(date))), Names: plan.NamesOf(n)}
}

// constantRows returns the rows of n if it is a Values or a row of constants, and else nil.
func constantRows(n plan.Node) *plan.Values {
	v, exprs := overValues(n)
	if v == nil || plan.Node(v) == n {
		return v
	}
	if len(v.Rows) != 1 || slices.ContainsFunc(exprs, plan.IsVariable) {
		return nil
	}
	row := make([]column.Value, len(exprs))
	for i, x := range exprs {
		row[i] = x.(*plan.Const).Value
	}
	return plan.NewValues(n.Fields(), row)
}
