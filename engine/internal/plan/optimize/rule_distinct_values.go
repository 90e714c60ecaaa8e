package optimize

import (
	"math"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
)

// A join tests the distinct values of its left side if it tests minTestsPerRow pairs for each left
// row, and each value is in minRowsPerValue rows. From manyTestsPerRow on, finding the values costs
// so little beside the tests that the estimate of their number does not matter.
const minTestsPerRow, minRowsPerValue, manyTestsPerRow = 32, 8, 256

// maxRepeatedRelations limits the left side that such a join reads twice.
const maxRepeatedRelations = 16

// joinDistinctValues serves a join that tests many pairs, but had to wait for other joins that
// repeat its left rows. It tests each distinct value once, and finds the result of a row by its
// value. So its conditions see the same values as before, but it reads the left side twice.
func (s *estimator) joinDistinctValues(n plan.Node) plan.Node { return s.distinctValuesBelow(n, false) }

// distinctValuesBelow is joinDistinctValues. isLimited says that the first rows of n may be enough.
func (s *estimator) distinctValuesBelow(n plan.Node, isLimited bool) plan.Node {
	switch n.(type) {
	case *plan.Limit:
		isLimited = true
	case *plan.Sort, *plan.Aggregate, *plan.Window:
		isLimited = false
	}
	n = plan.MapInputs(n, func(in plan.Node) plan.Node { return s.distinctValuesBelow(in, isLimited) })
	j, ok := n.(*plan.Join)
	if !ok || isLimited || !hasJoins(j.Left) {
		return n
	}
	pairs := s.testedPairs(j, false)
	if pairs == 0 || pairs < minTestsPerRow*s.rows(j.Left) {
		return n
	}
	values, isCheap := s.leftValues(j), pairs >= manyTestsPerRow*s.rows(j.Left) && pairs >= s.cost(j.Left)
	if math.IsInf(values, 1) || minRowsPerValue*values > s.rows(j.Left) && !isCheap {
		return n
	}
	if countRelations(j.Left) > maxRepeatedRelations || !repeatable(j.Left) || plan.ReadsWorking(j) {
		return n
	}
	return overDistinctValues(j, leftOperands(j))
}

// leftValues estimates the distinct values that n would test. It returns infinity if n must test
// its rows.
func (s *estimator) leftValues(n *plan.Join) float64 {
	testsLeftRows := !isPlainInner(n) && !n.KeepRight
	if !testsLeftRows || !isMovableJoin(n) || plan.Reporters(plan.Exprs(n)...) > 0 {
		return math.Inf(1)
	}
	used := leftOperands(n)
	// Such values may be equal and yet differ, as 0 and -0 do.
	hasEqualValues := func(e plan.Expr) bool { return e.Type() == column.Float || !plan.IsScalar(plan.TypeOf(e)) }
	if slices.ContainsFunc(used, hasEqualValues) {
		return math.Inf(1)
	}
	return s.groups(n.Left, used)
}

// leftOperands returns the largest parts of the conditions of n that use only its left side, and
// may be computed for all its rows.
func leftOperands(n *plan.Join) (all []plan.Expr) {
	width := plan.WidthOf(n.Left)
	for _, cond := range plan.Exprs(n) {
		plan.Walk(cond, func(e plan.Expr) bool {
			if plan.SideOf(e, width) != plan.LeftSide || canFail(e) || plan.CallOf(function.Key, e) != nil {
				return true
			}
			if !contains(all, e) {
				all = append(all, e)
			}
			return false
		})
	}
	return all
}

// overDistinctValues returns the rows of n. used are its leftOperands.
func overDistinctValues(n *plan.Join, used []plan.Expr) plan.Node {
	width, all := plan.WidthOf(n.Left), plan.WidthOf(n.Left)+plan.WidthOf(n.Right)
	values, at := distinctOf(n.Left, used), make([]int, all+len(used))
	var same plan.Expr
	for i, e := range used {
		at[all+i] = i
		same = plan.And(same, plan.Operator("<=>", e, plan.ColumnFor(e, width+i, e.String())))
	}
	for i := width; i < all; i++ {
		at[i] = len(used) + i - width
	}
	overValues := func(e plan.Expr) plan.Expr { return plan.Remap(replaceAll(e, used, all), at) }
	matches := &plan.Join{Left: values, Right: n.Right, On: overValues(n.On), Test: overValues(n.Test), Name: n.Name}
	j := &plan.Join{Kind: n.Kind, KeepLeft: n.KeepLeft, Left: n.Left, Right: matches, On: same}
	switch n.Kind {
	case plan.Semi, plan.Anti:
		matches.Kind = plan.Semi
		return j
	case plan.Mark:
		matches.Kind, j.Kind, j.KeepLeft = plan.Mark, plan.Single, true
	}
	columns := plan.ColumnsOf(j)
	own := slices.Concat(columns[:width], columns[width+len(used):])
	return &plan.Project{Input: j, Exprs: own, Names: plan.NamesOf(n)}
}
