package optimize

import (
	"slices"

	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/plan"
)

// spreadBits is the number of bits of a cell's number that one step of Spread turns into columns.
const spreadBits = 3

// spreadValue is where the result of an aggregate is: in a column, in the rows of a cell.
type spreadValue struct {
	col  int
	cell int64
}

// Spread is Grouped for the Aggregate of a PIVOT, in which each aggregate sees only the rows with
// one number in the column cell. It groups by that column, too, so its time does not grow with the
// rows times the cells. Further Aggregates then turn eight rows into one with eight times the
// columns, until each group has one row.
func Spread(a *plan.Aggregate, cell *plan.Column) plan.Node {
	keys := len(a.Keys)
	g := &plan.Aggregate{Input: a.Input, Keys: append(slices.Clip(a.Keys), cell)}
	g.Names = append(slices.Clip(a.Names[:keys]), cell.Name)
	var index plan.Index
	values, last := make([]spreadValue, len(a.Aggs)), int64(0)
	for i, agg := range a.Aggs {
		agg, number := ofAnyCell(agg, cell)
		if number < 0 || severalRows(agg) {
			return plan.Grouped(a)
		}
		at := index.Agg(g.Aggs, agg)
		if at < 0 {
			at, g.Aggs, g.Names = len(g.Aggs), append(g.Aggs, agg), append(g.Names, agg.String())
		}
		values[i], last = spreadValue{keys + 1 + at, number}, max(last, number)
	}
	rows := plan.Grouped(g)
	for more := true; more; last >>= spreadBits {
		more = last>>spreadBits > 0
		rows = spreadStep(rows, keys, values, more)
	}
	cols := plan.ColumnsOf(rows)
	p := &plan.Project{Input: rows, Exprs: slices.Clone(cols[:keys]), Names: a.Names}
	for i, v := range values {
		x := cols[v.col]
		if a.Aggs[i].Func.Counts {
			x = plan.Operator("COALESCE", x, plan.IntConst(0))
		}
		p.Exprs = append(p.Exprs, x)
	}
	return p
}

// ofAnyCell returns g for the rows of all cells, and the number of the one that it was for, or -1.
func ofAnyCell(g plan.Agg, cell *plan.Column) (_ plan.Agg, number int64) {
	number = -1
	general := plan.MapExprs(&plan.Aggregate{Aggs: []plan.Agg{g}}, func(e plan.Expr) plan.Expr {
		return plan.Rewrite(e, func(e plan.Expr) plan.Expr {
			if c, ok := e.(*plan.Call); ok && c.Func.Equality && plan.Equal(c.Args[0], cell) {
				number = plan.ConstAt(c, 1).Int
				return &plan.IsNull{X: cell, Negate: true}
			}
			return e
		})
	})
	return general.(*plan.Aggregate).Aggs[0], number
}

// spreadStep turns the low bits of a cell, which follows the keys of in, into columns, and updates
// values. more says that there are further bits.
func spreadStep(in plan.Node, keys int, values []spreadValue, more bool) plan.Node {
	const mask = 1<<spreadBits - 1
	low := plan.Operator("&", plan.ColumnsOf(in)[keys], plan.IntConst(mask))
	in = &plan.Project{Input: in, Exprs: append(plan.ColumnsOf(in), low), Names: append(plan.NamesOf(in), "place")}
	cols := plan.ColumnsOf(in)
	a := &plan.Aggregate{Input: in, Keys: slices.Clone(cols[:keys])}
	if more {
		a.Keys = append(a.Keys, plan.Operator(">>", cols[keys], plan.IntConst(spreadBits)))
	}
	a.Names = plan.NamesOf(in)[:len(a.Keys)]
	made := map[spreadValue]int{}
	for i, v := range values {
		from := spreadValue{v.col, v.cell & mask}
		if _, ok := made[from]; !ok {
			x, isHere := cols[v.col], plan.Operator("=", cols[len(cols)-1], plan.IntConst(from.cell))
			only := plan.OnlyWhere(isHere, x)
			made[from] = len(a.Names)
			a.Aggs = append(a.Aggs, plan.Agg{Func: aggregate.AnyValue, Args: []plan.Expr{only}, T: x.Type()})
			a.Names = append(a.Names, "value")
		}
		values[i] = spreadValue{made[from], v.cell >> spreadBits}
	}
	return plan.Grouped(a)
}
