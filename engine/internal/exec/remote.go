package exec

import (
	"cmp"
	"context"
	"sync"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/engine/internal/vector/loss"
	"github.com/eau2db/eau2/internal/sorting"
	"github.com/eau2db/eau2/internal/system/task"
)

// Distributor runs parts of one plan on other nodes.
type Distributor interface {
	// Distribute runs the stages of n, and returns what is left to do on this node. It returns nil
	// if that is n.
	Distribute(ctx context.Context, n plan.Node, o Options) (*Distributed, error)
	// SaveMemory lets the next call of Distribute choose a slower plan, of which more can spill. It
	// returns false if there is none.
	SaveMemory() bool
	// Another returns the Distributor of another plan, whose rows all come to this node.
	Another() Distributor
	// Units cuts a fragment into parts that can run separately. It is that of n, but its Scan may
	// have a condition in RuntimeFilter. If the rows of the fragment stream, each part has
	// consecutive rows of the table, and the parts are in the order of the rows. Such a part may fetch
	// the rows of its neighbours, too, but of no more than room chunks. All rows must pass buffer.
	Units(ctx context.Context, n *plan.Remote, fragment plan.Node, room int, buffer *ResponseBuffer) ([]Unit, error)
}

// Distributed is the part of a plan that the coordinator runs after the stages.
type Distributed struct {
	Plan    plan.Node
	Inputs  map[*plan.Exchange]Input
	Release func() // frees the rows of Inputs

	IsConsumed bool // the nodes have written the result somewhere, so the plan must not run again
}

// Unit runs a part of a fragment, here or on another node, with retries. It returns the whole
// result, and sums its conversion losses in the Tally of ctx.
type Unit func(ctx context.Context) ([]Run, error)

// Run has rows with the same Seq that are buffered until they are read.
type Run struct {
	Seq     uint64
	Rows    int
	arrays  []*column.Array
	lo      int
	spilled *spilledRun // nil unless the rows are in a file of a ResponseBuffer
}

// WindowRun returns a Run with the rows lo to lo+n of arrays.
func WindowRun(seq uint64, arrays []*column.Array, lo, n int) Run {
	return Run{Seq: seq, Rows: n, arrays: arrays, lo: lo}
}

// SortRuns sorts runs by Seq. Those with the same Seq keep their order.
func SortRuns(runs []Run) {
	sorting.Stable(runs, func(a, b Run) int { return cmp.Compare(a.Seq, b.Seq) })
}

// runBytes returns the memory of the rows of some runs.
func runBytes(runs []Run) (n int64) {
	for _, r := range runs {
		for _, a := range r.arrays {
			n += a.Size() * int64(r.Rows) / int64(max(a.N, 1))
		}
	}
	return n
}

// Read pushes the rows. The batches are valid until push returns.
func (r *Run) Read(push func(*vector.Batch) error) error { return r.readInto(&vector.Batch{}, push) }

// readInto is Read with the memory of b.
func (r *Run) readInto(b *vector.Batch, push func(*vector.Batch) error) error {
	for lo, hi := r.lo, r.lo+r.Rows; lo < hi; lo += vector.Size {
		b.SetWindow(r.arrays, lo, min(vector.Size, hi-lo))
		b.Seq = r.Seq
		if err := push(b); err != nil {
			return err
		}
	}
	return nil
}

// unitsAhead is the number of units that run or wait to be read at the same time. They are
// fewer if their rows would take much of the memory.
const unitsAhead = 16

// maxChunksAhead limits the chunks whose rows are buffered, however much memory there is.
const maxChunksAhead = 1 << 10

// remote is the source of a plan.Remote. Each unit is a morsel. Units run ahead of their readers,
// in order. If the batches have their own Seq, all units together are one morsel, so that its
// reader sees the batches in the order of the rows.
type remote struct {
	q     *query
	node  *plan.Remote
	units []Unit
	own   bool // the batches have their own Seq
	ahead int  // see unitsAhead

	buffer  *ResponseBuffer
	batches []vector.Batch // one for each worker
	losses  loss.Tally     // shared by all units

	mu      sync.Mutex
	started int
	results []chan unitResult
}

