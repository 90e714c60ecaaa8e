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

// An operator that finds no memory for its rows has passed none on yet, and tables never change. So
// it begins again: its input goes to disk in parts, and it runs for one part after the other. A
// part that is too large is cut again. The result has the rows that it has in memory, and their
// order wherever that is seen (order.go).

const (
	deepest   = 4        // how often rows are cut into parts at most
	mostParts = 128      // each time
	blockSize = 1 << 17  // bytes that a worker should collect for each part
	mostWrite = 64 << 20 // bytes of a spool.Writer
)

// disk is what a query knows about its rows on disk. Only the goroutine that calls feed uses it.
type disk struct {
	memory  *Memory                  // of the query
	refused map[plan.Node]*ErrMemory // the operators that did not fit
	parts   map[*plan.Broadcast]*part
	writing int // spools whose Writers have memory while the operators below them run
}

// part is the source with one part of a spool. A plan.Broadcast stands for it in a plan.
type part struct {
	*spool.Spool
	number, depth int
}

func (p *part) morsels() int { return p.Blocks(p.number) }

func (p *part) read(_ context.Context, _, m int, push func(*vector.Batch) error) error {
	return p.ReadBlock(p.number, m, push)
}

func (q *query) partOf(n plan.Node) *part {
	if broadcast, ok := n.(*plan.Broadcast); ok && q.disk != nil {
		return q.disk.parts[broadcast]
	}
	return nil
}

// depth returns how often the rows of the inputs of n were cut.
func (q *query) depth(n plan.Node) (depth int) {
	for _, in := range n.Inputs() {
		if p := q.partOf(in); p != nil {
			depth = max(depth, p.depth)
		}
	}
	return depth
}

// budget returns the memory for n. It has a leave if n can go to disk instead.
func (q *query) budget(n plan.Node) *Memory {
	m := q.memory(n)
	if q.disk == nil || q.opt.Space == nil || q.opt.Chunks != nil || q.opt.Shuffled != nil || q.rounds != nil || q.depth(n) >= deepest {
		return m
	}
	if !spills(n) {
		return m
	}
	m = m.own()
	if m.leave = 16; len(n.Inputs()) > 1 { // the whole probe side runs beside a join
		m.leave = 3
	}
	return m
}

// spills reports whether there is a way to run n in parts.
func spills(n plan.Node) bool {
	if w, ok := n.(*plan.Window); ok && window.Streams(w) {
		return true
	}
	a, groups := n.(*plan.Aggregate)
	_, sorts := n.(*plan.Sort)
	return (sorts || groups && a.Splits() || keysOf(n) != nil) && len(n.Inputs()[0].Fields()) > 0
}

// keeping runs an operator that keeps the rows of its input, in memory if they fit.
func (q *query) keeping(n plan.Node, s sink, begin func(*Memory) (breaker, error)) error {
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
	if q.best = nil; fits || err != nil {
		return err
	}
	return q.spill(n, s)
}

// fill runs input into the sink of n, whose budget is memory. It reports whether that was enough.
func (q *query) fill(n, input plan.Node, s sink, memory *Memory) (fits bool, err error) {
	if memory == nil || memory.leave == 0 {
		return true, q.feed(input, q.observe(input, n, s))
	}
	refusal := q.disk.refused[n]
	if q.depth(n) < q.opt.Trial.Spill {
		refusal = &ErrMemory{What: "a test"}
	}
	if refusal == nil {
		err = q.apart(func(q *query) error { return q.feed(input, q.observe(input, n, s)) })
		if memory.leave = 0; !errors.As(err, &refusal) || refusal.Disk != "" {
			return true, err
		}
		q.opt.Stats.forget(input)
	}
	if q.disk.refused == nil {
		q.disk.refused, q.disk.parts = map[plan.Node]*ErrMemory{}, map[*plan.Broadcast]*part{}
	}
	q.disk.refused[n] = refusal
	return false, nil
}

// apart calls f with a query whose error does not end q, and that leaves nothing behind.
func (q *query) apart(f func(*query) error) error {
	inner := *q
	inner.ctx, inner.cancel = context.WithCancelCause(q.ctx)
	inner.background, inner.opt.Memory, inner.also = &sync.WaitGroup{}, q.opt.Memory.own(), maps.Clone(q.also)
	defer inner.end()
	return f(&inner)
}

// keysOf returns for each input of n the expressions in which its rows agree if they belong
// together.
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

// spilling is an operator that runs in parts.
type spilling struct {
	*query
	node    plan.Node
	refusal *ErrMemory
	buffer  int64 // bytes for each spool.Writer
	parts   int
	seen    int64 // rows of the result whose order matters
	spools  []*spool.Spool
	rows    []int64 // of each spool
}

// spill runs n, which did not fit in memory, into s.
func (q *query) spill(n plan.Node, s sink) error {
	q.disk.memory.compete()
	q.disk.memory.patient.Store(true)
	p := &spilling{query: q, node: n, refusal: q.disk.refused[n], buffer: min(q.opt.Memory.share()/6/int64(q.threads), mostWrite)}
	p.buffer >>= min(q.disk.writing, 4) // else operators within each other leave nothing to the innermost
	p.parts = min(max(1<<bits.Len64(uint64(p.buffer/blockSize)), 16), mostParts)
	p.seen = seen(s)
	defer func() { p.close(len(p.spools)) }()
	all, err := p.plan()
	if err != nil {
		return err
	}
	p.opt.Stats.adopt(all, n)
	return q.feed(all, s)
}

