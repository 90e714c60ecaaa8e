package optimize

import (
	"slices"

	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/plan"
)

// ARG_MAX, FIRST, a DISTINCT list and the like ignore repeated rows, but depend on the order of the
// rows. After eager aggregation, all of them see the pairs in one order: by the row of the new
// join, and then by the rows within its groups. So those that took the values of one row still do.

// minFanOut is the number of rows that a join must make for each input row before the order in
// which an aggregate sees them may change. That order is not defined, but it is often the order of
// the larger table, and is not given up for a small gain.
const minFanOut = 2

func (p *placer) multipliesRows(j *plan.Join) bool {
	return p.rows(j) > minFanOut*(p.rows(j.Left)+p.rows(j.Right))
}

// dependsOnOrder reports whether the order of its rows can change the result of g.
func dependsOnOrder(g plan.Agg) bool {
	if !g.Func.Ordered {
		return false
	}
	value, keys := g.Args[len(g.Args)-1], g.OrderBy
	if len(keys) > 0 && plan.Equal(keys[0].Expr, &plan.IsNull{X: value}) { // NULLS LAST
		keys = keys[1:]
	}
	sortsValues := g.Distinct && len(keys) > 0 && plan.Equal(keys[0].Expr, value)
	return !sortsValues
}

// picksRow reports whether g returns the value of one row: the first, the last, or the first of
// those with the best key.
func picksRow(g plan.Agg) bool {
	picks := g.Func.Ordered && g.Func.Idempotent && !g.Func.User
	return picks && g.OrderBy == nil
}

// orderedInSecond returns the result of g, which depends on the order of its rows, in the way
// inGeneral.
func (p *placer) orderedInSecond(ph *phases, g plan.Agg) plan.Expr {
	ph.reorders = true
	switch s := ph.sideWith(g); {
	case s == nil:
	case picksRow(g) && !slices.ContainsFunc(g.Args, canFailOrWarn):
		g.Args = ph.pickInGroups(s, g)
	case p.rows(s.first.Input) <= minFanOut*scannedRows(s.first.Input):
		// As keys of the first phase, the values would lose the order of their table. That is
		// accepted only if the side multiplies rows itself.
		ph.impossible = true
	}
	return ph.addSecond(g, g.String())
}

// pickInGroups returns the arguments of g in the row that it picks from each group of s.
func (ph *phases) pickInGroups(s *groupedSide, g plan.Agg) []plan.Expr {
	args := []plan.Expr{ph.addFirst(s, g)}
	if len(g.Args) == 2 {
		key := plan.OnlyWhere(&plan.IsNull{X: g.Args[0], Negate: true}, g.Args[1])
		if plan.BoundsOf(s.first.Input, plan.Shift(g.Args[0], -s.from)).NonNull {
			key = g.Args[1]
		}
		best := plan.Agg{Func: aggregate.Max, Args: []plan.Expr{key}, T: key.Type(), Label: g.Label}
		if g.Func == aggregate.ArgMin {
			best.Func = aggregate.Min
		}
		args = append(args, ph.addFirst(s, best))
	}
	if !s.skipsPadding(g) {
		for i, x := range g.Args {
			args[i] = ph.orIfPadded(s, args[i], overNulls(x))
		}
	}
	return args
}

// inOrderOfKeys sorts n, a plan for a. The order of groups depends on the threads and nodes, and a
// result must not.
func inOrderOfKeys(n plan.Node, a *plan.Aggregate) plan.Node {
	if len(a.Keys) == 0 {
		return n
	}
	return &plan.Sort{Input: n, Keys: plan.Ascending(plan.ColumnsOf(n)[:len(a.Keys)]), Limit: -1}
}
