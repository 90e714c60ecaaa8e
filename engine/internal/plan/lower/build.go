package lower

import (
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

func kindOf(e plan.Expr) sqltype.Kind { return plan.TypeOf(e).Kind }

// rebuilt returns e with other children, or e itself if they are the same.
func rebuilt(e plan.Expr, kids ...plan.Expr) plan.Expr {
	i := -1
	e, _ = plan.MapChildren(e, func(plan.Expr) (plan.Expr, error) {
		i++
		return kids[i], nil
	})
	return e
}

// shift returns e with its columns from an index on moved to the right.
func shift(e plan.Expr, from, by int) plan.Expr {
	return plan.Rewrite(e, func(e plan.Expr) plan.Expr {
		if c, ok := e.(*plan.Column); ok && c.Index >= from {
			moved := *c
			moved.Index += by
			return &moved
		}
		return e
	})
}