// plan writes rows to disk, and returns a plan that makes the result of the operator from them.
func (p *spilling) plan() (plan.Node, error) {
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
func (p *spilling) close(n int) {
	for _, s := range p.spools[:n] {
		s.Close()
	}
	maps.DeleteFunc(p.disk.parts, func(_ *plan.Broadcast, of *part) bool { return slices.Contains(p.spools[:n], of.Spool) })
	p.spools, p.rows = p.spools[n:], p.rows[n:]
}

// skewed reports whether the input of the operator is a part with much more than its share of the
// rows. Most of them then have the same keys, so it is no use to cut it by their hashes again.
func (p *spilling) skewed() bool {
	in := p.partOf(p.node.Inputs()[0])
	return in != nil && in.Rows()[in.number]*int64(len(in.Rows())) > 2*total(in.Spool)
}

func total(s *spool.Spool) (rows int64) {
	for _, n := range s.Rows() {
		rows += n
	}
	return rows
}

// byHash writes the inputs of n, which is the operator or stands for it, in parts by the hashes of
// their keys. It returns the plan for all parts. If ordered is set, each sees its rows in order.
func (p *spilling) byHash(n plan.Node, ordered bool) (plan.Node, error) {
	ins, salt := make([][]plan.Node, p.parts), uint64(p.depth(p.node))
	dense := p.denseRouter()
	for i, keys := range keysOf(n) {
		parts, err := p.write(n.Inputs()[i], keys, p.parts, ordered, func(memory *Memory) router {
			if dense != nil {
				return dense
			}
			hasher := key.NewHasher(memory, onDisk)
			return func(keys []*vector.Vec, parts []uint8) error {
				hashes, err := hasher.Of(keys, len(parts))
				for i, h := range hashes {
					parts[i] = uint8(key.Mix(h+salt) >> 32 & uint64(p.parts-1))
				}
				return err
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
		} else if p.seen > 0 && p.seen < allRows && !groups {
			one = &plan.Limit{Input: one, Limit: p.seen} // its later rows are not among the first of all
		}
		all.Ins = append(all.Ins, one)
	}
	return p.counted(all), nil
}

// buildsLargerSide reports whether n, a join of parts, had better build its other side.
func buildsLargerSide(n *plan.Join) bool {
	build, probe := join.Sides(n)
	return n.Kind != plan.Mark && n.Kind != plan.Single && plan.MaxRows(build) > 4*plan.MaxRows(probe)
}

// denseRouter returns a router that keeps neighbours together if the operator is a join by INTs
// without large gaps, and else nil. The parts then need no hash tables.
func (p *spilling) denseRouter() router {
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

// counted lets the figures of the inputs of all count for the operator, and returns all.
func (p *spilling) counted(all *plan.Union) plan.Node {
	for _, in := range all.Ins {
		p.opt.Stats.same(in, p.node)
	}
	return inParts{all}
}

// inParts is a Union that is no operator of its own for EXPLAIN ANALYZE.
type inParts struct{ *plan.Union }

func (n inParts) feed(q *query, s sink) error { return q.union(n.Union, s, false) }

const onDisk = "writing rows to disk" // in errors about memory

// router sets the part of each row from its keys.
type router func(keys []*vector.Vec, parts []uint8) error

// write runs in into a new spool, and returns a plan for each of its n parts. If ordered is set,
// the rows of a part keep their order.
func (p *spilling) write(in plan.Node, keys []plan.Expr, n int, ordered bool, route func(*Memory) router) ([]plan.Node, error) {
	rows, err := p.opt.Space.New(in.Fields(), n)
	if err != nil {
		return nil, p.noDisk(err)
	}
	p.opt.Stats.adopt(in, p.node)
	p.disk.writing++
	err = p.apart(func(q *query) error { return p.writeRows(q, rows, in, keys, ordered, route) })
	p.disk.writing--
	if p.spools, p.rows = append(p.spools, rows), append(p.rows, total(rows)); err != nil {
		return nil, err
	}
	p.opt.Stats.spilled(p.node, rows.Size())
	whole, parts := plan.NewBroadcast(in), make([]plan.Node, n)
	for i, count := range rows.Rows() {
		broadcast := &plan.Broadcast{Schema: whole.Schema, Limits: whole.Limits, Most: count}
		parts[i], p.disk.parts[broadcast] = broadcast, &part{rows, i, p.depth(p.node) + 1}
	}
	return parts, nil
}

// writeWhole is write for one part.
func (p *spilling) writeWhole(in plan.Node, ordered bool) (plan.Node, error) {
	parts, err := p.write(in, nil, 1, ordered, func(*Memory) router { return func([]*vector.Vec, []uint8) error { return nil } })
	if err != nil {
		return nil, err
	}
	return parts[0], nil
}

func (p *spilling) writeRows(q *query, rows *spool.Spool, in plan.Node, keys []plan.Expr, ordered bool, route func(*Memory) router) error {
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
		s = anyOrder{s}
	}
	columns := plan.ColumnsOf(in)
	keys = slices.Clone(keys)
	for i, k := range keys {
		if _, plain := k.(*plan.Column); !plain {
			keys[i], columns = plan.ColumnFor(k, len(columns), ""), append(columns, k)
		}
	}
	if len(columns) > width {
		s = &projectSink{columns, q.opt.Memory, s}
	}
	err := q.feed(in, q.observe(in, p.node, s))
	for w := 0; w < len(workers) && err == nil; w++ {
		err = p.noDisk(workers[w].Flush())
	}
	return err
}

// noDisk returns the error of the operator for one of the disk, or nil for nil.
func (p *spilling) noDisk(err error) error {
	if err == nil {
		return nil
	}
	e := *p.refusal
	e.Disk = err.Error()
	return &e
}
