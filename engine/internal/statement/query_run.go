package statement

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync/atomic"
	"time"
	"unsafe"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/exec/eval"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/plan/lower"
	"github.com/eau2db/eau2/engine/internal/plan/optimize"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/engine/internal/vector/loss"
	"github.com/eau2db/eau2/engine/internal/vector/set"
	"github.com/eau2db/eau2/internal/sqlstate"
)

// start runs an optimized plan. It calls end when the plan has stopped. The tables are released
// when the Result is closed.
func (pl *planner) start(ctx context.Context, p resultPlan, end func()) *Result {
	return pl.startWith(ctx, p, pl.core.Runner.Options(ctx), end)
}

func (pl *planner) startWith(ctx context.Context, p resultPlan, o exec.Options, end func()) *Result {
	ctx, stop := pl.core.report(ctx, p.root, &o)
	o.Done, o.HoldArrays = func() { stop(); end() }, p.holdsArrays
	o.MayStall, o.ReaderKeepsLittle = true, true
	r := p.result(exec.Start(ctx, p.root, o))
	r.Refine = func(err error) error { return pl.core.refine(ctx, err) }
	r.End, r.nanos, r.memory = pl.tables.release, plan.NanoColumns(p.root), o.Memory
	return r
}

// optimize makes a bound plan ready to run. The wide decimals of its columns are rounded.
func (pl *planner) optimize(ctx context.Context, n plan.Node) (plan.Node, error) {
	return pl.rewrite(ctx, lower.Plan(n))
}

// optimizeResult is optimize for a plan whose rows go to a user or a file, with all digits.
func (pl *planner) optimizeResult(ctx context.Context, bound plan.Node) (resultPlan, error) {
	n, wide := lower.Results(bound)
	n, err := pl.rewrite(ctx, n)
	if err != nil {
		return resultPlan{}, err
	}
	return newResultPlan(bound, n, wide), nil
}

// rewrite replaces the subqueries of a lowered plan by their results or by joins, folds constants,
// and applies the rules.
func (pl *planner) rewrite(ctx context.Context, n plan.Node) (plan.Node, error) {
	return pl.rewriteWith(ctx, n, pl.core.Runner.OptimizerOptions(ctx))
}

func (pl *planner) rewriteWith(ctx context.Context, n plan.Node, o optimize.Options) (plan.Node, error) {
	n, err := pl.countPercent(ctx, n)
	if err == nil {
		n, err = pl.runShared(ctx, optimize.ShareInRounds(optimize.NarrowDomains(n)), true)
	}
	if err == nil {
		n, err = pl.runSubqueries(ctx, n, false)
	}
	if err == nil {
		n, err = optimize.UnnestWith(n, o)
	}
	if err == nil {
		n, err = pl.runShared(ctx, optimize.ShareInRounds(n), false) // Unnest writes operators twice
	}
	if err != nil {
		return nil, err
	}
	if loss.From(ctx) != nil {
		n = plan.AddChecks(n)
	}
	n = fold(ctx, n)
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	if pl.core.Optimize != nil {
		return pl.core.Optimize(n), ctx.Err()
	}
	optimized := optimize.OptimizeWith(n, o)
	if timed := pl.core.withFileTimes(ctx, n, optimized); timed != nil {
		n, optimized = timed, optimize.OptimizeWith(timed, o)
	}
	if timed := pl.core.withListTimes(ctx, n, optimized); timed != nil {
		optimized = optimize.OptimizeWith(timed, o)
	}
	if plan.Has[*plan.Read](optimized) && ctx.Err() == nil {
		return pl.readOnce(ctx, optimize.PushToForeign(optimized), false)
	}
	return optimized, ctx.Err()
}

// fold replaces the constant expressions of n by their values.
func fold(ctx context.Context, n plan.Node) plan.Node {
	long := 0 // constants that were too long, which takes time to find out
	return optimize.FoldConstants(n, func(e plan.Expr) (column.Value, error) {
		if err := ctx.Err(); err != nil || long > 10 {
			return column.Value{}, cmp.Or(err, vector.ErrRoom)
		}
		v, err := eval.Fold(e)
		if errors.Is(err, vector.ErrRoom) {
			long++
		}
		return v, err
	})
}

// runSubqueries replaces the subqueries in the expressions of n by their results, except for those
// that optimize.Unnest replaces. anyOrder says that the order of the rows of n does not matter.
func (pl *planner) runSubqueries(ctx context.Context, n plan.Node, anyOrder bool) (plan.Node, error) {
	in, anyOrder := n.Inputs(), optimize.TakesAnyOrder(n, anyOrder)
	done := make([]plan.Node, len(in))
	changed := false
	for i, from := range in {
		d, err := pl.runSubqueries(ctx, from, anyOrder)
		if err != nil {
			return nil, err
		}
		done[i], changed = d, changed || d != from
	}
	if changed {
		n = n.WithInputs(done)
	}
	if f, ok := n.(*plan.Filter); ok && len(plan.Subqueries(f)) > 0 {
		n = optimize.JoinSubqueries(f, func(n plan.Node) plan.Node { return fold(ctx, n) })
	}
	// Without rows, nothing asks for the results.
	needless := func() bool { return len(done) == 1 && plan.MaxRows(done[0]) == 0 }
	var failed error
	n = plan.MapExprs(n, func(whole plan.Expr) plan.Expr {
		y, err := plan.Map(whole, func(x plan.Expr) (plan.Expr, error) {
			q, ok := x.(*plan.Subquery)
			if !ok || q.Step != "" {
				return x, nil
			}
			if !q.Nested() && needless() {
				return &plan.Const{Value: column.Null(q.T)}, nil
			}
			if !q.Nested() {
				f, _ := n.(*plan.Filter)
				result, err := pl.planSubquery(ctx, q, anyOrder, f != nil && slices.Contains(plan.Conjuncts(f.Cond), x))
				if err != nil {
					return postponed(whole, q, err)
				}
				return result, nil
			}
			within, err := pl.runWithin(ctx, q.Plan)
			if err != nil {
				return postponed(whole, q, err)
			} else if within == q.Plan {
				return q, nil
			}
			done := *q
			done.Plan = within
			return &done, nil
		})
		if err != nil {
			if failed == nil {
				failed = err
			}
			return whole
		}
		return y
	})
	return n, failed
}

