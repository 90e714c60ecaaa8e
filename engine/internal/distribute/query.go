package distribute

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/distribute/fragment"
	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector/loss"
	"github.com/eau2db/eau2/internal/system/liveness"
)

// distributor is the exec.Distributor of one plan.
type distributor struct {
	runner *Runner
	trace  *Trace // may be nil
	used   bool   // other nodes have run something
	thrift int    // how often memory has run out
	merged bool   // workers have merged arrays, for which they may lack a dictionary

	consumer Consumer // may be nil
	consumed bool     // the consumer has the result
}

// SaveMemory first lets the workers run only what can spill. If that fails too, since one of them
// may have no disk, they only scan.
func (d *distributor) SaveMemory() bool {
	d.thrift++
	canSpill, needsNoArrays := d.runner.Space != nil && d.thrift <= 2, d.merged && d.thrift == 1
	helps := canSpill || needsNoArrays
	return d.used && !d.consumed && helps
}

func (d *distributor) Another() exec.Distributor { return &distributor{runner: d.runner} }

func (d *distributor) Distribute(ctx context.Context, n plan.Node, o exec.Options) (rest *exec.Distributed, err error) {
	if len(d.runner.Node.Members()) < 2 && !plan.HasDeferred(n) {
		return nil, nil
	}
	d.runner.shareChanges(n)
	q := d.newQuery(ctx, o)
	q.patient = d.consumer != nil || !isRepeatable(n)
	var ins inputs
	err = q.attempt(func() error {
		ins.close()
		left, err := fragment.Split(n, q.options())
		d.used = left != n
		if err != nil {
			return err
		}
		o := o
		ins, err = q.collect(left, &o)
		rest = &exec.Distributed{Plan: left, Inputs: o.Inputs}
		return err
	})
	release := func() {
		ins.close()
		q.end()
	}
	if err != nil {
		release()
		return nil, err
	}
	rest.Release, rest.IsConsumed = release, d.consumed
	if d.trace != nil {
		d.trace.Plan, d.trace.stages = rest.Plan, q.stages
	}
	return rest, nil
}

// Spreads reports whether other nodes would run stages of n.
func (r *Runner) Spreads(n plan.Node) bool {
	return len(r.Node.Members()) > 1 && !r.Trial.NoStages && fragment.Spreads(n, r.places())
}

// query runs the stages of a plan, as their coordinator. It is a fragment.Cluster.
type query struct {
	*distributor
	ctx     context.Context
	opt     exec.Options
	dry     bool                 // no stage runs
	tables  map[string]*replicas // the keys are table ids
	failed  map[string]error     // the nodes that take no further part, by id
	blamed  map[string]int       // how often each node has lacked some data
	silent  map[string]bool      // the nodes that take no part because they do not answer
	patient bool                 // the query waits for silent nodes
	slow    slowdowns

	// These belong to one attempt.
	began   time.Time
	id      string
	nodes   []cluster.Member
	self    int
	stages  []*stageRun
	losses  *loss.Tally
	holding sync.WaitGroup // the requests that hold outputs
}

func (d *distributor) newQuery(ctx context.Context, o exec.Options) *query {
	q := &query{distributor: d, ctx: ctx, opt: o, silent: map[string]bool{}}
	q.slow = d.runner.speeds.slowdowns()
	q.tables, q.failed, q.blamed = map[string]*replicas{}, map[string]error{}, map[string]int{}
	return q
}

// options returns the options of the planner.
func (q *query) options() fragment.Options {
	o := q.runner.places()
	o.Coordinator, o.Exact = q, q.opt.ExactOrder
	if q.opt.Memory != nil {
		o.Memory = q.opt.Memory.Limit()
	}
	o.Frugal, o.Force, o.Read = q.thrift > 0, q.runner.Force, q.read
	if q.thrift < 2 && !q.opt.Trial.NoStages {
		o.Dict, o.Self = q.coveringDict, q.self
		o.Cluster, o.Weights = q, q.slow.weights(q.nodes)
		if q.consumer != nil && len(q.nonMembers()) == 0 {
			o.ChunkRows = q.consumer.ChunkRows()
			c, hasIDs := q.consumer.(ChunkConsumer)
			o.ByChunk = hasIDs && c.ByChunk()
		}
	}
	return o
}

// attempt calls run, which runs stages. If a node fails, it frees their outputs and starts again
// on the others. The tables stay the same, so the result does too.
func (q *query) attempt(run func() error) error {
	for {
		q.id, q.stages, q.losses, q.began = rand.Text(), nil, new(loss.Tally), time.Now()
		maps.Copy(q.silent, q.runner.silentNodes())
		if q.patient {
			clear(q.silent)
		}
		q.nodes = without(q.runner.Node.Members(), q.silent)
		q.nodes = slices.DeleteFunc(q.nodes, func(m cluster.Member) bool { return q.failed[m.ID] != nil })
		if q.self = q.number(q.runner.Node.ID()); q.self < 0 {
			q.self, q.nodes = len(q.nodes), append(q.nodes, q.runner.Node.Self())
		}
		err := run()
		if err == nil {
			loss.From(q.ctx).Merge(q.losses.Take()...)
			return nil
		}
		q.end()
		if q.ctx.Err() != nil {
			return context.Cause(q.ctx)
		}
		if err := q.exclude(err); err != nil {
			return err
		}
	}
}

