package fragment

import (
	"github.com/eau2db/eau2/engine/internal/exec/join"
	"github.com/eau2db/eau2/engine/internal/plan"
)

// minShuffleJoinRows is the number of build rows from which a join should run as a shuffle join on
// all nodes.
const minShuffleJoinRows = 1 << 20

// shuffleJoin returns n as a part of a fragment, if it has a join of which both sides should be
// shuffled by a key of the join.
func (s *splitter) shuffleJoin(n plan.Node) (plan.Node, bool) {
	switch n := n.(type) {
	case *plan.Filter, *plan.Project, *plan.FlatMap:
		in, ok := s.shuffleJoin(n.Inputs()[0])
		if !ok || !s.portable(n) {
			return nil, false
		}
		return n.WithInputs([]plan.Node{in}), true
	case *plan.Join:
		if s.opt.Nodes < 2 || !s.portable(n) || !s.streams(n.Left) || !s.streams(n.Right) || !s.shouldShuffle(n) {
			return nil, false
		}
		l, r := &plan.Shuffle{Input: n.Left}, &plan.Shuffle{Input: n.Right}
		keys, _ := n.Keys()
		for _, k := range keys {
			left, isLeft := k.Left.(*plan.Column)
			right, isRight := k.Right.(*plan.Column)
			if isLeft && isRight {
				l.Keys, r.Keys = append(l.Keys, left.Index), append(r.Keys, right.Index)
			}
		}
		return n.WithInputs([]plan.Node{l, r}), len(l.Keys) > 0
	}
	return nil, false
}

// shouldShuffle reports whether n has many build rows, and most probe rows have a match: the rest
// does not leave its nodes if n runs on one node.
func (s *splitter) shouldShuffle(n *plan.Join) bool {
	build, probe := join.Sides(n)
	return s.opt.Always || plan.Rows(build) >= minShuffleJoinRows && 2*plan.Rows(n) >= plan.Rows(probe)
}
