package statement

import (
	"context"
	"slices"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/collate"
	"github.com/eau2db/eau2/sor"
)

// headBytes are the lengths of text that are read for a look at the first rows of a file, until one
// has enough. Beyond shortHead they are at most a sixteenth of the file, so little time is lost if
// none has.
var headBytes = []int{64 << 10, shortHead, 1 << 20, 3 << 20, 8 << 20, 24 << 20, 80 << 20, 256 << 20}

const shortHead = 256 << 10

// bindTables binds q. If the first rows of a large file are all that q needs, only they are read.
func (s *statement) bindTables(q *sql.Query) (*sql.Bound, error) {
	for _, size := range headBytes {
		warnings := s.tables.warnings
		s.tables.heads = size
		b, err := s.tables.bind(s.ctx, q, s.args)
		if s.tables.chooseFiles(b) {
			b, err = s.tables.bind(s.ctx, q, s.args)
		}
		s.tables.heads = 0
		if len(s.tables.headOf) == 0 {
			return b, err
		}
		decides, more := false, false
		if err == nil {
			decides, more = s.headDecides(b.Plan, len(b.Warnings) > 0)
		}
		if decides {
			return b, nil
		}
		for _, key := range s.tables.headOf {
			delete(s.tables.named, key)
		}
		s.tables.headOf, s.tables.warnings = nil, warnings
		if !more {
			break
		}
	}
	return s.tables.bind(s.ctx, q, s.args)
}

// headDecides reports whether n has the same result on whole files as on their first rows, and if
// not, whether more of these rows may be enough.
func (s *statement) headDecides(n plan.Node, warned bool) (decides, more bool) {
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
			decides = at.Table.Rows()-limit.Offset >= limit.Limit && (!filtered || s.returns(n, limit.Limit))
			return decides, !decides
		default:
			if len(at.Inputs()) != 1 || !s.planOnly {
				return false, false
			}
		}
	}
}

// returns reports whether n returns so many rows.
func (s *statement) returns(n plan.Node, rows int64) bool {
	st, err := s.newStep(s.ctx, n, s.tables)
	if err == nil {
		err = s.runStep(s.ctx, st, func(b *vector.Batch) error {
			rows -= int64(b.Len())
			return nil
		})
	}
	return err == nil && rows == 0
}

// head returns a table of the first rows of a file, from size bytes. It returns nil if the file
// should be read whole, because it is small, or has been read, or cannot be read twice.
func (c *Core) head(ctx context.Context, f fileSet, size int) (*cluster.Table, error) {
	stamp, err := sor.StampOf(f.path)
	if err != nil || !stamp.Regular || c.keeps(f) {
		return nil, err
	}
	in, err := f.open()
	if err != nil {
		return nil, err
	}
	defer in.Close()
	if size > shortHead && int64(size) > min(stamp.Size(), c.Memory.Limit())/16 {
		return nil, nil
	}
	head, err := in.Head(ctx, size)
	if head == nil || err != nil {
		return nil, err
	}
	node, err := c.files.open(ctx)
	if err != nil {
		return nil, err
	}
	name := c.files.unique("the first rows of " + f.path)
	from := f.input()
	from.Open = func() (*sor.Input, error) { return head, nil }
	t, _, err := c.readOnce(ctx, node, name, from, f.how)
	return t, err
}
