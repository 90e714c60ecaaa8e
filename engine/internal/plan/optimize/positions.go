package optimize

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
)

// ByPositions returns a plan for n, a Sort or a Window, whose operators do not rely on the order of
// their rows from the lowest window with partitions up. That order is a column instead, by which
// they break ties. It returns nil if n does not read the rows of such a window.
func ByPositions(n plan.Node) plan.Node {
	if withPosition(n.Inputs()[0]) == nil {
		return nil
	}
	var all plan.Node
	if s, ok := n.(*plan.Sort); ok {
		in := withPosition(s.Input)
		all = &plan.Sort{Input: in, Keys: thenBy(s.Keys, plan.ColumnsOf(in)[plan.WidthOf(s):]), Limit: s.Limit, Offset: s.Offset}
	} else {
		all = withPosition(n)
	}
	return &plan.Project{Input: all, Exprs: plan.ColumnsOf(n), Names: plan.NamesOf(n)}
}

// withPosition returns n with the positions of its rows as the last column, or nil.
func withPosition(n plan.Node) plan.Node {
	switch n.(type) {
	case *plan.Filter, *plan.Project, *plan.Window:
	default:
		return nil
	}
	in := withPosition(n.Inputs()[0])
	if w, ok := n.(*plan.Window); ok && in == nil && len(w.Partition) > 0 && !areGroups(w.Input) {
		numbered := plan.Numbered(w.Input)
		in, numbered.Positions = numbered, true
	}
	if in == nil {
		return nil
	}
	position := &plan.Column{Index: plan.WidthOf(in) - 1, Name: "position", T: column.Int}
	switch m := n.WithInputs([]plan.Node{in}).(type) {
	case *plan.Project:
		return &plan.Project{Input: in, Exprs: append(slices.Clip(m.Exprs), position), Names: append(slices.Clip(m.Names), position.Name)}
	case *plan.Window:
		if m.OrdersPeers() {
			m.Ties = thenBy(m.Ties, []plan.Expr{position})
		}
		all, _ := moveLast(m, n, nil)
		return all
	default:
		return m
	}
}

// areGroups reports whether each row of n is a group, so that the rows have no order at all.
func areGroups(n plan.Node) bool {
	switch n := n.(type) {
	case *plan.Filter, *plan.Project, *plan.Window:
		return areGroups(n.Inputs()[0])
	case *plan.Aggregate:
		return !Unnests(n)
	case *plan.Union:
		return n.Tied
	case *plan.Exchange:
		return !n.Ordered && areGroups(n.Input)
	case *plan.Merge:
		return areGroups(n.Aggregate)
	case *plan.Scan:
		return plan.DeferredOf(n) != nil && plan.DeferredOf(n).Groups
	}
	return false
}

// Unnests reports whether a group may have several rows.
func Unnests(n *plan.Aggregate) bool {
	return slices.ContainsFunc(n.Aggs, func(a plan.Agg) bool { return a.K > 0 })
}
