package fragment

import (
	"github.com/eau2db/eau2/engine/internal/exec/group"
	"github.com/eau2db/eau2/engine/internal/exec/join"
	"github.com/eau2db/eau2/engine/internal/plan"
)

// A join can run at the data of one side if the rows of the other are sent to all nodes. That pays
// only below an aggregate or an ORDER BY with a limit, which return fewer rows than the join: each
// node is asked once, and so gets the rows once.

// joined returns n as a part of a fragment, if it has joins, and if it is cheaper to send one side
// of each of them than the rows of its other side.
func (s *splitter) joined(n plan.Node) (plan.Node, bool) {
	switch n := n.(type) {
	case *plan.Filter, *plan.Project, *plan.FlatMap:
		in, ok := s.joined(n.Inputs()[0])
		if !ok || !portable(n) {
			return nil, false
		}
		return n.WithInputs([]plan.Node{in}), true
	case *plan.Join:
		build, probe := join.Sides(n)
		if !portable(n) || !s.sends(n) || plan.ReadsWorking(build) {
			return nil, false
		}
		in, ok := s.joined(probe)
		if !ok {
			in, ok = probe, s.streams(probe)
		}
		if !ok {
			return nil, false
		}
		broadcast := plan.NewBroadcast(build)
		broadcast.Input = s.split(build)
		if n.BuildLeft {
			return n.WithInputs([]plan.Node{broadcast, in}), true
		}
		return n.WithInputs([]plan.Node{in, broadcast}), true
	}
	return nil, false
}

// sends reports whether the build side of n should be sent. This is not possible if its rows are
// part of the result because they have a match somewhere, or none.
func (s *splitter) sends(n *plan.Join) bool {
	if s.opt.Nodes < 2 || n.KeepRight && !n.BuildLeft || n.BuildLeft && (n.KeepLeft || n.Kind == plan.Semi || n.Kind == plan.Anti) {
		return false
	}
	// Without this, only the probe rows with a match travel: see plan.Scan.RuntimeFilter.
	build, probe := join.Sides(n)
	return s.opt.Always || plan.Rows(build)*width(build)*float64(s.opt.Nodes) < min(plan.Rows(n), plan.Rows(probe))*width(probe)
}

func width(n plan.Node) float64 { return float64(1 + len(n.Fields())) }

// reduces reports whether the first half of n returns much less than it reads.
func (s *splitter) reduces(n *plan.Aggregate) bool {
	return s.opt.Always || group.EstimateOf(n).Groups*leastReduction < plan.Rows(n.Input)/float64(s.opt.Nodes)
}
