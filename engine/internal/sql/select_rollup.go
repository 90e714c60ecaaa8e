package sql

import (
	"cmp"
	"slices"

	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/plan/optimize"
)

// allSets returns the groups of in for each grouping set. The groups of a set are made of those of
// a larger one where the aggregates allow it, so ROLLUP and CUBE read their input once.
func (a *aggregates) allSets(in plan.Node) plan.Node {
	parts, again, results := a.twoPhase()
	u := &plan.Union{Ins: make([]plan.Node, len(a.sets))}
	var order []int // the indexes of the sets, the largest first
	for i, set := range a.sets {
		order, a.sets[i] = append(order, i), slices.Compact(slices.Sorted(slices.Values(set)))
	}
	slices.SortStableFunc(order, func(i, j int) int { return len(a.sets[j]) - len(a.sets[i]) })
	for k, i := range order {
		from, how := in, cmp.Or(parts, a)
		for _, j := range order[:k] {
			if parts != nil && !slices.ContainsFunc(a.sets[i], func(key int) bool { return !slices.Contains(a.sets[j], key) }) {
				from, how = u.Ins[j], again
			}
		}
		u.Ins[i] = how.groupsOf(from, a.sets[i])
	}
	if parts == nil {
		return u
	}
	return &plan.Project{Input: u, Exprs: results, Names: plan.NamesOf(a.groupsOf(in, nil))}
}

// maxChained is the largest number of keys for which groups are made of other groups.
const maxChained = 32

// twoPhase returns aggregates whose results can be aggregated again, those that do so, and the keys
// and results of a as expressions over the columns of either. All are nil if that is not possible.
func (a *aggregates) twoPhase() (parts, again *aggregates, results []plan.Expr) {
	if len(a.keys) > maxChained || slices.ContainsFunc(a.list, plan.AddsAmounts) { // each total checks its currencies
		return nil, nil, nil
	}
	parts, again = &aggregates{keys: a.keys, names: a.names}, &aggregates{names: a.names}
	for i, k := range a.keys {
		again.keys = append(again.keys, plan.ColumnFor(k, i, a.names[i]))
	}
	add := func(g plan.Agg, merge *aggregate.Func) plan.Expr {
		x := plan.ColumnFor(&aggRef{agg: g}, len(a.keys)+len(parts.list), g.String())
		parts.list, again.list = append(parts.list, g), append(again.list, plan.Agg{Func: merge, Args: []plan.Expr{x}, T: g.T})
		return x
	}
	results = slices.Clone(again.keys)
	for _, g := range a.list {
		x := optimize.TwoPhase(g, add)
		if g.Func == grouping {
			x = add(g, grouping)
			last := &again.list[len(again.list)-1]
			last.Args = nil
			for _, k := range g.Args {
				if i := plan.IndexOf(a.keys, k); i >= 0 { // else the query is an error
					last.Args = append(last.Args, again.keys[i])
				}
			}
		}
		results = append(results, x)
		if x == nil {
			return nil, nil, nil
		}
	}
	return parts, again, results
}
