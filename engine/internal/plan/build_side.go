package plan

// ChooseBuilds lets each join keep the side in memory that probably has fewer bytes.
func ChooseBuilds(n Node, s Sampler) Node { return newEstimator(s).builds(n) }

// builtOnce is the number of values up to which a join in a Recursion builds the side that is the
// same in all rounds, even if it is the larger one.
const builtOnce = 1 << 25

func (s *estimator) builds(n Node) Node {
	bytes := func(n Node) float64 { return s.rows(n) * float64(1+widthOf(n)) }
	return Transform(n, func(n Node) Node {
		j, ok := n.(*Join)
		if !ok || j.Kind == Mark || j.Kind == Single { // these need the rows of Right at hand
			return n
		}
		c := *j
		c.BuildLeft = bytes(j.Left) < bytes(j.Right)
		if left := ReadsWorking(j.Left); left != ReadsWorking(j.Right) && max(bytes(j.Left), bytes(j.Right)) < builtOnce {
			c.BuildLeft = !left
		}
		return &c
	})
}
