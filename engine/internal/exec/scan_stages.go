package exec

import (
	"context"
	"errors"
	"slices"
	"sync"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/eval"
	"github.com/eau2db/eau2/engine/internal/loss"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/contract"
	"github.com/eau2db/eau2/internal/task"
)

// A chunk that is not cached is read through a cursor, in stages. Each stage reads the columns of
// a part of the filter, and narrows the rows. The other columns come last. A column is not read if
// no row is left, and only for these rows if few are left (late materialization).

// fewRows is the divisor for the rows of a chunk up to which they are read one by one.
const fewRows = 16

// stage is a condition, and the columns that it reads.
type stage struct {
	cols    []int
	program *eval.Program
}

func newStage(cond plan.Expr) *stage { return &stage{plan.ColumnsIn(cond), eval.Prepare(cond)} }

// stagedChunk is a chunk that the first of its morsels reads for all.
type stagedChunk struct {
	mu      sync.Mutex
	reader  *chunkReader // nil until it has been read
	morsels int          // that have not ended
}

// chunkReader reads one chunk after the other.
type chunkReader struct {
	scan    *scan
	cursors []column.Cursor // for goroutines that read different columns
	filters map[*stage]*eval.Evaluator
	room    *vector.Room
	batch   vector.Batch
	losses  loss.Tally
	stage   *stage // that runs
	filter  *eval.Evaluator
	passed  []int32 // the rows that it has kept

	chunk    int
	arrays   []*column.Array // nil if not read yet
	n        int             // rows of each array
	rows     []int32         // of the chunk that the arrays have; nil for all
	sel      []int32         // the rows of the arrays that are left, if narrowed
	ids      []int64         // memory for the ids of the rows
	narrowed bool
	filtered bool // all of the filter has been applied
}

// readStaged is scan.read for a morsel of a stagedChunk.
func (s *scan) readStaged(ctx context.Context, sw *scanWorker, p scanMorsel) error {
	r, err := s.openStaged(ctx, p)
	if err != nil {
		return err
	}
	lo, hi := p.lo, p.lo+p.n
	if r.rows != nil {
		lo, hi = between(r.rows, lo, hi)
	}
	if r.narrowed {
		lo, hi = between(r.sel, lo, hi)
	}
	for b, stop := &sw.batch, ctx.Err; lo < hi && err == nil; lo += s.step {
		first := r.window(b, lo, min(lo+s.step, hi))
		if r.rows != nil {
			first = int(r.rows[first])
		}
		b.Seq, b.Stop, b.Place = p.seq, stop, vector.Place{Table: s.node.Table.Name(), Chunk: p.chunk, Row: first}
		if r.filtered {
			err = sw.push(b)
		} else {
			err = sw.pass(b)
		}
	}
	return err
}

// between returns the range of rows, which ascend, that has those from lo to hi.
func between(rows []int32, lo, hi int) (from, to int) {
	from, _ = slices.BinarySearch(rows, int32(lo))
	to, _ = slices.BinarySearch(rows, int32(hi))
	return from, to
}

// openStaged returns the reader that has the chunk of p.
func (s *scan) openStaged(ctx context.Context, p scanMorsel) (*chunkReader, error) {
	c := p.staged
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.reader == nil {
		r := s.idleReader(ctx)
		if err := r.read(ctx, p); err != nil {
			return nil, err
		}
		c.reader = r
	}
	return c.reader, nil
}

// idleReader returns a reader that no chunk uses.
func (s *scan) idleReader(ctx context.Context) (r *chunkReader) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if last := len(s.idle) - 1; last >= 0 {
		r, s.idle = s.idle[last], s.idle[:last]
		return r
	}
	r = &chunkReader{scan: s, filters: map[*stage]*eval.Evaluator{}, arrays: s.newArrays()}
	r.room = vector.NewRoom(s.memory, r.run)
	for range s.sharers {
		c := newCursor(ctx, s.table, s.total)
		if c, ok := c.(contract.HintedCursor); ok {
			c.PreferCodes(s.aggregated)
		}
		r.cursors = append(r.cursors, c)
	}
	s.cursors = append(s.cursors, r.cursors...)
	return r
}

// newCursor returns a cursor for a scan of an estimated number of rows. If these are few, it need
// not unpack a dictionary that serves all rows of the table.
func newCursor(ctx context.Context, t contract.CursorTable, rows int64) column.Cursor {
	c := t.Cursor(ctx)
	if hinted, ok := c.(contract.HintedCursor); ok {
		hinted.Expect(rows)
	}
	return c
}

// endStaged ends a morsel of c. The last one frees the reader.
func (s *scan) endStaged(c *stagedChunk) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.morsels--; c.morsels == 0 && c.reader != nil {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.idle = append(s.idle, c.reader)
	}
}

