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
	divides := c.Func.Name == "%" || c.Func.Name == "DIV"
	return divides && c.Type() == column.Int && plan.ConstAt(c, 1).Int > 0
}

// testsParsedText reports whether cond has a strict cast of a text, and cannot be the key of a join.
// Such casts fail often, and a condition like this loses little if it waits for other joins.
func testsParsedText(cond plan.Expr) bool {
	if c, ok := cond.(*plan.Call); ok && c.Func.Equality {
		return false
	}
	return plan.AnySubexpr(cond, func(e plan.Expr) bool {
		isNumber := e.Type() == column.Int || e.Type() == column.Float
		return isNumber && rejectsValues(e) && e.(*plan.Call).Args[0].Type() == column.String
	})
}
