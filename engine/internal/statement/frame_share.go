package statement

import (
	"context"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/distribute"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/plan/share"
)

// Local implements sql.Runner.
func (pl *planner) Local(ctx context.Context, n plan.Node) (plan.Node, error) {
	n, err := pl.core.Runner.Local(ctx, n)
	if err != nil {
		return nil, err
	}
	if why := pl.core.Runner.Undivided(n); why != "" {
		Warn(ctx, "Local: "+why+", so the nodes together may not have each row of the DataFrame once; "+
			"Share(index, count) divides any DataFrame")
	}
	return n, nil
}

// Share implements sql.Runner.
func (pl *planner) Share(ctx context.Context, n plan.Node, s share.Share, readsClock bool) (plan.Node, error) {
	files := &pl.tables.files
	if s.Count == 1 {
		return n, nil
	}
	if pl.mode == planning && files.Provisional() { // a plan that does not run should read no file
		return n, nil
	}
	part, isUneven, err := share.Plan(n, s, share.Sources{
		HasOrder: func(t plan.Table) bool {
			stored, ok := t.(*cluster.Table)
			return files.Has(t) || ok && pl.tables.snapshot().KeepsOrder(stored)
		},
		Rows: func(t plan.Table) (plan.Table, share.Range, error) {
			if files.Has(t) {
				return files.Share(ctx, n, t, s)
			}
			return distribute.OnThisNode(t.(*cluster.Table)), s.Of(t.Rows()), nil
		},
		Fold:       func(n plan.Node) plan.Node { return fold(ctx, n) },
		ReadsClock: readsClock,
	})
	if isUneven && err == nil {
		Warn(ctx, "Share: share 0 has all rows that may differ from run to run, as by RAND, NOW, sums of FLOATs "+
			"or a limit without an order; Save the DataFrame first to divide them")
	}
	return part, err
}
