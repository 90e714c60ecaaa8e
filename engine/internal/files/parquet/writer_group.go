package parquet

import (
	"sync/atomic"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
)

// piece is the rows lo to hi of a batch.
type piece struct {
	*vector.Batch
	lo, hi int
}

// stripe is enough rows to be worth waking the goroutine of each column.
type stripe struct {
	pieces  []piece
	bytes   int
	readers atomic.Int64 // the columns that have not encoded it yet
}

// stripeBytes is the size at which a stripe is complete.
const stripeBytes = 2 << 20

// pendingGroup is a row group that is not written yet.
type pendingGroup struct {
	w           *Writer
	rows, bytes int
	stripe      *stripe        // collects rows
	queues      []chan *stripe // one for each column
	encoders    []*encoder     // one for each leaf
	encoded     chan struct{}  // gets an element for each column
	written     chan struct{}  // is closed
}

// beginGroup returns a row group whose columns wait for rows. Its capacity is an estimate.
func (w *Writer) beginGroup(rows int) *pendingGroup {
	g := &pendingGroup{w: w, stripe: new(stripe), encoders: make([]*encoder, len(w.leaves))}
	g.encoded, g.written = make(chan struct{}, len(w.columns)), make(chan struct{})
	for i := range w.leaves {
		g.encoders[i] = newEncoder(&w.leaves[i], w.codec)
		g.encoders[i].expected, g.encoders[i].zstdLevel = min(rows, column.ChunkRows), w.options.Level
		g.encoders[i].dictBytes = w.limits.dict
	}
	for col, c := range w.columns {
		convert := func(b *vector.Batch) Typed { return Plain(b.Col(0)) }
		if c.NewConverter != nil {
			convert = c.NewConverter()
		}
		queue := make(chan *stripe, groupBytes/stripeBytes+1) // large enough that a send never blocks
		g.queues = append(g.queues, queue)
		w.tasks.Go(func() error {
			g.encode(col, queue, convert)
			return nil
		})
	}
	return g
}

// add adds rows whose values take some bytes.
func (g *pendingGroup) add(p piece, bytes int) {
	const vectorBytes = 256 // count if batches have few rows
	bytes += vectorBytes * p.Width()
	g.rows, g.bytes = g.rows+p.hi-p.lo, g.bytes+bytes
	g.stripe.pieces, g.stripe.bytes = append(g.stripe.pieces, p), g.stripe.bytes+bytes
	if g.stripe.bytes >= stripeBytes {
		g.send()
	}
}

// send passes the current stripe to all columns, when there is room for it.
func (g *pendingGroup) send() {
	s := g.stripe
	g.stripe, s.bytes = new(stripe), min(s.bytes, g.w.limits.waiting*g.w.threads)
	if g.w.room.Acquire(g.w.ctx, int64(s.bytes)) != nil {
		return // the Writer has failed
	}
	s.readers.Store(int64(len(g.queues)))
	for _, queue := range g.queues {
		queue <- s
	}
}

// end has g written when it is encoded, and when previous, which may be nil, is closed.
func (g *pendingGroup) end(previous <-chan struct{}) {
	g.send()
	for _, queue := range g.queues {
		close(queue)
	}
	g.w.tasks.Go(func() error {
		for range g.queues {
			if !g.w.await(g.encoded) {
				return nil
			}
		}
		if previous != nil && !g.w.await(previous) {
			return nil
		}
		return g.write()
	})
}

// encode encodes a column of all stripes.
func (g *pendingGroup) encode(col int, queue <-chan *stripe, convert func(*vector.Batch) Typed) {
	w, c := g.w, &g.w.columns[col]
	leaves := g.encoders[w.firstLeaf[col]:w.firstLeaf[col+1]]
	for i, isJSON := range c.JSON {
		leaves[i].isJSON = isJSON
	}
	var rows vector.Batch
	for {
		var s *stripe
		select {
		case s = <-queue:
		case <-w.ctx.Done():
			return
		}
		w.team.Run(func() {
			space := workspaces.Get()
			for _, e := range leaves {
				e.workspace = space
				if s == nil {
					e.finish()
				}
			}
			for i := 0; s != nil && i < len(s.pieces); i++ {
				p := s.pieces[i]
				rows.SetColumn(p.Batch, col, p.lo, p.hi)
				shred(leaves, c.Type, convert(&rows), true, entries{})
			}
			workspaces.Put(space)
		})
		if s == nil {
			g.encoded <- struct{}{}
			return
		}
		if s.readers.Add(-1) == 0 {
			w.room.Release(int64(s.bytes))
		}
	}
}

// write writes the pages, and notes them for the footer.
func (g *pendingGroup) write() error {
	w, written := g.w, rowGroup{rows: int64(g.rows)}
	for i, e := range g.encoders {
		c, at := e.chunk, max(w.at, int64(len(magic)))
		c.data += at
		if c.dict >= 0 {
			c.dict += at
		}
		if err := w.write(e.pages); err != nil {
			return err
		}
		written.columns, w.json[i] = append(written.columns, c), w.json[i] && e.isJSON
		e.release()
	}
	w.groups, w.rows, g.encoders = append(w.groups, written), w.rows+written.rows, nil
	close(g.written)
	return nil
}
