package exec

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/eval"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/plan/optimize"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/tables/contract"
)

// morselRows is the number of rows that a worker takes at a time. It is large, so that taking them
// costs little, and small enough that all workers end at about the same time.
const morselRows = 16 * vector.Size

// scan is the source of a plan.Scan.
type scan struct {
	node    *plan.Scan
	step    int     // rows of a batch
	memory  *Memory // the budget for strings that the filter computes
	parts   []scanMorsel
	pruner  *pruner     // skips chunks for a top-k; may be nil
	claims  *Claims     // may be nil
	bound   *lowerBound // may be nil
	filter  *stage      // all of it; nil if there is none
	workers []scanWorker
	rows    *atomic.Int64
	total   int64 // the rows of all chunks
	merges  bool  // see pushRows
	rowIDs  bool  // see withRowIDs

	// For chunks that are not cached; see scan_cursor.go.
	table    contract.CursorTable
	keys     contract.KeySearch // may be nil
	all      []int              // the indexes of the columns
	stages   []*stage
	complete bool  // the stages are all of the filter
	sharers  int   // workers that read a chunk together
	want     int64 // the rows of a chunk that can be needed, or 0 for all
	lends    lending
	query    uint64 // see contract.HintedCursor

	groups     *rowGroups  // may be nil
	prefetcher *prefetcher // may be nil
	mayStop    bool        // the first morsels may be all that is needed

	rangeBytes      int64 // what a range should unpack
	readsManyChunks bool  // of a file; see manyChunks
	aggregated      []int // the columns of the table that are read for an aggregate, not for the filter

	mu      sync.Mutex // guards the fields below
	idle    []*chunkReader
	cursors []column.Cursor
}

type scanMorsel struct {
	chunk, lo, n int
	seq          uint64
	staged       *stagedChunk // nil if the chunk is cached
	searched     bool         // the morsel is a whole chunk, whose Bloom filter chooses the rows
}

type scanWorker struct {
	filter *eval.Evaluator
	cutoff *eval.Evaluator // a top-k's threshold, tested before the filter; may be nil
	room   *vector.Room
	push   func(*vector.Batch) error // takes the rows that pass the filter
	batch  vector.Batch
	arrays []*column.Array
	chunk  int     // the chunk that arrays belong to, or -1
	few    int     // batches with fewer matching rows are collected in passed
	passed []int32 // rows of the arrays
}

// scan runs n, which is node or stands for it, into s.
func (q *query) scan(n plan.Node, node *plan.Scan, s sink) error {
	own := q.withRuntimeFilters(node)
	if chunks := q.opt.Chunks[node]; chunks != nil {
		own = own.Within(chunks)
	}
	src := newScan(q.ctx, optimize.WithRuntimeFilter(own), q.opt, q.threads, n != node)
	if most := min(q.threads, len(src.parts)); src.sharers > 0 && most > 0 { // some chunk is not cached
		workers, taken := q.reserveReaders(node, most)
		defer q.opt.Memory.Shrink(taken)
		if workers < most {
			src.workers = src.workers[:workers]
		}
	}
	defer func() {
		for _, c := range src.cursors {
			c.Close()
		}
	}()
	src.step, src.want, src.lends = q.rows, orderedPrefix(s), lendingTo(s)
	src.merges, src.bound = !streams(s), q.lowerBounds[node]
	if q.opt.Chunks[node] != nil {
		src.claims = q.opt.Claims
	}
	if q.loop == nil { // the rounds of a recursion gain from the cache
		src.query = q.number
	}
	if len(src.parts) < 8*q.threads && q.threads > 1 && !q.opt.GlobalSeq && multiplies(s) {
		src.split(32 * q.threads)
	}
	if src.sharers == 1 && !mayStop(s) && q.pruner == nil {
		src.splitLastChunks(q.ctx)
	}
	_, spills := consumerOf(s).(spillSink)
	aggregates := src.lends == lendAll && !spills
	for i := 0; aggregates && src.sharers > 0 && i < len(node.Cols); i++ {
		if src.filter == nil || !slices.Contains(src.filter.cols, i) {
			src.aggregated = append(src.aggregated, node.Cols[i])
		}
	}
	if q.opt.GlobalSeq && q.opt.Chunks[node] != nil {
		seqs := src.globalSeqs(optimize.WithRuntimeFilter(node)) // Seqs must not depend on this node's own filters
		q.globalSeq = func(m uint64) uint64 { return seqs[m] }
	}
	if q.pruner != nil && q.pruner.scan == node {
		src.pruner = q.pruner
		q.pruner.order(src.parts)
		if src.sharers > 0 && q.pruner.sorter.keep <= vector.Size && lendToTopK(s) {
			src.lends = lendAll
		}
	}
	src.mayStop = mayStop(s) || src.pruner != nil
	src.prefetcher = newPrefetcher(q.ctx, src)
	defer src.prefetcher.close()
	if _, sorts := consumerOf(s).(*sorter); sorts || src.lends != lendNothing {
		defer q.opt.Memory.Shrink(src.spreadWorkers())
	}
	return q.run(n, src, s)
}

