package exec

import (
	"context"
	"errors"
	"maps"
	"math/bits"
	"slices"
	"sync"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/join"
	"github.com/eau2db/eau2/engine/internal/exec/key"
	"github.com/eau2db/eau2/engine/internal/exec/window"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/spool"
	"github.com/eau2db/eau2/engine/internal/vector"
)

// An operator that runs out of memory has emitted no rows yet, and tables are immutable. So it
// retries by spilling: its input is partitioned to disk, and it runs for one partition after the
// other. A partition that is too large is partitioned again. The result has the same rows as in
// memory, and the same order wherever that is observable (order.go).

const (
	maxSpillDepth  = 4        // maximum depth of recursive partitioning
	maxPartitions  = 128      // the fan-out at each level
	blockSize      = 1 << 17  // bytes that a worker should collect for each partition
	maxWriteBuffer = 64 << 20 // bytes of a spool.Writer
)

// spillState is what a query knows about its spilled rows. Only the goroutine that calls feed uses
// it.
type spillState struct {
	refused map[plan.Node]*ErrMemory // the operators that did not fit
	parts   map[*plan.Exchange]*partition
	writing int // spools whose Writers have memory while the operators below them run
}

// partition is the source with one partition of a spool. A plan.Exchange stands for it in a plan.
type partition struct {
	*spool.Spool
	number, depth int
}

func (p *partition) morsels() int { return p.Blocks(p.number) }

func (p *partition) read(_ context.Context, _, m int, push func(*vector.Batch) error) error {
	return p.ReadBlock(p.number, m, push)
}

func (q *query) partitionOf(n plan.Node) *partition {
	if x, ok := n.(*plan.Exchange); ok && q.disk != nil {
		return q.disk.parts[x]
	}
	return nil
}

