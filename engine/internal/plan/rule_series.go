package plan

import (
	"cmp"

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
	v, args := overValues(f.Input)
	if v == nil || len(v.Rows) != 1 || len(args) != 5 {
		return n
	}
	row := make([]column.Value, len(args))
	for i, x := range args {
		switch x := x.(type) {
		case *Const:
			row[i] = x.Value
		case *Column:
			row[i] = v.Rows[0][x.Index]
		}
		if !row[i].Valid {
			return n
		}
		args[i] = &Const{Value: row[i]}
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
	date := mustCall(function.BuiltIn("DATE_ADD"), args[0], ColumnsOf(offsets)[widthOf(steps)], args[4]).(*Call)
	date.Try = true
	return &Project{Input: offsets, Exprs: append(args, cmp.Or(toNative(date), Expr(date))), Names: NamesOf(n)}
}
