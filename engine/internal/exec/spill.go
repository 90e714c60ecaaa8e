package exec

import (
	"context"
	"errors"
	"maps"
	"math/bits"
	"slices"
	"sync"

	"github.com/eau2db/eau2/engine/internal/exec/join"
	"github.com/eau2db/eau2/engine/internal/exec/spool"
	"github.com/eau2db/eau2/engine/internal/exec/window"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/plan/optimize"
)

const (
	maxSpillDepth  = 4        // maximum depth of recursive partitioning
	minPartitions  = 16       // the least fan-out at each level
	maxPartitions  = 128      // the largest
	blockSize      = 1 << 17  // bytes that a worker should collect for each partition
	maxWriteBuffer = 64 << 20 // bytes of a spool.Writer
)

// spillState is what a query knows about its spilled rows. Only the goroutine that calls feed
// changes it.
type spillState struct {
	refused map[plan.Node]refused // the operators that did not fit
	parts   map[*plan.Exchange]*partition
	routed  map[*plan.Exchange]*routed
	passes  map[plan.Node]bool // the operators of the running passes, and whether these may shrink
	writing int                // spools whose Writers have memory while the operators below them run
}

// prepare makes the maps.
func (d *spillState) prepare() {
	if d.refused == nil {
		d.refused, d.passes = map[plan.Node]refused{}, map[plan.Node]bool{}
		d.parts, d.routed = map[*plan.Exchange]*partition{}, map[*plan.Exchange]*routed{}
	}
}

// refused says why an operator spills.
type refused struct {
	refusal   *ErrMemory
	refusedAt int64 // the bytes that it would have had
}

// depth returns how often the inputs of n have been partitioned.
func (q *query) depth(n plan.Node) (depth int) {
	for _, in := range n.Inputs() {
		if p := q.partitionOf(in); p != nil {
			depth = max(depth, p.depth)
		} else if r := q.routedOf(in); r != nil {
			depth = max(depth, q.depth(r.spiller.node)+1)
		}
	}
	return depth
}

// budget returns the memory for n. It has headroom if n can spill.
func (q *query) budget(n plan.Node) *Memory {
	m := q.memory(n)
	if q.disk == nil || q.opt.Space == nil || q.loop != nil || q.depth(n) >= maxSpillDepth {
		return m
	}
	if !spills(n) || q.opt.GlobalSeq && len(n.Inputs()) > 1 { // the rows of a join would lose their Seq
		return m
	}
	m = m.child()
	m.headroom = 16
	if len(n.Inputs()) > 1 { // the whole probe side runs beside a join
		m.headroom = 3
	}
	return m
}

// spills reports whether n can spill.
func spills(n plan.Node) bool {
	if w, ok := n.(*plan.Window); ok && window.Streams(w) {
		return true
	}
	if j, ok := n.(*plan.Join); ok && spillsByBlocks(j) {
		return true
	}
	a, groups := n.(*plan.Aggregate)
	_, sorts := n.(*plan.Sort)
	return (sorts || groups && optimize.CanSplitAggregate(a) || keysOf(n) != nil) && plan.WidthOf(n.Inputs()[0]) > 0
}

// blocking runs a blocking operator: in memory if its input fits, and otherwise by spilling.
func (q *query) blocking(n plan.Node, s sink, begin func(*Memory) (breaker, error)) error {
	fits := true
	err := func() error {
		memory := q.budget(n)
		b, err := begin(memory)
		if err != nil {
			return err
		}
		defer b.release()
		var overflow *groupOverflow
		if a, ok := b.(groupBy); ok {
			overflow = q.newGroupOverflow(n.(*plan.Aggregate), a, s)
			defer overflow.close()
		}
		if fits, err = q.fill(n, n.Inputs()[0], b, memory, overflow != nil); !fits || err != nil {
			return err
		}
		return overflow.emit(q, n, b, s)
	}()
	q.pruner = nil
	if fits || err != nil {
		return err
	}
	return q.spill(n, s)
}

