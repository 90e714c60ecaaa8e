package cluster

import (
	"context"

	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/task"
)

// UnpackedSize returns about the memory that Column takes for an array: to unpack it, and to merge
// the dictionaries of segments. It is 0 for one that is used in place. A RangeReader needs
// less.
func (t *Table) UnpackedSize(chunk, col int) int64 {
	size, at := t.MergedDictSize(col), t.locate(chunk, col)
	if at.col >= 0 {
		size += at.piece.content.values.ArraySize(at.chunk, at.col)
	}
	if at.deleted != nil { // for the live rows
		size += max(size-t.MergedDictSize(col), 8*int64(t.ChunkRows(chunk)))
	}
	return size
}

// Unpacks reports whether the first Column of a chunk may take long, and later ones do not.
//
// Deprecated: Cached says that of each array.
func (t *Table) Unpacks() bool {
	return t.content.values.InPacks()
}

// MergedDictSize returns about how much memory Dict may take to merge the dictionaries of segments
// in a directory.
func (t *Table) MergedDictSize(col int) int64 {
	if t.version == nil || t.version.isRowID(col) {
		return 0
	}
	m := t.version.columns[col]
	m.sizing.Do(func() {
		const copies, mostText = 2, 64 << 20 // it grows by appending, up to the limit of a dictionary
		size, grows := int64(0), false
		for i, p := range t.version.pieces {
			at := t.version.positions[i][col]
			if v := p.content.values; v.InPacks() && at >= 0 && p.content.manifest.HasDict[at] {
				unpacked, stored := v.DictSize(at)
				size += max(unpacked, stored)
				grows = i > 0
			}
		}
		if grows {
			m.size = copies * min(size, mostText)
		}
	})
	return m.size
}

// RangeReader reads a chunk a few rows at a time, and unpacks only these. It is fast if the ranges
// of each column ascend. Only one goroutine may use it. Close it before its Table is released.
// The codes in a chunk of a segment are those of its own dictionary, and not of the table's.
//
// Without pages, the text of a column can be unpacked only from its beginning, by a stream that
// needs memory. If there are more columns than streams, the others restart for each range.
type RangeReader struct {
	table   *Table
	chunk   int
	streams int // that further columns may have
	columns map[int]*rangeColumn
}

// rangeColumn has the whole array, its packed form or a cursor, or none if it is not stored.
type rangeColumn struct {
	from   location
	whole  *column.Array
	nested *cursor // of its piece
	packed *column.Packed
	at     storage.Location // of packed
	dict   *column.Dict     // of its codes
	stream bool             // it has one from range to range
}

// ReadRanges returns a reader for the rows of a chunk before end. Beside the ranges, it takes about
// memory bytes, but at least column.PackedStreamBytes.
func (t *Table) ReadRanges(chunk, end int, memory int64) *RangeReader {
	streams := int(max(memory/column.PackedStreamBytes, 1))
	return &RangeReader{table: t, chunk: chunk, streams: streams, columns: map[int]*rangeColumn{}}
}

// open returns a column, and opens it if it is the first time.
func (r *RangeReader) open(ctx context.Context, col int) (c *rangeColumn, err error) {
	if c = r.columns[col]; c != nil {
		return c, nil
	}
	if err := r.table.check(ctx, col); err != nil {
		return nil, failTable("read", r.table.name, err)
	}
	c = &rangeColumn{from: r.table.locate(r.chunk, col)}
	p, chunk, at := c.from.piece, c.from.chunk, c.from.col
	if at < 0 {
		return c, nil
	}
	if p.content.values.IsNested(chunk, at) {
		c.nested, r.columns[col] = p.newCursor(), c
		return c, nil
	}
	if p.UnpackedSize(chunk, at) != 0 {
		c.packed, c.dict, c.at, err = p.content.values.OpenPacked(ctx, chunk, at)
	}
	if c.packed == nil || err != nil {
		c.packed = nil // after damage, Column finds it too, and asks other nodes
		if c.whole, err = p.Column(task.WithChildren(ctx), chunk, at); err != nil {
			return nil, err
		}
	}
	if c.stream = c.packed != nil && c.packed.TextOffset(c.packed.Len()) > 0 && r.streams > 0; c.stream {
		r.streams--
	}
	r.columns[col] = c
	return c, nil
}

// Size returns about the memory that Column takes for n rows from lo on.
func (r *RangeReader) Size(ctx context.Context, col, lo, n int) (size int64, err error) {
	c, err := r.open(ctx, col)
	if err != nil || c.packed == nil && c.nested == nil {
		return 0, err
	}
	p := c.from.piece
	if c.nested != nil {
		_, rows := c.stored(lo, n)
		return p.UnpackedSize(c.from.chunk, c.from.col) * int64(rows) / int64(p.ChunkRows(c.from.chunk)), nil
	}
	return c.packed.Size(c.stored(lo, n)), nil
}

// stored returns the range of stored rows that has n live rows from lo on.
func (c *rangeColumn) stored(lo, n int) (first, rows int) {
	if c.from.deleted == nil || n == 0 {
		return lo, n
	}
	ends := c.from.deleted.Rows([]int32{int32(lo), int32(lo + n - 1)})
	return int(ends[0]), int(ends[1]-ends[0]) + 1
}

// Column is Table.Column for n rows from lo on; see column.Array.Slice.
func (r *RangeReader) Column(ctx context.Context, col, lo, n int) (a *column.Array, err error) {
	c, err := r.open(ctx, col)
	if err != nil {
		return nil, err
	}
	switch g := r.table.version; {
	case c.from.col >= 0:
	case g.isRowID(col):
		return rowIDs(r.chunk, lo, n, nil), nil
	default:
		return repeat(g.fill(col), n), nil
	}
	first, rows := c.stored(lo, n)
	if a, err = c.read(ctx, first, rows); err != nil {
		return nil, storage.Wrap(Error{Op: "read", Table: r.table.name, Chunk: r.chunk, Column: r.table.columnName(col)}, err)
	}
	if rows > n {
		a = a.Gather(c.from.deleted.Live(first, rows))
	}
	return forReader(ctx, a)
}

// read returns n stored rows from lo on.
func (c *rangeColumn) read(ctx context.Context, lo, n int) (a *column.Array, err error) {
	if c.nested != nil {
		rows := make([]int32, n)
		for i := range rows {
			rows[i] = int32(lo + i)
		}
		return c.nested.Read(task.WithChildren(task.Once(ctx)), c.from.chunk, c.from.col, rows)
	}
	if c.whole != nil {
		return c.whole.Slice(lo, n), nil
	}
	err = c.at.Read(func([]byte) (err error) {
		if !c.stream {
			defer c.packed.Close()
		}
		if a, err = c.packed.Array(lo, n, c.dict, c.packed); err == nil && a.Type != c.from.piece.content.manifest.Fields[c.from.col].Type {
			err = ErrCorrupt
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	a.Transient = true
	return a, nil
}

// Close frees the memory of the reader. Its arrays stay valid.
func (r *RangeReader) Close() {
	for _, c := range r.columns {
		if c.packed != nil {
			c.packed.Close()
		}
	}
}
