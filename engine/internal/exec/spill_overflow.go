package exec

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/eau2db/eau2/engine/internal/exec/group"
	"github.com/eau2db/eau2/engine/internal/exec/join"
	"github.com/eau2db/eau2/engine/internal/exec/spool"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
)

// An aggregate or a join that runs out of memory goes on with its input, and writes to disk what
// it has no room for.

// mayKeepMost reports whether an operator that spills may have most of the budget while its rows go
// to s. Otherwise s may need the memory, and cannot spill.
func (q *query) mayKeepMost(s sink) bool {
	switch k := consumerOf(s).(type) {
	case *ordered:
		return q.mayKeepMost(k.down)
	case groupBy:
		return k.memory.canSpill() || k.IsSmall()
	case *sorter:
		return k.mem.canSpill() || k.keep >= 0 && k.keep <= vector.Size
	case buildSink:
		return k.memory.canSpill()
	case windowed:
		return k.memory.canSpill()
	case spillSink, *routeSink:
		return true
	case *chanSink, eachSink, anyOrder:
		return q.opt.ReaderKeepsLittle && q.loop == nil
	}
	return false
}

// divertedRows are the rows of an input that an operator could not take. They are partitioned by
// its keys. The spool is made for the first of them, by whichever worker comes first.
type divertedRows struct {
	q      *query
	node   plan.Node
	input  int     // the index among the inputs of node
	memory *Memory // that of the operator

	buffers  func() int64 // returns the bytes that the writers may take
	computed []plan.Expr  // the keys that follow the columns of the input

	begun   atomic.Bool
	once    sync.Once
	err     error
	spiller *spiller
	rows    *spool.Spool
	sink    *routeSink
	workers []sinkWorker
}

// begin makes the spool, unless that has been tried. refusal is the reason.
func (d *divertedRows) begin(refusal *ErrMemory) error {
	d.once.Do(func() {
		q := d.q
		p := q.newSpiller(d.node, refused{refusal, d.memory.Used() + refusal.Want}, d.buffers())
		d.spiller, d.workers = p, make([]sinkWorker, q.threads)
		d.sink = &routeSink{routing: d.routing(), spiller: p, memory: q.opt.Memory.child()}
		if d.rows, d.err = p.newSpool(d.node.Inputs()[d.input], p.parts); d.err == nil {
			d.err = d.sink.addWriters(d.rows, q.threads)
		}
		d.begun.Store(true)
	})
	return d.err
}

// routing returns that of the input, which reads the keys that have been computed.
func (d *divertedRows) routing() routing {
	r, width := d.spiller.routings(d.node)[d.input], len(d.node.Inputs()[d.input].Fields())
	r.keys = slices.Clone(r.keys)
	for i, k := range r.keys {
		if at := plan.IndexOf(d.computed, k); at >= 0 {
			r.keys[i] = plan.ColumnFor(k, width+at, "")
		}
	}
	return r
}

// push takes rows of a worker, after begin.
func (d *divertedRows) push(w int, b *vector.Batch) (err error) {
	if d.err != nil {
		return d.err
	}
	if d.workers[w] == nil {
		if d.workers[w], err = d.sink.worker(w); err != nil {
			return err
		}
	}
	return d.workers[w].push(b)
}

// finish returns the partitions, or nil if there are no rows. No worker may push any more.
func (d *divertedRows) finish(ctx context.Context) (*spooled, error) {
	if !d.begun.Load() {
		return nil, nil
	}
	defer d.sink.memory.close()
	if err := d.sink.finish(ctx); err != nil {
		return nil, err
	}
	d.sink.writers, d.workers = nil, nil
	return d.spiller.written(d.node.Inputs()[d.input], d.rows), nil
}

// close removes the rows. d may be nil.
func (d *divertedRows) close() {
	if d.hasBegun() {
		d.sink.memory.close()
		d.spiller.close(len(d.spiller.spools))
	}
}

// groupOverflow is the group.Overflow of an aggregate.
type groupOverflow struct {
	divertedRows
	refusal atomic.Pointer[ErrMemory] // the last one

	fileOnce sync.Once
	file     *spool.File
	fileErr  error
}

// newGroupOverflow gives a, the breaker of n, an overflow if it can have one. Its rows go to s.
func (q *query) newGroupOverflow(n *plan.Aggregate, a groupBy, s sink) *groupOverflow {
	if len(n.Keys) == 0 || !a.memory.canSpill() || !q.mayKeepMost(s) {
		return nil
	}
	o := &groupOverflow{divertedRows: divertedRows{q: q, node: n, memory: a.memory, computed: a.ComputedStrings()}}
	o.buffers = func() int64 { return max(o.Margin()/3, int64(q.threads)*blockSize/2) }
	a.SetOverflow(o, keysOf(n) != nil && !a.Ordered() && !plan.OwnSideEffects(n))
	return o
}

