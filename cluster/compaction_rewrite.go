package cluster

import (
	"context"
	"errors"
	"slices"

	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/system/schedule"
	"github.com/eau2db/eau2/internal/system/task"
	"github.com/eau2db/eau2/internal/tables/contract"
	"github.com/eau2db/eau2/internal/types/shapes"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// copier writes the live rows of chunks to a Writer, with new statistics and dictionaries. So
// nothing of a deleted row gets there.
type copier struct {
	w        *Writer
	fields   []column.Field
	builders []*column.Builder
	dicts    []*column.DictBuilder
	chunks   int   // the chunks written so far
	limit    int64 // bytes in the builders at which a chunk is full
	held     int64 // the bytes reserved in the budget
	reserved int64 // the part of held for the builders

	// The job counts held, and the second copy of a table in memory. So statements that lack these
	// bytes know that they will be released.
	job    *schedule.Job
	copied int64
}

// copyRows is the number of rows that are copied before the copier checks whether a chunk is full.
const copyRows = 4096

// newCopier returns a copier for rows with the columns of t. The caller must close it.
func newCopier(ctx context.Context, w *Writer, t *Table) *copier {
	c := &copier{w: w, job: schedule.JobOf(ctx), fields: t.Fields(), limit: 1 << 30}
	if limited, ok := w.node.memory.(storage.LimitedBudget); ok {
		c.limit = min(c.limit, limited.Limit()/4/mergeCopies)
	}
	s, kinds := t.Schema(), t.Kinds()
	w.Define(s)
	if w.fields == nil { // the first chunk may not show that the table needs these leaves
		w.tableLeaves = slices.DeleteFunc(t.appendedLeaves(), func(l shapes.Leaf) bool { return !l.IsUnits() })
	}
	w.declared = make([]sqltype.Declaration, len(c.fields))
	for col, f := range c.fields {
		var strings *column.DictBuilder
		if f.Type == column.String {
			strings = column.NewDictBuilder(kinds.At(col).DictLimit(0))
			strings.Ask(c.take)
		}
		w.declared[col], c.dicts = s.Columns[col].Declared, append(c.dicts, strings)
		c.builders = append(c.builders, kinds.At(col).NewBuilder(f.Type, strings))
	}
	return c
}

// widen makes the shapes of the nested columns fit the rows of further segments.
func (c *copier) widen(segments *Table) {
	for _, p := range segments.pieces() {
		for col, d := range c.w.declared {
			if own := p.Declaration(col); d.IsNested() && !d.Given && own.IsNested() {
				c.w.declared[col] = d.WidenedBy(own)
				c.w.declared[col].Kind = shapes.Widen(d.Type(), own.Type()).Kind
			}
		}
	}
}

// growForCompaction takes bytes of the budget, and counts them for a job. It never waits for other
// jobs, since a compaction holds locks.
func (n *Node) growForCompaction(job *schedule.Job, bytes int64) error {
	job.Use(bytes)
	err := n.memory.Grow(bytes, "the compaction of a table")
	if err != nil {
		job.Use(-bytes)
	}
	return err
}

func (c *copier) take(bytes int64) error {
	err := c.w.node.growForCompaction(c.job, bytes)
	if err == nil {
		c.held += bytes
	}
	return err
}

// close aborts the Writer unless it has committed.
func (c *copier) close() {
	_ = c.w.Abort() // else the next Open removes the files
	c.w.node.memory.Shrink(c.held)
	c.job.Use(-c.held - c.copied)
	c.held, c.copied = 0, 0
}

// add copies a range of the chunks of t.
func (c *copier) add(ctx context.Context, t *Table, chunks chunkRange) error {
	return schedule.Work(ctx, func(ctx context.Context) error { return c.copyChunks(ctx, t, chunks) })
}

// copyChunks reads a large chunk in ranges, since it may have been written with more memory.
func (c *copier) copyChunks(ctx context.Context, t *Table, chunks chunkRange) error {
	from, arrays := t.newCursor(), make([]*column.Array, len(c.fields))
	defer from.Close()
	limit := max(c.limit, minCopyRange)
	from.Limit(limit)
	for chunk := chunks.lo; chunk < chunks.hi; chunk++ {
		for lo, end := 0, t.ChunkRows(chunk); lo < end; {
			n, _ := contract.FitRows(end-lo, limit, func(n int) (size int64) {
				for col := range arrays {
					size += from.Size(chunk, col, lo, n)
				}
				return size
			})
			for col := range arrays {
				var err error
				if arrays[col], err = from.ReadRange(task.Once(ctx), chunk, col, lo, n, nil); err != nil {
					return err
				}
			}
			if err := c.copyArrays(ctx, arrays, n); err != nil {
				return err
			}
			lo += n
		}
	}
	return nil
}

// minCopyRange is the size up to which a chunk is read whole, whatever the budget.
const minCopyRange = 4 << 20

// copyArrays copies n rows.
func (c *copier) copyArrays(ctx context.Context, arrays []*column.Array, n int) error {
	for lo := 0; lo < n; {
		if err := ctx.Err(); err != nil {
			return err
		}
		hi := min(n, lo+copyRows, lo+column.ChunkRows-c.builders[0].Len())
		for _, a := range arrays {
			hi = endOfText(a, lo, hi, min(c.limit, column.ChunkText))
		}
		for col, a := range arrays {
			c.builders[col].AppendArray(a, lo, hi)
		}
		if err := c.added(ctx); err != nil {
			return err
		}
		lo = hi
	}
	return nil
}

// endOfText returns hi, or the end of the first rows from lo on whose strings exceed a limit.
func endOfText(a *column.Array, lo, hi int, limit int64) int {
	if a.Type != column.String || a.HasNumbers() || a.Layout == column.Plain && int64(a.Off[hi]-a.Off[lo]) <= limit {
		return hi
	}
	if storage.IsCoded(a.Layout) {
		if _, text := a.Dict.Text(); int64(len(text))*int64(hi-lo) <= limit {
			return hi
		}
	}
	for ; lo < hi && limit >= 0; lo++ {
		limit -= int64(len(a.Value(lo).Str))
	}
	return lo
}

// added reserves memory for the rows in the builders, and writes them if they fill a chunk.
func (c *copier) added(ctx context.Context) error {
	bytes, coded := int64(0), int64(0)
	for _, b := range c.builders {
		bytes += 8*int64(b.Len()) + int64(b.TextLen())
		coded += int64(b.CodedTextLen()) // a later string may make these plain
	}
	if bytes > c.reserved {
		if err := c.take(bytes - c.reserved); err != nil {
			return err
		}
		c.reserved = bytes
	}
	if bytes >= c.limit || coded >= 2*c.limit || slices.ContainsFunc(c.builders, (*column.Builder).Full) {
		return c.flush(ctx)
	}
	return nil
}

// flush ends the chunk, if it has rows.
func (c *copier) flush(ctx context.Context) error {
	if len(c.builders) == 0 || c.builders[0].Len() == 0 {
		return nil
	}
	arrays := make([]*column.Array, len(c.builders))
	for col, b := range c.builders {
		arrays[col] = b.Finish()
	}
	if !c.w.node.onDisk() {
		c.job.Use(c.reserved)
		c.copied += c.reserved
	}
	c.chunks++
	return c.w.WriteNested(ctx, c.chunks-1, arrays, nil, c.dicts)
}

// commit writes the remaining rows, and commits the Writer.
func (c *copier) commit(ctx context.Context) (*Table, error) {
	if err := c.flush(ctx); err != nil {
		return nil, err
	}
	dicts := make([]*column.Dict, len(c.dicts))
	for col, d := range c.dicts {
		if d != nil {
			dicts[col] = d.Dict()
		}
	}
	return c.w.Commit(ctx, c.fields, dicts)
}

// chunkRange is the chunks from lo to before hi.
type chunkRange struct{ lo, hi int }

// addChunk adds a later chunk to runs of neighbours.
func addChunk(runs []chunkRange, chunk int) []chunkRange {
	if last := len(runs) - 1; last >= 0 && runs[last].hi == chunk {
		runs[last].hi++
		return runs
	}
	return append(runs, chunkRange{chunk, chunk + 1})
}

// rewritten is a new piece that has the live rows of some chunks of a table.
type rewritten struct {
	piece        *Table // has no entry
	runs         []rewrittenRun
	oldestSchema uint64 // the table's OldestSchema when it was read; Tx.Restore raises it

	versions *versionMerge // nil unless earlier versions move to the piece, too
}

// rewrittenRun has neighbouring chunks as they were read, and those that take their place.
type rewrittenRun struct {
	from []storage.Chunk
	rows []int // the rows of each chunk in from, deleted ones included
	to   []storage.Chunk
}

// rewriteChunks copies runs of the chunks of t's state to a new piece, which may stay in memory if
// buffered is set.
func rewriteChunks(ctx context.Context, t *Table, runs []chunkRange, buffered bool) (*rewritten, error) {
	piece, ends, err := copyToPiece(ctx, t, runs, buffered)
	if err != nil {
		return nil, err
	}
	piece.stored.runEnds.Store(&ends)
	return newRewritten(t, runs, piece, ends), nil
}

// newRewritten describes a piece with runs of the chunks of t. See copyRuns for ends.
func newRewritten(t *Table, runs []chunkRange, piece *Table, ends []int) *rewritten {
	g, r := t.version, &rewritten{piece: piece, oldestSchema: t.state().OldestSchema}
	chunks, first := chunksOf(piece, g.state.Schema), 0
	for i, run := range runs {
		done := rewrittenRun{from: g.state.Chunks[run.lo:run.hi], to: chunks[first:ends[i]]}
		for _, c := range g.chunks[run.lo:run.hi] {
			done.rows = append(done.rows, g.contents[c.piece].manifest.Rows[c.index])
		}
		r.runs, first = append(r.runs, done), ends[i]
	}
	return r
}

// newCopyWriter begins a pending piece for rows of t.
func newCopyWriter(ctx context.Context, t *Table, buffered bool) (*Writer, error) {
	w := &Writer{node: t.stored.node, name: t.name, fields: t.Fields(), tableLeaves: t.appendedLeaves()}
	w.buffered, w.isCopy, w.partOf = buffered, true, t.stored.id
	w.publisher = logPublisher(func(context.Context, *Writer, *Table) error { return nil })
	return w, w.begin(ctx)
}

// rewriteAttempts limits how often a rewrite starts, each time without the nodes that have failed.
const rewriteAttempts = 3

// copyToPiece is copyRuns for a new pending piece, which gets all its replicas. If the holders
// fail, perhaps for lack of memory, this node copies the rows.
func copyToPiece(ctx context.Context, t *Table, runs []chunkRange, buffered bool) (*Table, []int, error) {
	byHolders := len(runs) == 1 && t.isWorthSharing(runs[0])
	for attempt := 1; ; attempt++ {
		w, err := newCopyWriter(ctx, t, buffered)
		if err != nil {
			return nil, nil, err
		}
		piece, ends, err := copyRuns(ctx, w, t, runs, byHolders)
		mayRecover := byHolders && err != nil || errors.Is(err, ErrUnavailable)
		if !mayRecover || attempt == rewriteAttempts || ctx.Err() != nil {
			return piece, ends, err
		}
		byHolders = false
	}
}

// copyRuns writes runs of the chunks of t to w, and commits or aborts that. ends has the number of
// chunks after each run. With byHolders there must be one run.
func copyRuns(
	ctx context.Context, w *Writer, t *Table, runs []chunkRange, byHolders bool,
) (piece *Table, ends []int, err error) {
	if byHolders {
		if piece, err = copyAtHolders(ctx, w, t, runs[0]); err != nil {
			return nil, nil, err
		}
		return piece, []int{piece.Chunks()}, nil
	}
	c := newCopier(ctx, w, t)
	defer c.close()
	for _, run := range runs {
		if err := c.add(ctx, t, run); err != nil {
			return nil, nil, err
		} else if err := c.flush(ctx); err != nil {
			return nil, nil, err
		}
		ends = append(ends, c.chunks)
	}
	piece, err = c.commit(ctx)
	return piece, ends, err
}

// Rewriter writes the rows of the chunks of t from lo to before hi to w, as they are, and commits
// w. It sorts them by the columns in key, or keeps their order if that is nil. No deleted value may
// get there.
type Rewriter func(ctx context.Context, w *Writer, t *Table, lo, hi int, key []int) (*Table, error)

// SetRewriter lets f copy many chunks for Vacuum and compaction, on the nodes that hold them, and
// sort runs. chunkRows returns the rows of a full chunk, by which runs are measured. Call it before
// Join. It is for package engine.
func (n *Node) SetRewriter(f Rewriter, chunkRows func() int) { n.rewriter, n.chunkRows = f, chunkRows }

// minSharedRows is the number of rows from which their holders rewrite them.
const minSharedRows = 2 * column.ChunkRows

// isWorthSharing reports whether the holders of a run of chunks can and should rewrite it.
func (t *Table) isWorthSharing(run chunkRange) bool {
	n, rows := t.stored.node, 0
	for chunk := run.lo; chunk < run.hi; chunk++ {
		rows += t.ChunkRows(chunk)
	}
	if rows < minSharedRows || n.rewriter == nil || !n.replicatesLog() {
		return false
	}
	return len(n.Members()) > 1
}

// copyAtHolders is copyRuns by the Rewriter. w must have the columns of t.
func copyAtHolders(ctx context.Context, w *Writer, t *Table, run chunkRange) (*Table, error) {
	defer w.Abort()
	w.kinds, w.declared = t.Kinds(), nil
	for _, c := range t.Schema().Columns {
		w.declared = append(w.declared, c.Declared)
	}
	w.tableDeclared = w.declared
	if t.isWorthSharing(run) {
		t.Share()
	}
	return w.node.rewriter(ctx, w, t, run.lo, run.hi, w.sortedBy)
}

type chunkKey struct {
	piece string
	index int
}

func chunkKeyOf(c storage.Chunk) chunkKey { return chunkKey{c.Piece.ID, c.Index} }

// apply returns a later state of the table with the new chunks in place of the old ones. Rows that
// were deleted meanwhile are deleted in them, too. After a new patch, if deleted rows may be back,
// or if sorted ones were deleted, the error is errOutdated.
func (r *rewritten) apply(ctx context.Context, state *storage.TableState) (*storage.TableState, error) {
	if state.OldestSchema != r.oldestSchema {
		return nil, errOutdated
	}
	runs, left := map[chunkKey]*rewrittenRun{}, map[chunkKey]*storage.Deletions{}
	copied := map[chunkKey]storage.Chunk{}
	for i, run := range r.runs {
		for _, c := range run.from {
			runs[chunkKeyOf(c)], copied[chunkKeyOf(c)] = &r.runs[i], c
		}
	}
	for _, c := range state.Chunks {
		if was, ok := copied[chunkKeyOf(c)]; ok && !samePatches(was, c) {
			return nil, errOutdated
		} else if ok {
			left[chunkKeyOf(c)] = c.Deleted
		}
	}
	next, last := *state, (*rewrittenRun)(nil)
	next.Chunks = make([]storage.Chunk, 0, len(state.Chunks))
	for _, c := range state.Chunks {
		run := runs[chunkKeyOf(c)]
		if run == nil {
			next.Chunks = append(next.Chunks, c)
		} else if run != last {
			deleted := run.deletedSince(left)
			if deleted != nil && r.isSorted() {
				return nil, errOutdated
			}
			chunks, err := chunksWithout(ctx, r.piece, run.to, deleted)
			if err != nil {
				return nil, err
			}
			next.Chunks, last = append(next.Chunks, chunks...), run
		}
	}
	return &next, nil
}

// deletedSince returns the numbers of the copied rows that are deleted by now. left has the
// deletions of those old chunks that still have rows.
func (r *rewrittenRun) deletedSince(left map[chunkKey]*storage.Deletions) (rows []int) {
	next := 0
	for i, c := range r.from {
		now, live := left[chunkKeyOf(c)]
		if live && now == c.Deleted {
			next += r.rows[i] - now.Len()
			continue
		}
		for row := range r.rows[i] {
			if c.Deleted.Has(row) {
				continue
			}
			if !live || now.Has(row) {
				rows = append(rows, next)
			}
			next++
		}
	}
	return rows
}
