package load

import (
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/types/shapes"
)

// nestedRows has the rows of a column of the current chunk that came as children. The builder of
// the column has the others.
type nestedRows struct {
	parts  []*column.Array
	firsts []int // the number of rows that the builder had before each
	rows   int
	weight int64
}

// takesChildren reports whether column i of b goes to a column of the table without its text. That
// has the rows in earlier.
func (t *Writer) takesChildren(b *vector.Batch, i, col int, earlier *nestedRows) bool {
	const manyRows = 16 // further batches are likely to follow one of this size
	if !b.IsNested(i) || t.chunkText > 0 {
		return false
	}
	v := b.Nested(i)
	if !shapes.Suits(v.Nested.Array, t.Kinds().At(col)) || !v.IsLight() {
		return false
	}
	return earlier.rows > 0 || v.Len() >= manyRows || v.Weight() >= int64(shapes.MinStoredBytes)
}

// add adds the rows lo to hi of a nested vector.
func (n *nestedRows) add(v *vector.Vec, to *column.Builder, lo, hi int) {
	var rows vector.Vec
	rows.Slice(v, lo, hi)
	a := rows.Compact()
	n.parts, n.firsts = append(n.parts, a), append(n.firsts, to.Len())
	n.rows, n.weight = n.rows+a.N, n.weight+a.Weight(0, a.N)
}

// finish returns all rows of the column, and forgets them. all is its builder, and dict has
// the strings of that.
func (n *nestedRows) finish(all *column.Builder, dict *column.DictBuilder) *column.Array {
	defer func() { *n = nestedRows{} }()
	texts := all.Finish()
	if n.rows == 0 {
		return texts
	}
	if texts.Layout >= column.Code8 && texts.Layout <= column.Code32 {
		texts.Dict = dict.Partial()
	}
	parts := n.among(texts)
	if texts.AllNull() && n.weight >= int64(shapes.MinStoredBytes) {
		if a := shapes.Concat(parts); a.Layout.IsNested() {
			return a
		}
	}
	for _, a := range parts {
		if a.Type == column.String {
			all.AppendArray(a, 0, a.N)
			continue
		}
		for range a.N {
			all.AppendNull()
		}
	}
	return all.Finish()
}

// among returns the parts, and between them the rows of the builder.
func (n *nestedRows) among(texts *column.Array) (all []*column.Array) {
	at := 0
	addTexts := func(end int) {
		if end > at {
			all, at = append(all, texts.Slice(at, end-at)), end
		}
	}
	for i, a := range n.parts {
		addTexts(n.firsts[i])
		all = append(all, a)
	}
	addTexts(texts.N)
	return all
}
