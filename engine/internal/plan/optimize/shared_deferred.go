package optimize

import (
	"slices"

	"github.com/eau2db/eau2/engine/internal/plan"
)

// Defer returns a table for the rows of an optimized plan.
func Defer(n plan.Node, exact bool) *plan.Deferred {
	rows := min(Rows(n), 1e15)
	t := &plan.Deferred{Pending: plan.Pending{Title: "shared", Schema: n.Fields(), Estimate: int64(rows)},
		Plan: n, Exact: exact, Most: plan.MaxRows(n), Groups: areGroups(n)}
	for _, c := range plan.ColumnsOf(n) {
		t.Distinct = append(t.Distinct, int64(min(Distinct(n, c), rows)))
	}
	return t
}

// ReadBySteps reports whether part, an operator of n, may be read before n runs: by a subquery that
// is not correlated, or to count the rows for a LIMIT in percent.
func ReadBySteps(n, part plan.Node) bool {
	seen := [2]map[plan.Node]bool{{}, {}}
	var reads func(n plan.Node, step int) bool
	reads = func(n plan.Node, step int) bool {
		if n == part || seen[step][n] {
			return n == part && step == 1
		}
		seen[step][n] = true
		if l, ok := n.(*plan.Limit); ok && l.Percent != 0 {
			step = 1
		}
		return slices.ContainsFunc(n.Inputs(), func(in plan.Node) bool { return reads(in, step) }) ||
			slices.ContainsFunc(plan.Subqueries(n), func(q *plan.Subquery) bool {
				return q.Nested() && reads(q.Plan, step) || !q.Nested() && reads(q.Plan, 1)
			})
	}
	return reads(n, 0)
}
