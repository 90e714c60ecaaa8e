package plan

import "slices"

// Has reports whether n or an operator below it is a T.
func Has[T Node](n Node) bool {
	_, ok := n.(T)
	return ok || slices.ContainsFunc(n.Inputs(), Has[T])
}

// ReadChunks returns the chunks of t in which a plan needs rows. The plan need not be optimized.
func ReadChunks(n Node, t Table) (chunks []int) {
	eachScan(n, t, func(s *Scan) { chunks = append(chunks, Prune(s).ChunkList()...) })
	slices.Sort(chunks)
	return slices.Compact(chunks)
}

// ReadColumns returns the columns of t that a plan uses, in ascending order, and the number of its
// scans of t. The plan need not be optimized.
func ReadColumns(n Node, t Table) (cols []int, scans int) {
	eachScan(n, t, func(s *Scan) { cols, scans = append(cols, s.Cols...), scans+1 })
	slices.Sort(cols)
	return slices.Compact(cols), scans
}

// eachScan calls f for the scans of t in a plan that is not optimized, and in its subqueries, with
// the conditions and columns that they would get.
func eachScan(n Node, t Table, f func(*Scan)) {
	Transform(PruneColumns(PushFilters(SimplifyAll(n))), func(n Node) Node {
		if s, ok := n.(*Scan); ok && s.Table == t {
			f(s)
		}
		for _, q := range Subqueries(n) {
			eachScan(q.Plan, t, f)
		}
		return n
	})
}
