package exec

import (
	"context"
	"sync/atomic"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/eval"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
)

// morselRows is the number of rows that a worker takes at a time. It is large, so that taking them
// costs little, and small enough that all workers end at about the same time.
const morselRows = 16 * vector.Size

// scan is the source of a plan.Scan.
type scan struct {
	node       *plan.Scan
	step       int     // rows of a batch
	memory     *Memory // for strings that the filter computes
	parts      []scanMorsel
	globalSeqs []uint64 // by Seq: the morsel's number in a run over all chunks; nil if this is such a run
	pruner     *pruner  // skips chunks for a top-k; may be nil
	workers    []scanWorker
	rows       *atomic.Int64
	unpacks    bool // see prefetch
}

type scanMorsel struct {
	chunk, lo, n int
	seq          uint64
}

type scanWorker struct {
	filter *eval.Evaluator
	room   *vector.Room
	push   func(*vector.Batch) error // takes the rows that pass the filter
	batch  vector.Batch
	arrays []*column.Array
	chunk  int        // of arrays, or -1
	ranges *rangeScan // nil unless the arrays are those of a range
}

func newScan(n *plan.Scan, threads int, rows *atomic.Int64) *scan {
	s := &scan{node: n, step: vector.Size, workers: make([]scanWorker, threads), rows: rows}
	if t, ok := n.Table.(interface{ Unpacks() bool }); ok {
		s.unpacks = t.Unpacks() && threads > 1
	}
	most := morselRows
	if _, ok := n.Table.(interface{ Decodes() }); ok {
		most = column.ChunkRows // each chunk is decoded by one worker, while the others decode the next
	}
	for _, c := range n.ChunkList() {
		for lo, rows := 0, n.Table.ChunkRows(c); lo < rows; lo += most {
			s.parts = append(s.parts, scanMorsel{chunk: c, lo: lo, n: min(most, rows-lo), seq: uint64(len(s.parts))})
		}
	}
	return s
}

func (s *scan) morsels() int { return len(s.parts) }

// numbered returns true, because the parts may be read in another order than that of their rows.
func (s *scan) numbered() bool { return true }

func (s *scan) read(ctx context.Context, w, m int, push func(*vector.Batch) error) error {
	p, sw := s.parts[m], &s.workers[w]
	if s.rows != nil {
		defer s.rows.Add(int64(p.n))
	}
	if s.pruner != nil && s.pruner.canSkip(w, p) {
		return nil
	}
	s.prepare(sw, push)
	taken, whole := s.memory.reserveChunk(unpackedSize(s.node, p.chunk, s.node.Cols...), len(s.workers))
	if !whole {
		return s.readRanges(ctx, sw, p)
	}
	if taken > 0 {
		defer s.memory.Shrink(taken)
	}
	if s.unpacks && s.pruner == nil && p.lo == 0 {
		s.prefetch(ctx, m)
	}
	if err := s.open(ctx, sw, p.chunk); err != nil {
		return err
	}
	return s.pushRows(ctx, sw, p, p.lo, p.lo+p.n, 0)
}

// pushRows passes on the rows from lo to hi of the arrays of a worker, which begin with row first
// of the chunk.
func (s *scan) pushRows(ctx context.Context, sw *scanWorker, p scanMorsel, lo, hi, first int) error {
	for stop := ctx.Err; lo < hi; lo += s.step {
		b := &sw.batch
		b.SetWindow(sw.arrays, lo, min(s.step, hi-lo))
		b.Seq, b.Stop, b.Place = p.seq, stop, vector.Place{Table: s.node.Table.Name(), Chunk: p.chunk, Row: first + lo}
		if err := sw.pass(b); err != nil {
			return err
		}
	}
	return nil
}

// prefetch reads a chunk shortly after that of morsel m, so that its table unpacks it. The workers
// share each chunk, and would otherwise all wait for the one that unpacks it.
func (s *scan) prefetch(ctx context.Context, m int) {
	for chunks := len(s.workers); chunks > 0; {
		if m++; m == len(s.parts) {
			return
		} else if s.parts[m].lo == 0 {
			chunks--
		}
	}
	taken, whole := s.memory.reserveChunk(unpackedSize(s.node, s.parts[m].chunk, s.node.Cols...), len(s.workers))
	if !whole {
		return
	}
	defer s.memory.Shrink(taken)
	for _, col := range s.node.Cols {
		_, _ = s.node.Table.Column(ctx, s.parts[m].chunk, col) // the scan will report the error
	}
}

// pass pushes the rows of b that pass the filter.
func (sw *scanWorker) pass(b *vector.Batch) error {
	if sw.filter == nil {
		return sw.push(b)
	}
	return sw.room.Run(b)
}

func (sw *scanWorker) run(b *vector.Batch) error {
	sel, err := sw.filter.Filter(b)
	if err != nil || len(sel) == 0 {
		return err
	}
	if sw.ranges != nil {
		if err := sw.ranges.load(nil); err != nil {
			return err
		}
	}
	b.Select(sel)
	return sw.push(b)
}

// prepare makes a worker ready for a morsel.
func (s *scan) prepare(sw *scanWorker, push func(*vector.Batch) error) {
	if sw.push = push; sw.arrays != nil {
		return
	}
	sw.arrays, sw.chunk = make([]*column.Array, len(s.node.Cols)), -1
	if s.node.Filter != nil {
		sw.filter, sw.room = eval.New(s.node.Filter), vector.NewRoom(s.memory, sw.run)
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
// Stream or go into a partial aggregate.

// withGlobalSeq sets b.Seq to the global Seq of its morsel.
func (q *query) withGlobalSeq(b *vector.Batch) *vector.Batch {
	if q.globalSeq != nil {
		b.Seq = q.globalSeq(b.Seq)
	}
	return b
}

// keep removes the morsels of all other chunks, and notes the global Seq of the rest.
func (s *scan) keep(chunks []int) {
	wanted := map[int]bool{}
	for _, c := range chunks {
		wanted[c] = true
	}
	var parts []scanMorsel
	for m, p := range s.parts {
		if wanted[p.chunk] {
			p.seq = uint64(len(parts))
			parts, s.globalSeqs = append(parts, p), append(s.globalSeqs, uint64(m))
		}
	}
	s.parts = parts
}