func newScan(ctx context.Context, n *plan.Scan, o Options, threads int, rowIDs bool) *scan {
	s := &scan{node: n, step: vector.Size, memory: o.Memory, rows: o.Rows, rowIDs: rowIDs}
	s.workers = make([]scanWorker, threads)
	s.table, _ = n.Table.(contract.CursorTable)
	if n.Filter != nil {
		s.filter = newStage(n.Filter)
	}
	for i := range n.Cols {
		s.all = append(s.all, i)
	}
	s.keys = searchKeys(n, nil)
	for _, c := range n.ChunkList() {
		probe := probeKeys(ctx, s.keys, c)
		if probe == contract.KeysAbsent {
			continue
		}
		searched := probe != contract.NoFilter
		rows, most := n.Table.ChunkRows(c), morselRows
		s.total += int64(rows)
		var staged *stagedChunk
		if rowIDs || searched || !s.cached(c, s.all) {
			if s.sharers == 0 {
				s.planStages(ctx, c, len(n.ChunkList()))
			}
			if s.sharers == 1 || searched {
				most = max(rows, 1)
			}
			staged = &stagedChunk{morsels: (rows + most - 1) / most}
		}
		for lo := 0; lo < rows; lo += most {
			s.parts = append(s.parts, scanMorsel{chunk: c, lo: lo, n: min(most, rows-lo), seq: uint64(len(s.parts)), staged: staged, searched: searched})
		}
	}
	return s
}

// multiplies reports whether the rows of s go to an operator that may make many of each.
func multiplies(s sink) bool {
	for ; s != nil; s = downstream(s) {
		switch s := s.(type) {
		case *flatSink:
			return true
		case probeSink:
			if s.j.IsNestedLoop() {
				return true
			}
		}
	}
	return false
}

// split cuts the morsels of cached chunks into about n in all. A small table then keeps all workers
// busy if there is much work for each row, even if its filter leaves only a range of it.
func (s *scan) split(n int) {
	const fewestRows = 256
	most := (int(s.total)/n/fewestRows + 1) * fewestRows // morsels begin at whole words of a bitmap
	var parts []scanMorsel
	for _, m := range s.parts {
		for ; m.staged == nil && m.n > most; m.lo, m.n = m.lo+most, m.n-most {
			parts = append(parts, scanMorsel{chunk: m.chunk, lo: m.lo, n: most, seq: uint64(len(parts))})
		}
		m.seq = uint64(len(parts))
		parts = append(parts, m)
	}
	s.parts = parts
}

// planStages prepares for chunks that are not cached, from the first on. Each is one morsel, so
// that a worker uses what it has decoded. But the workers share them if there are few, or if the
// budget has no room for a chunk each, and ranges would cost more.
func (s *scan) planStages(ctx context.Context, first, chunks int) {
	stages, complete := plan.Stages(s.node.Filter, func(i int) bool {
		distinct := s.node.Stats(first, i).Distinct
		return 0 < distinct && distinct <= fewStrings
	})
	for _, st := range stages {
		s.stages = append(s.stages, newStage(st).withStrings(st))
	}
	threads := len(s.workers)
	s.complete, s.sharers, s.rangeBytes = complete, 1, rangeBytes
	if s.node.Table.Traits().ReadsFile {
		s.rangeBytes, s.readsManyChunks = fileRangeBytes, chunks >= manyChunks*threads
	}
	if rows := int64(s.node.Table.ChunkRows(first)); rows > vector.Size {
		full := max(int((s.node.Rows()+rows/2)/rows), 1) // a short last chunk keeps no worker busy
		s.sharers = max(threads/min(chunks, full), 1)
	}
	if !s.memory.fitsChunk(unpackedSize(s.node, first, s.node.Cols...), threads*chunkWorkers) {
		c := s.table.Cursor(ctx)
		defer c.Close()
		if !s.seekable(c, first) {
			s.sharers = min(threads, chunkWorkers)
		}
	}
}

