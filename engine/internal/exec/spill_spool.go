package exec

import (
	"context"
	"maps"
	"slices"
	"sort"

	"github.com/eau2db/eau2/engine/internal/exec/spool"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
)

const onDisk = "writing rows to disk" // the label in out-of-memory errors

// spooled has the rows of an input on disk, in partitions.
type spooled struct {
	*spool.Spool
	disk  *spillState
	whole *plan.Exchange // has the statistics of the input
	depth int
}

// parts returns a plan for the partitions from lo up to hi.
func (s *spooled) parts(lo, hi int) plan.Node {
	p := &partition{Spool: s.Spool, lo: lo, hi: hi, depth: s.depth}
	blocks := 0
	for part := lo; part < hi; part++ {
		blocks += s.Blocks(part)
		p.ends = append(p.ends, blocks)
	}
	x := &plan.Exchange{Schema: s.whole.Schema, Limits: s.whole.Limits, Most: p.rows()}
	s.disk.parts[x] = p
	return x
}

// each returns a plan for each partition.
func (s *spooled) each() (all []plan.Node) {
	for part := range s.Rows() {
		all = append(all, s.parts(part, part+1))
	}
	return all
}

func total(s *spool.Spool) (rows int64) { return (&partition{Spool: s, hi: len(s.Rows())}).rows() }

// partition is the source with some partitions of a spool. A plan.Exchange stands for it in a plan.
type partition struct {
	*spool.Spool
	lo, hi, depth int
	ends          []int // the blocks of each partition and those before
}

func (p *partition) rows() (rows int64) {
	for _, n := range p.Rows()[p.lo:p.hi] {
		rows += n
	}
	return rows
}

func (p *partition) morsels() int { return p.ends[len(p.ends)-1] }

func (p *partition) read(_ context.Context, _, m int, push func(*vector.Batch) error) error {
	i := sort.SearchInts(p.ends, m+1)
	if i > 0 {
		m -= p.ends[i-1]
	}
	return p.ReadBlock(p.lo+i, m, push)
}

func (q *query) partitionOf(n plan.Node) *partition {
	if x, ok := n.(*plan.Exchange); ok && q.disk != nil {
		return q.disk.parts[x]
	}
	return nil
}

// newSpool returns a spool for the rows of in, which close removes.
func (p *spiller) newSpool(in plan.Node, parts int) (*spool.Spool, error) {
	rows, err := p.opt.Space.New(in.Fields(), parts)
	if err != nil {
		return nil, p.noDisk(err)
	}
	p.spools = append(p.spools, rows)
	return rows, nil
}

// written must be called when a spool has all rows of in.
func (p *spiller) written(in plan.Node, rows *spool.Spool) *spooled {
	p.disk.prepare()
	p.opt.Stats.spilled(p.node, rows.Size())
	return &spooled{rows, p.disk, plan.NewExchange(in), p.depth(p.node) + 1}
}

// close removes the first n spools.
func (p *spiller) close(n int) {
	for _, s := range p.spools[:n] {
		s.Close()
	}
	isClosed := func(_ *plan.Exchange, of *partition) bool { return slices.Contains(p.spools[:n], of.Spool) }
	maps.DeleteFunc(p.disk.parts, isClosed)
	p.spools = p.spools[n:]
}

// write runs in into a new spool. If ordered is set, the rows of a partition keep their order.
func (p *spiller) write(in plan.Node, r routing, ordered bool) (*spooled, error) {
	rows, err := p.newSpool(in, r.parts)
	if err != nil {
		return nil, err
	}
	p.opt.Stats.adopt(in, p.node)
	p.disk.writing++
	err = p.isolated(func(q *query) error { return p.writeRows(q, rows, in, r, ordered) })
	p.disk.writing--
	if err != nil {
		return nil, err
	}
	return p.written(in, rows), nil
}

// writeWhole is write for one partition.
func (p *spiller) writeWhole(in plan.Node, ordered bool) (plan.Node, error) {
	rows, err := p.write(in, same(nil, 1, func([]*vector.Vec, []uint8) error { return nil }), ordered)
	if err != nil {
		return nil, err
	}
	return rows.parts(0, 1), nil
}

func (p *spiller) writeRows(q *query, rows *spool.Spool, in plan.Node, r routing, ordered bool) error {
	columns := plan.ColumnsOf(in)
	width := len(columns)
	r.keys = slices.Clone(r.keys)
	for i, k := range r.keys { // all workers compute the keys, even if only one writes
		if _, plain := k.(*plan.Column); !plain {
			r.keys[i], columns = plan.ColumnFor(k, len(columns), ""), append(columns, k)
		}
	}
	k := &routeSink{routing: r, spiller: p, memory: q.opt.Memory}
	var s sink = spillSink{anyOrder{k}}
	writers := q.threads
	if ordered {
		s, writers = newOrdered(q, -1, 0, k), 1
	}
	if err := k.addWriters(rows, writers); err != nil {
		return err
	}
	if len(columns) > width {
		s = newProject(columns, q.opt.Memory, s)
	}
	return q.feed(in, q.observe(in, p.node, s))
}

// noDisk turns a disk error into the operator's error. It returns nil for nil.
func (p *spiller) noDisk(err error) error { return p.refusal.withDisk(err) }
