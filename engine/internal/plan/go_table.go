package plan

import (
	"context"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// GoRows passes all rows of a table to emit, in their order. Columns that are not among the needed
// may be nil. It may reuse the memory of a batch when emit has returned. It is called once for each
// scan, perhaps concurrently.
type GoRows func(ctx context.Context, needed []int, emit func(*vector.Batch) error) error

// NewGoTable returns a table whose rows Go code makes while a plan reads them, in this process.
// Read it with AllOf. The schema has the types as a table stores them.
func NewGoTable(name string, schema sqltype.Schema, estimate int64, rows GoRows) Table {
	return &goTable{Pending{Title: name, Schema: schema.Columns, Estimate: max(estimate, 1)}, schema.Kinds, rows}
}

// GoSlice is a table of Go code whose rows have a known number, and always the same order.
type GoSlice interface {
	Len() int64
	// Range returns the rows of n, which reads the table, from one position up to another.
	Range(n *Read, from, to int64) Node
}

// NewGoSlice is NewGoTable for a GoSlice. some returns a range of the rows. It is nil if the
// earlier ones must be made too.
func NewGoSlice(name string, schema sqltype.Schema, count int64, rows GoRows, some func(from, to int64) GoRows) Table {
	return &goSlice{*NewGoTable(name, schema, count, rows).(*goTable), count, some}
}

type goSlice struct {
	goTable
	count int64
	some  func(from, to int64) GoRows
}

func (t *goSlice) Push(*Scan, Expr, int64) Foreign { return t }
func (t *goSlice) Len() int64                      { return t.count }

func (t *goSlice) Range(n *Read, from, to int64) Node {
	if t.some == nil {
		return &Limit{Input: n, Offset: from, Limit: to - from}
	}
	part := *t
	part.count, part.Estimate, part.rows = to-from, max(to-from, 1), t.some(from, to)
	part.some = func(lo, hi int64) GoRows { return t.some(from+lo, from+hi) }
	return ReadInstead(n.Sample, t, &part, part.Estimate)
}

type goTable struct {
	Pending
	kinds sqltype.Kinds
	rows  GoRows
}

var _ Foreign = (*goTable)(nil)

func (t *goTable) Kinds() sqltype.Kinds            { return t.kinds }
func (t *goTable) Push(*Scan, Expr, int64) Foreign { return t }
func (t *goTable) Pushed() string                  { return "" }

func (t *goTable) Stream(ctx context.Context, s *Scan, emit func(number, rows int, _ []*column.Array) error) error {
	number := -1
	return t.rows(ctx, s.Cols, func(b *vector.Batch) (err error) {
		arrays := make([]*column.Array, len(s.Cols))
		for i, col := range s.Cols {
			values := column.NewBuilder(t.Schema[col].Type, nil)
			b.Col(col).AppendTo(values, 0, b.Len())
			a := values.Finish()
			a.Transient = true
			if arrays[i], err = s.Viewed(i, a); err != nil {
				return err
			}
		}
		number++
		return emit(number, b.Len(), arrays)
	})
}
