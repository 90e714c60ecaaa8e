package window

import (
	"sort"

	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/plan"
)

// gallop returns the least distance below limit for which same is false, or limit. It takes few
// steps if that is near.
func gallop(limit int, same func(distance int) bool) int {
	far := 1
	for far < limit && same(far) {
		far *= 2
	}
	return sort.Search(min(far, limit), func(d int) bool { return !same(d) })
}

// runsOf cuts sorted rows between partitions.
func runsOf(sorted []entry) (runs [][]entry) {
	for len(sorted) > 0 {
		rest := sorted[min(runRows, len(sorted))-1:]
		more := gallop(len(rest), func(d int) bool { return rest[d].Partition == rest[0].Partition })
		n := len(sorted) - len(rest) + more
		runs, sorted = append(runs, sorted[:n]), sorted[n:]
	}
	return runs
}

// section is the rows that a worker takes at a time: whole partitions, or a part of a large one
// with the margins that its frames reach.
type section struct {
	entries []entry
	own     span  // the rows that get their results here
	calls   []int // the calls that are computed here

	// These are set for a part of a partition.
	skipped, size int32   // the rows of the partition before entries, and all
	group         span    // the rows of the partition that are peers of all entries, if they are many
	head, tail    span    // the rows that the next section lacks, and those that the one before lacks
	carries       []carry // by call; nil if none needs any
}

func wholeSection(rows []entry, calls []int) section {
	return section{entries: rows, own: span{0, int32(len(rows))}, calls: calls}
}

// sections cuts sorted rows between partitions, and also inside large ones for the calls that allow
// it. Then several workers share a partition, and each has its rows in the cache. The cuts do not
// depend on the number of workers, since they decide how FLOATs are summed.
func (w *Window) sections(sorted []entry) (whole []section, cut [][]section) {
	var byRows, byPeers, uncut []int
	margin, all := int64(0), plan.Identity(len(w.node.Calls))
	for k := range all {
		switch c := &w.node.Calls[k]; {
		case reach(c) < int64(len(sorted)/(2*marginSteps)):
			byRows, margin = append(byRows, k), max(margin, reach(c))
		case seesPeers(c):
			byPeers = append(byPeers, k)
		default:
			uncut = append(uncut, k)
		}
	}
	for _, rows := range runsOf(sorted) {
		if len(rows) < 2*runRows || len(w.node.Ties) > 0 {
			whole = append(whole, wholeSection(rows, all))
			continue
		}
		// Only the last partition of a run can be large.
		last := sort.Search(runRows, func(i int) bool { return rows[i].Partition == rows[runRows].Partition })
		if last > 0 {
			whole = append(whole, wholeSection(rows[:last], all))
		}
		rows = rows[last:]
		if uncut != nil {
			whole = append(whole, wholeSection(rows, uncut))
		}
		if byRows != nil {
			cut = append(cut, cutByRows(rows, int(margin), byRows))
		}
		if byPeers != nil {
			cut = append(cut, cutByPeers(rows, byPeers))
		}
	}
	return whole, cut
}

// marginSteps is the least ratio of the rows of a section to its margin.
const marginSteps = 8

// partOf returns the section for the rows lo to hi of a partition.
func partOf(rows []entry, lo, hi, margin int, calls []int) section {
	from, to := max(lo-margin, 0), min(hi+margin, len(rows))
	s := section{entries: rows[from:to], calls: calls, skipped: int32(from), size: int32(len(rows))}
	s.own = span{int32(lo - from), int32(hi - from)}
	s.head = span{0, int32(max(hi-margin, 0) - from)}
	s.tail = span{int32(min(lo+margin, to) - from), int32(to - from)}
	return s
}

// cutByRows cuts a partition into sections of the same size, with margins.
func cutByRows(rows []entry, margin int, calls []int) (all []section) {
	step := max(runRows, marginSteps*margin)
	for lo := 0; lo < len(rows); lo += step {
		all = append(all, partOf(rows, lo, min(lo+step, len(rows)), margin, calls))
	}
	return all
}

// cutByPeers cuts a partition between groups of peers. A large group gets sections of its own.
func cutByPeers(rows []entry, calls []int) (all []section) {
	for lo := 0; lo < len(rows); {
		at := min(lo+runRows, len(rows)) - 1
		first := at + 1 - gallop(at+1-lo, func(d int) bool { return step(rows[at], rows[at-d]) == 0 })
		end := at + gallop(len(rows)-at, func(d int) bool { return step(rows[at], rows[at+d]) == 0 })
		if end-first <= runRows {
			first = end
		}
		if first > lo {
			all = append(all, partOf(rows, lo, first, 0, calls))
		}
		for lo = first; lo < end; lo = min(lo+runRows, end) {
			s := partOf(rows, lo, min(lo+runRows, end), 0, calls)
			s.group = span{int32(first), int32(end)}
			all = append(all, s)
		}
	}
	return all
}

// reach returns the greatest distance from a row to those that c reads for it, or plan.Unbounded.
// It ignores the rows of which c needs only a total.
func reach(c *plan.WindowCall) int64 {
	if by, ok := fixedOffset(c); ok {
		return max(by, -by)
	}
	if c.Func == aggregate.RowNumber || c.Func == aggregate.Ntile {
		return 0
	}
	f := c.Frame
	if !c.Framed() || f.From.Value != nil || f.To.Value != nil {
		return plan.Unbounded
	}
	from, to := f.From.Offset, f.To.Offset
	switch begins, ends := from == -plan.Unbounded, to == plan.Unbounded; {
	case begins && ends && carries(c):
		return 0
	case f.Unit != plan.ByRows:
		return plan.Unbounded
	case begins && carries(c):
		return max(to, -to)
	case ends && carries(c):
		return max(from, -from)
	}
	return max(-from, to, 0)
}

// seesPeers reports whether c needs no more than the peers of a row, and totals of other rows.
func seesPeers(c *plan.WindowCall) bool {
	switch c.Func {
	case aggregate.Rank, aggregate.DenseRank, aggregate.PercentRank, aggregate.CumeDist:
		return !c.Framed()
	}
	from, to := c.Frame.From, c.Frame.To
	if c.Frame.Unit != plan.ByPeers || from.Value != nil || to.Value != nil {
		return false
	}
	begins, ends := from.Offset == 0 || from.Offset == -plan.Unbounded, to.Offset == 0 || to.Offset == plan.Unbounded
	return begins && ends && carries(c)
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
