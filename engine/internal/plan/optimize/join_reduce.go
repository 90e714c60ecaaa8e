package optimize

import (
	"slices"

	"github.com/eau2db/eau2/column"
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
	n = r.reduce(n, nil)
	if !r.hasReduced {
		return nil
	}
	return withNewChecks(n)
}

// StreamsHugeSums reports whether a join passes the rows of n on as they come, and has a sum below
// it whose values are so large that an overflow is likely. If those rows are few enough to store,
// they should wait for the last group, since a plan cannot run again after its first row.
func StreamsHugeSums(n plan.Node) bool { return streamsHugeSums(n) && Rows(n) <= maxStoredRows }

func streamsHugeSums(n plan.Node) bool {
	switch n.(type) {
	case *plan.Join:
		return plan.AnyNode(n, hasHugeSum)
	case *plan.Aggregate, *plan.Sort, *plan.Window:
		return false
	}
	return slices.ContainsFunc(n.Inputs(), streamsHugeSums)
}

func hasHugeSum(n plan.Node) bool {
	return slices.ContainsFunc(aggregatesOf(n), func(a plan.Agg) bool {
		if a.Func != aggregate.Sum || a.T != column.Int {
			return false
		}
		most := magnitude(n.Inputs()[0], a.Args[0])
		return most > 1<<32 && most <= 1<<63 && most*Rows(n.Inputs()[0]) >= 1<<63
	})
}

// aggregatesOf returns the calls of an aggregate or a window.
func aggregatesOf(n plan.Node) (aggs []plan.Agg) {
	switch n := n.(type) {
	case *plan.Aggregate:
		return n.Aggs
	case *plan.Window:
		for _, c := range n.Calls {
			aggs = append(aggs, c.Agg)
		}
	}
	return aggs
}

// joinReduction is the state of ReduceBeforeErrors.
type joinReduction struct {
	store           func(plan.Node) (plan.Node, error)
	distrustsChecks bool // a check may have raised an error because it could not know a value
	hasReduced      bool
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
	switch n := n.(type) {
	case *plan.Join:
		if n.Kind == plan.Single && !n.AsOf {
			return true
		}
	case *plan.FlatMap:
		if n.Func != nil {
			return true
		}
	}
	computes := func(a plan.Agg) bool { return !a.Func.Counts && a.Func.Extreme == 0 && !a.Func.Position }
	if slices.ContainsFunc(aggregatesOf(n), computes) {
		return true
	}
	return slices.ContainsFunc(plan.Exprs(n), func(e plan.Expr) bool {
		return canFail(e) || r.distrustsChecks && plan.AnySubexpr(e, plan.IsChecked)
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
		inputs[i] = r.reduce(in, below)
		if r.canFail(n) {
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

// maxStoredRows is the largest estimate of a side that is run to reduce the other. It limits how
// long an error that stays is put off.
const maxStoredRows = 1 << 23

// reducerFrom runs n, which stands for input i of j, and returns the reducer of the other input. It
// also returns what j must read in place of n, whose rows may be others the next time.
func (r *joinReduction) reducerFrom(j *plan.Join, i int, n plan.Node) (by reducer, side plan.Node, ok bool) {
	if plan.ReadsWorking(n) || plan.HasParams(n) || Rows(n) > maxStoredRows {
		return by, nil, false
	}
	var err error
	if !canRunAgain(n) {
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
