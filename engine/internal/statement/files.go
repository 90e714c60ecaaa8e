package statement

import (
	"slices"

	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/source"
	"github.com/eau2db/eau2/engine/internal/sql"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/collate"
)

// bindTables binds q, and reads of its files only what it needs.
func (s *statement) bindTables(q *sql.Query) (*sql.Bound, error) {
	return s.bindFiles(func() (*sql.Bound, error) { return s.tables.bind(s.ctx, q, s.args) })
}

// boundScan is boundPlan for all rows of a table or file.
func (s *statement) boundScan(ref sql.Ref) (plan.Node, error) {
	b, err := s.bindFiles(func() (*sql.Bound, error) {
		_, n, err := s.scan(ref)
		return &sql.Bound{Plan: n}, err
	})
	s.warnings = append(s.warnings, s.tables.files.Warnings()...)
	return b.Plan, err
}

// bindFiles calls bind until the tables of the files have what its plan needs. A plan that streams
// a file has run when bindFiles returns, unless the statement restarts. So nobody has seen a row of
// it if later rows show that the types were wrong.
func (s *statement) bindFiles(bind func() (*sql.Bound, error)) (*sql.Bound, error) {
	files := &s.tables.files
	for files.For(source.Query); ; {
		b, err := bind()
		if !files.Provisional() {
			return b, err
		}
		if err != nil { // later rows may have what is missing
			if !files.Prune(nil) {
				files.For(source.Whole)
			}
			continue
		}
		if files.Prune(b.Plan) {
			continue
		}
		suffices, early := s.sampleSuffices(b.Plan, len(b.Warnings) > 0)
		if suffices {
			return b, nil
		}
		if b.ShowsTypes { // also those of columns that the plan does not read
			files.For(source.Whole)
			continue
		}
		n := files.Load(s.ctx, b.Plan, source.Consumer{Early: early, Restarts: s.restarts, AllMembers: b.AllMembers})
		if n == nil {
			continue
		}
		if files.Streams() && !s.restarts && !s.planOnly {
			steps := s.tables.steps
			if n, err = s.materializeResult(n); files.Ended(err) {
				s.tables.steps = steps
				continue
			}
		}
		b.Plan = n
		return b, nil
	}
}

// restarting runs a statement that changes nothing unless it succeeds, and so can take the rows of
// a file while they are read. run must leave the tables to its caller.
func (s *statement) restarting(run func() (*Result, error)) (*Result, error) {
	s.restarts = true
	for warnings := s.warnings; ; s.warnings = warnings {
		r, err := run()
		if s.tables.files.Ended(err) {
			continue
		}
		for _, w := range s.tables.files.Warnings() {
			if !slices.Contains(s.warnings, w) {
				s.warnings = append(s.warnings, w)
			}
		}
		return r, err
	}
}

// materializedResult is a table with the rows of a plan, and what the binder knows of them.
type materializedResult struct {
	*exec.Table
	kinds collate.Kinds
}

func (r materializedResult) Kinds() collate.Kinds { return r.kinds }

// materializeResult runs n as a step, and returns a scan of its rows.
func (s *statement) materializeResult(n plan.Node) (plan.Node, error) {
	st, err := s.core.newStep(s.ctx, n, s.tables)
	if err != nil {
		return nil, err
	}
	t, err := s.core.fill(s.ctx, st, s.tables)
	if err != nil {
		return nil, err
	}
	return plan.NewScan(materializedResult{t, plan.Kinds(n)}), nil
}

// estimating calls look, which asks for tables. Samples then stand for large text files, and
// estimating returns true.
func (s *statement) estimating(look func() error) (estimated bool, err error) {
	files := &s.tables.files
	files.For(source.Describe)
	if err = look(); err != nil && files.Provisional() { // later rows may have what is missing
		files.For(source.Whole)
		err = look()
	}
	return files.Provisional(), err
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
			if !source.IsSample(at.Table) {
				return false, false
			}
			if (filtered || warned) && slices.ContainsFunc(at.Kinds, collate.Kind.Unclear) {
				return false, false // later rows may show the order of day and month
			}
			if s.planOnly || limit == nil || limit.Limit < 0 {
				return s.planOnly, false
			}
			suffices = at.Table.Rows()-limit.Offset >= limit.Limit && (!filtered || s.returnsExactly(n, limit.Limit))
			return suffices, !suffices
		default:
			if len(at.Inputs()) != 1 || !s.planOnly {
				return false, false
			}
		}
	}
}

// returnsExactly reports whether n returns the given number of rows.
func (s *statement) returnsExactly(n plan.Node, rows int64) bool {
	st, err := s.core.newStep(s.ctx, n, s.tables)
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
