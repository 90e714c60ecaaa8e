package plan

// maxInvariantBuild is the number of values up to which a join in a Recursion builds on the side
// that is the same in all iterations, even if it is the larger one.
const maxInvariantBuild = 1 << 25

// chooseBuildSides makes the side of each join that probably has fewer bytes its build side.
func (s *estimator) chooseBuildSides(n Node) Node {
	bytes := func(n Node) float64 { return s.rows(n) * float64(1+WidthOf(n)) }
	recursive := Has[*Working](n)
	return Transform(n, func(n Node) Node {
		j, ok := n.(*Join)
		if !ok || j.Kind == Mark || j.Kind == Single || j.KeepsNearest() { // such joins need the rows of Right at hand
			return n
		}
		c := *j
		c.BuildLeft = bytes(j.Left) < bytes(j.Right)
		if !recursive {
			return &c
		}
		if left := ReadsWorking(j.Left); left != ReadsWorking(j.Right) && max(bytes(j.Left), bytes(j.Right)) < maxInvariantBuild {
			c.BuildLeft = !left
		}
		return &c
	})
}
