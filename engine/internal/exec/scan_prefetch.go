package exec

import (
	"context"
	"math"
	"slices"
	"sync/atomic"

	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/internal/files/prefetch"
	"github.com/eau2db/eau2/internal/system/task"
	"github.com/eau2db/eau2/internal/tables/contract"
)

// A scan of remote or cold files fetches the columns of its filter ahead. The others are late: they are
// fetched when a chunk has rows left, which costs a round trip. They are fetched ahead, too, if they
// are small, or once most chunks turn out to need them.

const (
	// lateBytes is about what a round trip costs. Fewer bytes are not worth fetching late.
	lateBytes = 8 << 20
	// commonRows is the number of rows left that shows that other chunks will have some, too.
	commonRows = 8
)

// prefetcher fetches the bytes of a scan. The steps of its plan are the morsels.
type prefetcher struct {
	*prefetch.Plan
	scan  *scan
	table contract.FileTable
	early []int // the columns of the filter, as indexes in the scan

	takesAll  atomic.Bool    // no column is late any more
	needsLate []atomic.Bool  // by morsel
	index     map[uint64]int // of each morsel, by its seq
	begun     atomic.Int64   // the number of morsels
	left      atomic.Int64   // the rows left in them, up to commonRows for each
}

// remoteTable returns t if its chunks are remote, and else nil.
func remoteTable(t plan.Table) contract.FileTable {
	if remote, ok := t.(contract.FileTable); ok && remote.IsRemote() {
		return remote
	}
	return nil
}

// newPrefetcher returns nil unless s reads chunks that are remote, or not in the page cache. The
// caller must close the result.
func newPrefetcher(ctx context.Context, s *scan) *prefetcher {
	t, ok := s.node.Table.(contract.FileTable)
	if !ok || s.sharers == 0 {
		return nil
	}
	r := &prefetcher{scan: s, table: t}
	if s.filter != nil {
		r.early = s.filter.cols
	}
	if !t.IsRemote() && !r.isCold() {
		return nil
	}
	r.needsLate, r.index = make([]atomic.Bool, len(s.parts)), map[uint64]int{}
	for m, p := range s.parts {
		r.index[p.seq] = m
	}
	r.takesAll.Store(s.filter == nil || r.hasSmallLateColumns())
	o := prefetchOptions(s.memory)
	o.MayStop, o.MayGrow = s.mayStop, !r.takesAll.Load()
	r.Plan = prefetch.NewPlan(ctx, len(s.parts), r.rangesOf, o)
	return r
}

// isCold asks the kernel about a column of one morsel, which the optimizer has not sampled.
func (r *prefetcher) isCold() bool {
	s, cols := r.scan, r.early
	if cols == nil {
		cols = s.all
	}
	if len(s.parts) < 2 {
		return false
	}
	last := s.parts[len(s.parts)-1].chunk
	return prefetch.IsCold(appendRanges(nil, r.table, s.node, last, cols[:min(len(cols), 1)], math.MaxInt))
}

func prefetchOptions(m *Memory) prefetch.Options {
	if m == nil {
		return prefetch.Options{}
	}
	return prefetch.Options{Memory: m}
}

// hasSmallLateColumns reports whether those of all morsels have less than lateBytes.
func (r *prefetcher) hasSmallLateColumns() bool {
	late := slices.DeleteFunc(slices.Clone(r.scan.all), func(i int) bool { return slices.Contains(r.early, i) })
	var size prefetch.Size
	for _, p := range r.scan.parts {
		if size.Add(appendRanges(nil, r.table, r.scan.node, p.chunk, late, math.MaxInt)) >= lateBytes {
			return false
		}
	}
	return true
}

// rangesOf returns the bytes that a morsel is known or expected to need.
func (r *prefetcher) rangesOf(m int) []prefetch.Range {
	s, p := r.scan, r.scan.parts[m]
	if p.staged == nil || s.pruner.canSkip(p) {
		return nil
	}
	cols, rows := r.early, math.MaxInt
	if r.takesAll.Load() || r.needsLate[m].Load() {
		cols = s.all
	}
	if s.filter == nil && s.want > 0 {
		rows = int(min(s.want, math.MaxInt32))
	}
	return appendRanges(nil, r.table, s.node, p.chunk, cols, rows)
}

// appendRanges appends the bytes for up to some rows of those columns of a scan that are not cached.
func appendRanges(
	dst []prefetch.Range, t contract.FileTable, n *plan.Scan, chunk int, cols []int, rows int,
) []prefetch.Range {
	for _, i := range cols {
		if !t.Cached(chunk, n.Cols[i]) {
			dst = t.AppendRanges(dst, chunk, n.Cols[i], min(rows, t.ChunkRows(chunk)))
		}
	}
	return dst
}

// begin is called before a morsel is read. r may be nil.
func (r *prefetcher) begin(m int) {
	if r != nil {
		r.begun.Add(1)
		r.Begin(m)
	}
}

// end is called for each morsel, also if it is skipped. r may be nil.
func (r *prefetcher) end(m int) {
	if r != nil {
		r.End(m)
	}
}

// need is called before some columns of a morsel are read for the rows that are left. r may be nil.
func (r *prefetcher) need(p scanMorsel, cols []int, left int) {
	isLate := func(i int) bool { return !slices.Contains(r.early, i) }
	if r == nil || r.takesAll.Load() || !slices.ContainsFunc(cols, isLate) {
		return
	}
	m := r.index[p.seq]
	if r.needsLate[m].Swap(true) {
		return
	}
	if r.left.Add(int64(min(left, commonRows))) >= max(r.begun.Load(), commonRows) {
		r.takesAll.Store(true)
		r.Replan()
	}
	r.Begin(m)
}

// close ends the plan. r may be nil.
func (r *prefetcher) close() {
	if r != nil {
		r.Close()
	}
}

// slowStartOf returns nil unless src is a scan that may stop, and of which each worker would fetch
// the bytes of a morsel.
func slowStartOf(src source, workers int) *task.SlowStart {
	if s, ok := plainSource(src).(*scan); ok && s.prefetcher != nil && s.mayStop {
		return task.NewSlowStart(workers)
	}
	return nil
}

// mayStop reports whether the rows of s go to a LIMIT before the pipeline ends.
func mayStop(s sink) bool {
	if o, ok := s.(*ordered); ok && o.want < math.MaxInt64 {
		return true
	}
	return s != nil && mayStop(downstream(s))
}
