package plan

import (
	"cmp"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
)

// minCountedDates is the length of a series from which its numbers save more than their plan costs.
const minCountedDates = 256

// countDates turns a long series of dates between constants into one of INTs that are added to its
// start. The dates then are numbers, and the estimates know their count.
func countDates(n Node) Node {
	f, ok := n.(*FlatMap)
	if !ok || f.Func != function.Dates {
		return n
	}
	v := constantRows(f.Input)
	if v == nil || len(v.Rows) != 1 || len(v.Columns) != 5 {
		return n
	}
	row := v.Rows[0]
	var args []Expr
	for _, x := range row {
		if !x.Valid {
			return n
		}
		args = append(args, &Const{Value: x})
	}
	count, step := function.CountDates(row), row[2].Int
	if count < minCountedDates {
		return n
	}
	steps := NewValues(
		[]column.Field{{Type: column.Int}, {Type: column.Int}, {Type: column.Int}, {Type: column.Bool}},
		[]column.Value{column.IntValue(0), column.IntValue((count - 1) * step), row[2], column.BoolValue(false)},
	)
	offsets := &FlatMap{Input: steps, Func: function.Series, Name: f.Name}
	date := MustCall(function.BuiltIn("DATE_ADD"), args[0], ColumnsOf(offsets)[WidthOf(steps)], args[4]).(*Call)
	date.Try = true
	return &Project{Input: offsets, Exprs: append(args, cmp.Or(toNative(date), Expr(date))), Names: NamesOf(n)}
}

// constantRows returns the rows of n if it is a Values or a row of constants, and else nil.
func constantRows(n Node) *Values {
	v, exprs := overValues(n)
	if v == nil || Node(v) == n {
		return v
	}
	if len(v.Rows) != 1 || slices.ContainsFunc(exprs, isVariable) {
		return nil
	}
	row := make([]column.Value, len(exprs))
	for i, x := range exprs {
		row[i] = x.(*Const).Value
	}
	return NewValues(n.Fields(), row)
}