// read reads the rows of the chunk of p that may pass the filter.
func (r *chunkReader) read(ctx context.Context, p scanMorsel) error {
	s := r.scan
	clear(r.arrays)
	r.chunk, r.n, r.rows, r.narrowed, r.filtered = p.chunk, s.node.Table.ChunkRows(p.chunk), nil, false, s.complete
	stages := s.stages
	if s.filter != nil && s.complete && s.cached(p.chunk, s.filter.cols) {
		stages = []*stage{s.filter} // faster as a whole
	}
	if cond := s.pruner.stage(p); cond != nil {
		cutoff := newStage(cond)
		defer delete(r.filters, cutoff)
		stages = append([]*stage{cutoff}, stages...)
	}
	for _, st := range stages {
		if err := r.load(ctx, st.cols); err != nil {
			return err
		}
		if !r.narrow(ctx, st) {
			r.filtered = false
			break
		}
		if r.left() == 0 {
			return nil
		}
	}
	if r.filtered && 0 < s.want && s.want < int64(r.left()) {
		if !r.narrowed {
			r.sel, r.narrowed = vector.Range(0, int(s.want)), true
		}
		r.sel = r.sel[:s.want]
	}
	if err := r.load(ctx, s.all); err != nil {
		return err
	}
	copies := !s.lends && slices.ContainsFunc(r.arrays[:len(s.all)], func(a *column.Array) bool { return a.Reused })
	if r.narrowed && (copies || s.rowIDs && len(r.sel) <= r.n/fewRows) {
		r.compact()
	} else if copies {
		for i := range s.all {
			r.arrays[i] = r.arrays[i].Owned()
		}
	}
	if s.rowIDs {
		if !s.lends {
			r.ids = nil
		}
		ids := rowIDs(r.ids, r.chunk, 0, r.n, r.rows)
		r.arrays[len(s.all)], r.ids, ids.Reused = ids, ids.I64, s.lends
	}
	return nil
}

// left returns the number of rows that are left.
func (r *chunkReader) left() int {
	if r.narrowed {
		return len(r.sel)
	}
	return r.n
}

// window makes b those from lo to hi of the rows that are left. It returns the first.
func (r *chunkReader) window(b *vector.Batch, lo, hi int) (first int) {
	first = lo
	if r.narrowed {
		first = int(r.sel[lo])
	}
	if !r.narrowed || int(r.sel[hi-1])-first == hi-lo-1 {
		b.SetWindow(r.arrays, first, hi-lo)
	} else {
		b.SetWindow(r.arrays, 0, r.n)
		b.Select(r.sel[lo:hi])
	}
	b.Expected = r.scan.total * int64(r.left()) / int64(r.scan.node.Table.ChunkRows(r.chunk))
	return first
}

// narrow keeps the rows that pass a stage. If that fails or loses a value, it changes nothing and
// returns false. The whole filter then runs batch by batch, and reports what the query reaches.
func (r *chunkReader) narrow(ctx context.Context, st *stage) bool {
	if r.filters[st] == nil {
		r.filters[st] = st.program.New()
	}
	r.stage, r.filter, r.passed = st, r.filters[st], r.passed[:0]
	b, left := &r.batch, r.left()
	b.Stop, b.Losses = ctx.Err, &r.losses
	defer passTimeTexts(ctx, &r.losses)
	for lo := 0; lo < left; lo += r.scan.step {
		r.window(b, lo, min(lo+r.scan.step, left))
		if err := errors.Join(ctx.Err(), r.room.Run(b)); r.losses.Take() != nil || err != nil {
			return false
		}
	}
	if len(r.passed) < left {
		r.sel, r.passed, r.narrowed = r.passed, r.sel, true
	}
	return true
}

// run notes the rows of b that pass the stage.
func (r *chunkReader) run(b *vector.Batch) error {
	kept, err := r.filter.Filter(b)
	_, lo, sel, _ := b.AnyArray(r.stage.cols[0])
	at := len(r.passed)
	if len(kept) > cap(r.passed)-at && at+len(kept) > vector.Size { // growing in steps touches five times the memory
		r.passed = append(make([]int32, 0, r.n), r.passed...)
	}
	if sel == nil {
		r.passed = appendShifted(r.passed, kept, lo)
		return err
	}
	r.passed = append(r.passed, kept...)
	passed := r.passed[at:]
	for i, k := range passed {
		passed[i] = int32(lo) + sel[k]
	}
	return err
}

// compact replaces the arrays by copies of the rows that are left.
func (r *chunkReader) compact() {
	for i, a := range r.arrays {
		if a != nil {
			r.arrays[i] = a.Gather(r.sel)
		}
	}
	rows := slices.Clone(r.sel)
	for i := 0; r.rows != nil && i < len(rows); i++ {
		rows[i] = r.rows[rows[i]]
	}
	r.rows, r.n, r.narrowed = rows, len(rows), false
}

// load reads those of some columns that r does not have yet.
func (r *chunkReader) load(ctx context.Context, cols []int) error {
	s := r.scan
	cols = slices.DeleteFunc(slices.Clone(cols), func(i int) bool { return r.arrays[i] != nil })
	if r.narrowed && len(r.sel) <= s.node.Table.ChunkRows(r.chunk)/fewRows && !s.cached(r.chunk, cols) {
		r.compact()
	}
	return task.ForEach(ctx, len(r.cursors), len(cols), func(_ context.Context, w, k int) (err error) {
		r.arrays[cols[k]], err = readColumn(ctx, s.node, r.cursors[w], r.chunk, cols[k], r.rows)
		return err
	})
}

// readColumn returns column i of a scan of a contract.CursorTable, as column.Cursor.Read does.
func readColumn(ctx context.Context, n *plan.Scan, c column.Cursor, chunk, i int, rows []int32) (a *column.Array, err error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	ctx = task.WithChildren(ctx)
	if col := n.Cols[i]; !n.Table.(contract.CursorTable).Cached(chunk, col) {
		a, err = c.Read(ctx, chunk, col, rows)
	} else if a, err = n.Table.Column(ctx, chunk, col); err == nil && rows != nil {
		a = a.Gather(rows)
	}
	if err != nil {
		return nil, err
	}
	return n.Viewed(i, a)
}

// borrows reports whether s copies whatever it retains, so that it may get Reused arrays.
func borrows(s sink) bool {
	switch s := s.(type) {
	case aggregate, partial:
		return true
	case nil:
		return false
	case *flatSink:
		if s.node.Func != nil { // it is the user's
			return false
		}
	}
	return borrows(downstream(s))
}
