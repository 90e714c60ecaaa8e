package plan

import (
	"slices"

	"github.com/eau2db/eau2/column"
)

// ByPositions returns a plan for n, a Sort or a Window, whose operators do not rely on the order of
// their rows from the lowest window with partitions up. That order is a column instead, by which
// they break ties. It returns nil if n does not read the rows of such a window.
func ByPositions(n Node) Node {
	if withPosition(n.Inputs()[0]) == nil {
		return nil
	}
	var all Node
	if s, ok := n.(*Sort); ok {
		in := withPosition(s.Input)
		all = &Sort{Input: in, Keys: thenBy(s.Keys, ColumnsOf(in)[WidthOf(s):]), Limit: s.Limit, Offset: s.Offset}
	} else {
		all = withPosition(n)
	}
	return &Project{Input: all, Exprs: ColumnsOf(n), Names: NamesOf(n)}
}

// withPosition returns n with the positions of its rows as the last column, or nil.
func withPosition(n Node) Node {
	switch n.(type) {
	case *Filter, *Project, *Window:
	default:
		return nil
	}
	in := withPosition(n.Inputs()[0])
	if w, ok := n.(*Window); ok && in == nil && len(w.Partition) > 0 && !areGroups(w.Input) {
		numbered := Numbered(w.Input)
		in, numbered.Positions = numbered, true
	}
	if in == nil {
		return nil
	}
	position := &Column{Index: WidthOf(in) - 1, Name: "position", T: column.Int}
	switch m := n.WithInputs([]Node{in}).(type) {
	case *Project:
		return &Project{Input: in, Exprs: append(slices.Clip(m.Exprs), position), Names: append(slices.Clip(m.Names), position.Name)}
	case *Window:
		if m.OrdersPeers() {
			m.Ties = thenBy(m.Ties, []Expr{position})
		}
		all, _ := moveLast(m, n, nil)
		return all
	default:
		return m
	}
}

// areGroups reports whether each row of n is a group, so that the rows have no order at all.
func areGroups(n Node) bool {
	switch n := n.(type) {
	case *Filter, *Project, *Window:
		return areGroups(n.Inputs()[0])
	case *Aggregate:
		return !n.Unnests()
	case *Union:
		return n.Tied
	case *Exchange:
		return !n.Ordered && areGroups(n.Input)
	case *Merge:
		return areGroups(n.Aggregate)
	case *Scan:
		return DeferredOf(n) != nil && DeferredOf(n).groups
	}
	return false
}

// Unnests reports whether a group may have several rows.
func (n *Aggregate) Unnests() bool {
	return slices.ContainsFunc(n.Aggs, func(a Agg) bool { return a.K > 0 })
}
