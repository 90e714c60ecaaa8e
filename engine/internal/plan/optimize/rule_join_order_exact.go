package optimize

import (
	"cmp"
	"math"
	"math/bits"
	"slices"
)

// maxPairs limits the pairs of sets that are compared for the best order. To enumerate and compare
// that many takes a few milliseconds.
const maxPairs = 10_000

// exact returns the joins of the relations that conditions connect with each other, in the best
// order. Relations with too many possible orders stay single.
func (g *joinGraph) exact() []*joinTree {
	var parts []*joinTree
	for left := relations(1)<<len(g.rows) - 1; left != 0; {
		set := g.componentOf(left & -left)
		left &^= set
		e := &enumeration{joinGraph: g}
		if t := e.best(set); t != nil {
			parts = append(parts, t)
			continue
		}
		for s := set; s != 0; s &= s - 1 {
			parts = append(parts, g.single(s&-s))
		}
	}
	return parts
}

// componentOf returns s and all relations that links connect with it.
func (g *joinGraph) componentOf(s relations) relations {
	for next := g.neighboursOf(s); next != 0; next = g.neighboursOf(s) {
		s |= next
	}
	return s
}

// neighboursOf returns the neighbours of the relations in s that are not in s.
func (g *joinGraph) neighboursOf(s relations) relations {
	var n relations
	for t := uint64(s); t != 0; t &= t - 1 {
		n |= g.neighbours[bits.TrailingZeros64(t)]
	}
	return n &^ s
}

// enumeration finds all pairs of connected sets of relations without common members, between which
// there is a condition. It finds each pair once, by the DPccp algorithm of Moerkotte and Neumann
// (VLDB 2006), and stops soon after there are more than maxPairs.
type enumeration struct {
	*joinGraph
	pairs [][2]relations
	sets  int
}

// upTo returns the relations that come before the first of s, and this one.
func upTo(s relations) relations { return s&-s | (s&-s - 1) }

// all finds the pairs within the connected set s.
func (e *enumeration) all(s relations) {
	for t := s; t != 0; t &= t - 1 {
		first := t & -t
		e.others(first)
		e.grow(first, upTo(first), e.others)
	}
}

// grow calls f for all connected sets that contain s and have no other members in without.
func (e *enumeration) grow(s, without relations, f func(relations)) {
	next := e.neighboursOf(s) &^ without
	for t := next & -next; t != 0; t = (t - next) & next { // all subsets of next
		if e.sets++; e.sets > maxPairs || len(e.pairs) > maxPairs {
			return
		}
		f(s | t)
	}
	for t := next & -next; t != 0 && e.sets <= maxPairs && len(e.pairs) <= maxPairs; t = (t - next) & next {
		e.grow(s|t, without|next, f)
	}
}

// others finds the pairs of s with sets whose members all come after the first of s.
func (e *enumeration) others(s relations) {
	without := upTo(s) | s
	next := e.neighboursOf(s) &^ without
	pair := func(t relations) { e.pairs = append(e.pairs, [2]relations{s, t}) }
	for t := next; t != 0; t &= t - 1 {
		first := t & -t
		pair(first)
		e.grow(first, without|upTo(first)&next, pair)
	}
}

// best returns the cheapest joins of the relations in s. It returns nil if they have too many
// orders, if they need others, and if greedy is as good because they only add to the rows of one.
func (e *enumeration) best(s relations) *joinTree {
	if dropping := e.dropping(s); dropping&(dropping-1) == 0 && !e.testsPairs(s) {
		return nil
	}
	e.all(s)
	if len(e.pairs) > maxPairs || e.sets > maxPairs {
		return nil
	}
	slices.SortStableFunc(e.pairs, func(a, b [2]relations) int {
		return cmp.Compare(bits.OnesCount64(uint64(a[0]|a[1])), bits.OnesCount64(uint64(b[0]|b[1])))
	})
	trees := map[relations]*joinTree{}
	for t := s; t != 0; t &= t - 1 {
		trees[t&-t] = e.single(t & -t)
	}
	for _, p := range e.pairs {
		a, b, set := trees[p[0]], trees[p[1]], p[0]|p[1]
		if a == nil || b == nil || !e.canJoin(a.set, b.set) {
			continue
		}
		old := trees[set]
		if old == nil {
			trees[set] = e.join(a, b, e.estimate(set))
		} else if t := e.join(a, b, old.rows); t.cost < old.cost {
			trees[set] = t
		}
	}
	return trees[s]
}

// single returns the tree of one relation.
func (g *joinGraph) single(s relations) *joinTree {
	return &joinTree{set: s, rows: g.rows[bits.TrailingZeros64(uint64(s))]}
}

// join returns the join of a and b. The one with fewer rows is on the right, unless one is a
// dependent relation. Its cost is that of a and b, its candidates, the rows that it keeps in
// memory, and its conditionCost.
func (g *joinGraph) join(a, b *joinTree, rows float64) *joinTree {
	if a.rows < b.rows || a.rows == b.rows && a.set > b.set {
		a, b = b, a
	}
	cost := a.cost + b.cost + math.Exp(g.candidates(a.set, b.set, rows)) + math.Exp(b.rows)
	if g.joinOf(a.set) != nil {
		a, b = b, a
	}
	cost += g.conditionCost(a, b)
	return &joinTree{set: a.set | b.set, rows: rows, cost: cost, left: a, right: b}
}
