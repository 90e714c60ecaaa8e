package statement

import (
	"context"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/plan/optimize"
)

// inByJoin returns q, an IN whose subquery has more rows than fit in memory, as an expression that
// optimize.Unnest turns into a join. That can spill.
func (pl *planner) inByJoin(ctx context.Context, q *plan.Subquery) (plan.Expr, error) {
	rows, err := pl.runWithin(ctx, q.Plan)
	if err != nil {
		return nil, err
	}
	exists := func(cond plan.Expr, args ...plan.Expr) *plan.Subquery {
		return &plan.Subquery{Kind: plan.Exists, Plan: &plan.Filter{Input: rows, Cond: cond}, Args: args, T: column.Bool, At: q.At}
	}
	value := plan.ColumnsOf(rows)[0]
	hasNull, err := pl.runSubquery(ctx, exists(&plan.IsNull{X: value}))
	if err != nil {
		return nil, err
	}
	equal, err := plan.NewCall("=", value, &plan.Param{Name: q.X.String(), T: q.X.Type()})
	unknown := plan.And(plan.Or(hasNull, &plan.IsNull{X: q.X}), &plan.Const{Value: column.Null(column.Bool)})
	return plan.Or(exists(equal, q.X), unknown), err
}

// runWithin runs the steps within n, the plan of a subquery that becomes a join.
func (pl *planner) runWithin(ctx context.Context, n plan.Node) (plan.Node, error) {
	n, err := pl.countPercent(ctx, n)
	if err != nil {
		return nil, err
	}
	return pl.runSubqueries(ctx, n, false)
}

// An IN is large from this estimate of its values on. INTs may fit in a bitmap.
const minJoinedValues, minJoinedInts = 1 << 15, 1 << 18

// planSubquery is runSubquery, but makes no long list for a large IN. That becomes a join, in a
// cluster only if the outer rows may come in anyOrder, or else its step returns distinct values.
// filters says that only the rows for which it is true are needed.
func (pl *planner) planSubquery(ctx context.Context, q *plan.Subquery, anyOrder, filters bool) (plan.Expr, error) {
	forced := pl.core.Runner.Force%4 == 3
	if q.Kind == plan.InRows && !pl.core.Runner.Spreads(q.Plan) {
		return pl.localIn(ctx, q, filters)
	}
	if q.Kind != plan.InRows || !forced && plan.MaxRows(q.Plan) < minJoinedValues {
		return pl.runSubquery(ctx, q)
	}
	rows, values, repeatable := optimize.InValues(fold(ctx, q.Plan), func(s *plan.Scan) (float64, bool) { return pl.core.Runner.Sample(ctx, s) })
	_, plain := q.X.(*plan.Column)
	large := anyOrder && plain && rows > 0 && (forced || values >= minJoinedInts || values >= minJoinedValues && q.X.Type() != column.Int)
	spread := *q
	switch {
	case large && (filters || repeatable):
		return pl.joinedIn(ctx, q, filters)
	case rows >= minJoinedValues && rows > 8*values:
		spread.Plan = &plan.Aggregate{Input: q.Plan, Keys: plan.ColumnsOf(q.Plan), Names: plan.NamesOf(q.Plan)}
	}
	return pl.runSubquery(ctx, &spread)
}

// joinedIn returns an IN as an expression that becomes a join. Unless it only filters, its subquery
// runs several times.
func (pl *planner) joinedIn(ctx context.Context, q *plan.Subquery, filters bool) (plan.Expr, error) {
	if filters {
		semi := *q
		semi.Args = []plan.Expr{q.X}
		return &semi, nil
	}
	some, err := pl.runSubquery(ctx, &plan.Subquery{Kind: plan.Exists, Plan: q.Plan, T: column.Bool, At: q.At})
	if err != nil {
		return nil, err
	}
	in, err := pl.inByJoin(ctx, q)
	return plan.And(some, in), err
}

// localIn is planSubquery for an IN on one node, where a join keeps the order of the rows. If
// estimates cannot tell whether it is large, its rows are materialized first.
func (pl *planner) localIn(ctx context.Context, q *plan.Subquery, filters bool) (_ plan.Expr, err error) {
	in := *q
	isShort := func() bool { return plan.MaxRows(in.Plan) < minJoinedValues || optimize.FitsBitmap(in.Plan) }
	if isShort() || plan.VariesPerRow(q.X) {
		return pl.runSubquery(ctx, q)
	}
	rows, values, repeatable := optimize.InValues(fold(ctx, q.Plan), func(s *plan.Scan) (float64, bool) { return pl.core.Runner.Sample(ctx, s) })
	switch {
	case rows > 0 && rows < minJoinedValues:
		return pl.runSubquery(ctx, q)
	case rows > 0 && values < minJoinedValues && optimize.CountsValues(q.Plan):
		in.Plan = &plan.Aggregate{Input: q.Plan, Keys: plan.ColumnsOf(q.Plan), Names: plan.NamesOf(q.Plan)}
		return pl.runSubquery(ctx, &in)
	case rows == 0 || !filters && !(repeatable && plan.Rescannable(q.Plan)):
		if in.Plan, err = pl.materialize(ctx, q.Plan, false, true); err != nil {
			return nil, err
		}
		if isShort() {
			return pl.runSubquery(ctx, &in)
		}
	}
	return pl.joinedIn(ctx, &in, filters)
}
