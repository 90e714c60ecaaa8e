package statement

import (
	"cmp"
	"context"
	"slices"
	"sync"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/eval"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/load"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/plan/lower"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/system/task"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// To plan a query takes far longer than to check a few rows. So these are screened: the condition
// of each type and CHECK is bound once, and evaluated on their vectors. A screen only accepts rows.
// If it does not, the plan for the same condition decides, and makes the error
// (constraint_row_checks.go).

const (
	maxScreenedBytes = 1 << 20 // of an array, and of the strings that a condition computes
	maxScreens       = 2048    // in the cache
)

// screen is the condition that a row violates a type or a CHECK. Goroutines may share it.
type screen struct {
	cond plan.Expr // lowered, over cols; nil if only a plan can compute it
	cols []int
	idle sync.Pool // evaluators of cond, since compiling it takes longer than checking a row

	// A CHECK was bound to these columns, macros and types.
	table   *screenedTable
	objects []tableVersion
}

// newScreen returns the screen for a bound condition over the columns of a scan.
func newScreen(ctx context.Context, cond plan.Expr, scan *plan.Scan) *screen {
	isScale := func(e plan.Expr) bool { return plan.CallOf(function.DisplayScale, e) != nil }
	hasEffects := plan.VariesPerRow(cond) || plan.CallsUser(cond)
	if hasEffects || plan.NeedsOtherQuery(cond) || plan.AnySubexpr(cond, isScale) {
		return &screen{}
	}
	cols, seen := plan.ColumnsIn(cond), plan.SchemaOf(scan)
	cond = plan.Rewrite(cond, func(e plan.Expr) plan.Expr {
		c, ok := e.(*plan.Column)
		if !ok {
			return e
		}
		own := *c
		own.Index = slices.Index(cols, c.Index)
		if !scan.HidesDigits(c.Index) {
			return &own
		}
		digits := plan.NewColumn(own.Index, c.Name, sqltype.Type{Storage: column.String})
		return plan.OfDigits(digits, seen.Type(c.Index))
	})
	folded := fold(ctx, &plan.Filter{Input: scan, Cond: lower.Expr(cond)})
	return &screen{cond: folded.(*plan.Filter).Cond, cols: cols}
}

// accepts reports whether the condition is sure to be true for none of the rows. cols are the
// columns that it reads.
func (s *screen) accepts(ctx context.Context, rows *load.NewRows, cols []int) bool {
	if s.cond == nil || rows.Len > vector.Size {
		return false
	}
	accepted := false
	err := task.Run(func() error {
		arrays := make([]*column.Array, len(cols))
		for i, col := range cols {
			a := rows.Array(col)
			if a == nil {
				return nil
			}
			arrays[i] = a.Texts()
		}
		b := &vector.Batch{Stop: ctx.Err}
		b.SetWindow(arrays, 0, rows.Len)
		b.Within(vector.ShortRoom(maxScreenedBytes))
		evaluator, isReused := s.idle.Get().(*eval.Evaluator)
		if !isReused {
			evaluator = eval.New(s.cond)
		}
		found, err := evaluator.Filter(b)
		accepted = len(found) == 0
		if err == nil && rows.MayBeRetained { // an evaluator refers to its last dictionaries
			s.idle.Put(evaluator)
		}
		return err
	})
	return err == nil && accepted
}

// screenKey is a type, or a CHECK with the settings of its writer.
type screenKey struct {
	typ sqltype.Type

	table   string
	check   cluster.Check
	dialect syntax.Dialect
	zone    string
	strict  bool
}

// screenCache has the screens that were used recently. It evicts them at random.
type screenCache struct {
	mu  sync.RWMutex
	all map[screenKey]*screen
}

func (k *screenCache) find(key screenKey) (s *screen, found bool) {
	k.mu.RLock()
	defer k.mu.RUnlock()
	s, found = k.all[key]
	return s, found
}

func (k *screenCache) store(key screenKey, s *screen) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.all == nil {
		k.all = map[screenKey]*screen{}
	}
	for old := range k.all {
		if len(k.all) < maxScreens {
			break
		}
		delete(k.all, old)
	}
	k.all[key] = s
}

// screenRows reports whether rows are sure to pass all types and CHECKs of their table.
func (c *Core) screenRows(ctx context.Context, rows *load.NewRows) bool {
	for col, typ := range c.checkedTypes(ctx, rows.Columns, rows.Schema) {
		if !fitsByStats(rows.Stats(col), typ) && !c.screenType(ctx, rows, col, typ) {
			return false
		}
	}
	for _, check := range rows.Schema.Checks {
		if !c.screenCheck(ctx, rows, check) {
			return false
		}
	}
	return true
}