// fill runs input into the sink of n, whose budget is memory. It reports whether that was enough.
// overflows says that s can write to disk by itself.
func (q *query) fill(n, input plan.Node, s sink, memory *Memory, overflows bool) (fits bool, err error) {
	if memory == nil || memory.headroom == 0 {
		return true, q.feed(input, q.observe(input, n, s))
	}
	why := q.disk.refused[n]
	if q.depth(n) < q.opt.Trial.Spill || q.opt.Trial.Gradual > 0 && q.depth(n) == 0 && !overflows {
		why.refusal = &ErrMemory{What: "a test"}
	}
	if why.refusal == nil {
		err = q.isolated(func(q *query) error { return q.feed(input, q.observe(input, n, s)) })
		memory.headroom = 0
		if !errors.As(err, &why.refusal) || why.refusal.Disk != "" {
			return true, err
		}
		why.refusedAt = memory.Used() + why.refusal.Want
		q.opt.Stats.forget(input)
	}
	q.disk.prepare()
	q.disk.refused[n] = why
	return false, nil
}

// isolated calls f with a query whose error does not end q, and that leaves nothing behind.
func (q *query) isolated(f func(*query) error) error {
	inner := *q
	inner.hasBegun = false
	inner.ctx, inner.cancel = context.WithCancelCause(q.ctx)
	inner.background, inner.opt.Memory = &sync.WaitGroup{}, q.opt.Memory.For(inner.ctx)
	inner.runtimeFilters = maps.Clone(q.runtimeFilters)
	defer inner.end()
	return f(&inner)
}

// keysOf returns the partitioning keys for each input of n.
func keysOf(n plan.Node) [][]plan.Expr {
	all := [][]plan.Expr{nil}
	switch n := n.(type) {
	case *plan.Aggregate:
		all[0] = n.Keys
	case *plan.Window:
		all[0] = n.Partition
	case *plan.Join:
		keys, _ := n.Keys()
		all = append(all, nil)
		for _, k := range keys {
			all[0], all[1] = append(all[0], k.Left), append(all[1], k.Right)
		}
	}
	if len(all[0]) == 0 || slices.ContainsFunc(all[0], plan.VariesPerRow) {
		return nil
	}
	return all
}

// spiller runs an operator partition by partition.
type spiller struct {
	*query
	refused
	node     plan.Node
	buffer   int64 // bytes for each spool.Writer
	parts    int
	prefix   int64    // rows of the result whose order matters
	diverted *spooled // the build side of a join, if that has been written; may be nil
	spools   []*spool.Spool

	keepsMost bool // see mayKeepMost
}

// newSpiller returns the spiller of n, whose writers may take some bytes together.
func (q *query) newSpiller(n plan.Node, why refused, bytes int64) *spiller {
	p := &spiller{query: q, refused: why, node: n, buffer: min(bytes/int64(q.threads), maxWriteBuffer)}
	p.buffer >>= min(q.disk.writing, 4) // otherwise nested operators leave nothing to the innermost
	p.parts = min(max(1<<bits.Len64(uint64(p.buffer/blockSize)), minPartitions), maxPartitions)
	return p
}

// spillBuffers returns the usual bytes for the writers of a spool.
func (q *query) spillBuffers() int64 { return q.opt.Memory.available() / 6 }

// spill runs n, which did not fit in memory, into s.
func (q *query) spill(n plan.Node, s sink) error {
	if q.disk.passes[n] {
		return errPassTooLarge
	}
	p := q.newSpiller(n, q.disk.refused[n], q.spillBuffers())
	p.prefix, p.keepsMost = orderedPrefix(s), q.mayKeepMost(s)
	defer func() { p.close(len(p.spools)) }()
	return p.run(s)
}

func (p *spiller) run(s sink) error {
	all, err := p.plan()
	if err != nil {
		return err
	}
	p.opt.Stats.adopt(all, p.node)
	return p.feed(all, s)
}

