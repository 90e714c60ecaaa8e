package optimize

import (
	"slices"

	"github.com/eau2db/eau2/engine/internal/plan"
)

// pushTopK sorts first and computes last. It moves ORDER BY with LIMIT or OFFSET below costly
// projections, and below the joins that return each left row once, such as lookups and subqueries.
//
// Rows that tie must have the same order on each page of a result. So whether a sort moves below a
// join does not depend on its limit, and the rows keep the order that it gives them.
func (s *estimator) pushTopK(n plan.Node) plan.Node {
	sort, ok := n.(*plan.Sort)
	if l, isLimit := n.(*plan.Limit); isLimit {
		if sort, ok = l.Input.(*plan.Sort); !ok || !onlyOrders(sort) || l.Limit >= 0 {
			return n
		}
	} else if !ok || sort.Limit < 0 {
		return n
	}
	over := func(in plan.Node, keys []plan.SortKey) plan.Node {
		moved := &plan.Sort{Input: in, Keys: keys, Limit: sort.Limit, Offset: sort.Offset}
		if n != plan.Node(sort) {
			return n.WithInputs([]plan.Node{moved})
		}
		return moved
	}
	if pushed := s.sortBelowJoins(sort.Input, sort.Keys, over); pushed != nil {
		return restoreOrder(pushed)
	}
	return sortBelowProject(n, sort)
}

// sorter returns the first rows of in by some keys.
type sorter func(in plan.Node, keys []plan.SortKey) plan.Node

// sortBelowJoins returns n with the sort below at least one join, and with the positions of the sorted
// rows as a last column. It returns nil if that is not possible.
func (s *estimator) sortBelowJoins(n plan.Node, keys []plan.SortKey, sort sorter) plan.Node {
	if slices.ContainsFunc(keys, func(k plan.SortKey) bool { return plan.IsUnrepeatable(k.Expr) }) {
		return nil
	}
	switch n := n.(type) {
	case *plan.Project:
		if !hasLookups(n) || slices.ContainsFunc(n.Exprs, plan.VariesPerRow) {
			return nil
		}
		below := slices.Clone(keys)
		for i, k := range keys {
			if plan.ExprSize(k.Expr, n.Exprs, maxLiftedSize) > maxLiftedSize {
				return nil
			}
			below[i].Expr = substitute(k.Expr, n.Exprs)
		}
		if in := s.sortBelowJoins(n.Input, below, sort); in != nil {
			return extended(n.WithInputs([]plan.Node{in}).(*plan.Project), lastColumn(in), positionName)
		}
	case *plan.Join:
		width := plan.WidthOf(n.Left)
		usesRight := func(k plan.SortKey) bool { return plan.SideOf(k.Expr, width)&plan.RightSide != 0 }
		if !keepsLeft(n) || slices.ContainsFunc(keys, usesRight) || isFixed(n) {
			return nil
		}
		matchesOnce := s.matchesOnce(n)
		if !matchesOnce && n.Kind != plan.Single {
			return nil
		}
		left := s.sortBelowJoins(n.Left, keys, sort)
		if left == nil {
			left = plan.Numbered(s.pushTopK(sort(n.Left, keys)))
		}
		j := n.Widened(left, n.Right).(*plan.Join)
		if j.Kind == plan.Single && !j.AsOf && matchesOnce { // a left join can filter its right side
			j.Kind, j.GuardedKeys = plan.Inner, 0
		}
		all := plan.ColumnsOf(j)
		exprs := slices.Concat(all[:width], all[width+1:], all[width:width+1])
		return &plan.Project{Input: j, Exprs: exprs, Names: append(plan.NamesOf(n), positionName)}
	}
	return nil
}

// hasLookups reports whether the first operator below some projections is a join that keepsLeft.
func hasLookups(n plan.Node) bool {
	for range maxViewDepth {
		if p, ok := n.(*plan.Project); ok {
			n = p.Input
		}
	}
	j, ok := n.(*plan.Join)
	return ok && keepsLeft(j)
}

const positionName = "position"

func lastColumn(n plan.Node) plan.Expr { return plan.ColumnsOf(n)[plan.WidthOf(n)-1] }

// restoreOrder sorts the rows of n by their last column, and drops it.
func restoreOrder(n plan.Node) plan.Node {
	return firstColumns(&plan.Sort{Input: n, Keys: []plan.SortKey{{Expr: lastColumn(n)}}, Limit: -1}, plan.WidthOf(n)-1)
}

// sortBelowProject computes the costly columns that a top-k does not sort by only for its result. n
// is the sort, or a Limit above it.
func sortBelowProject(n plan.Node, sort *plan.Sort) plan.Node {
	const minRowsPerKept = 8
	p, ok := sort.Input.(*plan.Project)
	if !ok || sort.Limit < 0 || slices.ContainsFunc(p.Exprs, plan.VariesPerRow) {
		return n
	}
	isKey := columnsAmong(p)
	isKey.addUsed(plan.Exprs(sort)...)
	early, late := identityOf(p.Input), &plan.Project{Exprs: slices.Clone(p.Exprs), Names: p.Names}
	saves := false
	for i, e := range p.Exprs {
		if isKey[i] {
			early = extended(early, e, p.Names[i])
			late.Exprs[i] = plan.ColumnFor(e, len(early.Exprs)-1, p.Names[i])
		} else {
			saves = saves || isCostly(e)
		}
	}
	if !saves || sort.Limit > plan.MaxRows(p)/minRowsPerKept {
		return n
	}
	moved := plan.MapExprs(sort, func(e plan.Expr) plan.Expr { return withColumns(e, late.Exprs) })
	late.Input = moved.WithInputs([]plan.Node{early})
	return late
}
