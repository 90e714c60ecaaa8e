package statement

import (
	"context"
	"errors"
	"fmt"
	"sync"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/distribute"
	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/plan/lower"
	"github.com/eau2db/eau2/engine/internal/plan/optimize"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/engine/internal/vector/nested"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/tables/access"
	"github.com/eau2db/eau2/internal/types/decimal"
)

// step is a plan that runs before that of its statement, which uses its rows: as a table, as a
// constant, or to know its columns. EXPLAIN shows the steps.
type step struct {
	name      string
	plan      plan.Node
	exact     bool        // see exec.Options.ExactOrder
	transient bool        // the batches may come in any order, and are not kept
	stats     *exec.Stats // the counters for EXPLAIN ANALYZE, or nil
	trace     *distribute.Trace

	keepsLittle bool // see exec.Options.ReaderKeepsLittle
}

// newStep prepares a lowered plan as the next step of a statement.
func (pl *planner) newStep(ctx context.Context, n plan.Node) (*step, error) {
	n, err := pl.rewrite(ctx, n)
	if err != nil {
		return nil, err
	}
	return pl.addStep(n), nil
}

// addStep returns the step for an optimized plan.
func (pl *planner) addStep(n plan.Node) *step {
	pl.uncacheable = true
	st := &step{name: fmt.Sprint("step ", len(pl.steps)+1), plan: n}
	if pl.mode != executing {
		st.stats, st.trace, pl.steps = &exec.Stats{}, pl.core.Runner.Trace(), append(pl.steps, st)
	}
	return st
}

// pending returns the table that stands for the rows of a step that does not run.
func (s *step) pending() plan.Table {
	return &plan.Pending{Title: s.name, Schema: s.plan.Fields(), Estimate: int64(min(optimize.Rows(s.plan), 1e15))}
}

// runStep passes the rows of a step to push, one batch at a time.
func (c *Core) runStep(ctx context.Context, s *step, push func(*vector.Batch) error) error {
	o := c.Runner.Options(ctx)
	o.ExactOrder, o.ReaderKeepsLittle = s.exact, s.keepsLittle
	if s.stats != nil {
		o.Stats, o.Remote = s.stats, s.trace
	}
	running, stop := c.report(ctx, s.plan, &o)
	defer stop()
	if !s.transient {
		return exec.InOrder(running, s.plan, o, push)
	}
	var turn sync.Mutex
	o.AnyOrder = true
	return exec.Each(running, s.plan, o, func(_ int, b *vector.Batch) error {
		turn.Lock()
		defer turn.Unlock()
		return push(b)
	})
}

// errProvisional makes bindTables bind the query again, to all rows of its files.
var errProvisional = errors.New("the files have not been read")

// Values runs a plan for the binder, and returns its first column.
func (pl *planner) Values(ctx context.Context, n plan.Node) (values []column.Value, err error) {
	if pl.hidesRows {
		return nil, access.Deniedf("permission denied: the columns of this query depend on rows")
	} else if pl.tables.files.Provisional() {
		return nil, errProvisional
	}
	if pl.mode == planning { // the columns of the plan depend on these rows
		pl.mode = describing
		defer func() { pl.mode = planning }()
	}
	pl.tables.files.NoteReads(n)
	lowered, wide := lower.Results(n)
	st, err := pl.newStep(ctx, lowered)
	if err != nil {
		return nil, err
	}
	err = pl.core.runStep(ctx, st, func(b *vector.Batch) error {
		for row := range b.Len() {
			v := b.Col(0).Value(row)
			if wide != nil && wide[0] && v.Valid {
				v = nested.NumberValue(decimal.OfKey(v.Str), n.Fields()[0].Type)
			}
			values = append(values, v)
		}
		return nil
	})
	return values, err
}

// maxSharedRows is the number of rows up to which a subplan is materialized only to save time.
// Groups have no limit: to compute them again takes at least as much memory.
const maxSharedRows = 1 << 20

