package sql

import (
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
)

// comparedWithNaN binds x = 'NaN' and its like, which is how PostgreSQL's clients ask whether a
// number is NaN. None is, and all are less. It returns nil for other comparisons. x is e.Left.
func (b *binder) comparedWithNaN(x plan.Expr, e *ast.Compare) plan.Expr {
	if !b.Dialect.Rules().StrictFunctions || x.Type() != column.Float && x.Type() != column.Int {
		return nil
	}
	right := ast.Bare(e.Right)
	if cast, ok := right.(*ast.Cast); ok && cast.Type.Storage == column.Float {
		right = cast.X
	}
	if text := ast.LiteralOf(right, ast.String); text == nil || !strings.EqualFold(text.Text, "NaN") {
		return nil
	}
	if e.Op == "<=>" {
		return &plan.Const{Value: column.BoolValue(false)}
	}
	holds := e.Op == "<" || e.Op == "<=" || e.Op == "<>"
	return plan.OnlyWhere(&plan.IsNull{X: x, Negate: true}, &plan.Const{Value: column.BoolValue(holds)})
}
