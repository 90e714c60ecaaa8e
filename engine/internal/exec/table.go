package exec

import (
	"cmp"
	"context"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/collate"
)

// Table is a plan.Table with the rows of a query, for the statement that has run it. It shares the
// dictionaries of the tables that the query has read.
type Table struct {
	name   string
	fields []column.Field
	memory *Memory
	chunks [][]*column.Array

	waiting           []*vector.Batch
	rows, bytes, held int64 // of these, and the bytes of all
}

// A chunk of a Table ends with the batch that passes one of these limits.
const tableChunkRows, tableChunkBytes = 1 << 17, 64 << 20

// NewTable returns a table without rows. It must have a column.
func NewTable(name string, fields []column.Field, memory *Memory) *Table {
	return &Table{name: name, fields: fields, memory: memory}
}

// Add keeps b. Flush must follow the last batch.
func (t *Table) Add(b *vector.Batch) error {
	bytes := b.Bytes()
	if half := b.Len() / 2; bytes > tableChunkBytes && half > 0 {
		return cmp.Or(t.Add(b.Part(0, half)), t.Add(b.Part(half, b.Len())))
	}
	if err := t.memory.Grow(bytes, "a query that is used several times"); err != nil {
		return err
	}
	t.waiting, t.rows, t.bytes, t.held = append(t.waiting, b), t.rows+int64(b.Len()), t.bytes+bytes, t.held+bytes
	if t.rows >= tableChunkRows || t.bytes >= tableChunkBytes {
		t.Flush()
	}
	return nil
}

// Flush makes a chunk of the rows that were added since the last one.
func (t *Table) Flush() {
	if t.rows == 0 {
		return
	}
	chunk, size := make([]*column.Array, len(t.fields)), int64(0)
	for i := range chunk {
		chunk[i] = t.column(i)
		size += chunk[i].Size()
	}
	saved := max(t.bytes-size, 0)
	t.memory.Shrink(saved)
	t.chunks, t.waiting, t.rows, t.bytes, t.held = append(t.chunks, chunk), nil, 0, 0, t.held-saved
}

func (t *Table) column(i int) *column.Array {
	dict := t.waiting[0].Col(i).Dict
	if dict != nil && !slices.ContainsFunc(t.waiting, func(b *vector.Batch) bool { return b.Col(i).Dict != dict }) {
		a, _, _ := vector.Gather(t.waiting, i, column.String, func() error { return nil })
		a.Stats.Distinct = min(t.rows, int64(dict.Len()))
		return a
	}
	values := column.NewBuilder(t.fields[i].Type, nil)
	values.Reserve(int(t.rows))
	for _, b := range t.waiting {
		b.Col(i).AppendTo(values, 0, b.Len())
	}
	return values.Finish()
}

// Release gives back the memory.
func (t *Table) Release() error {
	t.memory.Shrink(t.held)
	t.chunks, t.waiting, t.held = nil, nil, 0
	return nil
}

func (t *Table) Name() string                           { return t.name }
func (t *Table) Fields() []column.Field                 { return t.fields }
func (t *Table) Kinds() collate.Kinds                   { return nil }
func (t *Table) Chunks() int                            { return len(t.chunks) }
func (t *Table) ChunkRows(chunk int) int                { return t.chunks[chunk][0].N }
func (t *Table) ChunkStats(chunk, col int) column.Stats { return t.chunks[chunk][col].Stats }

func (t *Table) Rows() (rows int64) {
	for _, c := range t.chunks {
		rows += int64(c[0].N)
	}
	return rows
}

func (t *Table) Column(_ context.Context, chunk, col int) (*column.Array, error) {
	return t.chunks[chunk][col], nil
}
