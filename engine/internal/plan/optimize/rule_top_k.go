package optimize

import (
	"slices"

	"github.com/eau2db/eau2/engine/internal/plan"
)

// pushTopK sorts first and computes last. It moves ORDER BY with LIMIT below costly
// projections, and below the joins that return each left row once, such as lookups and subqueries.
//
// Rows that tie must have the same order on each page of a result, and in the whole of it. So with
// any limit or none, they get the order of the left rows of these joins.
func (s *estimator) pushTopK(n plan.Node) plan.Node {
	sort, ok := n.(*plan.Sort)
	if !ok {
		return n
	}
	lookups, keys := s.lookupsBelow(sort)
	if len(lookups) == 0 {
		return sortBelowProject(sort)
	}
	if sort.Limit < 0 {
		if s.knows(s.about(sort.Input, plan.Exprs(sort)...), isUniqueKey) {
			return n
		}
		if !slices.ContainsFunc(lookups, s.hasSmallerLeft) {
			return sort.WithInputs([]plan.Node{inLeftOrder(lookups)})
		}
	}
	first := &plan.Sort{Input: lookups[len(lookups)-1].Inputs()[0], Keys: keys, Limit: sort.Limit, Offset: sort.Offset}
	rows := plan.Node(plan.Numbered(sortBelowProject(first)))
	for _, n := range slices.Backward(lookups) {
		rows = s.withPositions(n, rows)
	}
	return restoreOrder(rows)
}

// maxLookups is the number of joins and projections below which a sort moves.
const maxLookups = 48

// lookupsBelow returns the operators from the input of n down to the last join below which n can
// move, and the keys of n over the left side of that join.
func (s *estimator) lookupsBelow(n *plan.Sort) (lookups []plan.Node, below []plan.SortKey) {
	var path []plan.Node
	keys := n.Keys
	for in := n.Input; len(path) < maxLookups; in = in.Inputs()[0] {
		path = append(path, in)
		if p, ok := in.(*plan.Project); ok {
			if keys = keysBelow(p, keys); keys != nil {
				continue
			}
		}
		j, ok := in.(*plan.Join)
		if !ok || !s.isLookup(j, keys) {
			break
		}
		lookups, below = path, keys
	}
	return lookups, below
}

// keysBelow returns sort keys over the input of p, or nil if a sort cannot move there.
func keysBelow(p *plan.Project, keys []plan.SortKey) (below []plan.SortKey) {
	if slices.ContainsFunc(p.Exprs, plan.VariesPerRow) {
		return nil
	}
	for _, k := range keys {
		if plan.ExprSize(k.Expr, p.Exprs, maxLiftedSize) > maxLiftedSize {
			return nil
		}
		k.Expr = substitute(k.Expr, p.Exprs)
		below = append(below, k)
	}
	return below
}

// isLookup reports whether n returns each left row once, and that side can compute the keys.
func (s *estimator) isLookup(n *plan.Join, keys []plan.SortKey) bool {
	stays := func(k plan.SortKey) bool {
		return plan.SideOf(k.Expr, plan.WidthOf(n.Left))&plan.RightSide != 0 || plan.IsUnrepeatable(k.Expr)
	}
	if !keepsLeft(n) || isFixed(n) || slices.ContainsFunc(keys, stays) {
		return false
	}
	return n.Kind == plan.Single || s.matchesOnce(n)
}

// hasSmallerLeft reports whether n is a left join that should keep its left side in memory.
func (s *estimator) hasSmallerLeft(n plan.Node) bool {
	j, ok := n.(*plan.Join)
	return ok && j.Kind == plan.Inner && s.rows(j.Left) < s.rows(j.Right)
}

// inLeftOrder returns the first of some lookups with single and mark joins, which keep the order of
// their rows. They are pinned, so that the joins below them are the same with any limit or none.
func inLeftOrder(lookups []plan.Node) plan.Node {
	rows := lookups[len(lookups)-1].Inputs()[0]
	for _, n := range slices.Backward(lookups) {
		rows = n.WithInputs(append([]plan.Node{rows}, n.Inputs()[1:]...))
		if j, ok := rows.(*plan.Join); ok {
			j.Pinned = true
			if j.Kind == plan.Inner {
				j.Kind = plan.Single
			}
		}
	}
	return rows
}

// withPositions returns n, one of the lookups, over in. The last column of both has the positions
// of the sorted rows.
func (s *estimator) withPositions(n, in plan.Node) plan.Node {
	old, ok := n.(*plan.Join)
	if !ok {
		return extended(n.WithInputs([]plan.Node{in}).(*plan.Project), lastColumn(in), positionName)
	}
	j, width := old.Widened(in, old.Right).(*plan.Join), plan.WidthOf(old.Left)
	if j.Kind == plan.Single && !j.AsOf && s.matchesOnce(old) { // a left join can filter its right side
		j.Kind, j.GuardedKeys = plan.Inner, 0
	}
	all := plan.ColumnsOf(j)
	exprs := slices.Concat(all[:width], all[width+1:], all[width:width+1])
	return &plan.Project{Input: j, Exprs: exprs, Names: append(plan.NamesOf(n), positionName)}
}

const positionName = "position"

func lastColumn(n plan.Node) plan.Expr { return plan.ColumnsOf(n)[plan.WidthOf(n)-1] }

// restoreOrder sorts the rows of n by their last column, and drops it.
func restoreOrder(n plan.Node) plan.Node {
	return firstColumns(&plan.Sort{Input: n, Keys: []plan.SortKey{{Expr: lastColumn(n)}}, Limit: -1}, plan.WidthOf(n)-1)
}

// sortBelowProject computes the costly columns that a top-k does not sort by only for its result.
func sortBelowProject(sort *plan.Sort) plan.Node {
	const minRowsPerKept = 8
	p, ok := sort.Input.(*plan.Project)
	if !ok || sort.Limit < 0 || slices.ContainsFunc(p.Exprs, plan.VariesPerRow) {
		return sort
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
		return sort
	}
	moved := plan.MapExprs(sort, func(e plan.Expr) plan.Expr { return withColumns(e, late.Exprs) })
	late.Input = moved.WithInputs([]plan.Node{early})
	return late
}
