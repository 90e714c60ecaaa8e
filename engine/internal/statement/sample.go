package statement

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/load"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/collate"
	"github.com/eau2db/eau2/sor"
)

// sampleSizes are the sizes in bytes of the samples that are tried in turn, until one has enough
// rows. A sample is the first rows of a file. Beyond smallSample they are at most a sixteenth of
// the file, so little time is lost if none has.
var sampleSizes = []int{64 << 10, smallSample, 1 << 20, 3 << 20, 8 << 20, 24 << 20, 80 << 20, 256 << 20}

const smallSample = 256 << 10

// bindTables binds q. If the first rows of a large file are all that q needs, only they are read.
// If q needs no table of the file, it has run when bindTables returns.
func (s *statement) bindTables(q *sql.Query) (*sql.Bound, error) {
	for i, size := range sampleSizes {
		b, undo, err := s.bindSamples(q, size)
		if undo == nil {
			return b, err
		}
		suffices, more := false, false
		if err == nil {
			suffices, more = s.sampleSuffices(b.Plan, len(b.Warnings) > 0)
			if !suffices && i == 0 {
				rows, err := s.stream(b.Plan, more)
				b.Plan, suffices, more = rows, rows != nil, more && !errors.Is(err, load.ErrScanLimit)
			}
		}
		if suffices {
			return b, nil
		}
		if undo(); !more {
			break
		}
	}
	return s.tables.bind(s.ctx, q, s.args)
}

// bindSamples binds q to samples of large files, of size bytes each. undo drops these samples. It
// is nil if there are none.
func (s *statement) bindSamples(q *sql.Query, size int) (b *sql.Bound, undo func(), err error) {
	t, warnings := s.tables, s.tables.warnings
	t.sampleSize = size
	b, err = t.bind(s.ctx, q, s.args)
	if t.prunePartitions(b) {
		b, err = t.bind(s.ctx, q, s.args)
	}
	if t.sampleSize = 0; len(t.samples) == 0 {
		return b, nil, err
	}
	return b, func() {
		t.dropSamples()
		t.warnings = warnings
	}, err
}

// estimatedSize is the size of text files above which DESCRIBE looks only at a sample.
const estimatedSize = 16 << 20

// estimating calls look, which asks for tables. Samples then stand for large text files, and
// estimating warns of that and returns true.
func (s *statement) estimating(look func() error) (estimated bool, err error) {
	s.tables.estimates = true
	err = look()
	if s.tables.estimates = false; err != nil && len(s.tables.samples) > 0 { // later rows may have what is missing
		s.tables.dropSamples()
		err = look()
	}
	for _, f := range s.tables.samples {
		s.warnings = append(s.warnings, fmt.Sprintf("%s: the columns are estimated from its first %s; SUMMARIZE reads all",
			f.name(), plan.Plural(f.Rows(), "row")))
	}
	return len(s.tables.samples) > 0, err
}

// sampleOf returns a sample of the files if the statement should be bound to one, or nil.
func (s *Tables) sampleOf(ctx context.Context, f fileSet) *cluster.Table {
	size := s.sampleSize
	if s.estimates {
		if stamp, err := sor.StampOf(f.path); err == nil && stamp.Size() > estimatedSize {
			size = smallSample
		}
	}
	if size == 0 {
		return nil
	}
	t, _ := s.core.sample(ctx, f, size) // reading the whole file will report an error
	return t
}

// dropSamples drops the samples, so that the next lookup reads more of the files.
func (s *Tables) dropSamples() {
	for _, first := range s.samples {
		delete(s.named, first.key)
	}
	s.samples = nil
}

// sampleSuffices reports whether n has the same result on whole files as on their samples, and if
// not, whether larger samples may be enough.
func (s *statement) sampleSuffices(n plan.Node, warned bool) (suffices, more bool) {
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
	st, err := s.newStep(s.ctx, n, s.tables)
	if err == nil {
		err = s.runStep(s.ctx, st, func(b *vector.Batch) error {
			rows -= int64(b.Len())
			return nil
		})
	}
	return err == nil && rows == 0
}

// sample returns a table of the first rows of a file, from size bytes. It returns nil if the file
// should be read whole, because it is small, or has been read, or cannot be read twice.
func (c *Core) sample(ctx context.Context, f fileSet, size int) (*cluster.Table, error) {
	stamp, err := sor.StampOf(f.path)
	if err != nil || !stamp.Regular || c.hasCached(f) {
		return nil, err
	}
	in, err := f.open()
	if err != nil {
		return nil, err
	}
	defer in.Close()
	if size > smallSample && int64(size) > min(stamp.Size(), c.Memory.Limit())/16 {
		return nil, nil
	}
	sample, err := in.Head(ctx, size)
	if sample == nil || err != nil {
		return nil, err
	}
	node, err := c.files.open(ctx)
	if err != nil {
		return nil, err
	}
	name := c.files.unique("the first rows of " + f.name())
	from := f.input()
	from.Open = func() (*sor.Input, error) { return sample, nil }
	t, _, err := c.readOnce(ctx, node, name, from, f.how)
	return t, err
}
