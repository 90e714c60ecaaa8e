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
	return c.runSubqueries(ctx, n, false, tables)
}

// An IN is large from this estimate of its values on. INTs may fit in a bitmap.
const minJoinedValues, minJoinedInts = 1 << 15, 1 << 18

// planSubquery is runSubquery, but makes no long list for a large IN. That becomes a join, in a
// cluster only if the outer rows may come in anyOrder, or else its step returns distinct values.
// filters says that only the rows for which it is true are needed.
func (c *Core) planSubquery(ctx context.Context, q *plan.Subquery, anyOrder, filters bool, tables *Tables) (plan.Expr, error) {
	forced := c.Runner.Force%4 == 3
	if q.Kind == plan.InRows && !c.Runner.Spreads(q.Plan) {
		return c.localIn(ctx, q, filters, tables)
	}
	if q.Kind != plan.InRows || !forced && plan.MaxRows(q.Plan) < minJoinedValues {
		return c.runSubquery(ctx, q, tables)
	}
	rows, values, repeatable := plan.InValues(fold(ctx, q.Plan), func(s *plan.Scan) (float64, bool) { return c.Runner.Sample(ctx, s) })
	_, plain := q.X.(*plan.Column)
	large := anyOrder && plain && rows > 0 && (forced || values >= minJoinedInts || values >= minJoinedValues && q.X.Type() != column.Int)
	spread := *q
	switch {
	case large && (filters || repeatable):
		return c.joinedIn(ctx, q, filters, tables)
	case rows >= minJoinedValues && rows > 8*values:
		spread.Plan = &plan.Aggregate{Input: q.Plan, Keys: plan.ColumnsOf(q.Plan), Names: plan.NamesOf(q.Plan)}
	}
	return c.runSubquery(ctx, &spread, tables)
}

// joinedIn returns an IN as an expression that becomes a join. Unless it only filters, its subquery
// runs several times.
func (c *Core) joinedIn(ctx context.Context, q *plan.Subquery, filters bool, tables *Tables) (plan.Expr, error) {
	if filters {
		semi := *q
		semi.Args = []plan.Expr{q.X}
		return &semi, nil
	}
	some, err := c.runSubquery(ctx, &plan.Subquery{Kind: plan.Exists, Plan: q.Plan, T: column.Bool, At: q.At}, tables)
	if err != nil {
		return nil, err
	}
	in, err := c.inByJoin(ctx, q, tables)
	return plan.And(some, in), err
}

// localIn is planSubquery for an IN on one node, where a join keeps the order of the rows. If
// estimates cannot tell whether it is large, its rows are materialized first.
func (c *Core) localIn(ctx context.Context, q *plan.Subquery, filters bool, tables *Tables) (_ plan.Expr, err error) {
	in := *q
	isShort := func() bool { return plan.MaxRows(in.Plan) < minJoinedValues || plan.FitsBitmap(in.Plan) }
	if isShort() || plan.VariesPerRow(q.X) {
		return c.runSubquery(ctx, q, tables)
	}
	rows, values, repeatable := plan.InValues(fold(ctx, q.Plan), func(s *plan.Scan) (float64, bool) { return c.Runner.Sample(ctx, s) })
	switch {
	case rows > 0 && rows < minJoinedValues:
		return c.runSubquery(ctx, q, tables)
	case rows > 0 && values < minJoinedValues && plan.CountsValues(q.Plan):
		in.Plan = &plan.Aggregate{Input: q.Plan, Keys: plan.ColumnsOf(q.Plan), Names: plan.NamesOf(q.Plan)}
		return c.runSubquery(ctx, &in, tables)
	case rows == 0 || !filters && !(repeatable && plan.Rescannable(q.Plan)):
		if in.Plan, err = c.materialize(ctx, q.Plan, false, true, tables); err != nil {
			return nil, err
		}
		if isShort() {
			return c.runSubquery(ctx, &in, tables)
		}
	}
	return c.joinedIn(ctx, &in, filters, tables)
}
