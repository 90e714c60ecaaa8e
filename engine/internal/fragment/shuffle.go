package fragment

import (
	"github.com/eau2db/eau2/engine/internal/exec/group"
	"github.com/eau2db/eau2/engine/internal/plan"
)

// An aggregation usually runs at the data, and its results are merged. That costs too much if there
// are nearly as many groups as rows, or if the aggregate must keep every row. Then the nodes
// exchange rows by the keys of their groups, so that each node has whole groups.

// worthShuffling is the least number of rows for which a second round of requests is worth its
// cost.
const worthShuffling = 1 << 17

// leastReduction is the number of rows for each group on a node from which it is cheaper to send
// groups than rows.
const leastReduction = 4

// shuffles reports whether the nodes should exchange the rows of n by their keys.
func (s *splitter) shuffles(n *plan.Aggregate) bool {
	if s.opt.Nodes < 2 || len(n.Keys) == 0 || !portable(n) || !s.streams(n.Input) {
		return false
	}
	e, nodes := group.EstimateOf(n), float64(s.opt.Nodes)
	if e.Order || e.Groups < 2*nodes && !s.opt.Always {
		return false
	}
	return s.opt.Always || e.Rows >= worthShuffling && (e.Grows || e.Groups*leastReduction >= e.Rows/nodes && !together(n, e))
}

// mostMerged is the number of groups up to which one node merges them to save a Shuffle.
const mostMerged = 1 << 22

// together reports whether the rows of a group lie side by side, so that each chunk has few groups.
func together(n *plan.Aggregate, e group.Estimate) bool {
	if len(n.Keys) > 1 {
		return false
	}
	groups := plan.DistinctByChunk(n.Input, n.Keys[0])
	return groups <= min(mostMerged, e.Rows/(leastReduction-1))
}

// grouped returns n with a Shuffle, if n is an aggregation or a window that should have one. n may
// have filters and projections above that, which then run on the same nodes.
func (s *splitter) grouped(n plan.Node) (plan.Node, bool) {
	switch n := n.(type) {
	case *plan.Aggregate:
		if !s.shuffles(n) {
			return nil, false
		}
		return shuffle(n), true
	case *plan.Window:
		return s.windowed(n)
	case *plan.Filter, *plan.Project:
		if !portable(n) {
			return nil, false
		}
		in, ok := s.grouped(n.Inputs()[0])
		if !ok {
			return nil, false
		}
		return n.WithInputs([]plan.Node{in}), true
	}
	return nil, false
}

// shuffle returns n with a Shuffle below it. Below the Shuffle, a Project computes the keys and
// removes the columns that n does not use.
func shuffle(n *plan.Aggregate) plan.Node {
	p := &plan.Project{Input: n.Input}
	fields := n.Input.Fields()
	at := make([]int, len(fields)) // index of each input column in p, plus 1
	add := func(e plan.Expr, name string) int {
		p.Exprs, p.Names = append(p.Exprs, e), append(p.Names, name)
		return len(p.Exprs)
	}
	move := func(e plan.Expr) plan.Expr {
		e, _ = plan.Map(e, func(e plan.Expr) (plan.Expr, error) {
			c, ok := e.(*plan.Column)
			if !ok {
				return e, nil
			}
			if at[c.Index] == 0 {
				at[c.Index] = add(c, fields[c.Index].Name)
			}
			moved := *c
			moved.Index = at[c.Index] - 1
			return &moved, nil
		})
		return e
	}
	s, a := &plan.Shuffle{}, &plan.Aggregate{Names: n.Names}
	for i, k := range n.Keys {
		if _, ok := k.(*plan.Column); ok {
			k = move(k)
		} else {
			k = &plan.Column{Index: add(k, n.Names[i]) - 1, Name: n.Names[i], T: k.Type()}
		}
		a.Keys, s.Keys = append(a.Keys, k), append(s.Keys, k.(*plan.Column).Index)
	}
	for _, g := range n.Aggs {
		args := g.Args
		g.Args = nil
		for _, x := range args {
			g.Args = append(g.Args, move(x))
		}
		a.Aggs = append(a.Aggs, g)
	}
	s.Input = plan.PruneColumns(p)
	a.Input = s
	return a
}
