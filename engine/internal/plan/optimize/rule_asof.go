package optimize

import (
	"slices"

	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/plan"
)

// asOfFactor is how many right rows an ASOF join must have for each left one to drop some early.
const asOfFactor = 4

// pruneAsOf lets an ASOF join with few left rows, or few distinct ones, sort only the right rows
// that may be nearest to one of them. It reads the left side twice.
func (s *estimator) pruneAsOf(n plan.Node) plan.Node {
	j, ok := n.(*plan.Join)
	if !ok || !j.AsOf {
		return n
	}
	if !repeatable(j.Left) || plan.Reporters(plan.Conjuncts(j.On)...) > 0 {
		return n
	}
	few := j.Left
	if asOfFactor*s.rows(few) > s.rows(j.Right) {
		few = distinctLeft(j)
		if s.rows(j.Left) > asOfFactor*s.rows(j.Right) || asOfFactor*asOfFactor*s.rows(few) > s.rows(j.Right) {
			return n
		}
	}
	c := *j
	c.Right = pruneIntervals(j, few, j.Right, plan.ColumnsOf(j.Right))
	return &c
}

// distinctLeft returns the distinct left rows of n, with NULLs in the columns that it does not use.
func distinctLeft(n *plan.Join) plan.Node {
	var used []plan.Expr
	columns := nulls(n.Left)
	for i, c := range plan.ColumnsOf(n.Left) {
		if refersTo(n.On, func(col int) bool { return col == i }) {
			columns[i] = plan.Shift(c, len(used)-i)
			used = append(used, c)
		}
	}
	return &plan.Project{Input: distinctOf(n.Left, used), Exprs: columns, Names: plan.NamesOf(n.Left)}
}

// pruneIntervals returns n, an operator of the right side of j, with a join below its window. left
// stands for the left side of j, and cols are the columns of the right one as expressions over n.
func pruneIntervals(j *plan.Join, left, n plan.Node, cols []plan.Expr) plan.Node {
	switch n := n.(type) {
	case *plan.Project:
		for i, c := range cols {
			cols[i] = substitute(c, n.Exprs)
		}
		return n.WithInputs([]plan.Node{pruneIntervals(j, left, n.Input, cols)})
	case *plan.Filter:
		return n.WithInputs([]plan.Node{pruneIntervals(j, left, n.Input, cols)})
	case *plan.Window:
		if on := nearestCondition(j, n, cols); on != nil {
			nearest := &plan.Join{Kind: plan.Semi, Name: plan.NearestRows, Left: n.Input, Right: left, On: on}
			return n.WithInputs([]plan.Node{nearest})
		}
	}
	return n
}

// nearestCondition returns the keys and the first inequality of j for a join of the input of w with
// the left side. It returns nil if other rules have changed them, so that they no longer fit w.
func nearestCondition(j *plan.Join, w *plan.Window, cols []plan.Expr) (on plan.Expr) {
	keys, _ := j.Keys()
	ranges, _ := Inequalities(j)
	hasInterval := len(ranges) >= 2 && ranges[1].OpenRight
	if !hasInterval || len(keys) != len(w.Partition) || len(w.Order) == 0 {
		return nil
	}
	if nearerIsGreater := w.Order[0].Desc == (w.Calls[0].Func == aggregate.Lag); ranges[0].Greater != nearerIsGreater {
		return nil
	}
	width := plan.WidthOf(w.Input)
	for _, k := range keys {
		on = plan.And(on, plan.JoinKey{Left: substitute(k.Right, cols), Right: k.Left, NullSafe: k.NullSafe}.Over(width))
	}
	value := substitute(ranges[0].Right, cols)
	if !hasColumn(value) || !hasColumn(ranges[0].Left) {
		return nil
	}
	return plan.And(on, plan.Operator(ranges[0].Flipped().sign(), value, plan.Shift(ranges[0].Left, width)))
}

// repeatable reports whether n can run several times, with the same rows. A value that several runs
// cannot convert counts once in its warning, unless they are in different inputs of a union.
func repeatable(n plan.Node) bool { return !plan.AnyNode(n, mayChangeRows) }

// repeatsSilently reports whether n is repeatable, and has no warnings that a union could add up.
func repeatsSilently(n plan.Node) bool { return repeatable(n) && !plan.Warns(n) }

// mayChangeRows reports whether n itself may return other rows in a second run, or cannot have one.
func mayChangeRows(n plan.Node) bool {
	switch n := n.(type) {
	case *plan.Read, *plan.Recursion:
		return true
	case *plan.FlatMap:
		if n.Func != nil && n.Func != function.Series && n.Func != function.Dates {
			return true
		}
	case *plan.Limit:
		return !hasOneOrder(n.Input)
	case *plan.Sort:
		if !onlyOrders(n) && hasOrderOfJoin(n.Input) { // it decides which of the ties are kept
			return true
		}
	case *plan.Window:
		return !hasOneOrder(n.Input) || slices.ContainsFunc(plan.Exprs(n), plan.Volatile)
	}
	return nondeterministic(n) || slices.ContainsFunc(plan.Exprs(n), plan.Volatile)
}

// hasOrderOfJoin reports whether the order of the rows of n depends on the build side of a join,
// and so on the columns that are read. Groups that tie in a sort come in the order of their keys.
func hasOrderOfJoin(n plan.Node) bool {
	switch n := n.(type) {
	case *plan.Aggregate:
		return false
	case *plan.Join:
		return !n.KeepsNearest() || hasOrderOfJoin(n.Left)
	}
	return slices.ContainsFunc(n.Inputs(), hasOrderOfJoin)
}

// hasOneOrder reports whether the rows of n come in the same order, whatever rules do with n.
func hasOneOrder(n plan.Node) bool {
	switch n := n.(type) {
	case *plan.Scan, *plan.Values, *plan.Exchange:
		return true
	case *plan.Filter, *plan.Project, *plan.Sort, *plan.Limit, *plan.Window:
		return hasOneOrder(n.Inputs()[0])
	case *plan.Join:
		return n.KeepsNearest() && hasOneOrder(n.Left)
	}
	return false
}
