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

// headBytes are the lengths of text that are read for a look at the first rows of a file, until one
// has enough. Beyond shortHead they are at most a sixteenth of the file, so little time is lost if
// none has.
var headBytes = []int{64 << 10, shortHead, 1 << 20, 3 << 20, 8 << 20, 24 << 20, 80 << 20, 256 << 20}

const shortHead = 256 << 10

// bindTables binds q. If the first rows of a large file are all that q needs, only they are read.
// If q needs no table of the file, it has run when bindTables returns.
func (s *statement) bindTables(q *sql.Query) (*sql.Bound, error) {
	for i, size := range headBytes {
		b, undo, err := s.bindHeads(q, size)
		if undo == nil {
			return b, err
		}
		decides, more := false, false
		if err == nil {
			decides, more = s.headDecides(b.Plan, len(b.Warnings) > 0)
			if !decides && i == 0 {
				rows, err := s.stream(b.Plan, more)
				b.Plan, decides, more = rows, rows != nil, more && !errors.Is(err, load.ErrFar)
			}
		}
		if decides {
			return b, nil
		}
		if undo(); !more {
			break
		}
	}
	return s.tables.bind(s.ctx, q, s.args)
}

// bindHeads binds q to the first rows of large files, from size bytes of each. undo forgets these
// rows. It is nil if all tables are whole.
func (s *statement) bindHeads(q *sql.Query, size int) (b *sql.Bound, undo func(), err error) {
	t, warnings := s.tables, s.tables.warnings
	t.heads = size
	b, err = t.bind(s.ctx, q, s.args)
	if t.chooseFiles(b) {
		b, err = t.bind(s.ctx, q, s.args)
	}
	if t.heads = 0; len(t.firsts) == 0 {
		return b, nil, err
	}
	return b, func() {
		t.forgetFirsts()
		t.warnings = warnings
	}, err
}

// estimatedSize is the size of text files above which DESCRIBE looks only at their first rows.
const estimatedSize = 16 << 20

// estimating calls look, which asks for tables. Large text files are then their first rows, and
// estimating warns of that and returns true.
func (s *statement) estimating(look func() error) (estimated bool, err error) {
	s.tables.estimates = true
	err = look()
	if s.tables.estimates = false; err != nil && len(s.tables.firsts) > 0 { // later rows may have what is missing
		s.tables.forgetFirsts()
		err = look()
	}
	for _, f := range s.tables.firsts {
		s.warnings = append(s.warnings, fmt.Sprintf("%s: the columns are estimated from its first %s; SUMMARIZE reads all",
			f.name(), plan.Plural(f.Rows(), "row")))
	}
	return len(s.tables.firsts) > 0, err
}

// headOf returns the first rows of the files if the statement should begin with these, or nil.
func (s *Tables) headOf(ctx context.Context, f fileSet) *cluster.Table {
	size := s.heads
	if s.estimates {
		if stamp, err := sor.StampOf(f.path); err == nil && stamp.Size() > estimatedSize {
			size = shortHead
		}
	}
	if size == 0 {
		return nil
	}
	t, _ := s.core.head(ctx, f, size) // an error comes again when all is read
	return t
}

// forgetFirsts lets the next look at files find more than the first rows.
func (s *Tables) forgetFirsts() {
	for _, first := range s.firsts {
		delete(s.named, first.key)
	}
	s.firsts = nil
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
	name := c.files.unique("the first rows of " + f.name())
	from := f.input()
	from.Open = func() (*sor.Input, error) { return head, nil }
	t, _, err := c.readOnce(ctx, node, name, from, f.how)
	return t, err
}
