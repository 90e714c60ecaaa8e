package exec

import (
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/contract"
)

// leafWorker unnests a list whose elements its table has as leaves. Their arrays go downstream as
// they are.
type leafWorker struct {
	flatOutput
	*flatSink
	cursor column.Cursor
	chunk  int // of arrays, or -1
	arrays []*column.Array
	bytes  int64 // reserved for them

	rows, at []int32 // for each row of the next batch: that of the input, and that of the arrays
	padded   []bool  // the rows that have no element
}

func newLeafWorker(f *flatSink, out flatOutput) *leafWorker {
	scan, n := f.node.Scan(), len(f.node.Parts)
	w := &leafWorker{flatOutput: out, flatSink: f, cursor: scan.Table.(contract.CursorTable).Cursor(f.q.ctx), chunk: -1, arrays: make([]*column.Array, n)}
	if c, ok := w.cursor.(contract.HintedCursor); ok && borrows(f) {
		var leaves []int
		for _, p := range f.node.Parts {
			leaves = append(leaves, p.Leaf)
		}
		c.PreferCodes(leaves)
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	f.cursors = append(f.cursors, w.cursor)
	return w
}

func (w *leafWorker) push(b *vector.Batch) error {
	spans, step := b.Col(w.node.Lists[0].X.(*plan.Column).Index), w.q.rows
	rows, at := w.rows[:0], w.at[:0]
	for row, span := range spans.Int {
		if spans.IsNull(row) {
			span = 0
		}
		next, end := int32(span>>32), int32(span>>32)+int32(span)
		if next == end && w.node.Outer {
			next, end = -1, 0
		}
		for ; next < end; next++ {
			rows, at = append(rows, int32(row)), append(at, next)
			if len(rows) == step {
				if err := w.flush(b, rows, at); err != nil {
					return err
				}
				rows, at = rows[:0], at[:0]
			}
		}
	}
	w.rows, w.at = rows, at
	if len(rows) == 0 {
		return nil
	}
	return w.flush(b, rows, at)
}

// flush passes on some rows of b with the elements at some indexes. -1 stands for none.
func (w *leafWorker) flush(b *vector.Batch, rows, at []int32) error {
	if err := w.open(b.Place.Chunk); err != nil {
		return err
	}
	w.padded = w.padded[:0]
	pads, adjacent := false, true
	for i, k := range at {
		adjacent = adjacent && k == at[0]+int32(i)
		if w.node.Outer {
			w.padded, at[i], pads = append(w.padded, k < 0), max(k, 0), pads || k < 0
		}
	}
	if adjacent && !pads {
		w.added.SetWindow(w.arrays, int(at[0]), len(at))
		return w.emit(b, rows)
	}
	w.added.SetWindow(w.arrays, 0, len(at)+1) // more rows than it selects
	w.added.Select(at)
	if pads {
		w.added.Pad(0, w.padded)
	}
	return w.emit(b, rows)
}

// open reads the leaves of a chunk, unless w has them.
func (w *leafWorker) open(chunk int) error {
	if chunk == w.chunk {
		return nil
	}
	memory, bytes := w.q.opt.Memory, int64(0)
	for i, p := range w.node.Parts {
		a, err := w.cursor.Read(w.q.ctx, chunk, p.Leaf, nil)
		if err != nil {
			return err
		}
		if a.N == 0 { // for padding
			null := column.NewBuilder(a.Type, nil)
			null.AppendNull()
			a = null.Finish()
		} else if !borrows(w.flatSink) {
			a = a.Owned()
		}
		w.arrays[i], bytes = a, bytes+a.Size()
	}
	w.chunk = chunk
	if bytes <= max(w.bytes, smallChunk) {
		return nil
	}
	bytes, w.bytes = bytes-w.bytes, bytes
	return memory.Grow(bytes, unpackedRows)
}
