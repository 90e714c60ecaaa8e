package optimize

import (
	"slices"

	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
)

// An operator below a join sees rows that the join drops, unless a runtime filter or an empty build
// side happens to skip them. So that no error depends on this, its calls give NULL in place of
// their errors, and CheckJoins decides whether these count. The calls only get a mark before the
// joins are ordered, and their function.Try at the end, so that the rules make the same plan.

// markSites gives each join of root, and each operator below one, a plan.JoinCheck for those of its
// expressions whose bad values can be found again.
func markSites(root plan.Node) plan.Node {
	sites, known := 0, reruns{}
	var visit func(n plan.Node, isJoined bool) plan.Node
	visit = func(n plan.Node, isJoined bool) plan.Node {
		isJoined = isJoined || isJoinOrItsFilter(n)
		marked := plan.MapInputs(n, func(in plan.Node) plan.Node { return visit(in, isJoined) })
		if !isJoined {
			return marked
		}
		parts := known.partsToMark(n)
		if len(parts) == 0 {
			return marked
		}
		sites++
		check := &plan.JoinCheck{Joins: root, Site: sites}
		var mark func(e plan.Expr) plan.Expr
		mark = func(e plan.Expr) plan.Expr {
			switch {
			case parts[e]:
				return withMarks(e, check)
			case conditionsOf(n) != nil:
				return mapChildren(e, mark)
			}
			return e
		}
		return plan.MapExprs(marked, mark)
	}
	return visit(root, false)
}

func isJoinOrItsFilter(n plan.Node) bool {
	switch n.(type) {
	case *plan.Join:
		return true
	case *plan.Filter:
		return hasJoins(n)
	}
	return false
}

// failingPartsOf returns the expressions of n that can fail for some rows. Of conditions, it
// returns their partsOf.
func failingPartsOf(n plan.Node) []plan.Expr {
	var parts []plan.Expr
	for _, cond := range conditionsOf(n) {
		parts = append(parts, partsOfAll(cond)...)
	}
	if parts == nil {
		parts = plan.Exprs(n)
	}
	return slices.DeleteFunc(parts, func(x plan.Expr) bool { return !canFail(x) || !hasColumn(x) })
}

// operandRows returns the rows for which n computes its expressions.
func operandRows(n plan.Node) plan.Node {
	switch n := n.(type) {
	case *plan.Scan:
		s := *n
		s.Filter = nil
		return &s
	case *plan.Join:
		return &plan.Join{Left: n.Left, Right: n.Right}
	}
	return n.Inputs()[0]
}

// reruns caches canRunAgain, which each part of a long condition would otherwise repeat.
type reruns map[plan.Node]bool

func (r reruns) canRunAgain(n plan.Node) bool {
	if _, ok := r[n]; !ok {
		r[n] = canRunAgain(n)
	}
	return r[n]
}

// partsToMark returns the set of the failingPartsOf n whose bad values can be found again.
func (r reruns) partsToMark(n plan.Node) map[plan.Expr]bool {
	failing := failingPartsOf(n)
	if len(failing) == 0 {
		return nil
	}
	rows, parts := operandRows(n), map[plan.Expr]bool{}
	for _, x := range failing {
		if r.canFindAgain(rows, x) {
			parts[x] = true
		}
	}
	return parts
}

// canFindAgain reports whether checker.possible has the values of e for all rows of n.
func (r reruns) canFindAgain(n plan.Node, e plan.Expr) bool {
	if !canComputeAgain(e) {
		return false
	}
	if r.canRunAgain(n) {
		return true
	}
	switch n := n.(type) {
	case *plan.Scan:
		return canRunAgain(operandRows(n))
	case *plan.Limit:
		return false
	case *plan.Union:
		return !slices.ContainsFunc(n.Ins, func(in plan.Node) bool { return !r.canFindAgain(in, e) })
	}
	return !refersTo(e, func(i int) bool {
		from := plan.Origin(n, &plan.Column{Index: i})
		return from.Input == nil || from.Padded || !r.canFindAgain(from.Input, from.Expr)
	})
}

// markOf returns the check that markSites has given to the topmost operator of e, or nil.
func markOf(e plan.Expr) *plan.JoinCheck {
	switch e := e.(type) {
	case *plan.Call:
		return e.Mark
	case *plan.Cast:
		return e.Mark
	}
	return nil
}

// withMarks returns e with a mark on all that can fail. A nil check removes the marks.
func withMarks(e plan.Expr, check *plan.JoinCheck) plan.Expr {
	return plan.Rewrite(e, func(e plan.Expr) plan.Expr {
		if markOf(e) == check || check != nil && !plan.CanFail(e) {
			return e
		}
		if cast, ok := e.(*plan.Cast); ok {
			c := *cast
			c.Mark = check
			return &c
		}
		c := *e.(*plan.Call)
		c.Mark = check
		return &c
	})
}

// isMarked reports whether all that can fail in e has a mark.
func isMarked(e plan.Expr) bool {
	return !anyUnguarded(e, func(e plan.Expr) bool { return markOf(e) == nil && plan.CanFail(e) })
}

// withChecks returns e, which is over n, with NULL in place of the errors of its marked calls. The
// comparisons and ORs above these can still become keys and ranges.
func withChecks(n plan.Node, e plan.Expr) plan.Expr {
	failsAtOnce := func(e plan.Expr) bool { return markOf(e) == nil && plan.CanFail(e) && !staysInRange(n, e) }
	var visit func(e plan.Expr, outer *plan.JoinCheck) plan.Expr
	visit = func(e plan.Expr, outer *plan.JoinCheck) plan.Expr {
		if !canFailIn(n, e) {
			return e
		}
		check := markOf(e)
		if check == nil || check == outer || anyUnguarded(e, failsAtOnce) {
			return mapChildren(e, func(x plan.Expr) plan.Expr { return visit(x, outer) })
		}
		c := try(mapChildren(e, func(x plan.Expr) plan.Expr { return visit(x, check) }))
		c.JoinCheck = check
		return c
	}
	return visit(e, nil)
}

// checkMarkedCalls applies withChecks to the operators whose rows a join may drop, and removes all
// marks.
func checkMarkedCalls(n plan.Node) plan.Node { return checkMarked(n, false) }

func checkMarked(n plan.Node, mayLoseRows bool) plan.Node {
	checked := plan.MapExprs(n, func(e plan.Expr) plan.Expr {
		if !plan.AnySubexpr(e, func(e plan.Expr) bool { return markOf(e) != nil }) {
			return e
		}
		if mayLoseRows {
			e = withChecks(operandRows(n), e)
		}
		return withMarks(e, nil)
	})
	side := plan.NoSide
	return plan.MapInputs(checked, func(in plan.Node) plan.Node {
		side++
		return checkMarked(in, mayLoseRows || mayDropRows(n, side))
	})
}

// mayDropRows reports whether n is a join, or its filter, that may drop rows of a side.
func mayDropRows(n plan.Node, side plan.Side) bool {
	j, ok := n.(*plan.Join)
	switch {
	case !ok:
		return isJoinOrItsFilter(n)
	case side == plan.LeftSide:
		return !j.KeepLeft && j.Kind != plan.Mark
	}
	return !j.KeepRight
}

func try(e plan.Expr) *plan.Call { return plan.TypedCall(function.Try, plan.TypeOf(e), e) }

func mapChildren(e plan.Expr, f func(plan.Expr) plan.Expr) plan.Expr {
	e, _ = plan.MapChildren(e, func(e plan.Expr) (plan.Expr, error) { return f(e), nil })
	return e
}
