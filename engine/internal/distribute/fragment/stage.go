package fragment

import (
	"fmt"
	"math"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/join"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/plan"
)

// Cluster runs the stages of one query. Its nodes have numbers from 0, and so have the partitions
// of an output: partition i is for node i.
type Cluster interface {
	Nodes() int
	// Assign returns for each node the chunks that it should read for a scan. The same chunks of a
	// table go to the same nodes each time. A chunk that is listed several times is assigned as often.
	Assign(*plan.Scan) ([][]int, error)
	// Run runs a stage to its end, and sets its Rows. It frees the outputs that the stage has read,
	// unless the Exchange says Again.
	Run(*Stage) error
}

// Stage is a fragment whose output stays, immutable, on the nodes that made it, until the stage
// that reads it has ended.
type Stage struct {
	Plan    plan.Node
	Width   int     // the columns of the output; further columns of Plan are only for its Routing
	Routing Routing // nil leaves all rows of a node in its own partition
	Ordered bool    // the rows keep their global Seq

	// These are not encoded.
	Number  int                    // the first stage is 1
	Chunks  map[*plan.Scan][][]int // each node's chunks; every node reads all of the other scans
	Weights []int                  // the relative sizes of the partitions of a ByHash; nil if equal
	Movable *plan.Scan             // if not nil, any replica may run the stage for any of its chunks
	Local   bool                   // only the coordinator runs it, so it need not be portable
	Deliver bool                   // only the coordinator reads the output
	Consume bool                   // the nodes write the rows, ordered by a ByPosition, and keep no output
	Rows    int64                  // the output's size; an estimate until the stage has run
	Parts   []int64                // the rows of each partition, or nil until the stage has run
}

// GlobalSeq reports whether the rows need the Seq that they would have on one node, and can get it.
// Groups cannot. Only the order of the rows that come from one group counts, on the node that has
// it.
func (s *Stage) GlobalSeq() bool {
	needs := s.Ordered
	for n := s.Plan; !s.Local; {
		switch m := n.(type) {
		case *plan.Scan, *plan.Sort:
			return needs
		case *plan.Exchange:
			return needs && m.Ordered
		case *plan.Join:
			_, n = join.Sides(m)
		case *plan.Aggregate, *plan.Merge, *plan.Union, *plan.Colocated:
			return false
		case *plan.Window:
			n, needs = m.Input, true
			if !m.Positions {
				return false
			}
		default:
			n = n.Inputs()[0]
		}
	}
	return false
}

// Encode returns the part of s that all nodes need, and its marks: see EncodeMarked.
func (s *Stage) Encode() ([]byte, *Marks, error) {
	return encode(func(e *encoder) {
		e.staged = true
		e.node(s.Plan)
		e.count(s.Width)
		e.routing(s.Routing)
		e.flag(s.Ordered)
	})
}

// DecodeStage reads what Stage.Encode wrote for a query on a number of nodes. It checks all that
// Decode does.
func DecodeStage(b []byte, marks *Marks, nodes int, resolve Resolve) (*Stage, error) {
	d := newPlanDecoder(b, marks, resolve)
	d.nodes = nodes
	s := &Stage{Plan: d.node()}
	fields := s.Plan.Fields()
	s.Width, s.Routing, s.Ordered = d.Count(len(fields)), d.routing(fields), d.Flag()
	if err := d.End(); err != nil {
		return nil, fmt.Errorf("decode a stage: %w", err)
	}
	return s, nil
}

func (e *encoder) columns(cols []int) {
	e.count(len(cols))
	for _, c := range cols {
		e.count(c)
	}
}

// columns reads a list of numbers below limit.
func (d planDecoder) columns(limit int) (cols []int) {
	for n := d.count(); n > 0 && d.Err == nil; n-- {
		cols = append(cols, d.index(limit, "number"))
	}
	return cols
}

func (e *encoder) placement(p *plan.Placement) {
	e.count(len(p.From))
	last := int64(0)
	for _, from := range p.From {
		e.number(from - last)
		last = from
	}
	for _, nodes := range p.Nodes {
		e.columns(nodes)
	}
}

func (d planDecoder) placement() *plan.Placement {
	p, last := &plan.Placement{From: make([]int64, d.count())}, int64(0)
	for i := range p.From {
		last += d.Varint()
		p.From[i] = last
	}
	for range len(p.From) + 1 {
		nodes := d.columns(d.nodes)
		p.Nodes = append(p.Nodes, nodes)
		if len(nodes) > 1 && len(slices.Compact(slices.Sorted(slices.Values(nodes)))) < len(nodes) {
			d.Failf("a range that goes to a node twice")
		}
	}
	if !slices.IsSorted(p.From) {
		d.Failf("ranges that do not ascend")
	}
	return p
}

func (e *encoder) bounds(n *plan.Exchange) {
	e.fields(n.Schema)
	e.number(n.Most)
	for _, b := range n.Limits {
		e.value(b.Min)
		e.value(b.Max)
		e.flag(b.NonNull)
	}
}

func (e *encoder) exchange(n *plan.Exchange) {
	e.bounds(n)
	for _, s := range n.Summands {
		e.count(s.Scale)
		e.word(math.Float64bits(s.Largest))
		e.flag(s.Signed)
	}
	e.count(n.Stage)
	e.flag(n.All)
	e.flag(n.Ordered)
	e.flag(n.Again)
}

// bounds reads the columns of an Exchange and their bounds.
func (d planDecoder) bounds() *plan.Exchange {
	n := &plan.Exchange{Schema: d.fields(), Most: d.Varint()}
	for _, f := range n.Schema {
		n.Limits = append(n.Limits, plan.Bounds{Min: d.value(f.Type), Max: d.value(f.Type), NonNull: d.Flag()})
	}
	return n
}

func (d planDecoder) exchange() *plan.Exchange {
	n := d.bounds()
	for range n.Schema {
		n.Summands = append(n.Summands, aggregate.Summands{Scale: d.Count(math.MaxInt32), Largest: math.Float64frombits(d.Uint64()), Signed: d.Flag()})
	}
	n.Stage, n.All, n.Ordered, n.Again = d.Count(math.MaxInt32), d.Flag(), d.Flag(), d.Flag()
	if d.nodes == 0 {
		d.Failf("an exchange outside a stage")
	}
	return n
}

func (e *encoder) colocated(n *plan.Colocated) {
	e.node(n.Input)
	e.count(n.Column)
	e.placement(n.Owners)
	e.flag(n.Moved != nil)
	if n.Moved != nil {
		e.exchange(n.Moved)
	}
}

func (d planDecoder) colocated() plan.Node {
	n := &plan.Colocated{Input: d.node()}
	fields := n.Input.Fields()
	n.Column, n.Owners = d.index(len(fields), "column"), d.placement()
	_, fits := n.Input.(*plan.Scan)
	if d.Flag() {
		n.Moved = d.exchange()
		fits = sameTypes(n.Moved.Schema, fields)
	}
	if d.Err == nil && (!fits || fields[n.Column].Type != column.Int || slices.ContainsFunc(n.Owners.Nodes, func(to []int) bool { return len(to) != 1 })) {
		d.Failf("rows that cannot be colocated")
	}
	return n
}