// cached reports whether some columns of a chunk need no cursor.
func (s *scan) cached(chunk int, cols []int) bool {
	return s.table == nil || !slices.ContainsFunc(cols, func(i int) bool { return !s.table.Cached(chunk, s.node.Cols[i]) })
}

// newArrays returns room for the arrays of a batch.
func (s *scan) newArrays() []*column.Array {
	if s.rowIDs {
		return make([]*column.Array, len(s.all)+1)
	}
	return make([]*column.Array, len(s.all))
}

func (s *scan) morsels() int { return len(s.parts) }

func (s *scan) mostWorkers() int { return len(s.workers) }

// numbered returns true, because the parts may be read in another order than that of their rows.
func (s *scan) numbered() bool { return true }

func (s *scan) read(ctx context.Context, w, m int, push func(*vector.Batch) error) error {
	p, sw := s.parts[m], &s.workers[w]
	if s.rows != nil {
		defer s.rows.Add(int64(p.n))
	}
	sharers := chunkWorkers
	if p.staged != nil {
		defer s.endStaged(p.staged)
		sharers = min(s.sharers, chunkWorkers)
	}
	defer s.prefetcher.end(m)
	if !s.claims.claim(p.chunk) || s.pruner.canSkip(p) {
		return nil
	}
	s.prefetcher.begin(m)
	s.prepare(sw, push)
	if p.searched {
		if done, err := s.readSearched(ctx, sw, p); done {
			return err
		}
	}
	taken, whole := s.memory.reserveChunk(unpackedSize(s.node, p.chunk, s.node.Cols...), len(s.workers), sharers)
	limit := int64(0)
	if !whole {
		limit, taken = s.memory.reserveRanges(len(s.workers))
	}
	if taken > 0 {
		defer s.memory.Shrink(taken)
	}
	switch {
	case !whole || p.staged != nil && s.sharers == 1:
		return s.readRanges(ctx, sw, p, limit)
	case p.staged != nil:
		return s.readShared(ctx, sw, p)
	}
	if err := s.open(ctx, sw, p.chunk); err != nil {
		return err
	}
	if s.filter != nil {
		if cond := s.pruner.stage(p); cond != nil {
			sw.cutoff = eval.New(cond)
			defer func() { sw.cutoff = nil }()
		}
	}
	return s.pushRows(ctx, sw, p, max(p.lo, s.bound.firstRow(sw.arrays)), p.lo+p.n)
}

// pushRows passes on the rows from lo to hi of the arrays of a worker. If the filter leaves few,
// those of several windows make one batch, since each batch costs all operators some time. But no
// row waits that could end the scan early, or is a result.
func (s *scan) pushRows(ctx context.Context, sw *scanWorker, p scanMorsel, lo, hi int) error {
	if s.merges && s.pruner == nil && len(sw.arrays) > 0 {
		sw.few, sw.passed = s.step/8, sw.passed[:0]
		defer func() { sw.few = 0 }()
	}
	for stop := ctx.Err; lo < hi; lo += s.step {
		b := &sw.batch
		b.SetWindow(sw.arrays, lo, min(s.step, hi-lo))
		b.Expected = s.total
		b.Seq, b.Stop, b.Place = p.seq, stop, vector.Place{Table: s.node.Table.Name(), Chunk: p.chunk, Row: lo}
		if err := sw.pass(b); err != nil {
			return err
		}
		if n := len(sw.passed); n > 0 && (n > s.step/2 || lo+s.step >= hi) {
			b.SetWindow(sw.arrays, 0, hi)
			b.Select(sw.passed)
			b.Expected = s.total * int64(n) / int64(min(lo+s.step, hi)-int(sw.passed[0]))
			b.Place = vector.Place{Table: s.node.Table.Name(), Chunk: p.chunk, Row: int(sw.passed[0])}
			sw.passed = sw.passed[:0]
			if err := sw.push(b); err != nil {
				return err
			}
		}
	}
	return nil
}

