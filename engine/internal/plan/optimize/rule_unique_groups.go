package optimize

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/plan"
)

// dropUniqueGroups replaces the aggregates whose keys are unique in their input by projections, and
// drops a DISTINCT whose values are unique in each group.
func (s *estimator) dropUniqueGroups(n plan.Node) plan.Node {
	return s.dropGroups(n, !s.KeepsGroups)
}

// dropGroups is dropUniqueGroups. Groups that tie in a sort come in the order of their keys, so
// breakTies must see their aggregate. mayDrop says that it has, or that nothing sorts the rows of
// n.
func (s *estimator) dropGroups(n plan.Node, mayDrop bool) plan.Node {
	switch x := n.(type) {
	case *plan.Sort, *plan.Window:
		if s.readsUniqueGroups(n) {
			return s.dropBelowOrder(n, mayDrop)
		}
		mayDrop = false
	case *plan.Aggregate:
		x = s.withoutNeedlessDistinct(x)
		if mayDrop && s.hasUniqueKeys(x) {
			return &plan.Project{Input: s.dropGroups(x.Input, true), Exprs: rowValues(x), Names: x.Names}
		}
		n, mayDrop = x, !ordered(x)
	case *plan.Filter, *plan.Project, *plan.Limit, *plan.FlatMap, *plan.Union, *plan.Join:
	default:
		mayDrop = false
	}
	return plan.MapInputs(n, func(in plan.Node) plan.Node { return s.dropGroups(in, mayDrop) })
}

// dropBelowOrder is dropGroups for a Sort or a Window over an aggregate with unique keys.
func (s *estimator) dropBelowOrder(n plan.Node, mayDrop bool) plan.Node {
	_, isSort := n.(*plan.Sort)
	var drop func(n plan.Node) plan.Node
	drop = func(n plan.Node) plan.Node {
		switch n := n.(type) {
		case *plan.Project: // breakTies has put it on top
			return plan.MapInputs(n, drop)
		case *plan.Sort:
			return s.withoutNeedlessTies(n).WithInputs([]plan.Node{s.dropGroups(n.Input, true)})
		}
		return plan.MapInputs(n, func(in plan.Node) plan.Node { return s.dropGroups(in, mayDrop || isSort) })
	}
	return drop(breakTies(n))
}

// readsUniqueGroups reports whether the rows of n are, one by one, groups that can be dropped.
func (s *estimator) readsUniqueGroups(n plan.Node) bool {
	switch in := n.Inputs()[0].(type) {
	case *plan.Filter, *plan.Project, *plan.Window:
		return s.readsUniqueGroups(in)
	case *plan.Aggregate:
		return s.hasUniqueKeys(in)
	}
	return false
}

// withoutNeedlessTies returns n without the tiebreakers after a unique key.
func (s *estimator) withoutNeedlessTies(n *plan.Sort) *plan.Sort {
	q := s.about(n.Input)
	for i, k := range n.Keys {
		if k.Tie && s.proves(q, isUniqueKey) {
			short := *n
			short.Keys = n.Keys[:i]
			return &short
		}
		q.known.add(k.Expr)
	}
	return n
}

// hasUniqueValues reports whether g is a COUNT(DISTINCT x) of a that sees no x twice in a group.
func (s *estimator) hasUniqueValues(a *plan.Aggregate, g plan.Agg) bool {
	if g.Func != aggregate.Count || !g.Distinct || len(g.Args) != 1 {
		return false
	}
	q := s.about(a.Input, append([]plan.Expr{g.Args[0]}, a.Keys...)...)
	q.notNull = columnsAmong(a.Input, g.Args[0])
	return s.isUniqueIn(q, plan.Has[*plan.Join](a) || len(a.Keys) > 0 && g.Args[0].Type() == column.Int)
}

func (s *estimator) hasUniqueKeys(a *plan.Aggregate) bool {
	hasJoin := plan.Has[*plan.Join](a)
	return rowValues(a) != nil && s.isUniqueIn(s.about(a.Input, a.Keys...), hasJoin && len(a.Keys) > 1)
}

// minProvenRows is the size of an aggregate below which it costs less than a proof.
const minProvenRows = 1 << 10

// isUniqueIn reports whether q is about a unique key of the input of an aggregate. mayRead says
// that a proof is less work than that aggregate.
func (s *estimator) isUniqueIn(q question, mayRead bool) bool {
	if !ask(q, s.looksUnique).unique {
		return false
	}
	if s.knows(q, isUniqueKey) {
		return true
	}
	return mayRead && s.rows(q.of) >= minProvenRows && s.proves(q, isUniqueKey)
}

// withoutNeedlessDistinct returns a without the DISTINCT of the counts whose values are unique in
// each group.
func (s *estimator) withoutNeedlessDistinct(a *plan.Aggregate) *plan.Aggregate {
	for i, g := range a.Aggs {
		if s.hasUniqueValues(a, g) {
			a = &plan.Aggregate{Input: a.Input, Keys: a.Keys, Names: a.Names, Aggs: slices.Clone(a.Aggs)}
			a.Aggs[i].Distinct = false
		}
	}
	return a
}

// rowValues returns the columns of a for a group of one row, or nil if it does not know them.
func rowValues(a *plan.Aggregate) []plan.Expr {
	if len(a.Keys) == 0 || plan.OwnSideEffects(a) {
		return nil
	}
	all := slices.Clone(a.Keys)
	for _, g := range a.Aggs {
		switch f := g.Func; {
		case f == aggregate.Count && len(g.Args) == 0:
			all = append(all, plan.IntConst(1))
		case len(g.Args) != 1:
			return nil
		case f == aggregate.Count:
			all = append(all, ofOneRow(g, g.Args[0]))
		case f == aggregate.WideSum && g.Args[0].Type() == column.Int:
			all = append(all, wideOfInt(g.Args[0]))
		case f == aggregate.Avg:
			all = append(all, plan.Convert(g.Args[0], column.Float))
		case (f.Composes || f == aggregate.AnyValue) && g.Args[0].Type() == g.T:
			all = append(all, g.Args[0])
		default:
			return nil
		}
	}
	return all
}