// depth returns how often the inputs of n have been partitioned.
func (q *query) depth(n plan.Node) (depth int) {
	for _, in := range n.Inputs() {
		if p := q.partitionOf(in); p != nil {
			depth = max(depth, p.depth)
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
	return (sorts || groups && a.Splits() || keysOf(n) != nil) && len(n.Inputs()[0].Fields()) > 0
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
		if fits, err = q.fill(n, n.Inputs()[0], b, memory); !fits || err != nil {
			return err
		}
		return q.run(n, b, s)
	}()
	q.pruner = nil
	if fits || err != nil {
		return err
	}
	return q.spill(n, s)
}

// fill runs input into the sink of n, whose budget is memory. It reports whether that was enough.
func (q *query) fill(n, input plan.Node, s sink, memory *Memory) (fits bool, err error) {
	if memory == nil || memory.headroom == 0 {
		return true, q.feed(input, q.observe(input, n, s))
	}
	refusal := q.disk.refused[n]
	if q.depth(n) < q.opt.Trial.Spill {
		refusal = &ErrMemory{What: "a test"}
	}
	if refusal == nil {
		err = q.isolated(func(q *query) error { return q.feed(input, q.observe(input, n, s)) })
		memory.headroom = 0
		if !errors.As(err, &refusal) || refusal.Disk != "" {
			return true, err
		}
		q.opt.Stats.forget(input)
	}
	if q.disk.refused == nil {
		q.disk.refused, q.disk.parts = map[plan.Node]*ErrMemory{}, map[*plan.Exchange]*partition{}
	}
	q.disk.refused[n] = refusal
	return false, nil
}

// isolated calls f with a query whose error does not end q, and that leaves nothing behind.
func (q *query) isolated(f func(*query) error) error {
	inner := *q
	inner.hasBegun = false
	inner.ctx, inner.cancel = context.WithCancelCause(q.ctx)
	inner.background, inner.opt.Memory, inner.runtimeFilters = &sync.WaitGroup{}, q.opt.Memory.For(inner.ctx), maps.Clone(q.runtimeFilters)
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
	node    plan.Node
	refusal *ErrMemory
	buffer  int64 // bytes for each spool.Writer
	parts   int
	prefix  int64 // rows of the result whose order matters
	spools  []*spool.Spool
	rows    []int64 // the row count of each spool
}

// spill runs n, which did not fit in memory, into s.
func (q *query) spill(n plan.Node, s sink) error {
	p := &spiller{query: q, node: n, refusal: q.disk.refused[n], buffer: min(q.opt.Memory.available()/6/int64(q.threads), maxWriteBuffer)}
	p.buffer >>= min(q.disk.writing, 4) // otherwise nested operators leave nothing to the innermost
	p.parts = min(max(1<<bits.Len64(uint64(p.buffer/blockSize)), 16), maxPartitions)
	p.prefix = orderedPrefix(s)
	defer func() { p.close(len(p.spools)) }()
	all, err := p.plan()
	if err != nil {
		return err
	}
	p.opt.Stats.adopt(all, n)
	return q.feed(all, s)
}

// plan writes rows to disk, and returns a plan that makes the result of the operator from them.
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

// close removes the first n spools.
func (p *spiller) close(n int) {
	for _, s := range p.spools[:n] {
		s.Close()
	}
	maps.DeleteFunc(p.disk.parts, func(_ *plan.Exchange, of *partition) bool { return slices.Contains(p.spools[:n], of.Spool) })
	p.spools, p.rows = p.spools[n:], p.rows[n:]
}

// skewed reports whether the input of the operator is a partition with much more than its share of
// the rows. Most of them then have the same keys, so repartitioning it by hash is useless.
func (p *spiller) skewed() bool {
	in := p.partitionOf(p.node.Inputs()[0])
	return in != nil && in.Rows()[in.number]*int64(len(in.Rows())) > 2*total(in.Spool)
}

func total(s *spool.Spool) (rows int64) {
	for _, n := range s.Rows() {
		rows += n
	}
	return rows
}

// byHash hash-partitions the inputs of n, which is the operator or stands for it. It returns the
// plan for all partitions. If ordered is set, each sees its rows in order.
func (p *spiller) byHash(n plan.Node, ordered bool) (plan.Node, error) {
	ins, salt := make([][]plan.Node, p.parts), uint64(p.depth(p.node))
	dense := p.denseRouter()
	for i, keys := range keysOf(n) {
		parts, err := p.write(n.Inputs()[i], keys, p.parts, ordered, func(memory *Memory) router {
			if dense != nil {
				return dense
			}
			hasher := key.NewHasher(memory, onDisk)
			return func(keys []*vector.Vec, parts []uint8) error {
				for i, h := range hasher.Of(keys, len(parts)) {
					parts[i] = uint8(key.Mix(h+salt) >> 32 & uint64(p.parts-1))
				}
				return nil
			}
		})
		if err != nil {
			return nil, err
		}
		for k, part := range parts {
			ins[k] = append(ins[k], part)
		}
	}
	_, groups := n.(*plan.Aggregate)
	all := &plan.Union{}
	for k, in := range ins {
		if k > 0 && plan.MaxRows(&plan.Union{Ins: in}) == 0 {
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
	return p.counted(all), nil
}

// buildsLargerSide reports whether n, a join of partitions, should swap its build and probe sides.
func buildsLargerSide(n *plan.Join) bool {
	build, probe := join.Sides(n)
	return n.Kind != plan.Mark && n.Kind != plan.Single && plan.MaxRows(build) > 4*plan.MaxRows(probe)
}

// denseRouter returns a router that partitions by range if the operator is a join on dense INT
// keys, and otherwise nil. The partitions then need no hash tables.
func (p *spiller) denseRouter() router {
	j, ok := p.node.(*plan.Join)
	if !ok || p.depth(j) > 0 {
		return nil
	}
	keys := keysOf(j)[0]
	b := plan.BoundsOf(j.Left, keys[0])
	span := uint64(b.Max.Int - b.Min.Int)
	if len(keys) > 1 || !b.Min.Valid || b.Min.Type != column.Int || float64(span) > 4*plan.Distinct(j.Left, keys[0]) {
		return nil
	}
	return p.intRouter(b.Min.Int, span)
}

// counted attributes the statistics of the inputs of all to the operator, and returns all.
func (p *spiller) counted(all *plan.Union) plan.Node {
	for _, in := range all.Ins {
		p.opt.Stats.alias(in, p.node)
	}
	return partitionUnion{all}
}

// partitionUnion is a Union that EXPLAIN ANALYZE does not show as an operator.
type partitionUnion struct{ *plan.Union }

func (n partitionUnion) feed(q *query, s sink) error { return q.union(n.Union, s, false) }

const onDisk = "writing rows to disk" // the label in out-of-memory errors

// router sets the partition of each row from its keys.
type router func(keys []*vector.Vec, parts []uint8) error

// write runs in into a new spool, and returns a plan for each of its n partitions. If ordered is
// set, the rows of a partition keep their order.
func (p *spiller) write(in plan.Node, keys []plan.Expr, n int, ordered bool, route func(*Memory) router) ([]plan.Node, error) {
	rows, err := p.opt.Space.New(in.Fields(), n)
	if err != nil {
		return nil, p.noDisk(err)
	}
	p.opt.Stats.adopt(in, p.node)
	p.disk.writing++
	err = p.isolated(func(q *query) error { return p.writeRows(q, rows, in, keys, ordered, route) })
	p.disk.writing--
	p.spools, p.rows = append(p.spools, rows), append(p.rows, total(rows))
	if err != nil {
		return nil, err
	}
	p.opt.Stats.spilled(p.node, rows.Size())
	whole, parts := plan.NewExchange(in), make([]plan.Node, n)
	for i, count := range rows.Rows() {
		x := &plan.Exchange{Schema: whole.Schema, Limits: whole.Limits, Most: count}
		parts[i], p.disk.parts[x] = x, &partition{rows, i, p.depth(p.node) + 1}
	}
	return parts, nil
}

// writeWhole is write for one partition.
func (p *spiller) writeWhole(in plan.Node, ordered bool) (plan.Node, error) {
	parts, err := p.write(in, nil, 1, ordered, func(*Memory) router { return func([]*vector.Vec, []uint8) error { return nil } })
	if err != nil {
		return nil, err
	}
	return parts[0], nil
}

func (p *spiller) writeRows(q *query, rows *spool.Spool, in plan.Node, keys []plan.Expr, ordered bool, route func(*Memory) router) error {
	type worker struct {
		*spool.Writer
		route router
		parts [vector.Size]uint8
	}
	workers, width := make([]worker, q.threads), len(in.Fields())
	if ordered {
		workers = workers[:1]
	}
	for w := range workers {
		buffer := p.buffer
		for q.opt.Memory.Grow(buffer, onDisk) != nil { // tables or other operators have most of the memory
			if buffer /= 4; buffer < blockSize/16 {
				return p.refusal
			}
		}
		workers[w].Writer, workers[w].route = rows.Writer(buffer), route(q.opt.Memory)
	}
	var s sink = eachSink(func(number int, b *vector.Batch) error {
		w, values := &workers[number%len(workers)], make([]*vector.Vec, len(keys))
		for i, k := range keys {
			values[i] = b.Col(k.(*plan.Column).Index)
		}
		if err := w.route(values, w.parts[:b.Len()]); err != nil {
			return err
		}
		return p.noDisk(w.Add(b, w.parts[:b.Len()]))
	})
	if ordered {
		s = newOrdered(q, -1, 0, s)
	} else {
		s = spillSink{anyOrder{s}}
	}
	columns := plan.ColumnsOf(in)
	keys = slices.Clone(keys)
	for i, k := range keys {
		if _, plain := k.(*plan.Column); !plain {
			keys[i], columns = plan.ColumnFor(k, len(columns), ""), append(columns, k)
		}
	}
	if len(columns) > width {
		s = newProject(columns, q.opt.Memory, s)
	}
	err := q.feed(in, q.observe(in, p.node, s))
	for w := 0; w < len(workers) && err == nil; w++ {
		err = p.noDisk(workers[w].Flush())
	}
	return err
}

// spillSink copies rows to the buffers of a spool as they come.
type spillSink struct{ anyOrder }

// noDisk turns a disk error into the operator's error. It returns nil for nil.
func (p *spiller) noDisk(err error) error {
	if err == nil {
		return nil
	}
	e := *p.refusal
	e.Disk = err.Error()
	return &e
}
