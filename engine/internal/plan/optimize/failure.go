package optimize

import (
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
)

// canFail reports whether e may raise an error for some values. A rule must not give such an
// expression values that it would not see as the query is written.
func canFail(e plan.Expr) bool { return anyUnguarded(e, plan.CanFail) }

// canFailOrWarn is canFail, also for warnings. Conditions warn of rows that a join drops in any
// case, but what is computed from the rows of a result must not.
func canFailOrWarn(e plan.Expr) bool { return canFail(e) || plan.Reporters(e) > 0 }

// oftenFails reports whether e has a strict cast of a text to a number, or divides by a column.
// Queries rely on their joins to keep bad values from these, so even a condition must not see other
// rows.
func oftenFails(e plan.Expr) bool {
	return anyUnguarded(e, func(e plan.Expr) bool {
		c, ok := e.(*plan.Call)
		if !ok || c.Type() != column.Int && c.Type() != column.Float {
			return false
		}
		name := strings.TrimPrefix(c.Func.Name, "STRICT ")
		divides := slices.Contains([]string{"/", "%", "DIV"}, name) && !plan.IsConst(c.Args[1])
		return c.Func.Class == function.ClassStrict && (divides || c.Args[0].Type() == column.String)
	})
}

// lenient returns a copy of a condition that is true instead of failing. It is then also true for
// the other rows of the batch, so it can only be an additional filter.
func lenient(cond plan.Expr) plan.Expr { return guard{cond}.passes() }

// anyUnguarded is plan.AnySubexpr without the arguments of function.Speculate, whose errors give
// NULL.
func anyUnguarded(e plan.Expr, is func(plan.Expr) bool) bool {
	if plan.CallOf(function.Speculate, e) != nil {
		return false
	}
	return is(e) || slices.ContainsFunc(plan.Children(e), func(x plan.Expr) bool { return anyUnguarded(x, is) })
}
