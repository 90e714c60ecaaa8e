package exec

import (
	"context"
	"slices"
	"sync"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/eval"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/system/task"
	"github.com/eau2db/eau2/internal/tables/contract"
)

// A chunk that is not cached is read through a cursor. If the cursor can, it unpacks one range of
// rows after the other, each so short that the operators find it in the processor's cache.

// rangeBytes is what a range should unpack: a part of a usual second-level cache.
const rangeBytes = 256 << 10

// fileRangeBytes takes its place for a file, in which each range costs some system calls.
const fileRangeBytes = 2 * rangeBytes

// The ranges of a file take a tenth more time than its whole chunks, but spare each worker the page
// faults for the memory of a chunk. That pays if a worker reads fewer than manyChunks.
const manyChunks = 4

// stagedChunk is a chunk that the first of its morsels reads for all.
type stagedChunk struct {
	mu      sync.Mutex
	reader  *chunkReader // nil until it has been read
	morsels int          // the number of unfinished morsels
}

// readRanges is scan.read for a morsel that has a reader to itself. If limit is not 0, the budget
// has no room for a chunk in each worker, and the reader may take only that much.
func (s *scan) readRanges(ctx context.Context, sw *scanWorker, p scanMorsel, limit int64) error {
	r := s.idleReader(ctx)
	defer s.release(r)
	ctx = task.WithChildren(ctx)
	r.begin(p, false)
	if limit > 0 && !s.memory.fitsChunk(unpackedSize(s.node, p.chunk, s.node.Cols...), len(s.workers)) {
		ctx = task.Once(ctx)
		r.ranges.Limit(limit / 4 * 3)
		defer r.ranges.Limit(0)
	}
	inRanges := limit > 0 || s.rangesPay() && s.seekable(r.cursors[0], p.chunk)
	for lo, end := p.lo, p.lo+p.n; lo < end; lo += r.size {
		n := end - lo
		if inRanges {
			n = r.fit(lo, min(n, r.nextSize()), limit/4)
		}
		if err := r.read(ctx, lo, n); err != nil {
			return err
		}
		if err := r.push(ctx, sw, p, 0, r.left()); err != nil || r.enough {
			return err
		}
	}
	return nil
}

// splitLastChunks cuts the stored chunks into morsels that would be read while some workers have
// none. The others stay whole: if the cache takes one, its further morsels are unpacked twice.
func (s *scan) splitLastChunks(ctx context.Context) {
	_, isStored := s.node.Table.(contract.RangeTable)
	from := len(s.parts) - len(s.parts)%len(s.workers)
	sharesReads := s.query != 0 && !s.copiesAll() // else each morsel would wait for the whole chunk
	if !isStored || !sharesReads || from == len(s.parts) {
		return
	}
	c := s.table.Cursor(ctx)
	defer c.Close()
	last := slices.Clone(s.parts[from:])
	s.parts = s.parts[:from]
	for _, p := range last {
		splits := p.staged != nil && !p.searched && p.n > morselRows
		for splits = splits && s.seekable(c, p.chunk); splits && p.n > morselRows; p.n -= morselRows {
			part := p
			part.n, part.seq = morselRows, uint64(len(s.parts))
			s.parts, p.lo = append(s.parts, part), p.lo+morselRows
			p.staged.morsels++
		}
		p.seq = uint64(len(s.parts))
		s.parts = append(s.parts, p)
	}
}

// rangesPay reports whether ranges are faster than whole chunks.
func (s *scan) rangesPay() bool { return !s.copiesAll() && (s.mayStop || !s.readsManyChunks) }

// copiesAll reports whether all rows go to new memory, whatever the size of a range.
func (s *scan) copiesAll() bool { return s.lends == lendNothing && s.filter == nil }

// seekable reports whether a cursor reads a chunk in ranges at no further cost.
func (s *scan) seekable(c column.Cursor, chunk int) bool {
	ranges, ok := c.(contract.RangeCursor)
	return ok && !slices.ContainsFunc(s.node.Cols, func(col int) bool { return !ranges.Seekable(chunk, col) })
}

