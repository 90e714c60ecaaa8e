package optimize

import (
	"slices"

	"github.com/eau2db/eau2/engine/internal/plan"
)

// maxInvariantBuild is the number of values up to which a join in a Recursion builds on the side
// that is the same in all iterations, even if it is the larger one.
const maxInvariantBuild = 1 << 25

// chooseBuildSides makes the side of each join that probably has fewer bytes its build side.
func (s *estimator) chooseBuildSides(n plan.Node) plan.Node {
	// What is precomputed depends on a LIMIT. The sides must not, since they decide the order of ties.
	bytes := func(n plan.Node) float64 {
		own := slices.DeleteFunc(plan.NamesOf(n), func(name string) bool { return name == precomputedName })
		return s.rows(n) * float64(1+len(own))
	}
	recursive := plan.Has[*plan.Working](n)
	return plan.Transform(n, func(n plan.Node) plan.Node {
		j, ok := n.(*plan.Join)
		if !ok || buildsRight(j) {
			return n
		}
		c := *j
		c.BuildLeft = bytes(j.Left) < bytes(j.Right)
		if s.filtersGroups(j, 1-buildSide(&c)) {
			c.BuildLeft = !c.BuildLeft
		}
		if !recursive {
			return &c
		}
		if left := plan.ReadsWorking(j.Left); left != plan.ReadsWorking(j.Right) && max(bytes(j.Left), bytes(j.Right)) < maxInvariantBuild {
			c.BuildLeft = !left
		}
		return &c
	})
}

// buildsRight reports whether n needs the rows of Right at hand.
func buildsRight(n *plan.Join) bool {
	looksUp := n.Kind == plan.Mark || n.Kind == plan.Single
	return looksUp || n.KeepsNearest()
}

func buildSide(n *plan.Join) int {
	if n.BuildLeft {
		return 0
	}
	return 1
}

// filtersGroups reports whether one side of n should be built even if it is the larger: its runtime
// filter would drop most of the many rows from which the other side makes groups.
func (s *estimator) filtersGroups(n *plan.Join, side int) bool {
	const minRowsPerKey = 16
	build, probe := n.Inputs()[side], n.Inputs()[1-side]
	keepsProbe := [2]bool{n.KeepRight, n.KeepLeft || n.Kind == plan.Anti}[side]
	keys, _ := n.Keys()
	if keepsProbe || len(keys) != 1 || !filtersAtRuntime(keys[0]) {
		return false
	}
	for p, ok := probe.(*plan.Project); ok; p, ok = probe.(*plan.Project) {
		probe = p.Input
	}
	groups, ok := probe.(*plan.Aggregate)
	key := [2]plan.Expr{keys[0].Left, keys[0].Right}[side]
	return ok && minRowsPerKey*s.rows(build) <= s.rows(groups.Input) && 2*s.rows(build) <= Distinct(build, key)
}
