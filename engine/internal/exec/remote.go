package exec

import (
	"cmp"
	"context"
	"errors"
	"io"
	"slices"
	"sync"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/task"
)

// Distributor decides where the fragments of a plan run.
type Distributor interface {
	// Units cuts a fragment into parts that can run separately. It is that of n, but has the rows
	// of each plan.Sent, and its Scan may have a condition in RuntimeFilter. Without one, and if
	// the rows of the fragment stream, each part has consecutive rows of the table, and the parts
	// are in the order of the rows.
	Units(ctx context.Context, n *plan.Remote, fragment plan.Node) ([]Unit, error)
}

// Unit runs a part of a fragment, here or on another node, and again if necessary. It returns the
// whole result.
type Unit func(ctx context.Context) ([]Run, error)

// Run has rows with the same Seq that wait to be read. One goroutine may read them, once.
type Run struct {
	Seq   uint64
	Rows  int
	Bytes int64 // of memory
	read  func(keep bool, push func(*vector.Batch) error) error
}

// Read pushes the rows. If keep is true, push may keep the batches, or must detach them.
func (r *Run) Read(keep bool, push func(*vector.Batch) error) error { return r.read(keep, push) }

// BatchRun returns a Run with a batch of the caller.
func BatchRun(b *vector.Batch) Run {
	return Run{b.Seq, b.Len(), b.Bytes(), func(_ bool, push func(*vector.Batch) error) error { return push(b) }}
}

// WindowRun returns a Run with the rows lo to lo+n of arrays.
func WindowRun(seq uint64, arrays []*column.Array, lo, n int) Run {
	r := Run{Seq: seq, Rows: n}
	for _, a := range arrays {
		r.Bytes += a.Size() * int64(n) / int64(max(a.N, 1))
	}
	r.read = func(keep bool, push func(*vector.Batch) error) error {
		b := &vector.Batch{}
		for hi := lo + n; lo < hi; lo += vector.Size {
			size := min(vector.Size, hi-lo)
			b.SetWindow(arrays, lo, size)
			if keep {
				b = loaded(b)
			}
			b.Seq = seq
			if err := push(b); err != nil {
				return err
			}
			if keep {
				b = &vector.Batch{}
			}
		}
		return nil
	}
	return r
}

// loaded returns b with all columns loaded, so that it can be kept.
func loaded(b *vector.Batch) *vector.Batch {
	cols := make([]*vector.Vec, b.Width())
	for i := range cols {
		cols[i] = b.Col(i)
	}
	return vector.NewBatch(b.Len(), cols)
}

// unitsAhead is the number of units that run or wait to be read at the same time. They are
// fewer if their rows would take much of the memory.
const unitsAhead = 16

// remote is the source of a plan.Remote. Each unit is a morsel. Units run ahead of their readers,
// in order. If the batches have their own Seq, all units together are one morsel, so that its
// reader sees the batches in the order of the rows.
type remote struct {
	q     *query
	node  *plan.Remote
	units []Unit
	own   bool // the batches have their own Seq
	ahead int  // see unitsAhead

	mu      sync.Mutex
	started int
	results []chan unitResult
}

type unitResult struct {
	runs  []Run
	bytes int64
	err   error
}

func newRemoteSource(q *query, n *plan.Remote) (*remote, error) {
	fragment, err := q.settled(n.Fragment)
	if err != nil {
		return nil, err
	}
	units, err := q.opt.Remote.Units(q.ctx, n, fragment)
	if err != nil {
		return nil, err
	}
	_, top := n.Fragment.(*plan.Top)
	r := &remote{q: q, node: n, units: units, own: top && n.Shuffles() == nil, results: make([]chan unitResult, len(units))}
	r.ahead = unitsAhead
	if _, state := n.Fragment.(*plan.Partial); !state && !top && n.Shuffles() == nil && len(units) > 0 {
		const valueBytes = 16
		unit := 1 + n.Scan().Rows()/int64(len(units))*int64(len(n.Fields()))*valueBytes
		r.ahead = int(max(q.opt.Memory.ahead(unitsAhead*unit)/unit, 1))
	}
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
	if res.runs, err = unit(r.q.ctx); err != nil {
		return res, err
	}
	for _, run := range res.runs {
		res.bytes += run.Bytes
	}
	if err := r.q.opt.Memory.Grow(res.bytes, "the answer of a node"); err != nil {
		return unitResult{}, err
	}
	return res, nil
}

func (r *remote) read(ctx context.Context, _, m int, push func(*vector.Batch) error) error {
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
		defer r.q.opt.Memory.Shrink(res.bytes)
		all = append(all, res.runs...)
	}
	if r.own {
		slices.SortStableFunc(all, func(a, b Run) int { return cmp.Compare(a.Seq, b.Seq) })
	}
	_, state := r.node.Fragment.(*plan.Partial)
	for i := range all {
		if err := all[i].Read(!state, push); err != nil {
			return err
		}
		all[i] = Run{} // its memory is no longer needed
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

// Shuffled has the rows of a Shuffle, for the node that runs the plan above it.
type Shuffled interface {
	// Next waits for more rows. It returns io.EOF after the last. Several goroutines may call it.
	Next(ctx context.Context) ([]Run, error)
}

// shuffled is the source of a plan.Shuffle. It has a morsel for each worker. A worker takes rows
// for its morsel until there are no more.
type shuffled struct {
	threads int
	rows    Shuffled
}

func (s shuffled) morsels() int { return s.threads }

func (s shuffled) read(ctx context.Context, _, _ int, push func(*vector.Batch) error) error {
	for {
		runs, err := s.rows.Next(ctx)
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return err
		}
		for _, run := range runs {
			if err := run.Read(false, push); err != nil {
				return err
			}
		}
	}
}
