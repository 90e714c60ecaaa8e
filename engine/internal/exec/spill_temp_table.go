package exec

import (
	"cmp"
	"context"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/spool"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/tables/contract"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// Table is a temporary plan.Table with the materialized result of a query, for the statement that
// has run it. It shares the dictionaries of the tables that the query has read.
type Table struct {
	name   string
	fields []column.Field
	memory *Memory
	space  *spool.Space
	file   *spool.File // holds the chunks beyond a quarter of the budget; may be nil
	chunks [][]tableColumn

	waiting           []*vector.Batch
	rows, bytes, held int64 // rows and bytes in waiting; bytes reserved in all
}

// tableColumn is a column of a chunk, in memory or in the file.
type tableColumn struct {
	stats column.Stats
	array *column.Array
	block spool.Block
}

// A chunk of a Table ends with the batch that passes one of these limits.
const tableChunkRows, tableChunkBytes = 1 << 17, 64 << 20

const sharedRows = "a query that is used several times" // names the operator in out-of-memory errors

// NewTable returns a table without rows. It must have a column.
func NewTable(name string, fields []column.Field, o Options) *Table {
	return &Table{name: name, fields: fields, memory: o.Memory, space: o.Space}
}

// Finish takes the error of what has added the rows. It flushes t, or releases it after an error.
func (t *Table) Finish(err error) error {
	if err == nil {
		err = t.Flush()
	}
	if err != nil {
		return cmp.Or(t.Release(), err)
	}
	return nil
}

// Add stores b. Flush or Finish must follow the last batch.
func (t *Table) Add(b *vector.Batch) error {
	bytes := b.Bytes()
	if half := b.Len() / 2; bytes > tableChunkBytes && half > 0 {
		return cmp.Or(t.Add(b.Part(0, half)), t.Add(b.Part(half, b.Len())))
	}
	if err := t.memory.Grow(bytes, sharedRows); err != nil {
		return err
	}
	t.waiting, t.rows, t.bytes, t.held = append(t.waiting, b), t.rows+int64(b.Len()), t.bytes+bytes, t.held+bytes
	if t.rows >= tableChunkRows || t.bytes >= t.memory.readAhead(tableChunkBytes) {
		return t.Flush()
	}
	return nil
}

// Flush makes a chunk of the rows that were added since the last one.
func (t *Table) Flush() (err error) {
	if t.rows == 0 {
		return nil
	}
	if t.file == nil && t.space != nil && t.memory != nil && t.held > min(t.memory.limit/4, t.memory.limit-t.memory.Used()) {
		t.file, err = t.space.NewFile()
	}
	chunk, saved := make([]tableColumn, len(t.fields)), t.bytes
	for i := 0; i < len(chunk) && err == nil; i++ {
		a := t.column(i)
		chunk[i].stats = a.Stats
		if t.file != nil {
			chunk[i].block, err = t.file.Write([]*column.Array{a}, new([]byte))
		} else {
			chunk[i].array, saved = a, max(saved-a.Size(), 0)
		}
	}
	if err != nil {
		return &ErrMemory{What: sharedRows, Limit: t.memory.limit, Disk: err.Error()}
	}
	t.memory.Shrink(saved)
	t.chunks, t.waiting, t.rows, t.bytes, t.held = append(t.chunks, chunk), nil, 0, 0, t.held-saved
	return nil
}

func (t *Table) column(i int) *column.Array {
	dict := t.waiting[0].Col(i).Dict
	if dict != nil && !slices.ContainsFunc(t.waiting, func(b *vector.Batch) bool { return b.Col(i).Dict != dict }) {
		codes := []vector.Whole{{Index: i, Type: column.String}}
		_ = vector.Gather(context.Background(), 1, t.waiting, codes) // fails only with its context
		a := codes[0].Array
		a.Stats.Distinct = min(t.rows, int64(dict.Len()))
		return a
	}
	values := column.NewBuilder(t.fields[i].Type, nil)
	values.Reserve(int(t.rows))
	if values.Type() == column.String {
		values.ReserveText(int(t.rows), t.plainText(i))
	}
	for _, b := range t.waiting {
		b.Col(i).AppendTo(values, 0, b.Len())
	}
	return values.Finish()
}

// plainText returns the bytes of those waiting strings of a column that are not codes or times.
func (t *Table) plainText(col int) (bytes int) {
	for _, b := range t.waiting {
		v := b.Col(col)
		for i := 0; i < len(v.Str) && v.Dict == nil && v.Times == nil; i++ {
			if !v.IsNull(i) {
				bytes += len(v.Str[i])
			}
		}
	}
	return bytes
}

// Release releases the memory.
func (t *Table) Release() error {
	t.memory.Shrink(t.held)
	if t.file != nil {
		t.file.Close()
	}
	t.chunks, t.waiting, t.file, t.held = nil, nil, nil, 0
	return nil
}

func (t *Table) Name() string                           { return t.name }
func (t *Table) Fields() []column.Field                 { return t.fields }
func (t *Table) Kinds() sqltype.Kinds                   { return nil }
func (t *Table) Traits() contract.Traits                { return contract.Traits{} }
func (t *Table) Chunks() int                            { return len(t.chunks) }
func (t *Table) ChunkRows(chunk int) int                { return int(t.chunks[chunk][0].stats.Rows) }
func (t *Table) ChunkStats(chunk, col int) column.Stats { return t.chunks[chunk][col].stats }

func (t *Table) Rows() (rows int64) {
	for _, c := range t.chunks {
		rows += c[0].stats.Rows
	}
	return rows
}

func (t *Table) Column(_ context.Context, chunk, col int) (*column.Array, error) {
	c := t.chunks[chunk][col]
	if c.array != nil {
		return c.array, nil
	}
	arrays, err := t.file.Read(c.block, []column.Type{t.fields[col].Type})
	if err != nil {
		return nil, err
	}
	return arrays[0], nil
}