// pass pushes the rows of b that pass the filter.
func (sw *scanWorker) pass(b *vector.Batch) error {
	if sw.filter == nil {
		return sw.push(b)
	}
	if sw.cutoff != nil {
		sel, err := sw.cutoff.Filter(b)
		if err != nil || len(sel) == 0 {
			return err
		}
		if len(sel) <= b.Len()/fewRows { // else the filter is faster for all
			b.Select(sel)
		}
	}
	return sw.room.Run(b)
}

func (sw *scanWorker) run(b *vector.Batch) error {
	sel, err := sw.filter.Filter(b)
	if err != nil || len(sel) == 0 {
		return err
	}
	b.Select(sel)
	if len(sel) >= sw.few && len(sw.passed) == 0 {
		return sw.push(b)
	}
	_, lo, rows, _ := b.AnyArray(0)
	if rows == nil {
		rows = sel // all
	}
	sw.passed = appendShifted(sw.passed, rows, lo)
	return nil
}

// appendShifted appends each of rows plus by.
func appendShifted(dst, rows []int32, by int) []int32 {
	dst = append(dst, rows...)
	shifted := dst[len(dst)-len(rows):]
	for i := range shifted {
		shifted[i] += int32(by)
	}
	return dst
}

// prepare makes a worker ready for a morsel.
func (s *scan) prepare(sw *scanWorker, push func(*vector.Batch) error) {
	sw.push = push
	if sw.arrays != nil {
		return
	}
	sw.arrays, sw.chunk = s.newArrays(), -1
	if s.filter != nil {
		sw.filter, sw.room = s.filter.program.New(), vector.NewRoom(s.memory, sw.run)
	}
}

// open reads the arrays of a chunk, unless the worker has them.
func (s *scan) open(ctx context.Context, sw *scanWorker, chunk int) error {
	n := s.node
	if sw.chunk == chunk {
		return nil
	}
	for i := range n.Cols {
		a, err := n.Column(ctx, chunk, i)
		if err != nil {
			return err
		}
		sw.arrays[i] = a
	}
	sw.chunk = chunk
	return nil
}

// values is the source of a plan.Values.
type values struct {
	fields []column.Field
	rows   [][]column.Value
}

func (v *values) morsels() int { return (len(v.rows) + vector.Size - 1) / vector.Size }

func (v *values) read(_ context.Context, _, m int, push func(*vector.Batch) error) error {
	rows := v.rows[m*vector.Size:]
	rows = rows[:min(vector.Size, len(rows))]
	cols := make([]*vector.Vec, len(v.fields))
	for c, f := range v.fields {
		cols[c] = vector.Make(f.Type, len(rows))
		for i, r := range rows {
			cols[c].Set(i, r[c])
		}
	}
	return push(vector.NewBatch(len(rows), cols))
}

// A fragment may run over only some of the chunks that its Scan lists (Options.Chunks). Its morsels
// are numbered from 0 on, as always. The global Seq of a morsel is its number in a run over all
// chunks. Rows from several runs are ordered by it, so it is the Seq of the batches that leave a
// Stream or go into a partial aggregate. A whole chunk has the number of its first morsel.

// FirstSeqs returns the global Seq of the first morsel of each chunk of a scan.
func FirstSeqs(n *plan.Scan) (first []uint64) {
	seq := 0
	for _, c := range n.ChunkList() {
		first = append(first, uint64(seq))
		seq += (n.Table.ChunkRows(c) + morselRows - 1) / morselRows
	}
	return first
}

// globalSeqs returns the global Seq of each morsel, which must still be in the order of the rows.
func (s *scan) globalSeqs(all *plan.Scan) (seqs []uint64) {
	morsels := func(chunk int) int { return (all.Table.ChunkRows(chunk) + morselRows - 1) / morselRows }
	first, rest := int64(0), all.ChunkList()
	for _, p := range s.parts {
		before, _ := slices.BinarySearch(rest, p.chunk)
		first, rest = first+plan.SumChunks(all.Table, "morsels", rest[:before], morsels), rest[before:]
		seqs = append(seqs, uint64(first)+uint64(p.lo/morselRows))
	}
	return seqs
}

// withGlobalSeq sets b.Seq to the global Seq of its morsel.
func (q *query) withGlobalSeq(b *vector.Batch) *vector.Batch {
	if q.globalSeq != nil {
		b.Seq = q.globalSeq(b.Seq)
	}
	return b
}
