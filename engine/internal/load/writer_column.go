package load

import (
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/load/conform"
	"github.com/eau2db/eau2/engine/internal/vector"
)

// columnBuilder collects one column of a chunk.
type columnBuilder struct {
	*column.Builder
	dict   *column.DictBuilder // nil unless the column has strings
	nested nestedRows
	// standsAlone says that a chunk has had no use for the dictionary, so that later ones need not be
	// built in their order.
	standsAlone bool

	text         []byte // scratch for putStrings
	starts, ends []uint32
}

// newColumn returns an empty builder for a column.
func (t *Writer) newColumn(col int) *columnBuilder {
	return &columnBuilder{Builder: t.Kinds().At(col).NewBuilder(t.fields[col].Type, t.dicts[col]), dict: t.dicts[col]}
}

// Len returns the number of rows, with those that came as children.
func (c *columnBuilder) Len() int { return c.Builder.Len() + c.nested.rows }

// put appends the rows lo to hi of column i of b. children is the result of takesChildren.
func (c *columnBuilder) put(b *vector.Batch, i, lo, hi int, children bool) {
	switch a, first, sel, isArray := b.AnyArray(i); {
	case children:
		c.nested.add(b.Nested(i), c.Builder, lo, hi)
	case !isArray || a.Type != c.Type():
		c.putVector(b.Native(i), lo, hi)
	case a.Layout == column.Plain:
		c.putPlain(a, first, sel, lo, hi)
	case a.Layout == column.UUIDs && sel != nil:
		c.AppendArray(a.Slice(first, a.N-first).Gather(sel[lo:hi]), 0, hi-lo)
	case a.Layout == column.UUIDs:
		c.AppendArray(a, first+lo, first+hi)
	default:
		c.putVector(b.Native(i), lo, hi)
	}
}

// putPlain is put for plain strings, which first and sel select from a.
func (c *columnBuilder) putPlain(a *column.Array, first int, sel []int32, lo, hi int) {
	starts, ends := c.starts[:0], c.ends[:0]
	for k := lo; k < hi; k++ {
		row := first + k
		if sel != nil {
			row = first + int(sel[k])
		}
		start, end := uint32(a.Off[row]), uint32(a.Off[row+1])
		if a.IsNull(row) { // a NULL ends before it starts
			start = end + 1
		}
		starts, ends = append(starts, start), append(ends, end)
	}
	c.starts, c.ends = starts, ends
	c.ExtendStrings(a.Data, starts, ends)
}

// putVector is put for a vector.
func (c *columnBuilder) putVector(v *vector.Vec, lo, hi int) {
	const short = 64 // bytes of a string, on average
	switch hasStrings := v.Type == column.String && v.Dict == nil && !v.Const; {
	case v.Type != c.Type() && c.Type() == column.String && v.Times == nil: // a client has seen numbers there
		conform.AppendDigits(c.Builder, v, lo, hi)
	case hasStrings && hi-lo > 1 && v.TextLen() <= short*vector.Size:
		c.putStrings(v, lo, hi)
	default:
		v.AppendTo(c.Builder, lo, hi)
	}
}

// putStrings adds short strings all at once, so that their cache misses overlap, as do those in a
// dictionary, and times are compared with the one before them.
func (c *columnBuilder) putStrings(v *vector.Vec, lo, hi int) {
	vector.Prefetch(v.Str[lo:hi])
	text, starts, ends := append(c.text[:0], 0), c.starts[:0], c.ends[:0] // NULL ends before it starts
	for row := lo; row < hi; row++ {
		start, end := uint32(len(text)), uint32(0)
		if !v.IsNull(row) {
			text = append(text, v.Str[row]...)
			end = uint32(len(text))
		}
		starts, ends = append(starts, start), append(ends, end)
	}
	c.text, c.starts, c.ends = text, starts, ends
	c.ExtendStrings(text, starts, ends)
}

// finish returns the rows, and begins the next chunk.
func (c *columnBuilder) finish() *column.Array {
	a := c.nested.finish(c.Builder, c.dict)
	c.standsAlone = a.Layout.IsNested() || a.Layout == column.Plain && len(a.Data) > 0
	return a
}
