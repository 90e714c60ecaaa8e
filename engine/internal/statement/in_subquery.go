package statement

import (
	"context"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
)

// inByJoin returns q, an IN whose subquery has more rows than fit in memory, as an expression that
// plan.Unnest turns into a join. That can spill.
func (c *Core) inByJoin(ctx context.Context, q *plan.Subquery, tables *Tables) (plan.Expr, error) {
	rows, err := c.runWithin(ctx, q.Plan, tables)
	if err != nil {
		return nil, err
	}
	exists := func(cond plan.Expr, args ...plan.Expr) *plan.Subquery {
		return &plan.Subquery{Kind: plan.Exists, Plan: &plan.Filter{Input: rows, Cond: cond}, Args: args, T: column.Bool, At: q.At}
	}
	value := plan.ColumnsOf(rows)[0]
	hasNull, err := c.runSubquery(ctx, exists(&plan.IsNull{X: value}), tables)
	if err != nil {
		return nil, err
	}
	equal, err := plan.NewCall("=", value, &plan.Param{Name: q.X.String(), T: q.X.Type()})
	unknown := plan.And(plan.Or(hasNull, &plan.IsNull{X: q.X}), &plan.Const{Value: column.Null(column.Bool)})
	return plan.Or(exists(equal, q.X), unknown), err
}

// runWithin runs the steps within n, the plan of a subquery that becomes a join.
func (c *Core) runWithin(ctx context.Context, n plan.Node, tables *Tables) (plan.Node, error) {
	n, err := c.countPercent(ctx, n, tables)
	if err != nil {
		return nil, err
	}
	return c.runSubqueries(ctx, n, tables)
}
