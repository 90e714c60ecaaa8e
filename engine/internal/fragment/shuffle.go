package fragment

import (
	"slices"

	"github.com/eau2db/eau2/engine/internal/exec/group"
	"github.com/eau2db/eau2/engine/internal/plan"
)

// strategy says what is sent over the network for an aggregation whose input can run on the data
// nodes.
type strategy byte

const (
	// mergeStates is the usual strategy: partial aggregation on the data nodes, and a merge on the
	// coordinator.
	mergeStates strategy = iota
	// shuffleRows is for nearly as many groups as rows, and for aggregates that must keep every row.
	// The nodes exchange rows by the keys of their groups, so that each node has whole groups.
	shuffleRows
	// gatherRows is for groups that all go to the user, if nearly each row is one. The rows go straight
	// to the coordinator. After a shuffle, it would get as many, and each would travel twice.
	gatherRows
)

// minShuffleRows is the minimum number of rows for which a second round of requests is worth its
// cost.
const minShuffleRows = 1 << 17

// minReduction is the number of rows for each group on a node from which it is cheaper to send
// groups than rows.
const minReduction = 4

// nearlyAll is the number of groups for each row from which the rows should travel only once.
const nearlyAll = 0.8

// minMeasuredFraction is the fraction of a table's rows from which their groups are measured.
// Measuring reads a key of all rows.
const minMeasuredFraction = 1.0 / 8

// strategy returns the strategy for n. It measures its groups only once.
func (s *splitter) strategy(n *plan.Aggregate) strategy {
	w, ok := s.strategies[n]
	if !ok {
		if w = s.choose(n); s.strategies == nil {
			s.strategies = map[*plan.Aggregate]strategy{}
		}
		s.strategies[n] = w
	}
	return w
}

func (s *splitter) choose(n *plan.Aggregate) strategy {
	if s.opt.Nodes < 2 || len(n.Keys) == 0 || !s.portable(n) || !s.streams(n.Input) {
		return mergeStates
	}
	e, nodes, passing := group.EstimateOf(n), float64(s.opt.Nodes), plan.Rows(n.Input)
	few := func(groups float64) bool { return !e.Grows && groups*minReduction < e.Rows/nodes }
	switch {
	case e.Order:
		return mergeStates
	case s.opt.Always:
		return shuffleRows
	case e.Groups < 2*nodes || passing < minShuffleRows || few(e.Groups) || !e.Grows && clustered(n, e):
		return mergeStates
	case s.opt.Read == nil || passing < minMeasuredFraction*e.Rows:
		return shuffleRows
	case e.Grows && e.Groups < nearlyAll*e.Rows || slices.ContainsFunc(n.Keys, rangePartitioned(n.Input)):
		return shuffleRows // whatever the groups are
	}
	switch low, high, ok := plan.MeasureGroups(n, s.opt.Read); {
	case ok && few(high*e.Rows):
		return mergeStates
	case ok && low >= nearlyAll && n == s.result && !s.onlyResultFits(low*passing*8*width(n)):
		return gatherRows
	}
	return shuffleRows
}

// onlyResultFits reports whether this node has the memory for about n bytes of groups, but not for
// computing them. A shuffle then keeps them off the disk.
func (s *splitter) onlyResultFits(bytes float64) bool {
	return bytes > float64(s.opt.Memory)/4 && bytes < 1.5*float64(s.opt.Memory)
}

// rangePartitioned returns a function that reports whether most rows of n stay where they are, if
// they are shuffled by a key.
func rangePartitioned(n plan.Node) func(plan.Expr) bool {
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

// maxMergedGroups is the number of groups up to which one node merges them to save a Shuffle.
const maxMergedGroups = 1 << 22

// clustered reports whether the rows of a group are adjacent, so that each chunk has few groups.
func clustered(n *plan.Aggregate, e group.Estimate) bool {
	if len(n.Keys) > 1 {
		return false
	}
	groups := plan.DistinctByChunk(n.Input, n.Keys[0])
	return groups <= min(maxMergedGroups, e.Rows/(minReduction-1))
}

// grouped returns n with a Shuffle, if n is an aggregation or a window that should have one. n may
// have filters and projections above that, which then run on the same nodes.
func (s *splitter) grouped(n plan.Node) (plan.Node, bool) {
	switch n := n.(type) {
	case *plan.Aggregate:
		if s.strategy(n) != shuffleRows {
			return nil, false
		}
		return shuffle(n), true
	case *plan.Window:
		return s.windowed(n)
	case *plan.Filter, *plan.Project:
		if !s.portable(n) {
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
	s.Keys, a.Input = shuffleKeys(s.Input, s.Keys), s
	return a
}

// shuffleKeys returns those of the keys by which the rows of n should be shuffled. Any of them
// keeps a group together, and one is enough if it spreads the rows evenly. The best leaves them
// where they are.
func shuffleKeys(n plan.Node, keys []int) []int {
	columns := plan.ColumnsOf(n)
	i := slices.IndexFunc(keys, func(k int) bool { return rangePartitioned(n)(columns[k]) })
	if i < 0 {
		i = slices.IndexFunc(keys, func(k int) bool { return plan.MostlyUnique(n, columns[k]) })
	}
	if i < 0 {
		return keys
	}
	return keys[i : i+1]
}
