package optimize

import (
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
)

// canFail reports whether e may raise an error or a warning for some values. A rule must not give
// such an expression values that it would not see as the query is written.
func canFail(e plan.Expr) bool {
	return plan.AnySubexpr(e, func(e plan.Expr) bool {
		switch e := e.(type) {
		case *plan.Call:
			return plan.MayLose(e) || !e.Func.NeverFails() && !isSafeOperator(e)
		case *plan.Cast:
			return plan.MayLose(e) || e.X.Type() == column.Float && e.To == column.Int
		case *plan.Subquery:
			return true
		}
		return false
	})
}

// isSafeOperator reports whether c divides an INT by a positive constant, or is arithmetic that the
// optimizer has written for the numbers of times.
func isSafeOperator(c *plan.Call) bool {
	if c.Implicit && c.Func.Class == "operator" {
		return true
	}
	return (c.Func.Name == "%" || c.Func.Name == "DIV") && c.Type() == column.Int && plan.ConstAt(c, 1).Int > 0
}
