package exec

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"runtime"
	"sync"
	"sync/atomic"

	"github.com/eau2db/eau2/engine/internal/exec/spool"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/plan/optimize"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/engine/internal/vector/loss"
	"github.com/eau2db/eau2/internal/system/schedule"
)

// query is a running plan.
type query struct {
	ctx        context.Context
	cancel     context.CancelCauseFunc
	opt        Options
	number     uint64          // no other query of the process has it
	threads    int             // the workers that the budget has room for: see chooseWorkers
	crowded    bool            // they take a notable part of it
	job        *schedule.Job   // may be nil
	hasBegun   bool            // job.BeginPlan was called
	text       int64           // see Memory.BatchBytes
	rows       int             // rows of a batch; fewer than vector.Size for a large plan
	background *sync.WaitGroup // goroutines besides the pipelines; they end with ctx

	globalSeq      func(m uint64) uint64          // maps a morsel's number to that in a run over all chunks; nil if this is such a run
	lowerBounds    map[*plan.Scan]*lowerBound     // set for the scans of plan.Colocated.Strays
	runtimeFilters map[*plan.Scan][]runtimeFilter // filters from finished join builds
	pruner         *pruner                        // prunes the next scan for a top-k
	disk           *spillState                    // nil without a budget

	result      plan.Node             // the operator whose rows go to a Stream, or nil
	awaitReader func(plan.Node) error // see chanSink.awaitReader; may be nil
	losses      *loss.Tally           // counts for the pipelines that end next; may be nil

	given  Options     // opt before the query has changed it
	checks *joinChecks // nil unless the plan has some

	loop     *loop     // nil unless a recursion runs
	restarts *restarts // has made the query
}

var queryCount atomic.Uint64

// newQuery returns a query. The caller must end it.
func newQuery(ctx context.Context, cancel context.CancelCauseFunc, o Options) *query {
	q := &query{ctx: ctx, cancel: cancel, opt: o, given: o, threads: o.ThreadCount(), background: &sync.WaitGroup{}}
	q.number, q.job, q.losses = queryCount.Add(1), schedule.JobOf(ctx), loss.From(ctx)
	if q.opt.Memory = o.Memory.For(ctx); q.opt.Memory != nil {
		q.opt.Memory.query, q.disk = true, &spillState{}
	}
	return q
}

// start runs n into the sink that last returns for what is left of n on this node. Its batches are
// as long as the memory for the vectors of the workers allows. If the query is cancelled, the error
// is the cause of that.
func (q *query) start(n plan.Node, last func(plan.Node) sink) (err error) {
	defer func() {
		if errors.Is(err, context.Canceled) && q.ctx.Err() != nil {
			err = context.Cause(q.ctx)
		}
	}()
	return q.withJoinChecks(n, func() error { return q.runPlan(n, last) })
}

// runPlan is start without the checks of joins.
func (q *query) runPlan(n plan.Node, last func(plan.Node) sink) (err error) {
	if q.opt.Remote != nil && q.opt.Inputs == nil {
		rest, err := q.opt.Remote.Distribute(q.ctx, n, q.opt)
		if err != nil {
			return err
		}
		if rest != nil {
			defer rest.Release()
			n, q.opt.Inputs = rest.Plan, rest.Inputs
		}
		if rest != nil && rest.IsConsumed {
			if err := q.restarts.noteRows(); err != nil {
				return err
			}
		}
	}
	if plan.AnyNode(n, plan.RunsUserCode) {
		q.job.MayWait()
	}
	q.chooseWorkers(n)
	q.text = q.opt.Memory.BatchBytes(q.threads)
	if err := q.reserveColumns(n); err != nil {
		return err
	}
	return q.feed(n, last(n))
}

const queryColumns = "the columns of a query" // the label in out-of-memory errors

// rowBytes returns what the vectors of all workers take for each row of the batches of n.
func (q *query) rowBytes(n plan.Node) int64 { return int64(plan.Size(n)*q.threads) * valueBytes }

// reserveColumns waits until n may start, and chooses the rows of its batches.
func (q *query) reserveColumns(n plan.Node) error {
	m, bytes := q.opt.Memory, q.rowBytes(n)
	q.rows = cmp.Or(q.opt.Trial.BatchRows, vector.Size)
	for m != nil && bytes*int64(q.rows) > m.limit/4 && q.rows > 1 { // the operators need memory, too
		q.rows /= 2
	}
	// An open cursor keeps its batches, so it takes long ones only if the budget has them to spare.
	mayBeCursor := q.opt.MayStall && !optimize.HoldsRows(n)
	if mayBeCursor && !q.job.TryReserve(bytes*int64(q.rows)) {
		q.rows = min(q.rows, efficientRows)
	}
	q.hasBegun = true
	err := q.job.BeginPlan(q.ctx, func() int64 { return bytes*int64(q.rows) + optimize.Memory(n, q.opt.KeepsResult) })
	if err != nil {
		return err
	}
	for ; ; q.rows /= 2 {
		err := m.Grow(bytes*int64(q.rows), queryColumns)
		if err == nil || q.rows == 1 || q.ctx.Err() != nil {
			return err
		}
	}
}

// end waits for all that still runs in the background, and releases the memory of the query.
func (q *query) end() {
	q.cancel(nil)
	q.background.Wait()
	q.opt.Memory.close()
	if q.hasBegun {
		q.job.EndPlan()
	}
}

