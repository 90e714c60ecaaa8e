package cluster

import (
	"context"
	"math"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/system/task"
)

// UnpackedSize returns about the memory that Column takes for an array: to unpack it, and to merge
// the dictionaries of segments. It is 0 for one that is used in place. A RangeReader needs
// less.
func (t *Table) UnpackedSize(chunk, col int) int64 {
	return t.MergedDictSize(col) + t.arraySize(chunk, col)
}

// CursorSize is UnpackedSize for a Cursor that reads the whole array. That is less if the
// dictionaries of the segments are too large to merge.
func (t *Table) CursorSize(chunk, col int) int64 {
	at := t.locate(chunk, col)
	if at.col < 0 || !t.hasManyStrings(col) {
		return t.UnpackedSize(chunk, col)
	}
	dict, _ := at.piece.content.values.DictSize(at.col)
	return dict + t.arraySize(chunk, col)
}

// arraySize is UnpackedSize without a dictionary.
func (t *Table) arraySize(chunk, col int) (size int64) {
	at := t.locate(chunk, col)
	if at.col >= 0 {
		size = at.piece.content.values.ArraySize(at.chunk, at.col)
	}
	if at.deleted != nil { // the live rows are copied
		size += max(size, 8*int64(t.ChunkRows(chunk)))
	}
	return size
}

// Unpacks reports whether the first Column of a chunk may take long, and later ones do not.
//
// Deprecated: Cached says that of each array.
func (t *Table) Unpacks() bool {
	return t.content.values.InPacks()
}

// dictCopies is how often merging has the text of a dictionary in memory, since it grows by
// appending.
const dictCopies = 2

// MergedDictSize returns about how much memory Dict may take to merge the dictionaries of segments
// in a directory.
func (t *Table) MergedDictSize(col int) int64 {
	if t.version == nil || t.version.isRowID(col) {
		return 0
	}
	m := t.version.columns[col]
	m.sizing.Do(func() {
		const mostText = 64 << 20 // the limit of a dictionary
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
			m.size = dictCopies * min(size, mostText)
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
	cursor *cursor
	chunk  int
}

// ReadRanges returns a reader for the rows of a chunk before end. Beside the ranges, it takes about
// memory bytes, but at least column.PackedStreamBytes.
func (t *Table) ReadRanges(chunk, end int, memory int64) *RangeReader {
	c := t.newCursor()
	c.Expect(math.MaxInt32) // the codes must be those of the whole dictionary
	c.Limit(max(memory, 1))
	return &RangeReader{c, chunk}
}

// Size returns about the memory that Column takes for n rows from lo on.
func (r *RangeReader) Size(ctx context.Context, col, lo, n int) (size int64, err error) {
	if err := r.cursor.table.check(ctx, col); err != nil {
		return 0, failTable("read", r.cursor.table.name, err)
	}
	return r.cursor.Size(r.chunk, col, lo, n), nil
}

// Column is Table.Column for n rows from lo on; see column.Array.Slice.
func (r *RangeReader) Column(ctx context.Context, col, lo, n int) (a *column.Array, err error) {
	if a, err = r.cursor.ReadRange(task.Once(ctx), r.chunk, col, lo, n, nil); err != nil {
		return nil, err
	}
	return a.Owned(), nil
}

// Close frees the memory of the reader. Its arrays stay valid.
func (r *RangeReader) Close() { r.cursor.Close() }
