package statement

import (
	"sync/atomic"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/load"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/internal/collate"
	"github.com/eau2db/eau2/internal/task"
	"github.com/eau2db/eau2/sor"
)

// A query can stream a text file, and needs no table then. It is bound to a sample of the file, and
// its result is materialized by a step. So nobody has seen a row of it if later rows show that the
// types were wrong, and the query can be retried with a table.

// fileSample is the table of the first rows of some files.
type fileSample struct {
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

// scanLimitSize is the size from which a query with a LIMIT streams the first sixteenth of a file,
// before it makes a table for later queries.
const scanLimitSize = 32 << 20

// stream runs a plan that is bound to a sample of a file over all of its rows. early means
// that a LIMIT may end it before the file ends. It returns a plan with the rows of the result, or
// nil if the file should become a table, also after an error.
func (s *statement) stream(bound plan.Node, early bool) (plan.Node, error) {
	scan, sample := reducedScan(bound), s.tables.samples[0]
	stamp, err := sor.StampOf(sample.path)
	if err != nil || s.planOnly || scan == nil || scan.Table != plan.Table(s.tables.named[sample.key]) {
		return nil, err
	}
	file := &load.Stream{Loader: s.Loader, From: sample.input(), Sample: sample.Table}
	if sample.how != nil {
		file.Options = *sample.how
	}
	times, unclear := false, false
	// The checks need the statistics of the sample.
	n := plan.ReadInstead(plan.AddChecks(bound), scan, func(cols []int) *plan.Read {
		for _, c := range cols {
			times, unclear = times || scan.Kinds.At(c).Of.IsTime(), unclear || scan.Kinds.At(c).Unclear()
		}
		return file.Read(cols)
	})
	large := stamp.Size() > s.files.budget.Limit() // for a table in memory
	switch {
	case unclear: // later rows may show the order of day and month
		return nil, nil
	case task.IsOnce(s.ctx) && (large || !times): // a table stores times as numbers, which are faster
	case large && (s.Space == nil || !s.wasStreamed(sample.fileSet).Load()): // the second query gets a table on disk
	case early && stamp.Size() >= scanLimitSize:
		file.MaxRows = stamp.Size() / 16 / int64(sampleSizes[0]) * sample.Rows()
	default:
		return nil, nil
	}
	steps := s.tables.steps
	rows, err := s.materializeResult(n, bound)
	if err != nil { // unless the types caused it, the retry reports it
		s.tables.steps = steps
		return nil, err
	}
	if file.Report != nil {
		s.wasStreamed(sample.fileSet).Store(true)
		s.tables.warnings = append(s.tables.warnings, load.Warnings(sample.name(), file.Report)...)
	}
	return plan.NewScan(rows), nil
}

// wasStreamed returns the flag that says that a query has read the files to their end.
func (s *statement) wasStreamed(f fileSet) *atomic.Bool {
	if key, err := f.key(); err == nil {
		if t, err := s.files.file(s.ctx, key); err == nil {
			return &t.streamed
		}
	}
	return new(atomic.Bool)
}

// materializedResult is a table with the rows of a plan, and what the binder knows of them.
type materializedResult struct {
	*exec.Table
	bound plan.Node
}

func (r materializedResult) Kinds() collate.Kinds { return plan.Kinds(r.bound) }

// materializeResult runs n, which has the rows of bound, as a step.
func (s *statement) materializeResult(n, bound plan.Node) (plan.Table, error) {
	st, err := s.newStep(s.ctx, n, s.tables)
	if err != nil {
		return nil, err
	}
	t, err := s.fill(s.ctx, st, s.tables)
	return materializedResult{t, bound}, err
}
