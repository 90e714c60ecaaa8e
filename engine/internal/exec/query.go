package exec

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"runtime"
	"sync"
	"sync/atomic"

	"golang.org/x/sync/semaphore"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/group"
	"github.com/eau2db/eau2/engine/internal/exec/join"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/task"
)

// query is a running plan.
type query struct {
	ctx        context.Context
	cancel     context.CancelCauseFunc
	opt        Options
	threads    int
	rows       int            // rows of a batch; fewer than vector.Size for a large plan
	background sync.WaitGroup // goroutines besides the pipelines; they end with ctx

	place func(m uint64) uint64          // number of a morsel in a run over all chunks; nil if this is one
	also  map[*plan.Scan][]runtimeFilter // runtime filters, from joins that are built
	best  *best                          // the ORDER BY with a limit for which the next scan reads

	// While a recursion runs: its last round, and the joins whose build sides are the same in all.
	rounds map[*plan.Working]*round
	builds map[*plan.Join]*join.Join
}

// newQuery returns a query. The caller must end it.
func newQuery(ctx context.Context, cancel context.CancelCauseFunc, o Options) *query {
	q := &query{ctx: ctx, cancel: cancel, opt: o, threads: o.ThreadCount()}
	if q.opt.Memory = o.Memory.own(); q.opt.Memory != nil {
		q.opt.Memory.query = true
	}
	return q
}

// start runs n into s. Its batches are as long as the memory for the vectors of the workers allows.
func (q *query) start(n plan.Node, s sink) error {
	const rowBytes = 16 // memory for a value of a vector
	bytes := int64(plan.Size(n)*q.threads) * rowBytes
	for q.rows = cmp.Or(q.opt.Trial.BatchRows, vector.Size); ; q.rows /= 2 {
		share := bytes * int64(q.rows)
		if m := q.opt.Memory; m != nil && share > m.limit/4 && q.rows > 1 {
			continue // the operators need memory, too
		}
		err := q.opt.Memory.Grow(share, "the columns of a query")
		if err == nil {
			return q.feed(n, s)
		}
		if q.rows == 1 {
			return err
		}
	}
}

// end waits for all that still runs in the background, and gives back the memory of the query.
func (q *query) end() {
	q.cancel(nil)
	q.background.Wait()
	q.opt.Memory.close()
}

// Stream is the result of a running plan, in batches in the order of the rows. It must be
// closed, and only one goroutine may use it.
type Stream struct {
	fields []column.Field
	cancel context.CancelCauseFunc
	ch     chan waiting
	most   int64               // number of bytes that may wait in ch
	bytes  *semaphore.Weighted // counts the bytes that wait in ch
	memory *Memory
	begun  bool  // a batch has been written to ch
	err    error // set before ch is closed

	running sync.WaitGroup // the goroutine that writes to ch
}

// waiting is a batch that waits for the reader of a Stream.
type waiting struct {
	*vector.Batch
	bytes int64 // in Stream.bytes
	taken int64 // from the memory budget
}

// These limits are for the batches that wait in a Stream.
const (
	waitingBytes = 64 << 20
	freeBytes    = 64 << 10 // a single batch up to this size may wait even if the budget is used up
)