// feed runs n, pushes its rows into s, and finishes s.
func (q *query) feed(n plan.Node, s sink) error {
	switch n := n.(type) {
	case *plan.Scan:
		return q.scan(n, n, s)
	case *plan.Read:
		return q.read(n, nil, nil, s)
	case *plan.Values:
		return q.run(n, &values{fields: n.Columns, rows: n.Rows}, s)
	case *plan.Filter:
		return q.filter(n, s)
	case *plan.Project:
		return q.project(n, s)
	case *plan.FlatMap:
		return q.flatMap(n, s)
	case *plan.Limit:
		return q.limit(n, s)
	case *plan.Sort:
		if q.opt.GlobalSeq { // each node sorts a range
			q.opt.GlobalSeq, q.globalSeq = false, func(m uint64) uint64 { return uint64(q.opt.Node)<<24 + m }
			defer func() { q.opt.GlobalSeq = true }()
		}
		n, s = q.fetchLate(n, s)
		return q.blocking(n, s, func(m *Memory) (breaker, error) {
			b := newSort(n, q.threads, m)
			q.pruner = newPruner(b, n.Input)
			return b, nil
		})
	case *plan.Aggregate:
		if keys := q.loop.withoutDistinct(n); keys != nil {
			q.opt.Stats.alias(keys, n)
			return q.project(keys, s)
		}
		if ranges := q.byKeyRanges(n); ranges != nil {
			return q.feed(ranges, s)
		}
		return q.blocking(n, s, func(m *Memory) (breaker, error) { return newAggregate(q.withOwnBounds(n), q.threads, m, s) })
	case *plan.Window:
		return q.window(n, s)
	case *plan.Recursion:
		return q.recursion(n, s)
	case *plan.Working:
		return q.working(n, s)
	case *plan.Union:
		return q.plannedUnion(n, s)
	case interface{ feed(*query, sink) error }: // made by a top-k, or an operator that spills
		return n.feed(q, s)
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
		defer r.buffer.close()
		return q.run(n, r, s)
	case *plan.Exchange:
		return q.exchange(n, s)
	case *plan.Colocated:
		return q.colocated(n, s)
	case *plan.Partial:
		return q.partial(n, s)
	case *plan.Merge:
		return q.merge(n, s)
	case *plan.Top:
		return q.top(n, s)
	}
	return fmt.Errorf("exec: no operator for %T", n)
}

// runBreaker runs input into b, the breaker of node n, and then the result of b into s.
func (q *query) runBreaker(n, input plan.Node, b breaker, s sink) error {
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

// Each runs n and calls f for its batches, in no particular order, from several workers at the same
// time. The query owns the batches, and they are valid until f returns. w is the number of the
// worker, from 0 up.
func Each(ctx context.Context, n plan.Node, o Options, f func(w int, b *vector.Batch) error) error {
	var r restarts
	return r.run(ctx, n, o, func(q *query) error {
		var s sink = eachSink(func(w int, b *vector.Batch) error {
			if err := r.noteRows(); err != nil {
				return err
			}
			return q.withGlobalSeq(b).InParts(q.text, func(b *vector.Batch) error { return f(w, b) })
		})
		if o.AnyOrder {
			s = anyOrder{s}
		}
		return q.start(r.n, func(n plan.Node) sink { return q.observe(n, nil, s) })
	})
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
	Space   *spool.Space  // spill space; if nil, exceeding Memory is an error
	Stats   *Stats        // filled for EXPLAIN ANALYZE; may be nil
	Rows    *atomic.Int64 // counts the scanned rows, for progress; may be nil
	Remote  Distributor   // runs parts of the plan on other nodes; nil runs all here

	// Chunks are the chunks that a Scan should read, from those that it lists. A Scan that is not
	// here reads all.
	Chunks map[*plan.Scan][]int
	// Claims, unless it is nil, is for the only Scan that has Chunks.
	Claims *Claims
	// Inputs has the rows of the Exchanges. A plan with Inputs, even none, has been distributed.
	Inputs map[*plan.Exchange]Input
	// Node is the number of this node in the placements of the plan.
	Node int
	// GlobalSeq gives each batch of the result the Seq that its morsel has in a run over all chunks
	// and partitions. The rows must not pass a union, a window or a whole aggregate.
	GlobalSeq bool
	// AnyOrder says that the order of the rows does not matter to the function of Each.
	AnyOrder bool
	// ExactOrder says that even the rows of joins and windows must have the order of one node.
	ExactOrder bool
	// HoldArrays lets the batches of a Stream refer to the arrays of tables: see vector.Batch.Hold.
	HoldArrays bool
	// KeepsResult says that the caller keeps the whole result in memory if it can.
	KeepsResult bool
	// ReaderKeepsLittle says that it keeps few rows within the budget, or can spill them.
	ReaderKeepsLittle bool
	// MayStall says that the reader of a Stream is a user, who may pause for long: see overflow.
	MayStall bool

	Done func() // called when the query and its goroutines have ended; may be nil

	Trial Trial

	isReduced bool // the plan is or serves the result of restarts.reduce, which then leaves it alone
}

// Trial has settings that change how a query runs, but not its result. Only tests change them.
type Trial struct {
	BatchRows   int     // the most rows of a batch; 0 means vector.Size
	Spill       int     // how often each operator partitions its rows to disk, even if they fit
	Gradual     int64   // if not 0, operators spill gradually, and aggregates keep about that many bytes
	Useful      float64 // overrides maxSelectivity unless it is 0
	RangeGroups int64   // overrides minRangeGroups unless it is 0
	NoStages    bool    // other nodes run only plan.Remote
}

// ThreadCount returns the most workers that the query may have.
func (o Options) ThreadCount() int {
	if o.Threads > 0 {
		return o.Threads
	}
	return runtime.GOMAXPROCS(0)
}