// fewRows returns some chunks of t for the screens, or nil if they are worth a plan.
func fewRows(ctx context.Context, t *cluster.Table, schema *cluster.Schema, chunks []int) *load.NewRows {
	if len(chunks) != 1 || t.ChunkRows(chunks[0]) > vector.Size {
		return nil
	}
	chunk := chunks[0]
	return &load.NewRows{
		Table: t.Name(), Schema: schema, Len: t.ChunkRows(chunk),
		Columns: sqltype.Schema{Columns: t.Fields(), Kinds: t.Kinds()},
		Stats:   func(col int) column.Stats { return t.ChunkStats(chunk, col) },
		Array: func(col int) *column.Array {
			if t.UnpackedSize(chunk, col) > maxScreenedBytes { // a plan asks the budget
				return nil
			}
			a, _ := t.Column(ctx, chunk, col) // a plan reports the error
			return a
		},
	}
}

// fitsByStats reports whether statistics prove that the values of an array fit a type.
func fitsByStats(s column.Stats, typ sqltype.Type) bool {
	switch {
	case s.Rows > 0 && s.Nulls == s.Rows:
		return true
	case typ.IsNarrow() && s.Min.Valid && s.Max.Valid:
		return s.Min.Type == column.Int && typ.Holds(s.Min.Int) && typ.Holds(s.Max.Int)
	}
	return typ.Of == column.Timestamp && s.Time.Valid()
}

// screenType reports whether a column of rows is sure to fit a type.
func (c *Core) screenType(ctx context.Context, rows *load.NewRows, col int, typ sqltype.Type) bool {
	s, found := c.screens.find(screenKey{typ: typ})
	if !found {
		var one sqltype.Schema
		one.Add("value", typ)
		scan := plan.RowsOf(&plan.Pending{Schema: one.Columns}, one.Kinds).(*plan.Scan)
		if cond, _ := plan.Misfit(plan.ColumnsOf(scan)[0], typ); cond != nil {
			s = newScreen(ctx, cond, scan)
		}
		if !typ.HasEnums() { // each new label would leave a copy of all others
			c.screens.store(screenKey{typ: typ}, s)
		}
	}
	return s == nil || s.accepts(ctx, rows, []int{col})
}

// screenCheck reports whether rows are sure to pass a CHECK.
func (c *Core) screenCheck(ctx context.Context, rows *load.NewRows, check cluster.Check) bool {
	s := c.checkScreen(ctx, rows, check)
	return s.accepts(ctx, rows, s.cols)
}

// checkScreen returns the screen of a CHECK. As in the plan cache, nothing invalidates it: each use
// compares what it was bound to.
func (c *Core) checkScreen(ctx context.Context, rows *load.NewRows, check cluster.Check) *screen {
	v := checkViolation(rows.Table, "1", check, c.writerSettings(ctx))
	key := screenKey{
		table: rows.Table, check: check,
		dialect: v.settings.Dialect, zone: v.settings.TimeZone, strict: v.settings.Strict,
	}
	table := &screenedTable{
		Pending: plan.Pending{Title: rows.Table, Schema: rows.Columns.Columns, Estimate: 1},
		kinds:   rows.Columns.Kinds, columns: rows.Schema.Columns,
	}
	pl := c.checkPlanner(ctx, v, table, rows.Schema.Rights.Owner)
	defer pl.tables.release()
	s, found := c.screens.find(key)
	if found && s.table.equals(table) && pl.versions(ctx, s.objects, pl.allowRead) != nil {
		return s
	}
	pl.asked = nil
	s = &screen{}
	b, err := v.bind(ctx, pl)
	if err != nil || pl.catalog != nil {
		return s
	}
	if cond, scan := conditionOf(b.Plan); cond != nil && len(b.Warnings) == 0 {
		s = newScreen(ctx, cond, scan)
	}
	if !b.Varies && !pl.uncacheable && len(check.Condition) <= maxCachedText {
		s.table = table
		for _, a := range pl.asked {
			s.objects = append(s.objects, a.version())
		}
		c.screens.store(key, s)
	}
	return s
}

// conditionOf returns the WHERE clause of a bound query and its input, if that is a scan.
func conditionOf(n plan.Node) (plan.Expr, *plan.Scan) {
	switch n := n.(type) {
	case *plan.Project:
		return conditionOf(n.Input)
	case *plan.Filter:
		if scan, ok := n.Input.(*plan.Scan); ok {
			return n.Cond, scan
		}
	}
	return nil, nil
}

// writerSettings returns the settings of the session that makes a change.
func (c *Core) writerSettings(ctx context.Context) Settings {
	return cmp.Or(writerOf(ctx).session, c.local).Settings()
}

// screenedTable has only the columns of a table, so what is bound to it holds for any rows.
type screenedTable struct {
	plan.Pending
	kinds   sqltype.Kinds
	columns []cluster.Column
}

func (t *screenedTable) Kinds() sqltype.Kinds                    { return slices.Clone(t.kinds) }
func (t *screenedTable) Declaration(col int) sqltype.Declaration { return t.columns[col].Declared }

func (t *screenedTable) equals(o *screenedTable) bool {
	same := func(a, b cluster.Column) bool { return a.Field == b.Field && a.Declared.Name == b.Declared.Name }
	return slices.Equal(t.kinds, o.kinds) && slices.EqualFunc(t.columns, o.columns, same)
}
