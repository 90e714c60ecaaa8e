package exec

import (
	"cmp"
	"context"
	"io"
	"sync"
	"sync/atomic"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/system/task"
)

// Stream is the result of a running plan, in batches in the order of the rows. It must be
// closed, and only one goroutine may use it.
type Stream struct {
	fields []column.Field
	cancel context.CancelCauseFunc
	ch     chan waiting
	most   int64         // number of bytes that may wait in ch
	bytes  atomic.Int64  // those that do
	read   chan struct{} // has an element after the reader has taken a batch
	memory *Memory
	err    error // set before ch is closed

	running sync.WaitGroup // the goroutine that writes to ch
}

// waiting is a batch that is buffered for the reader of a Stream.
type waiting struct {
	*vector.Batch
	bytes int64 // what it counts in Stream.bytes
	taken int64 // bytes reserved from the memory budget
}

// These limits are for the batches that are buffered in a Stream.
const (
	waitingBytes = 64 << 20
	freeBytes    = 64 << 10 // a single batch up to this size may wait even if the budget is exhausted
)

// Start runs n. The rows wait in the Stream until they are read. The query pauses when it is far
// ahead of the reader. It ends when ctx ends or the Stream is closed.
func Start(ctx context.Context, n plan.Node, o Options) *Stream {
	ctx, cancel := context.WithCancelCause(ctx)
	s := &Stream{fields: n.Fields(), cancel: cancel, ch: make(chan waiting, 16), memory: o.Memory.For(ctx)}
	s.most = o.Memory.readAhead(waitingBytes)
	s.read = make(chan struct{}, 1)
	end := &chanSink{Stream: s}
	attempt := func(q *query) error {
		end.q, q.awaitReader = q, end.awaitReader
		return task.Run(func() error {
			return q.start(end.restarts.n, func(n plan.Node) sink {
				q.result = n
				rows := newOrdered(q, -1, 0, q.observe(n, nil, end))
				if o.HoldArrays {
					rows.detach = (*vector.Batch).Hold
				}
				return &nestedResult{rows, make([]atomic.Bool, len(s.fields))}
			})
		})
	}
	task.Go(&s.running, func() error {
		defer end.overflow.close()
		err := end.restarts.run(ctx, n, o, attempt)
		return cmp.Or(err, end.sendOverflow(ctx, true))
	}, func(err error) {
		s.err = err
		cancel(nil)
		if o.Done != nil {
			o.Done()
		}
		close(s.ch) // last, so that the query has ended when its reader sees the end
	})
	return s
}

// InOrder runs n and passes its rows to push, in their order. push may keep the batches.
func InOrder(ctx context.Context, n plan.Node, o Options, push func(*vector.Batch) error) error {
	s := Start(ctx, n, o)
	defer s.Close()
	for {
		b, err := s.Next()
		if err == io.EOF { // a wrapped one is an error of the user's program
			return nil
		}
		if err == nil {
			err = push(b)
		}
		if err != nil {
			return err
		}
	}
}

// Fields returns the names and types of the columns.
func (s *Stream) Fields() []column.Field { return s.fields }

// Next returns the next batch, or io.EOF after the last. The caller may keep the batch.
func (s *Stream) Next() (*vector.Batch, error) {
	if w, ok := <-s.ch; ok {
		s.release(w)
		return w.Batch, nil
	}
	if s.err != nil {
		return nil, s.err
	}
	return nil, io.EOF
}

// Close ends the query if it still runs, and waits for its goroutines.
func (s *Stream) Close() error {
	s.cancel(context.Canceled)
	for w := range s.ch {
		s.release(w)
	}
	return nil
}

// release releases the memory of a batch that no longer waits.
func (s *Stream) release(w waiting) {
	s.bytes.Add(-w.bytes)
	s.memory.addBuffered(-w.taken)
	s.memory.Shrink(w.taken)
	select {
	case s.read <- struct{}{}:
	default:
	}
}

// chanSink is the end of the last pipeline. It follows an ordered sink, so only one goroutine
// pushes, and the batches may be kept.
type chanSink struct {
	q *query
	*Stream
	overflow overflow
	restarts restarts
}

func (c *chanSink) worker(int) (sinkWorker, error) { return c, nil }
func (c *chanSink) finish(context.Context) error   { return nil }
func (c *chanSink) morselDone(uint64) error        { return nil }

func (c *chanSink) push(b *vector.Batch) error {
	if err := c.q.checks.runEarly(); err != nil {
		return err
	}
	c.q.withGlobalSeq(b)
	if !c.overflow.hasRows() {
		if err := c.send(c.q.ctx, b, true); err != errWanted {
			return err
		}
	}
	return c.pushOverflow(b)
}

// send hands b to the reader. If mayOverflow is set, it may return errWanted instead of waiting.
func (c *chanSink) send(ctx context.Context, b *vector.Batch, mayOverflow bool) error {
	n := b.Bytes()
	w := waiting{b, min(n, c.most), n}
	refused := !c.memory.mayReadAhead() || c.memory.TryGrow(n, "the result") != nil
	if refused {
		w.bytes, w.taken = c.most, 0 // wait until no other batch waits
	}
	if err := c.awaitRoom(ctx, w.bytes, mayOverflow); err != nil {
		c.memory.Shrink(w.taken)
		return err
	}
	if refused && n > freeBytes {
		if err := c.memory.Grow(n, "the result"); err != nil {
			if b.Len() == 1 {
				return err
			}
			// The operator that made the rows may still count them, as a sort does.
			if err := c.send(ctx, b.Part(0, b.Len()/2).Detach(), false); err != nil {
				return err
			}
			return c.send(ctx, b.Part(b.Len()/2, b.Len()).Detach(), false)
		}
		w.taken = n
	}
	if err := c.restarts.noteRows(); err != nil {
		c.memory.Shrink(w.taken)
		return err
	}
	c.bytes.Add(w.bytes)
	c.memory.addBuffered(w.taken)
	c.ch <- w
	return nil
}

// awaitRoom waits until ch can take a batch of some bytes.
func (c *chanSink) awaitRoom(ctx context.Context, bytes int64, mayOverflow bool) error {
	for ctx.Err() == nil && (len(c.ch) == cap(c.ch) || c.bytes.Load()+bytes > c.most) {
		var wanted <-chan struct{}
		if mayOverflow && c.canOverflow() {
			wanted = c.q.job.Wanted()
		}
		c.q.job.Pause()
		select {
		case <-c.read:
		case <-ctx.Done():
		case <-wanted:
			return errWanted
		}
	}
	return context.Cause(ctx)
}
