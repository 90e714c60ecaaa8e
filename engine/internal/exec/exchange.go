package exec

import (
	"context"
	"math"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/key"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/kernel"
)

// Input has the rows of a plan.Exchange. They can be read any number of times.
type Input interface {
	Morsels() int
	// Read calls read for the runs of a morsel, as a worker. If the Exchange is Ordered, they have the
	// same Seq, which ascends with m.
	Read(worker, m int, read func(*Run) error) error
	// Seq returns that Seq.
	Seq(m int) uint64
	// InMemory reports whether all rows are in memory that has been reserved for them.
	InMemory() bool
}

// exchange runs n into s.
func (q *query) exchange(n *plan.Exchange, s sink) error {
	if p := q.partitionOf(n); p != nil {
		return q.run(n, p, s)
	} else if r := q.routedOf(n); r != nil {
		return r.feed(q, s, n)
	}
	in := q.opt.Inputs[n]
	if in == nil {
		in = emptyInput{}
	}
	if q.opt.GlobalSeq && n.Ordered && !n.All {
		q.globalSeq = func(m uint64) uint64 { return in.Seq(int(m)) }
	}
	return q.run(n, &exchanged{in, n.All && q.opt.Remote == nil, make([]vector.Batch, q.threads)}, s)
}

// withOwnBounds returns n with the bounds that its INT keys have on this node, if they come from a
// partition. One of several ranges may allow a dense layout that all together do not.
func (q *query) withOwnBounds(n *plan.Aggregate) *plan.Aggregate {
	if len(q.opt.Inputs) == 0 || len(n.Keys) > 2 {
		return n
	}
	own := map[*plan.Exchange]*plan.Exchange{}
	for _, k := range n.Keys {
		x, col := exchangeOf(n.Input, k)
		if q.opt.Inputs[x] == nil || x.All || k.Type() != column.Int || !x.Limits[col].Min.Valid {
			continue
		}
		if own[x] == nil {
			c := *x
			c.Limits, own[x] = slices.Clone(x.Limits), &c
		}
		narrowTo(&own[x].Limits[col], q.opt.Inputs[x], col)
	}
	return plan.Transform(n, func(n plan.Node) plan.Node {
		if x, ok := n.(*plan.Exchange); ok && own[x] != nil {
			return own[x]
		}
		return n
	}).(*plan.Aggregate)
}

// exchangeOf returns the Exchange from which the values of e come unchanged, and their column
// there. It returns nil if there is none.
func exchangeOf(n plan.Node, e plan.Expr) (_ *plan.Exchange, col int) {
	c, ok := e.(*plan.Column)
	if !ok || n == nil {
		return nil, 0
	}
	if x, ok := n.(*plan.Exchange); ok {
		return x, c.Index
	}
	from := plan.Origin(n, c)
	return exchangeOf(from.Input, from.Expr)
}

// narrowTo narrows b to the values that an INT column has in an input.
func narrowTo(b *plan.Bounds, in Input, col int) {
	lo, hi := int64(math.MaxInt64), int64(math.MinInt64)
	var batch vector.Batch
	bound := func(b *vector.Batch) error {
		least, most := kernel.MinMax(b.Col(col).Int) // NULLs can only widen them
		lo, hi = min(lo, least), max(hi, most)
		return nil
	}
	for m := range in.Morsels() {
		if in.Read(0, m, func(r *Run) error { return r.readInto(&batch, bound) }) != nil {
			return // the aggregate will fail in the same way
		}
	}
	if lo, hi = max(lo, b.Min.Int), min(hi, b.Max.Int); lo <= hi {
		b.Min.Int, b.Max.Int = lo, hi
	}
}

// exchanged is the source of a plan.Exchange.
type exchanged struct {
	in       Input
	repeated bool           // other nodes read the same rows
	batches  []vector.Batch // one for each worker
}

func (x *exchanged) morsels() int { return x.in.Morsels() }

func (x *exchanged) read(_ context.Context, w, m int, push func(*vector.Batch) error) error {
	return x.in.Read(w, m, func(r *Run) error { return r.readInto(&x.batches[w], push) })
}

// emptyInput is the Input of an Exchange that was given none.
type emptyInput struct{}

func (emptyInput) Morsels() int                          { return 0 }
func (emptyInput) InMemory() bool                        { return false }
func (emptyInput) Seq(int) uint64                        { return 0 }
func (emptyInput) Read(int, int, func(*Run) error) error { return nil }

// colocated runs n into s.
func (q *query) colocated(n *plan.Colocated, s sink) error {
	if n.Moved != nil {
		if scan := n.Scan(); scan != nil && q.opt.Chunks[scan] == nil { // it names the chunks of all nodes
			if own := n.Owned(q.opt.Node); own != nil {
				q.narrowScan(scan, own, 1/float64(len(n.Owners.Nodes)))
			}
		}
		return q.union(&plan.Union{Ins: []plan.Node{owned{n, n.Input}, n.Moved}}, s)
	}
	strays, bounds := n.Strays(q.opt.Chunks[n.Input.(*plan.Scan)], q.opt.Node)
	q.lowerBounds = map[*plan.Scan]*lowerBound{}
	for scan, from := range bounds {
		q.lowerBounds[scan] = &lowerBound{n.Column, from}
	}
	for _, in := range strays.Ins {
		q.opt.Stats.alias(in, n.Input)
	}
	return q.feed(owned{n, strays}, s)
}

// owned has those rows of in that a plan.Colocated returns.
type owned struct {
	*plan.Colocated
	in plan.Node
}

func (n owned) feed(q *query, s sink) error {
	k := &ownerSink{down: s, column: n.Column, ranges: key.NewRanges(n.Owners.From)}
	for _, nodes := range n.Owners.Nodes {
		k.passes = append(k.passes, (nodes[0] == q.opt.Node) == (n.Moved != nil))
	}
	return q.feed(n.in, q.observe(n.Input, n.Colocated, k))
}

// ownerSink passes on the rows that have a column's value in some ranges.
type ownerSink struct {
	down   sink
	column int
	ranges *key.Ranges
	passes []bool // whether the rows of each range pass
}

func (k *ownerSink) worker(w int) (sinkWorker, error) {
	down, err := k.down.worker(w)
	return &ownerWorker{sinkWorker: down, k: k}, err
}

func (k *ownerSink) finish(ctx context.Context) error { return k.down.finish(ctx) }

type ownerWorker struct {
	sinkWorker // downstream
	k          *ownerSink
	of         []uint32
	rows       []int32
}

func (w *ownerWorker) push(b *vector.Batch) error {
	v := b.Col(w.k.column)
	if i, ok := w.k.ranges.Same(v); ok && w.k.passes[i] {
		return w.sinkWorker.push(b)
	}
	w.of, w.rows = w.k.ranges.Find(w.of, v), w.rows[:0]
	for row, i := range w.of {
		if w.k.passes[i] {
			w.rows = append(w.rows, int32(row))
		}
	}
	if len(w.rows) == 0 {
		return nil
	}
	b.Select(w.rows)
	return w.sinkWorker.push(b)
}
