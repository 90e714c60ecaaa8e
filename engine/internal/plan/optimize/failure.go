package optimize

import (
	"slices"

	"github.com/eau2db/eau2/engine/internal/plan"
)

// canFail reports whether e may raise an error for some values. A rule must not give such an
// expression values that it would not see as the query is written.
func canFail(e plan.Expr) bool { return anyUnguarded(e, plan.CanFail) }

// canFailOrWarn is canFail, also for warnings. Conditions warn of rows that a join drops in any
// case, but what is computed from the rows of a result must not. It also counts the errors that
// start a plan.JoinCheck, which takes time.
func canFailOrWarn(e plan.Expr) bool {
	return canFail(e) || plan.Reporters(e) > 0 || plan.AnySubexpr(e, plan.IsChecked)
}

// canFailIn is canFail for the rows of n, whose statistics may exclude an overflow.
func canFailIn(n plan.Node, e plan.Expr) bool {
	return anyUnguarded(e, func(e plan.Expr) bool { return plan.CanFail(e) && !staysInRange(n, e) })
}

// rejectsValuesOf is canFailIn without the errors of Go functions and subqueries, which cannot be
// computed in advance.
func rejectsValuesOf(n plan.Node, e plan.Expr) bool {
	return anyUnguarded(e, func(e plan.Expr) bool {
		switch e := e.(type) {
		case *plan.Subquery:
			return false
		case *plan.Call:
			if e.Func.IsUser() {
				return false
			}
		}
		return plan.CanFail(e) && !staysInRange(n, e)
	})
}

// anyUnguarded is plan.AnySubexpr without the arguments of the calls whose errors give NULL.
func anyUnguarded(e plan.Expr, is func(plan.Expr) bool) bool {
	if c, ok := e.(*plan.Call); ok && c.Func.CatchesErrors() {
		return false
	}
	return is(e) || slices.ContainsFunc(plan.Children(e), func(x plan.Expr) bool { return anyUnguarded(x, is) })
}
