package optimize

import (
	"slices"

	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/plan"
)

// ReduceBeforeErrors is semi-join reduction for an optimized plan that has failed for a value. It
// returns n with semi joins that keep the rows which its joins drop from the operators that can
// fail, or nil if it can add none. store runs a plan, and returns a scan of its rows.
//
// It serves the errors that a plan.JoinCheck cannot put off: those of aggregates, of a second
// match, and of values that cannot be computed again.
func ReduceBeforeErrors(n plan.Node, store func(plan.Node) (plan.Node, error)) plan.Node {
	if plan.AnyNode(n, defersUnknownRows) {
		return nil
	}
	r := &joinReduction{store: store, distrustsChecks: !canRunAgain(n)}
	if n = r.reduce(n, nil); !r.hasReduced {
		return nil
	}
	return withNewChecks(n)
}

// joinReduction is the state of ReduceBeforeErrors.
type joinReduction struct {
	store           func(plan.Node) (plan.Node, error)
	distrustsChecks bool // a check may have raised an error because it could not know a value
	hasReduced      bool
}

// reducer says that a row of an operator counts only if it has a match in rows.
type reducer struct {
	rows  plan.Node
	links []link // if there are none, any row is a match
}

// link is a comparison of an expression over an operator with a column of a reducer.
type link struct {
	comparison *plan.Call
	at         int // the argument that own replaces; column replaces the other
	own        plan.Expr
	column     int
}

// defersUnknownRows reports whether n scans rows that each plan would compute differently.
func defersUnknownRows(n plan.Node) bool {
	t := plan.DeferredOf(n)
	return t != nil && (!canRunAgain(t.Plan) || plan.AnyNode(t.Plan, defersUnknownRows))
}

// withNewChecks returns n with checks that know of no failure.
func withNewChecks(n plan.Node) plan.Node {
	return plan.MapJoinChecks(n, func(joins plan.Node) plan.Node { return joins })
}

// canFail reports whether n itself may raise an error for a row that joins drop.
func (r *joinReduction) canFail(n plan.Node) bool {
	canAggregateFail := func(a plan.Agg) bool { return !a.Func.Counts && a.Func.Extreme == 0 }
	switch n := n.(type) {
	case *plan.Join:
		if n.Kind == plan.Single && !n.AsOf {
			return true
		}
	case *plan.Aggregate:
		if slices.ContainsFunc(n.Aggs, canAggregateFail) {
			return true
		}
	case *plan.Window:
		for _, c := range n.Calls {
			if canAggregateFail(c.Agg) && !c.Func.Position && c.Func != aggregate.DenseRank {
				return true
			}
		}
	case *plan.FlatMap:
		if n.Func != nil {
			return true
		}
	}
	return slices.ContainsFunc(plan.Exprs(n), func(e plan.Expr) bool {
		return canFail(e) || r.distrustsChecks && plan.AnySubexpr(e, isChecked)
	})
}

// reduce returns n without some of the rows that by drops.
func (r *joinReduction) reduce(n plan.Node, by []reducer) plan.Node {
	if !plan.AnyNode(n, r.canFail) {
		return n
	}
	switch n := n.(type) {
	case *plan.Join:
		return r.reduceJoin(n, by)
	case *plan.Scan:
		if by == nil {
			return n
		}
		return &plan.Filter{Input: r.withSemiJoins(operandRows(n), by), Cond: n.Filter}
	}
	inputs := slices.Clone(n.Inputs())
	for i, in := range inputs {
		below := reducersOfInput(n, i, by)
		if inputs[i] = r.reduce(in, below); r.canFail(n) {
			inputs[i] = r.withSemiJoins(inputs[i], below)
		}
	}
	return n.WithInputs(inputs)
}

// reduceJoin lets each side of j reduce the other, unless that has run without an error. The side
// with the smaller plan is tried first, so that few operators are tried twice.
func (r *joinReduction) reduceJoin(j *plan.Join, above []reducer) plan.Node {
	by := [2][]reducer{reducersOfInput(j, 0, above), reducersOfInput(j, 1, above)}
	var sides [2]plan.Node
	var hasRun [2]bool
	side := func(i int) plan.Node {
		if sides[i] == nil {
			sides[i] = r.reduce(j.Inputs()[i], by[i])
		}
		return sides[i]
	}
	order := []int{0, 1}
	if plan.Size(j.Right) < plan.Size(j.Left) {
		slices.Reverse(order)
	}
	for _, i := range order {
		other := 1 - i
		mayFail := r.canFail(j) || !hasRun[other] && plan.AnyNode(j.Inputs()[other], r.canFail)
		if !mayFail || !dropsUnmatched(j, other) {
			continue
		}
		if from, again, ok := r.reducerFrom(j, i, semiJoins(side(i), by[i])); ok {
			sides[i], hasRun[i], by[other] = again, true, append(by[other], from)
			if !hasRun[other] {
				sides[other] = nil
			}
		}
	}
	if r.canFail(j) {
		return j.WithInputs([]plan.Node{r.withSemiJoins(side(0), by[0]), r.withSemiJoins(side(1), by[1])})
	}
	return j.WithInputs([]plan.Node{side(0), side(1)})
}

// dropsUnmatched reports whether j needs no row of its input i that has no match.
func dropsUnmatched(j *plan.Join, i int) bool {
	return mayDropRows(j, sideAt(i)) && (i == 1 || j.Kind != plan.Anti)
}

// sideAt returns the side of a join that is its input i.
func sideAt(i int) plan.Side { return plan.LeftSide + plan.Side(i) }

// maxReducerRows is the largest estimate of a side that is run to reduce the other. A query with a
// LIMIT may never read all of it.
const maxReducerRows = 1 << 27

