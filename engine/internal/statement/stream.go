package statement

import (
	"context"
	"slices"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/load"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql"
	"github.com/eau2db/eau2/internal/collate"
	"github.com/eau2db/eau2/sor"
)

// A query of a text file can take the rows as they are read, and needs no table then. It is bound
// to the first rows of the file, and runs as a step. So nobody has seen a row of its result if later
// rows show that the types were wrong, and the query can begin again with a table.

type onceKey struct{}

// Once returns a context whose statements are the last that use their files; see engine.Once.
func Once(ctx context.Context) context.Context { return context.WithValue(ctx, onceKey{}, true) }

func (s *statement) isOnce() bool { return s.ctx.Value(onceKey{}) != nil }

// firstRows is the table of the first rows of some files.
type firstRows struct {
	*cluster.Table
	fileSet
	key string // in Tables.named
}

// reducedScan returns the only scan of n if fewer rows can leave n than it reads, and else nil.
func reducedScan(n plan.Node) *plan.Scan {
	for reduced := false; plan.Subqueries(n) == nil; n = n.Inputs()[0] {
		switch n := n.(type) {
		case *plan.Scan:
			if reduced {
				return n
			}
		case *plan.Filter, *plan.Aggregate:
			reduced = true
		case *plan.Limit:
			reduced = reduced || n.Limit >= 0
		}
		if len(n.Inputs()) != 1 {
			break
		}
	}
	return nil
}

// stream runs a query that is bound to the first rows of a file over all of its rows. It returns a
// plan with the rows of the result, or nil if the file should become a table.
func (s *statement) stream(b *sql.Bound) plan.Node {
	scan := reducedScan(b.Plan)
	if scan == nil || len(s.tables.firsts) != 1 {
		return nil
	}
	head := s.tables.firsts[0]
	if scan.Table != plan.Table(s.tables.named[head.key]) {
		return nil
	}
	file := &load.Stream{Loader: s.Loader, From: head.input(), Head: head.Table}
	if head.how != nil {
		file.Options = *head.how
	}
	var cols []int
	n := plan.ReadInstead(b.Plan, scan, func(used []int) *plan.Read {
		cols = used
		return file.Read(cols)
	})
	if slices.ContainsFunc(cols, func(c int) bool { return scan.Kinds.At(c).Unclear() }) {
		return nil // later rows may show the order of day and month
	}
	if s.isLarge(head.fileSet) {
		if !s.isOnce() && s.Space != nil && s.askedBefore(head.fileSet) {
			return nil // a table on disk makes the next questions fast
		}
	} else if slices.ContainsFunc(cols, func(c int) bool { return scan.Kinds.At(c).Of.IsTime() }) {
		return nil // a table has their numbers, which are faster
	}
	steps := s.tables.steps
	rows, err := s.keepResult(n, b.Plan)
	if err != nil { // if it does not come from the types, it comes again
		s.tables.steps = steps
		return nil
	}
	if file.Report != nil {
		s.tables.warnings = append(s.tables.warnings, load.Warnings(head.path, file.Report)...)
	}
	return plan.NewScan(rows)
}

// isLarge reports whether the files may be too large for a table in memory.
func (c *Core) isLarge(f fileSet) bool {
	stamp, err := sor.StampOf(f.path)
	return err == nil && stamp.Size() > c.files.budget.Limit()
}

// askedBefore reports whether it has been called for the files before.
func (s *statement) askedBefore(f fileSet) bool {
	key, err := f.key()
	if err != nil {
		return false
	}
	t, err := s.files.file(s.ctx, key)
	return err == nil && t.asked.Swap(true)
}

// keptResult is a table with the rows of a plan, and what the binder knows of them.
type keptResult struct {
	*exec.Table
	bound plan.Node
}

func (r keptResult) Kinds() collate.Kinds { return plan.Kinds(r.bound) }
func (r keptResult) Nested(col int) bool  { return plan.Nested(r.bound, col) }

// keepResult runs n, which has the rows of bound, as a step.
func (s *statement) keepResult(n, bound plan.Node) (plan.Table, error) {
	st, err := s.newStep(s.ctx, n, s.tables)
	if err != nil {
		return nil, err
	}
	t, err := s.fill(s.ctx, st, s.tables)
	return keptResult{t, bound}, err
}
