package load

import (
	"context"
	"slices"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/system/task"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/internal/types/times"
)

// patchWriter merges old and new values of some columns into patches. Several goroutines may call
// write.
type patchWriter struct {
	w     *cluster.Writer
	table *cluster.Table
	cols  []int
	rows  *Writer // writes the same table; its conformer sees the new values, too
	dicts []*column.DictBuilder
	// oddTimes has a new value that is no time, or "", by patched chunk and column.
	oddTimes [][]string
	widened  []string // the warnings of widenedColumns, after commit
}

func newPatchWriter(w *cluster.Writer, t *cluster.Table, cols []int, rows *Writer) *patchWriter {
	p := &patchWriter{w: w, table: t, cols: cols, rows: rows}
	p.dicts, p.oddTimes = make([]*column.DictBuilder, len(cols)), make([][]string, t.Chunks())
	for i, f := range w.Fields() {
		if f.Type == column.String {
			p.dicts[i] = column.NewDictBuilder(w.Kinds().At(i).DictLimit(dictLimit))
			p.dicts[i].Ask(rows.growDict)
		}
	}
	return p
}

// write writes the patch of a chunk. ok is false if its values are too large for one chunk or for
// the memory.
func (p *patchWriter) write(ctx context.Context, chunk int, c *chunkUpdate) (ok bool, err error) {
	const copies = 3
	old, bytes, err := p.readOld(ctx, chunk, c)
	bytes += c.bytes
	if old == nil || bytes > 2*column.ChunkText {
		return false, err
	}
	if p.rows.memory.GrowBeside(copies*bytes, p.rows.queryRoom, "an update") != nil {
		return false, nil
	}
	defer p.rows.memory.Shrink(copies * bytes)
	arrays, err := p.newValues(c)
	if err != nil {
		return false, err
	}
	rows := c.positions()
	p.oddTimes[chunk] = make([]string, len(arrays))
	for i, a := range arrays {
		if notes := a.Stats.Times; notes != nil {
			p.oddTimes[chunk][i] = notes.Odd
		}
		arrays[i] = p.merge(i, overlay{old: old[i], values: a, rows: rows, n: p.table.ChunkRows(chunk)})
	}
	return true, p.w.WriteNested(ctx, chunk, arrays, nil, p.dicts)
}

// readOld returns the columns of a chunk, each nil if c replaces all rows, and their weight. It
// returns none if they are too large for the memory.
func (p *patchWriter) readOld(
	ctx context.Context, chunk int, c *chunkUpdate,
) (old []*column.Array, bytes int64, err error) {
	old = make([]*column.Array, len(p.cols))
	for i := 0; i < len(old) && c.rows < p.table.ChunkRows(chunk); i++ {
		if bytes+p.table.UnpackedSize(chunk, p.cols[i]) > p.rows.memory.Limit()/8 {
			return nil, 0, nil
		}
		if old[i], err = p.table.Column(task.WithChildren(ctx), chunk, p.cols[i]); err != nil {
			return nil, 0, err
		}
		bytes += old[i].Weight(0, old[i].N)
	}
	return old, bytes, nil
}

// newValues returns those of c as the table takes them.
func (p *patchWriter) newValues(c *chunkUpdate) (arrays []*column.Array, err error) {
	all := emptyArrays(p.rows.fields)
	for i, col := range p.cols {
		first := c.parts[0].values[i]
		b := p.rows.newScratch(col, c.rows, first.Dict != nil || first.Const)
		for _, part := range c.parts {
			values := vector.NewBatch(len(part.sel), []*vector.Vec{part.column(i)})
			b.put(values, 0, 0, values.Len(), p.rows.takesChildren(values, 0, col, &b.nested))
		}
		all[col] = b.finishScratch()
	}
	if !p.rows.conformed.Load() {
		if all, err = p.rows.conformer.Chunk(all, nil); err != nil {
			return nil, err
		}
	}
	for _, col := range p.cols {
		arrays = append(arrays, all[col])
	}
	return arrays, nil
}

func emptyArrays(fields []column.Field) (arrays []*column.Array) {
	for _, f := range fields {
		arrays = append(arrays, column.NewBuilder(f.Type, nil).Finish())
	}
	return arrays
}

// commit adds the patches to the table. written has their chunks, in ascending order.
func (p *patchWriter) commit(ctx context.Context, written []int) error {
	none := emptyArrays(p.w.Fields())
	for chunk := range written[len(written)-1] {
		if _, found := slices.BinarySearch(written, chunk); found {
			continue
		}
		if err := p.w.Write(ctx, chunk, none); err != nil {
			return err
		}
	}
	if err := p.declare(); err != nil {
		return err
	}
	t, err := p.w.Commit(ctx, p.w.Fields(), dictionaries(p.dicts))
	if err != nil {
		return err
	}
	p.widened = widenedColumns(p.w, t.Chunks(), t.ChunkStats)
	return t.Release()
}

// declare gives the patch the shapes of the new values.
func (p *patchWriter) declare() error {
	c := p.rows.conformer
	if c == nil {
		return nil
	}
	all, err := c.Declare(nil)
	if err != nil {
		return err
	}
	var own []sqltype.Declaration
	for _, col := range p.cols {
		own = append(own, all[col])
	}
	p.w.Declare(own)
	return nil
}

// invalidTimes returns the warnings about new values that are no times.
func (p *patchWriter) invalidTimes() []string {
	odd := slices.DeleteFunc(slices.Clone(p.oddTimes), func(s []string) bool { return s == nil })
	return invalidTimes(p.w, p.w.Fields(), len(odd), func(chunk, i int) column.Stats {
		return column.Stats{Times: &times.Notes{Odd: odd[chunk][i]}}
	})
}