// runShared materializes the common subplans of n that optimize.Shared names. Their rows stay in
// memory until the statement ends.
func (pl *planner) runShared(ctx context.Context, n plan.Node, costly bool) (plan.Node, error) {
	var skip []plan.Node
	for {
		part, why := optimize.Shared(n, costly, skip)
		if part == nil || ctx.Err() != nil {
			return n, ctx.Err()
		}
		skip = append(skip, part)
		if len(part.Fields()) == 0 {
			continue
		}
		var err error
		if n, err = pl.share(ctx, n, part, why); err != nil {
			return nil, err
		}
	}
}

// share returns n with part materialized, or n itself if that does not pay.
func (pl *planner) share(ctx context.Context, n, part plan.Node, why optimize.Reasons) (plan.Node, error) {
	folded := func(n plan.Node) plan.Node { return fold(ctx, n) }
	needed, as := optimize.Needed(n, part, folded)
	isSmall := func() bool {
		return optimize.Rows(optimize.OrderJoins(optimize.PushFilters(folded(needed)))) <= maxSharedRows
	}
	// A part that only saves calls is left to its readers if it fails, because their joins or CASEs
	// may exclude the row. So it must run now, on the coordinator, and cannot be deferred.
	tentative := false
	switch {
	case why.Must, why.SavesTime && (optimize.OnlyGroups(part) || isSmall()):
	case !why.CallsGo, plan.HasDeferred(needed), pl.core.Node.Clustered() && !isSmall():
		return n, nil
	case optimize.SavesGoCalls(n, part, needed, folded):
		tentative = true
	default:
		return n, nil
	}
	rows, err := pl.materialize(ctx, needed, optimize.OrderMatters(n, part), tentative || optimize.ReadBySteps(n, part))
	switch {
	case err == nil:
		return plan.Replace(n, part, as(rows)), nil
	case tentative, !why.Must && errors.Is(err, exec.ErrOutOfMemory):
		return n, nil
	case sqlstate.IsAboutValue(err) && optimize.MayUnshare(part): // the joins of its readers may drop the row
		return n, nil
	}
	return nil, err
}

// materialize runs n as a step unless it is deferred, and returns a plan that reads its rows.
func (pl *planner) materialize(ctx context.Context, n plan.Node, exact, readBySteps bool) (plan.Node, error) {
	rows := &plan.Project{Names: plan.NamesOf(n)}
	o := pl.core.Runner.OptimizerOptions(ctx)
	o.KeepsGroups = true
	n, err := pl.rewriteWith(ctx, n, o)
	if err != nil {
		return nil, err
	}
	n, rows.Exprs = optimize.Stored(n)
	n, ties := optimize.Tiebreakers(n, nil)
	var t plan.Table
	if pl.core.defers(n, readBySteps) {
		t, pl.uncacheable = optimize.Defer(n, exact), true
	} else {
		s := pl.addStep(n)
		s.exact = exact
		if pl.mode == planning {
			t = s.pending()
		} else if t, err = pl.fill(ctx, s); err != nil {
			return nil, err
		}
	}
	scan := plan.NewScan(t)
	scan.Tiebreakers, rows.Input = ties, scan
	return rows, nil
}

// minDeferredRows is the estimate from which shared rows should not all come to the coordinator.
const minDeferredRows = 1 << 14

// defers reports whether n, an optimized part with several readers, should be a plan.Deferred and
// not a step. No step may read such a table, since it would see another computation of its rows.
func (c *Core) defers(n plan.Node, readBySteps bool) bool {
	least := float64(minDeferredRows)
	if scanRows(n) >= 128*minDeferredRows { // the estimate may be far too low, and stages cost little
		least = 16
	}
	return plan.HasDeferred(n) || !readBySteps && c.Runner.Spreads(n) && (c.Runner.Force != 0 || optimize.Rows(n) >= least)
}

// fill runs a step, and returns a table with its rows, until the statement ends.
func (pl *planner) fill(ctx context.Context, s *step) (*exec.Table, error) {
	t := exec.NewTable(s.name, s.plan.Fields(), pl.core.Runner.Options(ctx))
	pl.tables.hold(t)
	if err := t.Finish(pl.core.runStep(ctx, s, t.Add)); err != nil {
		return nil, err
	}
	return t, nil
}
