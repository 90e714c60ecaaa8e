package optimize

import "github.com/eau2db/eau2/engine/internal/plan"

// maxInvariantBuild is the number of values up to which a join in a Recursion builds on the side
// that is the same in all iterations, even if it is the larger one.
const maxInvariantBuild = 1 << 25

// chooseBuildSides makes the side of each join that probably has fewer bytes its build side.
func (s *estimator) chooseBuildSides(n plan.Node) plan.Node {
	bytes := func(n plan.Node) float64 { return s.rows(n) * float64(1+plan.WidthOf(n)) }
	recursive := plan.Has[*plan.Working](n)
	return plan.Transform(n, func(n plan.Node) plan.Node {
		j, ok := n.(*plan.Join)
		if !ok || j.Kind == plan.Mark || j.Kind == plan.Single || j.KeepsNearest() { // such joins need the rows of Right at hand
			return n
		}
		c := *j
		c.BuildLeft = bytes(j.Left) < bytes(j.Right)
		if !recursive {
			return &c
		}
		if left := plan.ReadsWorking(j.Left); left != plan.ReadsWorking(j.Right) && max(bytes(j.Left), bytes(j.Right)) < maxInvariantBuild {
			c.BuildLeft = !left
		}
		return &c
	})
}