// plan returns a plan that makes the result of the operator. It may write rows to disk for that.
func (p *spiller) plan() (plan.Node, error) {
	switch n := p.node.(type) {
	case *plan.Join:
		return p.join(n)
	case *plan.Aggregate:
		return p.aggregate(n)
	case *plan.Window:
		return p.window(n)
	}
	return p.byRange()
}

// skewed reports whether the input of the operator is a partition with much more than its share of
// the rows. Most of them then have the same keys, so repartitioning it by hash is useless.
func (p *spiller) skewed() bool {
	in := p.partitionOf(p.node.Inputs()[0])
	return in != nil && in.rows()*int64(len(in.Rows())) > 2*total(in.Spool)*int64(in.hi-in.lo)
}

// routings returns how each input of n is partitioned by its keys.
func (p *spiller) routings(n plan.Node) (all []routing) {
	dense := p.denseRanges(n)
	for _, keys := range keysOf(n) {
		if dense != nil {
			all = append(all, same(keys, p.parts, dense.route))
		} else {
			all = append(all, p.hashRouting(keys))
		}
	}
	return all
}

// byKeys partitions the inputs of n, which is the operator or stands for it. It returns the plan
// for all partitions. If ordered is set, each sees its rows in order.
func (p *spiller) byKeys(n plan.Node, ordered bool) (plan.Node, error) {
	inputs := make([]*spooled, len(n.Inputs()))
	for i, r := range p.routings(n) {
		if j, ok := n.(*plan.Join); ok && i == buildInput(j) && p.diverted != nil {
			inputs[i] = p.diverted
			continue
		}
		var err error
		if inputs[i], err = p.write(n.Inputs()[i], r, ordered); err != nil {
			return nil, err
		}
	}
	return p.partitions(n, inputs, 0), nil
}

// inAnyOrder is byKeys for an operator whose result needs no sort. It may run in passes.
func (p *spiller) inAnyOrder(n plan.Node, ordered bool) (plan.Node, error) {
	if all, err := p.inPasses(n); all != nil || err != nil {
		return all, err
	}
	return p.byKeys(n, ordered)
}

// partitions returns the plan that runs n for each partition of its inputs, from first on.
func (p *spiller) partitions(n plan.Node, inputs []*spooled, first int) plan.Node {
	_, groups := n.(*plan.Aggregate)
	all := &plan.Union{}
	for k := first; k < p.parts; k++ {
		var in []plan.Node
		for _, rows := range inputs {
			in = append(in, rows.parts(k, k+1))
		}
		if k > first && plan.MaxRows(&plan.Union{Ins: in}) == 0 {
			continue
		}
		one := n.WithInputs(in)
		if j, ok := one.(*plan.Join); ok && buildsLargerSide(j) { // many of its rows may have one key
			j.BuildLeft = !j.BuildLeft
		} else if p.prefix > 0 && p.prefix < allRows && !groups {
			one = &plan.Limit{Input: one, Limit: p.prefix} // a partition's later rows are not among the first of all
		}
		all.Ins = append(all.Ins, one)
	}
	return p.counted(all)
}

// buildsLargerSide reports whether n, a join of partitions, should swap its build and probe sides.
func buildsLargerSide(n *plan.Join) bool {
	build, probe := join.Sides(n)
	return n.Kind != plan.Mark && n.Kind != plan.Single && plan.MaxRows(build) > 4*plan.MaxRows(probe)
}

// counted attributes the statistics of the inputs of all to the operator, and returns all.
func (p *spiller) counted(all *plan.Union) plan.Node {
	for _, in := range all.Ins {
		p.opt.Stats.alias(in, p.node)
	}
	return partitionUnion{all, p.node}
}

// partitionUnion is a Union that EXPLAIN ANALYZE does not show as an operator.
type partitionUnion struct {
	*plan.Union
	of plan.Node // the operator that it stands for
}

func (n partitionUnion) feed(q *query, s sink) error {
	all := q.newConcatenation(n.of, s)
	defer all.done()
	return all.run(n.Union, nil)
}