// nextSize returns the rows of the next range, by what the last one has unpacked. After a selective
// filter that is little, and longer ranges keep the batches full.
func (r *chunkReader) nextSize() int {
	rows := min(int64(r.size)*r.scan.rangeBytes/(r.unpacked+1), column.ChunkRows)
	return max(int(rows)/vector.Size, 2) * vector.Size
}

// fit returns n, or less if n rows from lo on would take more than memory, unless that is 0.
func (r *chunkReader) fit(lo, n int, memory int64) int {
	if memory <= 0 {
		return n
	}
	cols := r.scan.node.Cols
	n, _ = contract.FitRows(n, max(memory, smallChunk)+blockBytes*int64(len(cols)), func(n int) (size int64) {
		for _, col := range cols {
			size += r.ranges.Size(r.morsel.chunk, col, lo, n)
		}
		return size
	})
	return n
}

// readShared is scan.read for one of several morsels of a stagedChunk.
func (s *scan) readShared(ctx context.Context, sw *scanWorker, p scanMorsel) error {
	r, err := s.openStaged(ctx, p)
	if err != nil {
		return err
	}
	lo, hi := p.lo, p.lo+p.n
	if r.rows != nil {
		lo, hi = between(r.rows, lo, hi)
	}
	if r.form == listedRows {
		lo, hi = between(r.sel, lo, hi)
	}
	return r.push(ctx, sw, p, lo, hi)
}

// push passes on those from lo to hi of the rows that are left. It does not change r.
func (r *chunkReader) push(ctx context.Context, sw *scanWorker, p scanMorsel, lo, hi int) (err error) {
	s := r.scan
	for b, stop := &sw.batch, ctx.Err; lo < hi && err == nil; lo += s.step {
		row := r.window(b, lo, min(lo+s.step, hi))
		if r.rows != nil {
			row = int(r.rows[row])
		} else {
			row += r.lo
		}
		b.Seq, b.Stop, b.Place = p.seq, stop, vector.Place{Table: s.node.Table.Name(), Chunk: p.chunk, Row: row}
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
		r.begin(p, true)
		if err := r.read(task.WithChildren(ctx), 0, s.node.Table.ChunkRows(p.chunk)); err != nil {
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
	for range max(s.sharers, 1) {
		c := newCursor(ctx, s.table, s.total)
		if c, ok := c.(contract.HintedCursor); ok {
			c.PreferCodes(s.aggregated)
			c.SetQuery(s.query)
		}
		if c, ok := c.(contract.RangeCursor); ok {
			c.ExpectChunks(s.node.ChunkList())
			if s.lends != lendAll && s.filter == nil { // all strings go to new memory
				c.ExpectCopies()
			}
		}
		r.cursors = append(r.cursors, c)
	}
	r.ranges, _ = r.cursors[0].(contract.RangeCursor)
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
		s.release(c.reader)
	}
}

// release makes a reader idle.
func (s *scan) release(r *chunkReader) {
	clear(r.arrays)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.idle = append(s.idle, r)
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

// lending says which Reused arrays a sink may get, because it copies what it retains of them.
type lending uint8

const (
	lendNothing lending = iota
	lendNumbers         // includes dictionary codes
	lendAll
)

func lendingTo(s sink) lending {
	switch consumerOf(s).(type) {
	case groupBy, partial, spillSink:
		return lendAll
	case buildSink:
		return lendNumbers
	case windowed, *sorter: // these would refer to whole arrays, but a pass gives them only some rows
		if isRouted(s) {
			return lendNumbers
		}
	}
	return lendNothing
}

// isRouted reports whether the rows of s are partitioned on their way.
func isRouted(s sink) bool {
	_, ok := s.(*routeSink)
	return ok || s != nil && isRouted(downstream(s))
}

// consumerOf returns the first sink from s on that may keep rows: the end of the pipeline, or a
// user's function.
func consumerOf(s sink) sink {
	flat, ok := s.(*flatSink)
	if next := downstream(s); next != nil && !(ok && flat.node.Func != nil) {
		return consumerOf(next)
	}
	return s
}

// covers reports whether an array like a may be Reused.
func (l lending) covers(a *column.Array) bool {
	return l == lendAll || l == lendNumbers && a.Layout < column.Plain
}
