package load

import (
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/shapes"
)

// nestedRows has the rows of a column of the current chunk that came as children. The builder of
// the column has NULLs in their place.
type nestedRows struct {
	parts  []*column.Array
	firsts []int // the row of the chunk at which each begins
	rows   int
	weight int64
}

// takesChildren reports whether column i of b goes to a column of the table without its text. That
// has the rows in earlier.
func (t *Writer) takesChildren(b *vector.Batch, i, col int, earlier *nestedRows) bool {
	const manyRows = 16 // in a batch: further ones are likely to follow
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
	for range a.N {
		to.AppendNull()
	}
}

// finish returns all rows of the column, and forgets them. all is its builder, and dict has
// the strings of that.
func (n *nestedRows) finish(all *column.Builder, dict *column.DictBuilder) *column.Array {
	defer func() { *n = nestedRows{} }()
	if n.rows == 0 {
		return all.Finish()
	}
	if n.rows == all.Len() && n.weight >= int64(shapes.MinStoredBytes) {
		if a := shapes.Concat(n.parts); a.Layout.IsNested() {
			all.Truncate(0)
			return a
		}
	}
	texts := all.Finish()
	if texts.Layout != column.Plain && !texts.HasNumbers() {
		texts.Dict = dict.Partial()
	}
	for i, a := range n.parts {
		all.AppendArray(texts, all.Len(), n.firsts[i])
		if a.Layout.IsNested() { // else it has only NULLs
			all.AppendArray(a, 0, a.N)
		}
	}
	all.AppendArray(texts, all.Len(), texts.N)
	return all.Finish()
}
