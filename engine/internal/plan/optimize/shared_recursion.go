package optimize

import (
	"slices"

	"github.com/eau2db/eau2/engine/internal/plan"
)

// ShareInRounds turns the costly operators that a round of a recursion uses several times, such as
// its CTEs, into RoundTables. Shared does that for operators that are the same in all rounds.
func ShareInRounds(n plan.Node) plan.Node {
	for {
		r, part := sharedInRound(n)
		if part == nil {
			return n
		}
		needed, as := Needed(r, part, func(n plan.Node) plan.Node { return n })
		table := r.NewTable(needed, Rows(OrderJoins(PushFilters(needed))))
		with := *plan.Replace(r, part, as(table.Working)).(*plan.Recursion)
		with.Tables = append(slices.Clip(with.Tables), table)
		n = plan.Replace(n, r, &with)
	}
}

// sharedInRound returns a recursion in n, and the innermost operator that it should share.
func sharedInRound(n plan.Node) (*plan.Recursion, plan.Node) {
	all, _ := plan.CountReaders(n)
	for _, n := range all {
		r, ok := n.(*plan.Recursion)
		if !ok || plan.HasParams(r) {
			continue
		}
		parts, readers := plan.CountReaders(r)
		for _, part := range parts {
			if readers[part] > 1 && canCompute(r, part) && isWorthSharing(part) {
				return r, part
			}
		}
	}
	return nil, nil
}

// canCompute reports whether part depends on the round of n, and on nothing that changes within it.
func canCompute(n *plan.Recursion, part plan.Node) bool {
	read, around := plan.WorkingTables(part), plan.WorkingTables(n)
	isInner := func(w *plan.Working) bool { return !n.Owns(w) && !slices.Contains(around, w) }
	return slices.ContainsFunc(read, n.Owns) && !slices.ContainsFunc(read, isInner) && !plan.HasParams(part)
}

func isWorthSharing(n plan.Node) bool {
	return plan.WidthOf(n) > 0 && (plan.AnyNode(n, nondeterministic) || plan.AnyNode(n, isCostlyOperator) && !isLargeProduct(n))
}

// isCostlyOperator reports whether n itself takes longer than it takes to copy its rows.
func isCostlyOperator(n plan.Node) bool {
	switch n.(type) {
	case *plan.Aggregate, *plan.Window, *plan.Join, *plan.Sort, *plan.FlatMap, *plan.Recursion:
		return true
	}
	return slices.ContainsFunc(plan.Exprs(n), hasCorrelated)
}

// isLargeProduct reports whether n has a cross join that may get its condition from a reader.
func isLargeProduct(n plan.Node) bool {
	const fewRows = 32
	switch n := n.(type) {
	case *plan.Project:
		return isLargeProduct(n.Input)
	case *plan.Filter:
		return plan.AnyNode(OrderJoins(PushFilters(n)), func(n plan.Node) bool {
			j, ok := n.(*plan.Join)
			return ok && j.On == nil && isLargeProduct(j)
		})
	case *plan.Join:
		isCross := n.Kind == plan.Inner && n.On == nil
		return isCross && min(Rows(n.Left), Rows(n.Right)) > fewRows || slices.ContainsFunc(n.Inputs(), isLargeProduct)
	}
	return false
}

// maxInvariantValues is the estimated size up to which a recursion keeps rows for all its rounds.
const maxInvariantValues = 1 << 20

// hoistInvariants turns the costly operators of a recursion that are the same in all rounds into
// RoundTables. It leaves out the build sides of joins, which are kept with their hash tables.
func (s *estimator) hoistInvariants(n plan.Node) plan.Node {
	old, ok := n.(*plan.Recursion)
	if !ok {
		return n
	}
	r := *old
	r.Tables = slices.Clone(r.Tables)
	var hoist func(n plan.Node) plan.Node
	hoist = func(n plan.Node) plan.Node {
		if plan.ReadsWorking(n) {
			return plan.MapInputs(n, func(in plan.Node) plan.Node {
				if j, ok := n.(*plan.Join); ok && j.BuildLeft == (in == j.Left) && !plan.ReadsWorking(in) {
					return in
				}
				return hoist(in)
			})
		}
		if !plan.AnyNode(n, isCostlyOperator) || plan.Varies(n) || s.rows(n)*float64(1+plan.WidthOf(n)) > maxInvariantValues {
			return n
		}
		table := r.NewTable(n, s.rows(n))
		r.Tables = append(r.Tables, table)
		return table.Working
	}
	r.Next = hoist(r.Next)
	for i, t := range old.Tables {
		rows := hoist(t.Rows)
		r.Tables[i].Rows = rows
	}
	return &r
}
