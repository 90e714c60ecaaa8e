package distribute

import (
	"slices"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/plan/optimize"
)

// shareChanges lets other nodes read the tables of n that a transaction has changed, if each of
// their scans returns many rows. A lookup, or the check of a few new keys, is faster without them.
func (r *Runner) shareChanges(n plan.Node) {
	scans := unsharedScans(n, nil)
	isSmall := func(s *plan.Scan) bool { return s.Rows() <= column.ChunkRows || optimize.Rows(s) <= column.ChunkRows }
	if r.Force == 0 && slices.ContainsFunc(scans, isSmall) {
		return
	}
	for _, s := range scans {
		s.Table.(*cluster.Table).Share()
	}
}

// unsharedScans appends the scans in n of stored tables that other nodes do not know.
func unsharedScans(n plan.Node, scans []*plan.Scan) []*plan.Scan {
	if s, ok := n.(*plan.Scan); ok {
		if t, ok := s.Table.(*cluster.Table); ok && !t.Shared() {
			return append(scans, s)
		}
	}
	for _, input := range n.Inputs() {
		scans = unsharedScans(input, scans)
	}
	return scans
}
