package fragment

import (
	"slices"

	"github.com/eau2db/eau2/engine/internal/exec/group"
	"github.com/eau2db/eau2/engine/internal/plan"
)

// way says what travels for an aggregation whose input can run at the data.
type way byte

const (
	// byStates is the usual way: it runs at the data, and the states of its groups are merged.
	byStates way = iota
	// byShuffle is for nearly as many groups as rows, and for aggregates that must keep every row.
	// The nodes exchange rows by the keys of their groups, so that each node has whole groups.
	byShuffle
	// byRows is for groups that all go to the user, if nearly each row is one. The rows come to
	// the node that was asked. After a shuffle, it would get as many, and each would travel twice.
	byRows
)

// worthShuffling is the least number of rows for which a second round of requests is worth its
// cost.
const worthShuffling = 1 << 17

// leastReduction is the number of rows for each group on a node from which it is cheaper to send
// groups than rows.
const leastReduction = 4

// nearlyAll is the number of groups for each row from which the rows should travel only once.
const nearlyAll = 0.8

// worthMeasuring is the part of a table's rows from which their groups are measured. To measure
// reads a key of all rows.
const worthMeasuring = 1.0 / 8

// way returns the way of n. It measures its groups only once.
func (s *splitter) way(n *plan.Aggregate) way {
	w, ok := s.ways[n]
	if !ok {
		if w = s.choose(n); s.ways == nil {
			s.ways = map[*plan.Aggregate]way{}
		}
		s.ways[n] = w
	}
	return w
}

func (s *splitter) choose(n *plan.Aggregate) way {
	if s.opt.Nodes < 2 || len(n.Keys) == 0 || !portable(n) || !s.streams(n.Input) {
		return byStates
	}
	e, nodes, passing := group.EstimateOf(n), float64(s.opt.Nodes), plan.Rows(n.Input)
	few := func(groups float64) bool { return !e.Grows && groups*leastReduction < e.Rows/nodes }
	switch {
	case e.Order:
		return byStates
	case s.opt.Always:
		return byShuffle
	case e.Groups < 2*nodes || passing < worthShuffling || few(e.Groups) || !e.Grows && together(n, e):
		return byStates
	case s.opt.Read == nil || passing < worthMeasuring*e.Rows:
		return byShuffle
	case e.Grows && e.Groups < nearlyAll*e.Rows || slices.ContainsFunc(n.Keys, ranged(n.Input)):
		return byShuffle // whatever the groups are
	}
	switch low, high, ok := plan.MeasureGroups(n, s.opt.Read); {
	case ok && few(high*e.Rows):
		return byStates
	case ok && low >= nearlyAll && n == s.result && !s.onlyAnswerFits(low*passing*8*width(n)):
		return byRows
	}
	return byShuffle
}

// onlyAnswerFits reports whether this node has the memory for about so many bytes of groups, but
// not for computing them. A shuffle then keeps them off the disk.
func (s *splitter) onlyAnswerFits(bytes float64) bool {
	return bytes > float64(s.opt.Memory)/4 && bytes < 1.5*float64(s.opt.Memory)
}

// ranged returns a function that reports whether most rows of n stay where they are, if they are
// shuffled by a key.
func ranged(n plan.Node) func(plan.Expr) bool {
	return func(key plan.Expr) bool { return plan.Ranges(n, key) != nil }
}

// resultOf returns the aggregation of which n returns all groups, or nil if there is none.
func resultOf(n plan.Node) *plan.Aggregate {
	switch n := n.(type) {
	case *plan.Aggregate:
		return n
	case *plan.Project:
		return resultOf(n.Input)
	case *plan.Sort:
		if n.Limit < 0 {
			return resultOf(n.Input)
		}
	}
	return nil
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
		if s.way(n) != byShuffle {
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
	s.Keys, a.Input = enough(s.Input, s.Keys), s
	return a
}

// enough returns those of the keys by which the rows of n should be shuffled. Any of them keep a
// group together, and one is enough if it spreads the rows evenly. The best leaves them where they
// are.
func enough(n plan.Node, keys []int) []int {
	columns := plan.ColumnsOf(n)
	i := slices.IndexFunc(keys, func(k int) bool { return ranged(n)(columns[k]) })
	if i < 0 {
		i = slices.IndexFunc(keys, func(k int) bool { return plan.MostlyUnique(n, columns[k]) })
	}
	if i < 0 {
		return keys
	}
	return keys[i : i+1]
}