// reducerFrom runs n, which stands for input i of j, and returns the reducer of the other input. It
// also returns what j must read in place of n, whose rows may be others the next time.
func (r *joinReduction) reducerFrom(j *plan.Join, i int, n plan.Node) (by reducer, side plan.Node, ok bool) {
	if plan.ReadsWorking(n) || plan.HasParams(n) || Rows(n) > maxReducerRows {
		return by, nil, false
	}
	var err error
	if !canRunAgain(n) {
		if plan.WidthOf(n) == 0 {
			return by, nil, false
		}
		if n, err = r.store(withNewChecks(n)); err != nil {
			return by, nil, false
		}
	}
	// A key that fails for some row of n makes no link.
	for _, mayFail := range []bool{true, false} {
		links, keys := linksOf(j, 1-i, mayFail)
		rows := plan.Transform(distinctOf(n, append(keys, always)), func(n plan.Node) plan.Node {
			return plan.MapExprs(n, plan.Silent)
		})
		if rows, err = r.store(withNewChecks(rows)); err == nil {
			return reducer{rows, links}, n, true
		}
		if !slices.ContainsFunc(keys, canFailOrWarn) {
			break
		}
	}
	return by, nil, false
}

// linksOf returns the comparisons between the inputs of j as links of input i. keys has their
// columns, over the other input.
func linksOf(j *plan.Join, i int, keysMayFail bool) (links []link, keys []plan.Expr) {
	width := plan.WidthOf(j.Left)
	for _, cond := range plan.Conjuncts(j.On) {
		c, ok := cond.(*plan.Call)
		if !ok || !c.Func.IsComparison() || c.CanFail() {
			continue
		}
		for at, own := range c.Args {
			key := c.Args[1-at]
			if plan.SideOf(own, width) != sideAt(i) || plan.SideOf(key, width) != sideAt(1-i) {
				continue
			}
			own, key = plan.Shift(own, -i*width), plan.Shift(key, (i-1)*width)
			if isHarmless(j.Inputs()[i], own) && canComputeAgain(key) && (keysMayFail || !canFailOrWarn(key)) {
				links, keys = append(links, link{c, at, own, len(keys)}), append(keys, key)
			}
		}
	}
	return links, keys
}

// isHarmless reports whether e can be computed once more for any row of n.
func isHarmless(n plan.Node, e plan.Expr) bool {
	return canComputeAgain(e) && !canFailIn(n, e) && plan.Reporters(e) == 0 && !plan.AnySubexpr(e, isChecked)
}

// reducersOfInput returns by, the reducers of n, for its input i. They lose the links that cannot
// be tested there.
func reducersOfInput(n plan.Node, i int, by []reducer) (below []reducer) {
	for _, b := range by {
		var links []link
		for _, l := range b.links {
			if l.own = overInput(n, i, l); l.own != nil {
				links = append(links, l)
			}
		}
		isEquality := func(l link) bool { return l.comparison.Func.Equality }
		if len(links) > 2 && !slices.ContainsFunc(links, isEquality) { // they would test all pairs
			links = links[:2]
		}
		below = append(below, reducer{b.rows, links})
	}
	return below
}

// overInput returns the expression of l over input i of n. It returns nil unless the rows of that
// input without a match change only rows of n without one.
func overInput(n plan.Node, i int, l link) plan.Expr {
	if _, ok := n.(*plan.Union); ok {
		return l.own
	}
	columns := plan.ColumnsOf(n)
	for _, col := range plan.ColumnsIn(l.own) {
		c := columns[col].(*plan.Column)
		if j, ok := n.(*plan.Join); ok {
			if c = columnOfSide(j, c, sideAt(i)); c == nil {
				return nil
			}
		}
		from := plan.Origin(n, c)
		if from.Input == nil || !passesFilter(n, c.Index) {
			return nil
		}
		if from.Padded && !rejectsNulls(l.over(len(columns)), func(null int) bool { return null == col }) {
			return nil
		}
		columns[col] = from.Expr
	}
	if own := withColumns(l.own, columns); isHarmless(n.Inputs()[i], own) {
		return own
	}
	return nil
}

// columnOfSide returns a column of j from side that is c, or equals it in all rows, or else nil.
func columnOfSide(j *plan.Join, c *plan.Column, side plan.Side) *plan.Column {
	width := plan.WidthOf(j.Left)
	if plan.SideOf(c, width) == side {
		return c
	}
	keys, _ := j.Keys()
	for _, k := range keys {
		own, other := k.Left, plan.Shift(k.Right, width)
		if side == plan.RightSide {
			own, other = other, own
		}
		if isPlainInner(j) && plan.IsColumn(own) && plan.Equal(other, c) {
			return own.(*plan.Column)
		}
	}
	return nil
}

// over returns the comparison as a condition of a join whose left side has width columns.
func (l link) over(width int) plan.Expr {
	c := *l.comparison
	c.Args = slices.Clone(c.Args)
	c.Args[l.at], c.Args[1-l.at] = l.own, plan.ColumnFor(c.Args[1-l.at], width+l.column, "key")
	return &c
}

func (r *joinReduction) withSemiJoins(n plan.Node, by []reducer) plan.Node {
	r.hasReduced = r.hasReduced || len(by) > 0
	return semiJoins(n, by)
}

// semiJoins returns the rows of n that have a match in each of by, in their order.
func semiJoins(n plan.Node, by []reducer) plan.Node {
	for _, b := range by {
		semi := &plan.Join{Kind: plan.Semi, Left: n, Right: b.rows}
		for _, l := range b.links {
			semi.On = plan.And(semi.On, l.over(plan.WidthOf(n)))
		}
		n = semi
	}
	return n
}