// runSubquery runs q and returns its result as an expression.
func (pl *planner) runSubquery(ctx context.Context, q *plan.Subquery) (plan.Expr, error) {
	n := q.Plan
	switch q.Kind {
	case plan.Exists:
		n = &plan.Limit{Input: n, Limit: 1}
	case plan.Scalar:
		n = &plan.Limit{Input: n, Limit: 2}
	}
	s, err := pl.newStep(ctx, n)
	if err != nil {
		return nil, err
	}
	if pl.mode == planning {
		planned := *q
		planned.Step, planned.Plan = s.name, plan.NewScan(&plan.Pending{Schema: n.Fields()})
		return &planned, nil
	}
	o := pl.core.Runner.Options(ctx)
	var values []column.Value
	held := int64(0) // bytes of memory for values
	release := func() { o.Memory.Shrink(held); held = 0 }
	defer release()
	hold := func(n int64) error {
		err := o.Memory.Grow(n, "a subquery")
		if err == nil {
			held += n
		}
		return err
	}
	var numbers *set.Collector // INTs of an IN, instead of values
	if q.Kind == plan.InRows && q.X.Type() == column.Int {
		lo, hi := exec.IntBounds(s.plan)
		if lo <= hi && hold(int64(uint64(hi-lo)/8)) != nil {
			lo, hi = 1, 0
		}
		numbers, s.transient = set.NewCollector(lo, hi), true
	}
	hasNull, hasRows, window := false, false, held
	err = pl.core.runStep(ctx, s, func(b *vector.Batch) error {
		hasRows = true
		if numbers != nil {
			exec.CollectInts(numbers, b, 0)
			hasNull = hasNull || slices.Contains(b.Col(0).Null, true)
			return hold(max(window+numbers.Bytes()-held, 0))
		}
		if err := hold(b.Bytes() + int64(b.Len())*int64(unsafe.Sizeof(column.Value{}))); err != nil {
			return err
		}
		for i := range b.Len() {
			v := column.BoolValue(true)
			if b.Width() > 0 {
				v = b.Col(0).Value(i)
			}
			values = append(values, v)
		}
		return nil
	})
	if q.Kind == plan.InRows && hasRows && errors.Is(err, exec.ErrOutOfMemory) {
		values, numbers = nil, nil
		release()
		return pl.inByJoin(ctx, q)
	}
	if err != nil {
		return nil, err
	}
	switch q.Kind {
	case plan.Exists:
		return &plan.Const{Value: column.BoolValue(len(values) > 0)}, nil
	case plan.Scalar:
		switch len(values) {
		case 0:
			return &plan.Const{Value: column.Null(q.T)}, nil
		case 1:
			return &plan.Const{Value: values[0]}, nil
		}
		return nil, q.Wrap(sqlstate.New(sqlstate.CardinalityViolation, "a subquery used as a value returned more than one row: use LIMIT 1 or an aggregate"))
	}
	in := &plan.In{X: q.X, HasNull: hasNull}
	if numbers != nil {
		if s := set.Union(numbers); s.Len() > longList {
			in.Set = s
			return in, nil
		} else {
			for x := range s.All() {
				values = append(values, column.IntValue(x))
			}
		}
	}
	for _, v := range values {
		if v.Valid {
			in.List = append(in.List, v)
		} else {
			in.HasNull = true
		}
	}
	if len(in.List) == 0 && !in.HasNull {
		return &plan.Const{Value: column.BoolValue(false)}, nil // a NULL in X changes nothing
	}
	return in, nil
}

// longList is the number of INTs above which IN gets a set instead of a list. More rules of the
// optimizer know lists.
const longList = 1000

// report sends the progress of a query to the function that the user has given, until stop is
// called. The query must run in the context that report returns, which ends if that function
// panics.
func (c *Core) report(ctx context.Context, n plan.Node, o *exec.Options) (running context.Context, stop func()) {
	if !exec.WantsProgress(ctx) || plan.Has[*plan.Read](n) { // the reader of a text file reports by itself
		return ctx, func() {}
	}
	running, cancel := context.WithCancelCause(ctx)
	progress := exec.ProgressOf(ctx)
	total := scanRows(n)
	start := time.Now()
	o.Rows = &atomic.Int64{}
	return running, everyPause(cancel, func() {
		progress(exec.Progress{Statement: "SELECT", Rows: o.Rows.Load(), TotalRows: total, Elapsed: time.Since(start)})
	})
}

// scanRows returns the number of rows that the scans of n read.
func scanRows(n plan.Node) int64 {
	var rows int64
	if t := plan.DeferredOf(n); t != nil {
		rows = scanRows(t.Plan)
	} else if s, ok := n.(*plan.Scan); ok {
		rows = s.Rows()
	}
	for _, in := range n.Inputs() {
		rows += scanRows(in)
	}
	return rows
}
