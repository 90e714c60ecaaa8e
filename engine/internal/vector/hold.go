package vector

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/kernel"
)

// Hold is Detach for a caller that soon reads each column once. Columns of arrays stay where they
// are, with a copy of their selection, so the caller must not keep the batch for longer than their
// table. Its Bytes and TextBounds cost nothing.
func (b *Batch) Hold() *Batch {
	var stays []bool
	for i := range b.cols {
		stays = append(stays, b.mayStay(i))
	}
	k := b.detachBut(stays)
	k.textBounds = k.TextBounds()
	k.bytes = 0
	for i, text := range k.textBounds {
		k.bytes += 8 * int64(k.n)
		if !k.SharesStrings(i) {
			k.bytes += text
		}
		if k.vecs != nil && k.vecs[i] != nil { // a string takes two words
			k.bytes += 8 * int64(len(k.vecs[i].Str))
		}
	}
	return k
}

// Forget lets the sources of b be freed, although a worker keeps b for later rows. Project or Join
// must have set it last, if anything has.
func (b *Batch) Forget() {
	clear(b.arrays)
	clear(b.vecs)
	b.unload(0)
	clear(b.mine)
	for _, v := range b.own {
		if v != nil {
			clear(v.Str)
		}
	}
}

// mayStay reports whether column i is an array that Hold need not copy. Few rows must not keep a
// Transient one from being freed.
func (b *Batch) mayStay(i int) bool {
	const sparsest = 4
	a, _, sel, ok := b.AnyArray(i)
	switch {
	case !ok || a.Reused || a.Layout.IsNested():
		return false
	case !a.Transient:
		return true
	case len(sel) == 0:
		return sparsest*b.n >= min(a.N, Size)
	}
	span := int(sel[len(sel)-1] - sel[0])
	return span >= 0 && sparsest*b.n >= max(span, min(a.N, Size))
}

// refer makes column i of b, a detached batch, the array of that column of src.
func (b *Batch) refer(src *Batch, i int) {
	if b.source == nil {
		b.source, b.rows = make([]uint8, src.Width()), make([]selection, 1+len(src.rows))
	}
	b.arrays[i], b.source[i] = src.arrays[i], 1+src.sourceOf(i)
	if from, to := &src.rows[src.sourceOf(i)], &b.rows[b.source[i]]; to.rows == nil {
		to.lo, to.rows = from.lo, slices.Clone(from.rows)
	}
}

// SharesStrings reports whether column i has codes, or is a constant.
func (b *Batch) SharesStrings(i int) bool {
	if b.arrays != nil && b.arrays[i] != nil {
		return b.arrays[i].Dict != nil
	}
	return b.vecs[i].Dict != nil || b.vecs[i].Const
}

// TextBounds returns for each column an upper bound of the length of its strings. For a nested
// column that is its weight. Times and the bytes of UUIDs count as they are stored.
func (b *Batch) TextBounds() []int64 {
	if b.textBounds != nil {
		return b.textBounds
	}
	bounds := make([]int64, b.Width())
	for i := range bounds {
		switch a, lo, sel, ok := b.AnyArray(i); {
		case b.IsNested(i):
			v := b.Nested(i)
			bounds[i] = WeightOf(v.Nested.Array, v.Nested.Rows)
		case ok:
			bounds[i] = textBound(a, lo, b.n, sel)
		default:
			bounds[i] = b.Native(i).textBound()
		}
	}
	return bounds
}

func (v *Vec) textBound() int64 {
	switch {
	case v.Dict != nil:
		return codedBound(v.Dict, v.Code, len(v.Code), nil)
	case v.Const:
		return v.TextLen() * int64(v.Len())
	}
	return v.TextLen()
}

// textBound is one of TextBounds, for the rows of an array that Load would take.
func textBound(a *column.Array, lo, n int, sel []int32) (bytes int64) {
	switch a.Layout {
	case column.Code8:
		return codedBound(a.Dict, a.C8[lo:], n, sel)
	case column.Code16:
		return codedBound(a.Dict, a.C16[lo:], n, sel)
	case column.Code32:
		return codedBound(a.Dict, a.C32[lo:], n, sel)
	case column.UUIDs:
		return int64(n) * kernel.UUIDBytes
	case column.Plain:
		off := a.Off[lo:]
		if sel == nil {
			return int64(off[n] - off[0])
		}
		for _, row := range sel {
			bytes += int64(off[row+1] - off[row])
		}
	}
	return bytes
}

// codedBound is textBound for the codes sel, or the first n.
func codedBound[C uint8 | uint16 | uint32](d *column.Dict, codes []C, n int, sel []int32) (bytes int64) {
	const short = column.ChunkText / column.ChunkRows / 2
	off, text := d.Text()
	if len(text) <= short {
		return int64(n * len(text))
	}
	for row := range n {
		if sel != nil {
			row = int(sel[row])
		}
		code := int(codes[row])
		bytes += int64(off[code+1] - off[code])
	}
	return bytes
}

// SetColumn makes b the rows lo to hi of column i of src, as its only column. Reading b does not
// change src, so several goroutines may have such views of it.
func (b *Batch) SetColumn(src *Batch, i, lo, hi int) {
	b.n, b.fresh = hi-lo, false
	b.unload(1)
	b.arrays, b.vecs = append(b.arrays[:0], nil), append(b.vecs[:0], nil)
	from := &src.rows[src.sourceOf(i)]
	b.setSingleSource(from.lo + lo)
	to := &b.rows[0]
	if from.rows != nil {
		to.lo, to.rows = from.lo, from.rows[lo:hi]
	}
	if from.null != nil {
		to.null = from.null[lo:hi]
	}
	switch {
	case src.arrays != nil && src.arrays[i] != nil:
		b.arrays[0] = src.arrays[i]
	case from.rows != nil:
		b.vecs[0] = src.vecs[i]
	default:
		b.vecs[0] = new(Vec)
		b.vecs[0].Slice(src.vecs[i], lo, hi)
	}
}
