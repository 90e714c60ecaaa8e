package optimize

import (
	"cmp"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
)

// canFail reports whether e may raise an error for some values. A rule must not give such an
// expression values that it would not see as the query is written.
func canFail(e plan.Expr) bool {
	return plan.AnySubexpr(e, func(e plan.Expr) bool {
		switch e := e.(type) {
		case *plan.Call:
			return !e.Func.NeverFails() && !isSafeOperator(e) && !isSafeDateCall(e)
		case *plan.Cast:
			return e.X.Type() == column.Float && e.To == column.Int
		case *plan.Subquery:
			return true
		}
		return false
	})
}

// canFailOrWarn is canFail, also for warnings. Conditions warn of rows that a join drops in any case,
// but what is computed from the rows of a result must not.
func canFailOrWarn(e plan.Expr) bool { return canFail(e) || plan.Reporters(e) > 0 }

// isSafeDateCall reports whether c takes a part of a time, or its start. A bad value gives NULL there.
func isSafeDateCall(c *plan.Call) bool {
	onText, _ := c.Func.OnText(c.Overload)
	f := cmp.Or(onText, c.Func)
	_, isPart := datePartValues[f.Name]
	truncates := f.Name == "DATE" || f.Name == "DATE_TRUNC" && plan.IsConst(c.Args[0])
	return !f.IsUser() && (isPart || truncates)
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
