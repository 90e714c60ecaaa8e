package fragment

import (
	"github.com/eau2db/eau2/engine/internal/exec/group"
	"github.com/eau2db/eau2/engine/internal/exec/join"
	"github.com/eau2db/eau2/engine/internal/plan"
)

// A join can run on the data nodes of its probe side if its build side is broadcast. That is
// worthwhile only below an aggregate or a top-k, which return fewer rows than the join: each node
// is asked once, and so gets the rows once.

// broadcastJoin returns n as a part of a fragment, if it has joins, and if it is cheaper to
// broadcast their build sides than to fetch their probe rows.
func (s *splitter) broadcastJoin(n plan.Node) (plan.Node, bool) {
	switch n := n.(type) {
	case *plan.Filter, *plan.Project, *plan.FlatMap:
		in, ok := s.broadcastJoin(n.Inputs()[0])
		if !ok || !s.portable(n) {
			return nil, false
		}
		return n.WithInputs([]plan.Node{in}), true
	case *plan.Join:
		build, probe := join.Sides(n)
		if !s.portable(n) || !s.shouldBroadcast(n) || plan.ReadsWorking(build) {
			return nil, false
		}
		in, ok := s.broadcastJoin(probe)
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

// shouldBroadcast reports whether the build side of n should be broadcast. This is not possible if
// its rows are part of the result because they have a match somewhere, or none.
func (s *splitter) shouldBroadcast(n *plan.Join) bool {
	if s.opt.Nodes < 2 || n.KeepRight && !n.BuildLeft || n.BuildLeft && (n.KeepLeft || n.Kind == plan.Semi || n.Kind == plan.Anti) {
		return false
	}
	// Without this, only the probe rows with a match travel: see plan.Scan.RuntimeFilter.
	build, probe := join.Sides(n)
	return s.opt.Always || plan.Rows(build)*width(build)*float64(s.opt.Nodes) < min(plan.Rows(n), plan.Rows(probe))*width(probe)
}

func width(n plan.Node) float64 { return float64(1 + len(n.Fields())) }

// reduces reports whether the partial aggregation of n returns much less than it reads.
func (s *splitter) reduces(n *plan.Aggregate) bool {
	return s.opt.Always || group.EstimateOf(n).Groups*minReduction < plan.Rows(n.Input)/float64(s.opt.Nodes)
}