// Start runs n. The rows wait in the Stream until they are read. The query pauses when it is far
// ahead of the reader. It ends when ctx ends or the Stream is closed.
//
// If a mapped file cannot be read any more, and the reader has got no rows yet, Start runs n once
// more. Its tables then find the values elsewhere, or say what is damaged.
func Start(ctx context.Context, n plan.Node, o Options) *Stream {
	ctx, cancel := context.WithCancelCause(ctx)
	s := &Stream{fields: n.Fields(), cancel: cancel, ch: make(chan waiting, 16), memory: o.Memory}
	s.most = o.Memory.ahead(waitingBytes)
	s.bytes = semaphore.NewWeighted(s.most)
	run := func() error {
		ctx, cancel := context.WithCancelCause(ctx)
		q := newQuery(ctx, cancel, o)
		defer q.end()
		return task.Run(func() error {
			return q.start(n, newOrdered(q, -1, 0, q.observe(n, nil, &chanSink{q, s})))
		})
	}
	task.Go(&s.running, func() error {
		err := run()
		if task.IsFault(err) && !s.begun {
			err = run()
		}
		return err
	}, func(err error) {
		if s.err = err; errors.Is(err, context.Canceled) && ctx.Err() != nil {
			s.err = context.Cause(ctx)
		}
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

// release gives back the memory of a batch that no longer waits.
func (s *Stream) release(w waiting) {
	s.bytes.Release(w.bytes)
	s.memory.Shrink(w.taken)
}

// chanSink is the end of the last pipeline. It is below an ordered sink, so only one goroutine
// pushes, and the batches may be kept.
type chanSink struct {
	q *query
	*Stream
}

func (c *chanSink) worker(int) (sinkWorker, error) { return c, nil }
func (c *chanSink) finish(context.Context) error   { return nil }
func (c *chanSink) morselDone(uint64) error        { return nil }

func (c *chanSink) push(b *vector.Batch) error {
	n := b.Bytes()
	w := waiting{c.q.placed(b), min(n, c.most), n}
	refused := c.memory.Grow(n, "the result")
	if refused != nil {
		w.bytes, w.taken = c.most, 0 // wait until no other batch waits
	}
	if c.bytes.Acquire(c.q.ctx, w.bytes) != nil {
		c.memory.Shrink(w.taken)
		return context.Cause(c.q.ctx)
	}
	if refused != nil && n > freeBytes {
		if err := c.memory.Grow(n, "the result"); err != nil {
			c.bytes.Release(w.bytes)
			return err
		}
		w.taken = n
	}
	select {
	case c.ch <- w:
		c.begun = true
		return nil
	case <-c.q.ctx.Done():
		c.release(w)
		return context.Cause(c.q.ctx)
	}
}

// feed runs n, pushes its rows into s, and finishes s.
func (q *query) feed(n plan.Node, s sink) error {
	switch n := n.(type) {
	case *plan.Scan:
		src := newScan(q.narrowed(n).WithRuntimeFilter(), q.threads, q.opt.Rows)
		src.step, src.memory = q.rows, q.opt.Memory
		if q.opt.Chunks != nil {
			src.keep(q.opt.Chunks)
			q.place = func(m uint64) uint64 { return src.places[m] }
		}
		if q.best != nil && q.best.scan == n {
			src.best = q.best
			q.best.order(src.parts)
		}
		return q.run(n, src, s)
	case *plan.Values:
		return q.run(n, &values{fields: n.Schema, rows: n.Rows}, s)
	case *plan.Filter:
		return q.feed(n.Input, q.observe(n.Input, n, &filterSink{n.Cond, q.opt.Memory, s}))
	case *plan.Project:
		return q.feed(n.Input, q.observe(n.Input, n, &projectSink{n.Exprs, q.opt.Memory, s}))
	case *plan.FlatMap:
		return q.feed(n.Input, q.observe(n.Input, n, &flatSink{node: n, down: s}))
	case *plan.Limit:
		return q.feed(n.Input, q.observe(n.Input, n, newOrdered(q, n.Limit, n.Offset, s)))
	case *plan.Sort:
		b := newSort(n, q.threads, q.memory(n))
		q.best = newBest(b, n.Input)
		return q.broken(n, n.Input, b, s)
	case *plan.Aggregate:
		b, err := newAggregate(n, q.threads, q.memory(n))
		if err != nil {
			return err
		}
		return q.broken(n, n.Input, b, s)
	case *plan.Window:
		return q.window(n, s)
	case *plan.Recursion:
		return q.recursion(n, s)
	case *plan.Working:
		return q.run(n, q.rounds[n], s)
	case *plan.Union:
		return q.union(n, s)
	case *plan.Join:
		return q.join(n, s)
	case *plan.Remote:
		if q.opt.Remote == nil {
			return q.feed(n.Fragment, q.observe(n.Fragment, n, s))
		}
		r, err := newRemoteSource(q, n)
		if err != nil {
			return err
		}
		return q.run(n, r, s)
	case *plan.Sent:
		if n.Input != nil {
			return q.feed(n.Input, q.observe(n.Input, n, s))
		}
		return q.run(n, sent{n}, s)
	case *plan.Shuffle:
		rows := q.opt.Shuffled[n]
		if rows == nil {
			return q.feed(n.Input, q.observe(n.Input, n, s))
		}
		return q.run(n, shuffled{q.threads, rows}, s)
	case *plan.Partial:
		return q.partial(n, s)
	case *plan.Merge:
		a, err := group.New(n.Aggregate, q.threads, q.memory(n))
		if err != nil {
			return err
		}
		return q.broken(n, n.Input, merge{aggregate{a}}, s)
	case *plan.Top:
		return q.top(n, s)
	}
	return fmt.Errorf("exec: no operator for %T", n)
}

// broken runs input into b, the breaker of node n, and then the result of b into s.
func (q *query) broken(n, input plan.Node, b breaker, s sink) error {
	defer b.release()
	if err := q.feed(input, q.observe(input, n, b)); err != nil {
		return err
	}
	return q.run(n, b, s)
}

// run moves the rows of src, the source of n, into s.
func (q *query) run(n plan.Node, src source, s sink) error {
	return q.pipeline(q.observeSource(n, src), s)
}

// union runs the inputs one after the other. The morsels of each input are numbered after those of
// the inputs before.
func (q *query) union(n *plan.Union, s sink) error {
	u := &seqSink{down: s, workers: make([]sinkWorker, q.threads)}
	for _, in := range n.Ins {
		c := &countSink{sink: q.observe(in, n, u)}
		if err := q.feed(in, c); err != nil {
			return err
		}
		if c.stopped.Load() {
			break
		}
		u.base += c.morsels.Load()
	}
	return s.finish(q.ctx)
}

// Each runs n and calls f for its batches, in no particular order, from several workers at the same
// time. The query owns the batches, and they are valid until f returns. w is the number of the
// worker, from 0 up.
func Each(ctx context.Context, n plan.Node, o Options, f func(w int, b *vector.Batch) error) error {
	ctx, cancel := context.WithCancelCause(ctx)
	q := newQuery(ctx, cancel, o)
	defer q.end()
	return q.start(n, q.observe(n, nil, eachSink(f)))
}

// eachSink calls a function for every batch.
type eachSink func(w int, b *vector.Batch) error

func (f eachSink) worker(w int) (sinkWorker, error) { return eachWorker{f, w}, nil }
func (f eachSink) finish(context.Context) error     { return nil }

type eachWorker struct {
	f eachSink
	w int
}

func (e eachWorker) push(b *vector.Batch) error { return e.f(e.w, b) }
func (e eachWorker) morselDone(uint64) error    { return nil }

var (
	// errStop ends a pipeline whose sink needs no more rows.
	errStop = errors.New("exec: no more rows wanted")
	// errEnough ends a morsel whose further rows the sink does not need.
	errEnough = errors.New("exec: enough rows of a morsel")
)

// Options are the options of a query.
type Options struct {
	Threads int           // 0 means one for each core
	Memory  *Memory       // nil means no limit
	Stats   *Stats        // filled for EXPLAIN ANALYZE; may be nil
	Rows    *atomic.Int64 // counts the scanned rows, for progress; may be nil
	Remote  Distributor   // runs the Remotes of the plan; nil runs them here

	// Shuffled has the rows of the Shuffles of the plan. One that is not in it runs here,
	// completely.
	Shuffled map[*plan.Shuffle]Shuffled

	// Chunks are the chunks that the only Scan of the plan should read, from those that it lists;
	// nil means all. Each batch of the result has the Seq that its morsel has in a run over all
	// chunks.
	Chunks []int
	Done   func() // called when the query and its goroutines have ended; may be nil

	Trial Trial
}

// Trial has settings that change how a query runs, but not its result. Only tests change them.
type Trial struct {
	BatchRows int     // the most rows of a batch; 0 means vector.Size
	Useful    float64 // the part of a column's values up to which joins give a condition to scans; 0 means usefulFilter
}

// ThreadCount returns the number of workers of the query.
func (o Options) ThreadCount() int {
	if o.Threads > 0 {
		return o.Threads
	}
	return runtime.GOMAXPROCS(0)
}
