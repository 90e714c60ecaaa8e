package optimize

import (
	"slices"

	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/plan"
)

// A Go function may take any time, so it should run once for each row. It may also fail, or guard
// what does, so saving calls must not make an expression see further rows.

// isGoCall reports whether e itself calls a function of the user's program.
func isGoCall(e plan.Expr) bool {
	c, ok := e.(*plan.Call)
	return ok && (c.Func.Class == function.User || c.Func.Name == function.Unnamed)
}

// hasGoCall is CallsUser without the engine's own closures.
func hasGoCall(e plan.Expr) bool {
	return plan.AnySubexpr(e, func(e plan.Expr) bool {
		c, ok := e.(*plan.Call)
		return ok && (isGoCall(c) || hasGoCall(c.Body))
	})
}

func callsGo(n plan.Node) bool { return slices.ContainsFunc(plan.Exprs(n), hasGoCall) }

// splitPerGroup separates those conditions on the keys of n that stay above it, where their Go
// functions run once for each group. None stays if something in n may need them as guards.
func splitPerGroup(n *plan.Aggregate, conds []plan.Expr) (through, stay []plan.Expr) {
	first := slices.IndexFunc(conds, hasGoCall)
	if first < 0 || plan.AnyNode(n, mayNeedGuard) {
		return conds, nil
	}
	through, stay = split(conds[first:], func(e plan.Expr) bool { return plan.FilterCost(e) < plan.MayFail })
	return slices.Concat(conds[:first], through), stay
}

// mayNeedGuard reports whether n itself may fail for some row.
func mayNeedGuard(n plan.Node) bool {
	switch n := n.(type) {
	case *plan.Scan, *plan.Filter:
		if !plan.Has[*plan.Join](n) && !plan.Has[*plan.Aggregate](n) { // a Go function would run after its conditions
			return false
		}
	case *plan.FlatMap, *plan.Window:
		return true
	case *plan.Join:
		if n.Kind == plan.Single {
			return true
		}
	case *plan.Aggregate:
		for _, g := range n.Aggs {
			if g.Func.User || g.Func == aggregate.Sum && !neverFails(n.Input, g) {
				return true
			}
		}
	}
	return slices.ContainsFunc(plan.Conjoin(false, plan.Exprs(n)), func(e plan.Expr) bool { return plan.FilterCost(e) == plan.MayFail })
}

// projectGoOperands moves the operands of an aggregate that call Go functions to a projection. The
// operator evaluates its operands again for DISTINCT, and for keys outside of their expected range.
func projectGoOperands(n plan.Node) plan.Node {
	a, ok := n.(*plan.Aggregate)
	if !ok || !callsGo(a) {
		return n
	}
	below := identityOf(a.Input)
	n = plan.MapExprs(a, func(e plan.Expr) plan.Expr {
		if !hasGoCall(e) {
			return e
		}
		i := plan.IndexOf(below.Exprs, e)
		if i < 0 || plan.Reporters(below.Exprs[i]) < plan.Reporters(e) {
			i = len(below.Exprs)
			below = extended(below, e, plan.ShortName(e))
		}
		return plan.ColumnFor(e, i, below.Names[i])
	})
	return n.WithInputs([]plan.Node{below})
}

// SavesGoCalls reports whether the readers of part, an operator of n, would themselves make all
// calls of Go functions that needed makes, and there are some. needed and fold are those of Needed.
func SavesGoCalls(n, part, needed plan.Node, fold func(plan.Node) plan.Node) bool {
	if mayStopEarly(n, part, false) || !plan.AnyNode(PruneColumns(needed), callsGo) {
		return false
	}
	t, isGo := &plan.Pending{Schema: part.Fields(), Estimate: 1}, goColumns(part)
	wanted := slices.DeleteFunc(plan.ColumnsIn(plan.Exprs(needed)...), func(col int) bool { return !isGo[col] })
	readers, oneCallsAll, exact := 0, false, true
	eachScan(fold(plan.Replace(n, part, plan.NewScan(t))), t, func(s *plan.Scan) {
		hasAll := !slices.ContainsFunc(wanted, func(col int) bool { return !slices.Contains(s.Cols, col) })
		_, guards := split(plan.Conjuncts(s.Filter), func(e plan.Expr) bool {
			return len(wanted) == 1 && !refersTo(e, func(i int) bool { return !isGo[s.Cols[i]] })
		})
		_, ignored := split(guards, func(e plan.Expr) bool { return plan.FilterCost(e) == 0 }) // by Needed
		readers++
		oneCallsAll = oneCallsAll || hasAll && guards == nil
		exact = exact && hasAll && ignored == nil
	})
	return oneCallsAll || exact && readers <= maxReaders
}

// goColumns reports which columns of n may need a Go function.
func goColumns(n plan.Node) []bool {
	is := make([]bool, plan.WidthOf(n))
	var below []bool
	for _, in := range n.Inputs() {
		below = append(below, goColumns(in)...)
	}
	switch n := n.(type) {
	case *plan.Project:
		for i, e := range n.Exprs {
			is[i] = hasGoCall(e) || refersTo(e, func(col int) bool { return below[col] })
		}
	case *plan.Union:
		for i, needs := range below {
			is[i%len(is)] = is[i%len(is)] || needs
		}
	case *plan.Filter, *plan.Sort, *plan.Limit, *plan.Window, *plan.Join, *plan.FlatMap:
		copy(is, below)
	}
	return is
}
