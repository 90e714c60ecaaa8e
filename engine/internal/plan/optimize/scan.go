package optimize

import (
	"slices"

	"github.com/eau2db/eau2/engine/internal/plan"
)

// ReadChunks returns the chunks of t in which a plan needs rows. The plan need not be optimized.
func ReadChunks(n plan.Node, t plan.Table) (chunks []int) {
	eachScan(n, t, func(s *plan.Scan) { chunks = append(chunks, Prune(s).ChunkList()...) })
	slices.Sort(chunks)
	return slices.Compact(chunks)
}

// ReadColumns returns the columns of t that a plan uses, in ascending order, and the number of its
// scans of t. The plan need not be optimized.
func ReadColumns(n plan.Node, t plan.Table) (cols []int, scans int) {
	eachScan(n, t, func(s *plan.Scan) { cols, scans = append(cols, s.Cols...), scans+1 })
	slices.Sort(cols)
	return slices.Compact(cols), scans
}

// eachScan calls f for the scans of t in a plan that is not optimized, and in its subqueries, with
// the conditions and columns that they would get.
func eachScan(n plan.Node, t plan.Table, f func(*plan.Scan)) {
	plan.Transform(PruneColumns(PushFilters(SimplifyAll(n))), func(n plan.Node) plan.Node {
		if s, ok := n.(*plan.Scan); ok && s.Table == t {
			f(s)
		}
		for _, q := range plan.Subqueries(n) {
			eachScan(q.Plan, t, f)
		}
		return n
	})
}