var _ group.Overflow = (*groupOverflow)(nil)

// workerMargin is the memory that a worker of an aggregate may need beside its groups.
const workerMargin = 2 << 20

// Margin is for the writers of diverted rows, the arrays of the groups that stay, and the merge.
func (o *groupOverflow) Margin() int64 {
	used := o.memory.Used()
	return used/8 + min(used, int64(o.q.threads)*workerMargin)
}

func (o *groupOverflow) Grow(n int64, what string) (err error) {
	if most := o.q.opt.Trial.Gradual; most > 0 && o.q.depth(o.node) == 0 && o.memory.Used()+n > most {
		err = &ErrMemory{What: "a test"}
	} else {
		err = o.memory.grow(growth{bytes: n, margin: o.Margin(), what: what})
	}
	if refusal, ok := errors.AsType[*ErrMemory](err); ok {
		o.refusal.Store(refusal)
	}
	return err
}

func (o *groupOverflow) Shrink(n int64) { o.memory.Shrink(n) }

// reason returns why something overflows. Without a refusal, the query has been cancelled, or a key
// has more strings than ids.
func (o *groupOverflow) reason() *ErrMemory {
	return cmp.Or(o.refusal.Load(), &ErrMemory{What: "GROUP BY", Limit: o.q.opt.Memory.limit})
}

func (o *groupOverflow) WriteRecords(b []byte) (at spool.Raw, err error) {
	o.fileOnce.Do(func() { o.file, o.fileErr = o.q.opt.Space.NewFile() })
	if err = o.fileErr; err == nil {
		at, err = o.file.WriteRaw(b)
	}
	return at, o.reason().withDisk(err)
}

func (o *groupOverflow) ReadRecords(at spool.Raw, b []byte) error { return o.file.ReadRaw(at, b) }

func (o *groupOverflow) Divert(w int, b *vector.Batch) error {
	if err := o.begin(o.reason()); err != nil {
		return err
	}
	return o.push(w, b)
}

// close removes all files. o may be nil.
func (o *groupOverflow) close() {
	if o == nil {
		return
	}
	o.divertedRows.close()
	if o.file != nil {
		o.q.opt.Stats.spilled(o.node, o.file.Size())
		o.file.Close()
	}
}

// emit runs the groups of b into s, and then those of the diverted rows. o may be nil.
func (o *groupOverflow) emit(q *query, n plan.Node, b breaker, s sink) error {
	if o == nil || !o.begun.Load() {
		return q.run(n, b, s)
	}
	rows, err := o.finish(q.ctx)
	if err != nil {
		return err
	}
	all := o.spiller.partitions(n, []*spooled{rows}, 0)
	q.opt.Stats.adopt(all, n)
	return partitionUnion{&plan.Union{Ins: []plan.Node{&finished{n, b}, all}}, n}.feed(q, s)
}

// finished is an operator whose breaker has taken all rows.
type finished struct {
	plan.Node
	breaker breaker
}

func (n *finished) feed(q *query, s sink) error {
	defer n.breaker.release()
	return q.run(n.Node, n.breaker, s)
}

// newBuildOverflow returns the place for the build rows of n if they do not fit in memory. It is
// nil if they are as quickly read again.
func (q *query) newBuildOverflow(n *plan.Join, memory *Memory) *divertedRows {
	if !memory.canSpill() || q.depth(n) > 0 {
		return nil
	}
	build, _ := join.Sides(n)
	if keys, _ := n.Keys(); len(keys) == 0 || q.isCheap(build) || keysOf(n) == nil {
		return nil
	}
	return &divertedRows{q: q, node: n, input: buildInput(n), memory: memory, buffers: q.spillBuffers}
}

// buildInput returns the index of the build side among the inputs of n.
func buildInput(n *plan.Join) int {
	if n.BuildLeft {
		return 0
	}
	return 1
}

// beginAfter begins d if err is a refusal of memory. Otherwise it returns err. d may be nil.
func (d *divertedRows) beginAfter(err error) error {
	if refusal, ok := errors.AsType[*ErrMemory](err); ok && d != nil {
		return d.begin(refusal)
	}
	return err
}

// trialRefusal returns a refusal if a test wants d to begin. d may be nil.
func (d *divertedRows) trialRefusal() error {
	if d != nil && d.q.opt.Trial.Gradual > 0 {
		return &ErrMemory{What: "a test"}
	}
	return nil
}

func (d *divertedRows) hasBegun() bool { return d != nil && d.begun.Load() }

// joinDiverted runs a join whose build rows have all been diverted.
func (q *query) joinDiverted(d *divertedRows, s sink) error {
	rows, err := d.finish(q.ctx)
	if err != nil {
		return err
	}
	d.spiller.diverted, d.spiller.keepsMost = rows, q.mayKeepMost(s)
	return d.spiller.run(s)
}
