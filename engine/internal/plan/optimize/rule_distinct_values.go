package optimize

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
)

// A join tests the distinct values of its left side if it tests minTestsPerRow pairs for each left
// row, and each value is in minRowsPerValue rows.
const minTestsPerRow, minRowsPerValue = 32, 8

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
	if !ok || isLimited || isPlainInner(j) || j.KeepRight || !isMovableJoin(j) || !hasJoins(j.Left) {
		return n
	}
	if s.testedPairs(j) < minTestsPerRow*s.rows(j.Left) || plan.Reporters(plan.Exprs(j)...) > 0 {
		return n
	}
	var used []plan.Expr
	for i, c := range plan.ColumnsOf(j.Left) {
		if refersTo(plan.And(j.On, j.Test), func(col int) bool { return col == i }) {
			used = append(used, c)
		}
	}
	hasEqualValues := func(c plan.Expr) bool { return c.Type() == column.Float || !plan.IsScalar(plan.TypeOf(c)) } // such as 0 and -0
	if slices.ContainsFunc(used, hasEqualValues) || minRowsPerValue*s.groups(j.Left, used) > s.rows(j.Left) {
		return n
	}
	if countRelations(j.Left) > maxCheckedRelations || !repeatable(j.Left) || plan.ReadsWorking(j) {
		return n
	}
	return overDistinctValues(j, used)
}

// overDistinctValues returns the rows of n, whose conditions use only some columns of its left side.
func overDistinctValues(n *plan.Join, used []plan.Expr) plan.Node {
	width, rightWidth := plan.WidthOf(n.Left), plan.WidthOf(n.Right)
	values, at := &plan.Aggregate{Input: n.Left, Keys: used}, make([]int, width+rightWidth)
	var same plan.Expr
	for i, c := range used {
		values.Names, at[c.(*plan.Column).Index] = append(values.Names, c.String()), i
		same = plan.And(same, plan.Operator("<=>", c, plan.ColumnFor(c, width+i, c.String())))
	}
	for i := range rightWidth {
		at[width+i] = len(used) + i
	}
	matches := &plan.Join{Left: values, Right: n.Right, On: plan.Remap(n.On, at), Test: plan.Remap(n.Test, at), Name: n.Name}
	j := &plan.Join{Kind: n.Kind, KeepLeft: n.KeepLeft, Left: n.Left, Right: matches, On: same}
	switch n.Kind {
	case plan.Semi, plan.Anti:
		matches.Kind = plan.Semi
		return j
	case plan.Mark:
		matches.Kind, j.Kind, j.KeepLeft = plan.Mark, plan.Single, true
	}
	all := plan.ColumnsOf(j)
	return &plan.Project{Input: j, Exprs: slices.Concat(all[:width], all[width+len(used):]), Names: plan.NamesOf(n)}
}
