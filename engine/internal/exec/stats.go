package exec

import (
	"cmp"
	"context"
	"math"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
)

// Stats has the statistics of each operator, for EXPLAIN ANALYZE. The zero value is ready for one
// query.
type Stats struct {
	mu    sync.Mutex
	nodes map[plan.Node]*NodeStats
}

// NodeStats has the statistics of one operator.
type NodeStats struct {
	Rows    atomic.Int64 // rows of the result
	Busy    atomic.Int64 // nanoseconds of its own work, summed over the workers
	Memory  atomic.Int64 // peak bytes of materialized rows
	Spilled atomic.Int64 // bytes that it spilled
	Passes  atomic.Int64 // how often it ran for a part of its rows, because all did not fit in memory
	// RuntimeFilters are the runtime filters that joins pushed down to a scan. They do not change
	// after the query.
	RuntimeFilters []plan.Expr

	owner plan.Node // the operator that has made this one to spill, or nil
}

// Node returns the statistics of n. They are zero if n did not run.
func (s *Stats) Node(n plan.Node) *NodeStats {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.nodes == nil {
		s.nodes = map[plan.Node]*NodeStats{}
	}
	if s.nodes[n] == nil {
		s.nodes[n] = &NodeStats{}
	}
	return s.nodes[n]
}

// alias attributes the statistics of part to n.
func (s *Stats) alias(part, n plan.Node) {
	if s != nil {
		figures := s.Node(n)
		s.mu.Lock()
		defer s.mu.Unlock()
		s.nodes[part] = figures
	}
}

// adopt attributes what the operators in sub spill to n, which has made them.
func (s *Stats) adopt(sub, n plan.Node) {
	if s == nil || slices.Contains(n.Inputs(), sub) {
		return
	}
	if f := s.Node(sub); f != s.Node(n) {
		f.owner = n
	}
	for _, in := range sub.Inputs() {
		s.adopt(in, n)
	}
}

// spilled counts bytes that n has spilled.
func (s *Stats) spilled(n plan.Node, bytes int64) {
	for ; s != nil && n != nil; n = s.Node(n).owner {
		s.Node(n).Spilled.Add(bytes)
	}
}

// passed counts a pass of n.
func (s *Stats) passed(n plan.Node) {
	if s != nil {
		s.Node(n).Passes.Add(1)
	}
}

// forget clears what n and its inputs have returned, before they are retried.
func (s *Stats) forget(n plan.Node) {
	if s == nil {
		return
	}
	s.Node(n).Rows.Store(0)
	for _, in := range n.Inputs() {
		s.forget(in)
	}
}

// memory returns the budget for the rows that n materializes. With statistics, it records their
// peak.
func (q *query) memory(n plan.Node) *Memory {
	if q.opt.Stats == nil {
		return q.opt.Memory
	}
	return cmp.Or(q.opt.Memory, &Memory{limit: math.MaxInt64}).Measured(&q.opt.Stats.Node(n).Memory)
}

// observe returns s, the sink of the operator to, with statistics. It counts the rows that the
// operator from passes to s, and adds the time of s to the second operator instead of the first. to
// is nil for the reader of the query.
func (q *query) observe(from, to plan.Node, s sink) sink {
	if q.opt.Stats == nil {
		return s
	}
	o := &observedSink{sink: s, from: q.opt.Stats.Node(from)}
	if to != nil {
		o.to = q.opt.Stats.Node(to)
	} else {
		o.to = &NodeStats{}
	}
	return o
}

type observedSink struct {
	sink
	from, to *NodeStats
}

func (o *observedSink) worker(w int) (sinkWorker, error) {
	sw, err := o.sink.worker(w)
	return &observedWorker{sinkWorker: sw, o: o}, err
}

func (o *observedSink) finish(ctx context.Context) error {
	if _, ok := o.sink.(breaker); !ok {
		return o.sink.finish(ctx)
	}
	start := time.Now()
	err := o.sink.finish(ctx)
	o.to.Busy.Add(int64(time.Since(start)))
	return err
}

type observedWorker struct {
	sinkWorker // downstream
	o          *observedSink
}

func (w *observedWorker) push(b *vector.Batch) error {
	w.o.from.Rows.Add(int64(b.Len()))
	start := time.Now()
	err := w.sinkWorker.push(b)
	d := int64(time.Since(start))
	w.o.from.Busy.Add(-d)
	w.o.to.Busy.Add(d)
	return err
}

// observeSource returns src with statistics: the time for reading src is added to n.
func (q *query) observeSource(n plan.Node, src source) source {
	if q.opt.Stats == nil {
		return src
	}
	return &observedSource{source: src, n: q.opt.Stats.Node(n)}
}

type observedSource struct {
	source
	n *NodeStats
}

func (o *observedSource) numbered() bool {
	own, ok := o.source.(numbered)
	return ok && own.numbered()
}

func (o *observedSource) read(ctx context.Context, w, m int, push func(*vector.Batch) error) error {
	start := time.Now()
	err := o.source.read(ctx, w, m, push)
	o.n.Busy.Add(int64(time.Since(start)))
	return err
}