type unitResult struct {
	runs      []Run
	bytes     int64
	hasFailed bool // see loss.Failure; it counts only if the rows are read
	err       error
}

func newRemoteSource(q *query, n *plan.Remote) (*remote, error) {
	fragment := plan.Transform(n.Fragment, func(n plan.Node) plan.Node {
		if scan, ok := n.(*plan.Scan); ok {
			return q.withRuntimeFilters(scan)
		}
		return n
	})
	// The response for a chunk takes most memory if all of its rows pass.
	scan := n.Scan()
	chunk := 1 + scan.Rows()/int64(max(len(scan.ChunkList()), 1))*int64(len(n.Fields()))*valueBytes
	room := int(max(q.opt.Memory.readAhead(maxChunksAhead*chunk)/chunk, 1))
	buffer := newResponseBuffer(q.opt)
	units, err := q.opt.Remote.Units(q.ctx, n, fragment, max(room/2, 1), buffer)
	if err != nil {
		return nil, err
	}
	_, top := n.Fragment.(*plan.Top)
	r := &remote{q: q, node: n, units: units, own: top, ahead: unitsAhead, buffer: buffer}
	if _, state := n.Fragment.(*plan.Partial); !state && !top {
		r.ahead = min(unitsAhead, room)
	}
	r.batches, r.results = make([]vector.Batch, q.threads), make([]chan unitResult, len(units))
	for i := range r.results {
		r.results[i] = make(chan unitResult, 1)
	}
	return r, nil
}

func (r *remote) morsels() int {
	if r.own {
		return min(1, len(r.units))
	}
	return len(r.units)
}

func (r *remote) numbered() bool { return r.own }

// start starts unit m, all units before it, and some after it.
func (r *remote) start(m int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for ; r.started < min(m+r.ahead, len(r.units)); r.started++ {
		unit, result := r.units[r.started], r.results[r.started]
		var res unitResult
		task.Go(r.q.background, func() (err error) {
			res, err = r.run(unit)
			return err
		}, func(err error) {
			res.err = err
			result <- res
		})
	}
}

func (r *remote) run(unit Unit) (res unitResult, err error) {
	var losses loss.Tally
	if res.runs, err = unit(loss.With(r.q.ctx, &losses)); err != nil {
		return res, err
	}
	res.hasFailed = losses.HasFailure()
	r.losses.Sum(losses.TakeWarnings()...)
	res.bytes = runBytes(res.runs)
	if err := r.q.opt.Memory.Grow(res.bytes, "the answer of a node"); err != nil {
		return unitResult{}, err
	}
	return res, nil
}

func (r *remote) read(ctx context.Context, w, m int, push func(*vector.Batch) error) error {
	lo, hi := m, m+1
	if r.own {
		lo, hi = 0, len(r.units)
	}
	var all []Run
	for u := lo; u < hi; u++ {
		res, err := r.unit(ctx, u)
		if err != nil {
			return err
		}
		if res.hasFailed {
			loss.From(r.q.ctx).Merge(loss.Failure)
		}
		defer r.q.opt.Memory.Shrink(res.bytes)
		defer r.buffer.bytes.Add(-res.bytes)
		all = append(all, res.runs...)
	}
	if r.own {
		SortRuns(all)
	}
	var loader runLoader
	for i := range all {
		run, err := loader.load(&all[i])
		if err != nil {
			return err
		}
		if err := run.readInto(&r.batches[w], push); err != nil {
			return err
		}
		all[i] = Run{} // lets the garbage collector free the run
	}
	return nil
}

// unit waits for the result of a unit.
func (r *remote) unit(ctx context.Context, u int) (unitResult, error) {
	r.start(u)
	var res unitResult
	select {
	case res = <-r.results[u]:
	case <-ctx.Done():
		return res, ctx.Err()
	}
	if res.err == nil && r.q.opt.Rows != nil {
		r.q.opt.Rows.Add(scanned(r.node.Scan(), u, len(r.units)))
	}
	return res, res.err
}

// scanned returns roughly how many rows part m of a scan reads, for progress. of is the number of
// parts.
func scanned(n *plan.Scan, m, of int) int64 {
	rows := n.Rows()
	return rows*int64(m+1)/int64(of) - rows*int64(m)/int64(of)
}
