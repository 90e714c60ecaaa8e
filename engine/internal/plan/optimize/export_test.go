package optimize

import "github.com/eau2db/eau2/engine/internal/plan"

// Pairs returns how many pairs of joined sets there are if neighbours has the relations that are
// connected with each relation.
func Pairs(neighbours []uint64) int {
	g := &joinGraph{}
	for _, n := range neighbours {
		g.neighbours = append(g.neighbours, relations(n))
	}
	e := &enumeration{joinGraph: g}
	e.all(1<<len(neighbours) - 1)
	return len(e.pairs)
}

// ChooseBuildSides applies that rule alone.
func ChooseBuildSides(n plan.Node) plan.Node { return newEstimator(Options{}).chooseBuildSides(n) }
