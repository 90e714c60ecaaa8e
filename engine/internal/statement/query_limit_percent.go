package statement

import (
	"context"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/plan/optimize"
	"github.com/eau2db/eau2/engine/internal/vector"
)

// countPercent replaces each LIMIT 10% in n by a number of rows. For that it counts the rows of its
// input.
func (pl *planner) countPercent(ctx context.Context, n plan.Node) (plan.Node, error) {
	in, changed := slices.Clone(n.Inputs()), false
	for i, from := range in {
		var err error
		if in[i], err = pl.countPercent(ctx, from); err != nil {
			return nil, err
		}
		changed = changed || in[i] != from
	}
	if changed {
		n = n.WithInputs(in)
	}
	l, ok := n.(*plan.Limit)
	if !ok || l.Percent == 0 {
		return n, nil
	}
	if plan.AnySideEffects(l.Input) { // it must not run twice
		rows, err := pl.materialize(ctx, l.Input, true, true)
		if err != nil {
			return nil, err
		}
		l = l.WithInputs([]plan.Node{rows}).(*plan.Limit)
	}
	count := &plan.Aggregate{Input: l.Input, Aggs: []plan.Agg{{Func: aggregate.Count, T: column.Int}}, Names: []string{"rows"}}
	s, err := pl.newStep(ctx, count)
	if err != nil {
		return nil, err
	}
	limit := &plan.Limit{Input: l.Input, Offset: l.Offset}
	if pl.mode == planning {
		limit.Limit = int64(min(1+optimize.Rows(l.Input)*l.Percent/100, 1e15))
		return limit, nil
	}
	return limit, pl.core.runStep(ctx, s, func(b *vector.Batch) error {
		limit.Limit = int64(float64(b.Col(0).Value(0).Int) * l.Percent / 100)
		return nil
	})
}
