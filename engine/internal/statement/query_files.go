package statement

import (
	"context"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/files/source"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/plan/lower"
	"github.com/eau2db/eau2/engine/internal/sql"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// bindTables binds q, and reads of its files only what it needs.
func (s *statement) bindTables(q *syntax.Query) (*sql.Bound, error) {
	return s.bindFiles(func() (*sql.Bound, error) { return s.planner.bind(s.ctx, q, s.args) })
}

// bindFiles calls bind until the tables of the files have what its plan needs. A plan that streams
// a file has run when bindFiles returns, unless the statement restarts.
func (s *statement) bindFiles(bind func() (*sql.Bound, error)) (*sql.Bound, error) {
	var b *sql.Bound
	run := source.Runner{
		SampleSuffices: func(n plan.Node) (bool, bool) { return s.sampleSuffices(n, len(b.Warnings) > 0) },
		Fold:           func(n plan.Node) plan.Node { return fold(s.ctx, lower.Plan(n)) },
		Restarts:       s.restarts,
	}
	if !s.restarts && s.planner.mode != planning {
		run.Materialize = func(n plan.Node) (plan.Node, error) { return s.planner.materializeResult(s.ctx, n) }
	}
	n, err := s.planner.tables.files.Bind(s.ctx, func() (_ source.Binding, err error) {
		if b, err = bind(); err != nil {
			return source.Binding{}, err
		}
		return source.Binding{Plan: b.Plan, ShowsTypes: b.ShowsTypes, AllMembers: b.AllMembers}, nil
	}, run)
	if err == nil {
		b.Plan = n
	}
	return b, err
}

// FirstValue implements sql.Session.
func (pl *planner) FirstValue(call string, v column.Value) column.Value {
	if first, ok := pl.calls[call]; ok && first.Valid {
		return first
	}
	if pl.calls == nil {
		pl.calls = map[string]column.Value{}
	}
	pl.calls[call] = v
	return v
}

// streamingFiles runs a statement that changes nothing unless it succeeds, and so can take the rows
// of a file while they are read. run must leave the tables to its caller.
func (s *statement) streamingFiles(run func() (*Result, error)) (*Result, error) {
	s.restarts = true
	defer s.warnOfFiles()
	return s.retry(s.fileNeedsRerun, run)
}

// materializedResult is a table with the rows of a plan, and what the binder knows of them.
type materializedResult struct {
	*exec.Table
	kinds sqltype.Kinds
}

func (r materializedResult) Kinds() sqltype.Kinds { return r.kinds }

// materializeResult runs n as a step, and returns a scan of its rows. If it fails, EXPLAIN does not
// show its steps.
func (pl *planner) materializeResult(ctx context.Context, n plan.Node) (_ plan.Node, err error) {
	steps := pl.steps
	defer func() {
		if err != nil {
			pl.steps = steps
		}
	}()
	n, stored := lower.ForTable(n) // the forms of a table keep all digits
	st, err := pl.newStep(ctx, lower.Plan(n))
	if err != nil {
		return nil, err
	} else if pl.mode == planning {
		return plan.RowsOf(st.pending(), stored.Kinds), nil
	}
	t, err := pl.fill(ctx, st)
	if err != nil {
		return nil, err
	}
	return plan.NewScan(&materializedResult{t, stored.Kinds}).Seen(), nil
}

// sampleSuffices reports whether n has the same result on whole files as on their samples, and if
// not, whether a LIMIT may end it early.
func (s *statement) sampleSuffices(n plan.Node, warned bool) (suffices, early bool) {
	limit, filtered := (*plan.Limit)(nil), false
	for at := n; ; at = at.Inputs()[0] {
		if plan.Subqueries(at) != nil {
			return false, false
		}
		switch at := at.(type) {
		case *plan.Project:
		case *plan.Filter:
			filtered = true
		case *plan.Limit:
			if limit != nil {
				return false, false
			}
			limit = at
		case *plan.Scan:
			if !at.Table.Traits().Sample {
				return false, false
			}
			if (filtered || warned) && slices.ContainsFunc(at.Kinds, sqltype.Kind.Unclear) {
				return false, false // later rows may show the order of day and month
			}
			if s.planner.mode == planning || limit == nil || limit.Limit < 0 {
				return s.planner.mode == planning, false
			}
			suffices = at.Table.Rows()-limit.Offset >= limit.Limit && (!filtered || s.returnsExactly(n, limit.Limit))
			return suffices, !suffices
		default:
			if len(at.Inputs()) != 1 || s.planner.mode != planning {
				return false, false
			}
		}
	}
}

// returnsExactly reports whether n returns the given number of rows.
func (s *statement) returnsExactly(n plan.Node, rows int64) bool {
	st, err := s.planner.newStep(s.ctx, lower.Plan(n))
	if err == nil {
		err = s.core.runStep(s.ctx, st, func(b *vector.Batch) error {
			rows -= int64(b.Len())
			return nil
		})
	}
	return err == nil && rows == 0
}

// HasCached reports whether the engine still has a table made from a file, for the next statement.
func (c *Core) HasCached(path string) bool { return c.files.Has(path) }

// ShareFilesAlways lets all nodes read even small files, for tests.
func (c *Core) ShareFilesAlways() { c.files.ShareAlways = true }
