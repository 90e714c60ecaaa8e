package optimize

import (
	"slices"

	"github.com/eau2db/eau2/engine/internal/plan"
)

// splitDistinct returns a as two aggregates that are joined by their keys, or nil. One of them has
// the DISTINCT aggregates of one side of the join. Such an aggregate may need all rows of its side,
// but then lets the other side be grouped. e is a as an aggregatedJoin.
func (p *placer) splitDistinct(a *plan.Aggregate, e *aggregatedJoin, side int) plan.Node {
	width := plan.WidthOf(e.join.Left)
	var indexes [2][]int // of the aggregates that stay, and of those that move
	needsOtherSide := false
	for i, g := range e.top.Aggs {
		var uses plan.Side
		for _, x := range operandsOf(g) {
			uses |= plan.SideOf(x, width)
		}
		isOwn := uses == [2]plan.Side{plan.LeftSide, plan.RightSide}[side]
		if isOwn && needsValues(g) && !picksRow(g) { // picked values must come from one row
			indexes[1] = append(indexes[1], i)
			continue
		}
		indexes[0] = append(indexes[0], i)
		needsOtherSide = needsOtherSide || !isOwn && uses != plan.NoSide && needsValues(g)
	}
	if indexes[1] == nil || !needsOtherSide || !repeatable(a.Input) || slices.ContainsFunc(a.Keys, canFailOrWarn) {
		return nil
	}
	keys := len(a.Keys)
	columns, at := plan.ColumnsOf(a), 0
	var halves [2]plan.Node
	for h, some := range indexes {
		half := &plan.Aggregate{Input: a.Input, Keys: a.Keys, Names: slices.Clone(a.Names[:keys])}
		at += keys
		for _, i := range some {
			half.Aggs, half.Names = append(half.Aggs, a.Aggs[i]), append(half.Names, a.Names[keys+i])
			columns[keys+i], at = plan.ColumnFor(columns[keys+i], at, a.Names[keys+i]), at+1
		}
		halves[h] = p.place(half)
	}
	both := &plan.Join{KeepLeft: true, Left: halves[0], Right: halves[1]}
	for _, k := range columns[:keys] {
		both.On = plan.And(both.On, plan.JoinKey{Left: k, Right: k, NullSafe: true}.Over(plan.WidthOf(both.Left)))
	}
	p.cache[both] = p.rows(a)
	return &plan.Project{Input: both, Exprs: columns, Names: a.Names}
}

// needsValues reports whether g ignores repeats, but does not follow from its results for parts.
func needsValues(g plan.Agg) bool { return ignoresRepeats(g) && (g.Distinct || !g.Func.Composes) }