// number returns the number of a node, or -1 if it takes no part.
func (q *query) number(id string) int {
	return slices.IndexFunc(q.nodes, func(m cluster.Member) bool { return m.ID == id })
}

// stageError is the error of a node's part of a stage.
type stageError struct {
	stage *stageRun
	node  int
	err   error
}

func (e *stageError) Error() string { return e.err.Error() }
func (e *stageError) Unwrap() error { return e.err }

// exclude keeps the next attempt away from the cause of err. It returns an error if that is not
// possible.
func (q *query) exclude(err error) error {
	var source *sourceError
	var stage *stageError
	var silence *liveness.Error
	var node string
	switch {
	case err == errRestart:
		return nil
	case errors.As(err, &silence):
		q.silent[silence.Node] = true
		return nil
	case errors.As(err, &source):
		node, err = source.Node, fmt.Errorf("%w: %s", cluster.ErrUnavailable, source.Text)
	case !errors.As(err, &stage):
		return err
	case !retriable(err):
		return stage.err
	default:
		m := q.nodes[stage.node]
		node, err = m.ID, stage.err
		// A node that only lacks some data may still be needed for other tables.
		lacks, limit := !errors.Is(err, cluster.ErrUnavailable) && !errors.Is(err, cluster.ErrClosed) && !errors.Is(err, ErrClosed), 1
		if errors.Is(err, cluster.ErrMoved) || errors.Is(err, cluster.ErrNoTable) {
			limit = maxMoves
		}
		if q.blamed[node]++; lacks && q.blamed[node] <= limit {
			for scan, chunks := range stage.stage.Chunks {
				if failed := q.tables[idOf(scan)].lose(q.ctx, part{m, chunks[stage.node]}, err); failed != nil {
					return failed
				}
			}
			return nil
		}
	}
	if q.failed[node] != nil {
		return forCaller(err, slices.Collect(maps.Values(q.tables))...)
	}
	q.failed[node] = err
	for _, at := range q.tables {
		if err := at.confirm(q.ctx); err != nil {
			return err
		}
	}
	return nil
}

// end frees all outputs.
func (q *query) end() {
	for _, s := range q.stages {
		s.free()
	}
	q.holding.Wait()
}

func idOf(scan *plan.Scan) string { return scan.Table.Traits().ID }

func (q *query) Nodes() int { return len(q.nodes) }

func (q *query) Assign(scan *plan.Scan) (_ [][]int, err error) {
	at := q.tables[idOf(scan)]
	if at == nil {
		if at, err = q.runner.replicasOf(q.ctx, scan); err != nil {
			return nil, err
		}
		q.tables[idOf(scan)] = at
	}
	at.silent, at.slow = q.silent, q.slow
	for {
		maps.Copy(at.lost, q.failed)
		parts, err := at.assign(scan.ChunkList())
		if err != nil {
			return nil, err
		}
		chunks := make([][]int, len(q.nodes))
		for _, p := range parts {
			if i := q.number(p.node.ID); i >= 0 {
				chunks[i] = p.chunks
			} else if q.silent[p.node.ID] { // no other node has these chunks
				q.patient = true
				return nil, errRestart
			} else {
				chunks, at.lost[p.node.ID] = nil, fmt.Errorf("%w: it joined during the query", cluster.ErrUnavailable)
				break
			}
		}
		if chunks != nil {
			return chunks, nil
		}
	}
}

// collect gets the rows for the plan that is left for the coordinator, and sets o.Inputs. After
// that, no other node holds anything. The result must be closed, also after an error.
func (q *query) collect(n plan.Node, o *exec.Options) (inputs, error) {
	ins, err := q.pull(n, o)
	for i, x := range plan.Leaves[*plan.Exchange](n) {
		if s := q.stages[x.Stage-1]; err == nil && !s.Deliver {
			s.sent.Add(ins[i].received)
		}
	}
	for _, s := range q.stages {
		s.cancel()
	}
	return ins, err
}

// pull is Runner.pull for a plan that the coordinator runs.
func (q *query) pull(n plan.Node, o *exec.Options) (inputs, error) {
	specs, err := q.inputsOf(n, q.self, true)
	if err != nil {
		return nil, err
	}
	o.Node = q.self
	var ins inputs
	err = q.watch(func(watched context.Context) (err error) {
		ins, err = q.runner.pull(q.ctx, watched, "", n, specs, o)
		return err
	})
	return ins, err
}

// maxProbeRows is the number of rows that are enough to choose a plan.
const maxProbeRows = 1 << 12

// read returns the first rows of a plan that helps to choose another one, or all rows of an
// Exchange. It is an optimize.Reader.
func (q *query) read(n plan.Node) (rows [][]column.Value, ok bool) {
	ctx := loss.With(q.ctx, nil)
	if _, all := n.(*plan.Exchange); !all {
		n = &plan.Limit{Input: n, Limit: maxProbeRows}
	}
	n, err := fragment.Split(n, q.runner.places())
	if err != nil {
		return nil, false
	}
	o := q.runner.Options(ctx)
	ins, err := q.pull(n, &o)
	defer ins.close()
	if err != nil {
		return nil, false
	}
	rows, err = readRows(ctx, n, o)
	return rows, err == nil // the query itself will report the error
}
