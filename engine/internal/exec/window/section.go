package window

import (
	"sort"

	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/plan"
)

// runsOf cuts sorted rows between partitions.
func runsOf(sorted []entry) (runs [][]entry) {
	for len(sorted) > 0 {
		last := sorted[min(runRows, len(sorted))-1].Partition
		n := sort.Search(len(sorted), func(i int) bool { return sorted[i].Partition > last })
		runs, sorted = append(runs, sorted[:n]), sorted[n:]
	}
	return runs
}

// section is the rows that a worker takes at a time: whole partitions, or a part of a large one
// with the margins that its frames reach.
type section struct {
	entries []entry
	own     span // the rows that get their results here
	skipped int  // rows of the first partition before entries
}

// sections cuts sorted rows between partitions, and also inside large ones if all calls look only
// at nearby rows. Then several workers share a partition, and each has its rows in the cache.
func (w *Window) sections(sorted []entry) (all []section) {
	margin := int64(0)
	for i := range w.node.Calls {
		margin = max(margin, reach(&w.node.Calls[i]))
	}
	step := max(runRows, 8*margin)
	for _, rows := range runsOf(sorted) {
		if int64(len(rows)) < 2*step || len(w.node.Ties) > 0 {
			all = append(all, section{entries: rows, own: span{0, int32(len(rows))}})
			continue
		}
		// Only the last partition of a run can be large.
		last := sort.Search(len(rows), func(i int) bool { return rows[i].Partition == rows[len(rows)-1].Partition })
		if last > 0 {
			all = append(all, section{entries: rows[:last], own: span{0, int32(last)}})
		}
		rows = rows[last:]
		for lo, n := int64(0), int64(len(rows)); lo < n; lo += step {
			from, hi := max(lo-margin, 0), min(lo+step, n)
			all = append(all, section{rows[from:min(hi+margin, n)], span{int32(lo - from), int32(hi - from)}, int(from)})
		}
	}
	return all
}

// reach returns the greatest distance from a row to those that c reads for it, or plan.Unbounded.
func reach(c *plan.WindowCall) int64 {
	if by, ok := fixedOffset(c); ok {
		return max(by, -by)
	}
	switch f := c.Frame; {
	case c.Func == aggregate.RowNumber:
		return 0
	case c.Framed() && f.Unit == plan.ByRows && f.From.Value == nil && f.To.Value == nil:
		return max(-f.From.Offset, f.To.Offset, 0)
	}
	return plan.Unbounded
}

// fixedOffset returns how many rows later LAG or LEAD finds its value. ok is false if that is not
// the same for all rows, and for other functions.
func fixedOffset(c *plan.WindowCall) (by int64, ok bool) {
	if !c.Func.Offset || c.Only != nil || c.Framed() {
		return 0, false
	}
	n, ok := c.Args[1].(*plan.Const)
	if !ok || !n.Value.Valid {
		return 0, false
	}
	by = min(max(n.Value.Int, -plan.Unbounded), plan.Unbounded)
	if c.Func == aggregate.Lag {
		by = -by
	}
	return by, true
}
