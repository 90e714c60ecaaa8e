package load

import (
	"cmp"
	"context"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/system/schedule"
	"github.com/eau2db/eau2/internal/system/task"
)

// Query runs an optimized plan, and adds its rows in their order. The caller's goroutine only
// assigns batches to chunks, and others read them.
func (t *Writer) Query(ctx context.Context, n plan.Node, o exec.Options) error {
	return t.QueryWith(ctx, n, o, func(*vector.Batch) error { return nil })
}

// QueryWith is Query, and first shows each batch to see. The plan may have further columns for it.
func (t *Writer) QueryWith(ctx context.Context, n plan.Node, o exec.Options, see func(*vector.Batch) error) error {
	o.HoldArrays, o.ReaderKeepsLittle = true, t.loader.Dir != ""
	q := &queryWriter{t: t}
	err := exec.InOrder(ctx, n, o, func(b *vector.Batch) error {
		if err := see(b); err != nil {
			return err
		}
		return q.add(ctx, b)
	})
	switch {
	case err != nil || q.open == nil:
	case t.chunk == 0 && q.open.rows <= smallRows: // the rows may join a group commit
		err = q.copyNow(ctx)
	default:
		err = q.send(ctx)
	}
	if err != nil {
		t.background.stop()
		return err
	}
	return t.background.wait(ctx)
}

// queryWriter cuts the batches of a query into chunks.
type queryWriter struct {
	t    *Writer
	open *queuedChunk // nil if no batch waits
	last *queuedChunk // the latest that was sent; nil if the builders are not in use
}

// queuedChunk is a chunk whose rows are still in batches. The builders may have its first rows.
type queuedChunk struct {
	parts []batchPart
	rows  int
	text  []int64 // an upper bound of each column's length
	total int64   // the text of all columns: see Writer.maxText
	bytes int64   // the memory reserved for the chunk

	// turns has a channel for each column, which is closed when the next chunk may use its builder.
	turns []chan struct{}
}

// batchPart is the rows lo to hi of a batch.
type batchPart struct {
	*vector.Batch
	lo, hi int
}

// add queues the rows of b. It copies them at once if their text may end the chunk, or if memory
// is short.
func (q *queryWriter) add(ctx context.Context, b *vector.Batch) error {
	t := q.t
	if c := q.open; c != nil && c.rows >= t.ChunkRows()/2 && c.isCopyBefore(b) {
		if err := q.send(ctx); err != nil {
			return err
		}
	}
	text, bytes := b.TextBounds()[:len(t.fields)], b.Bytes()
	total := textOf(b, text)
	for lo := 0; lo < b.Len(); {
		c := q.chunk()
		hi := min(b.Len(), lo+t.ChunkRows()-c.rows)
		share := bytes * int64(hi-lo) / int64(b.Len())
		c.total += total
		fits := c.addText(text, cmp.Or(t.chunkText, column.ChunkText)) && c.total < t.maxText()
		if !fits || !t.background.reserve(ctx, share) {
			c.parts = append(c.parts, batchPart{b, lo, b.Len()})
			return q.copyNow(ctx)
		}
		c.parts, c.rows, c.bytes = append(c.parts, batchPart{b, lo, hi}), c.rows+hi-lo, c.bytes+share
		lo = hi
		if c.rows == t.ChunkRows() {
			if err := q.send(ctx); err != nil {
				return err
			}
		}
	}
	return nil
}

// chunk returns the open chunk.
func (q *queryWriter) chunk() *queuedChunk {
	if q.open != nil {
		return q.open
	}
	q.open = &queuedChunk{text: make([]int64, len(q.t.fields))}
	if q.last == nil {
		for col, b := range q.t.builders {
			q.open.rows, q.open.text[col] = b.Len(), int64(b.TextLen())+b.nested.weight
		}
		_, q.open.total = q.t.size()
	}
	return q.open
}

// isCopyBefore reports whether c has the rows of one stored chunk, and next begins another. If c
// ends there, its strings need not be compressed again.
func (c *queuedChunk) isCopyBefore(next *vector.Batch) bool {
	if next.Place.Row != 0 || next.Place.Table == "" || len(c.parts) < 2 {
		return false
	}
	at := vector.Place{Table: next.Place.Table, Chunk: next.Place.Chunk - 1}
	for _, p := range c.parts {
		if p.Place != at {
			return false
		}
		at.Row += p.Len()
	}
	return at.Row == c.rows
}

// addText counts more text, and reports whether each column has less than limit.
func (c *queuedChunk) addText(more []int64, limit int) bool {
	fits := true
	for col, n := range more {
		c.text[col] += n
		fits = fits && c.text[col] < int64(limit)
	}
	return fits
}

// copyNow passes the rows of the open chunk to Writer.Batch.
func (q *queryWriter) copyNow(ctx context.Context) error {
	if q.last != nil {
		for _, turn := range q.last.turns {
			if err := q.t.background.await(ctx, turn); err != nil {
				return err
			}
		}
	}
	c := q.open
	q.open, q.last = nil, nil
	q.t.background.release(c.bytes)
	for i, p := range c.parts {
		if p.hi-p.lo < p.Len() {
			p.Batch = p.Part(p.lo, p.hi)
		}
		if err := q.t.Batch(ctx, p.Batch); err != nil {
			return err
		}
		c.parts[i] = batchPart{}
	}
	return nil
}

// send builds and stores the open chunk in the background, with a goroutine for each column.
func (q *queryWriter) send(ctx context.Context) error {
	t, c, before, seq := q.t, q.open, q.last, q.t.chunk
	q.open, q.last = nil, c
	t.chunk, t.written = t.chunk+1, t.written+int64(c.rows)
	for range t.fields {
		c.turns = append(c.turns, make(chan struct{}))
	}
	return t.background.start(ctx, c.bytes, func(ctx context.Context) error {
		arrays := make([]*column.Array, len(t.fields))
		g, gctx := task.WithContext(ctx)
		for col := range arrays {
			g.Go(func() (err error) {
				arrays[col], err = t.build(gctx, c, before, col)
				return err
			})
		}
		if err := g.Wait(); err != nil {
			return err
		}
		c.parts = nil
		return t.store(ctx, seq, arrays)
	})
}

// build returns a column of c. The chunks take turns with its builder, so that they get the same
// codes and layouts with any number of threads, and each string is looked up once. before is the
// previous chunk, or nil.
func (t *Writer) build(ctx context.Context, c, before *queuedChunk, col int) (a *column.Array, err error) {
	if before != nil {
		if err := receive(ctx, before.turns[col]); err != nil {
			return nil, err
		}
	}
	to := t.builders[col]
	alone := to.standsAlone && to.Len() == 0
	if alone {
		to = t.newColumn(col)
		close(c.turns[col])
	}
	err = t.background.team.Do(func(w *schedule.Worker) error {
		to.Reserve(c.rows)
		if first := c.parts[0]; c.text[col] > 0 && !first.IsNested(col) && !first.SharesStrings(col) {
			to.ReserveText(c.rows-to.Len(), int(c.text[col])-to.TextLen())
		}
		var rows vector.Batch
		for _, p := range c.parts {
			w.Yield()
			if err := context.Cause(ctx); err != nil {
				return err
			}
			rows.SetColumn(p.Batch, col, p.lo, p.hi)
			to.put(&rows, 0, 0, rows.Len(), t.takesChildren(&rows, 0, col, &to.nested))
		}
		a = to.finish()
		return nil
	})
	if err == nil && !alone {
		close(c.turns[col])
	}
	return a, err
}
