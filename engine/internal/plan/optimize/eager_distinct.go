package optimize

import (
	"slices"

	"github.com/eau2db/eau2/engine/internal/plan"
)

// splitDistinct returns a as two aggregates that are joined by their keys, or nil. One of them has
// the DISTINCT aggregates of one table. These may need all rows of that table, but then let the
// other tables be grouped.
func (p *placer) splitDistinct(a *plan.Aggregate) plan.Node {
	canMove := func(g plan.Agg) bool { return needsValues(g) && !picksRow(g) } // picked values must be of one row
	first := slices.IndexFunc(a.Aggs, canMove)
	if first < 0 || !repeatable(a.Input) || slices.ContainsFunc(a.Keys, canFailOrWarn) {
		return nil
	}
	var indexes [2][]int // of the aggregates that stay, and of those that move
	source, needsOthers := sourceOf(a.Input, a.Aggs[first]), false
	for i, g := range a.Aggs {
		isOwn := sourceOf(a.Input, g) == source
		if isOwn && canMove(g) {
			indexes[1] = append(indexes[1], i)
		} else {
			indexes[0] = append(indexes[0], i)
		}
		needsOthers = needsOthers || !isOwn && needsValues(g)
	}
	if !needsOthers {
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

// sourceOf returns the operator in n that makes the last column in the arguments of g, or nil.
func sourceOf(n plan.Node, g plan.Agg) plan.Node {
	var last *plan.Column
	for _, x := range g.Args {
		plan.EachColumn(x, func(c *plan.Column) { last = c })
	}
	if last == nil {
		return nil
	}
	from := plan.OriginBelowJoins(n, last)
	if from.Input == nil {
		return n
	}
	return sourceOf(from.Input, plan.Agg{Args: []plan.Expr{from.Expr}})
}
