package load

import (
	"cmp"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/load/conform"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/types/decimal"
	"github.com/eau2db/eau2/internal/types/shapes"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// overlay is an array of n rows, of which some have new values.
type overlay struct {
	old    *column.Array // nil if all rows have new values
	values *column.Array
	rows   []int32 // the row of each of values
	n      int
}

// order returns where the value of each row is, if the new values come first, and then the old.
func (o overlay) order() []int32 {
	order := vector.Range(len(o.rows), len(o.rows)+o.n)
	for i, row := range o.rows {
		order[row] = int32(i)
	}
	return order
}

// keepsPlainText reports whether most rows keep strings for which a dictionary has not paid.
func (o overlay) keepsPlainText() bool {
	return o.old != nil && o.old.Layout == column.Plain && 2*(len(o.rows)+int(o.old.Stats.Nulls)) < o.n
}

// merge returns an overlay as the array of column i of a patch.
func (p *patchWriter) merge(i int, o overlay) *column.Array {
	a := o.values
	isWhole := o.old == nil && slices.IsSorted(o.rows)
	if isWhole && a.Type != column.String {
		return a
	}
	dict := p.dicts[i]
	if o.keepsPlainText() {
		dict = nil
	}
	to := p.w.Kinds().At(i).NewBuilder(a.Type, dict)
	to.Reserve(o.n)
	switch {
	case a.Type == column.Int:
		return mergeNumbers(to, to.ExtendInts(o.n), o, func(v *vector.Vec) []int64 { return v.Int })
	case a.Type == column.Float:
		return mergeNumbers(to, to.ExtendFloats(o.n), o, func(v *vector.Vec) []float64 { return v.Float })
	case !isWhole:
		a = p.concat(i, a, o.old).Gather(o.order())
	}
	if a.Layout.IsNested() {
		return a
	}
	if dict == nil && a.Layout == column.Plain {
		to.ReserveText(a.N, len(a.Data))
	}
	for lo := 0; lo < a.N; lo += vector.Size {
		to.AppendArray(a, lo, min(a.N, lo+vector.Size))
	}
	return to.Finish()
}

// mergeNumbers writes an overlay to dst, which are the rows of a builder, and finishes that.
func mergeNumbers[T any](to *column.Builder, dst []T, o overlay, numbersOf func(*vector.Vec) []T) *column.Array {
	var v vector.Vec
	null := make([]bool, o.n)
	for lo := 0; o.old != nil && lo < o.n; lo += vector.Size {
		vector.Load(&v, o.old, lo, min(o.n-lo, vector.Size), nil)
		copy(dst[lo:], numbersOf(&v))
		copy(null[lo:], v.Null)
	}
	for lo := 0; lo < len(o.rows); lo += vector.Size {
		vector.Load(&v, o.values, lo, min(len(o.rows)-lo, vector.Size), nil)
		for i, x := range numbersOf(&v) {
			dst[o.rows[lo+i]], null[o.rows[lo+i]] = x, v.IsNull(i)
		}
	}
	for row, isNull := range null {
		if isNull {
			to.SetNull(row)
		}
	}
	return to.Finish()
}

// concat returns the rows of two arrays of column i. second may be nil.
func (p *patchWriter) concat(i int, first, second *column.Array) *column.Array {
	if second == nil {
		return first
	}
	hasNoText := func(a *column.Array) bool { return a.Layout.IsNested() || a.Type == column.String && a.AllNull() }
	parsed := first
	if second.Layout.IsNested() && !hasNoText(first) { // the old values then need no text
		parsed = cmp.Or(parseChildren(first, p.w.Kinds().At(i)), first)
	}
	if hasNoText(parsed) && hasNoText(second) {
		if a := shapes.Concat(alike(parsed, second)); a.Layout.IsNested() {
			return a
		}
	}
	b := p.rows.newScratch(p.cols[i], first.N+second.N, second.Dict != nil)
	if second.Layout == column.Plain {
		b.Builder = column.NewBuilder(column.String, nil)
		b.Brief()
		b.ReserveText(first.N+second.N, len(first.Data)+len(second.Data))
	}
	b.AppendArray(first, 0, first.N)
	b.AppendArray(second, 0, second.N)
	return b.finishScratch()
}

// alike returns two nested arrays. If they have decimals in different forms, both get two words.
func alike(a, b *column.Array) []*column.Array {
	both := []*column.Array{a, b}
	lacksDigits := func(a *column.Array) bool { return a.Layout != column.Decimals || a.Lengths != nil }
	sameType := func(x, y *column.Array) bool { return x.Type == y.Type }
	if slices.ContainsFunc(both, lacksDigits) || slices.EqualFunc(a.Children, b.Children, sameType) {
		return both
	}
	for i, a := range both {
		if low, high := shapes.Words(a); low != nil {
			words, same := shapes.OfWords(low, high, a.Valid, int(a.Scale)), *a
			same.Children, same.Names = words.Children, words.Names
			both[i] = &same
		}
	}
	return both
}

// parseChildren returns texts of the kind k as a nested array, or nil.
func parseChildren(a *column.Array, k sqltype.Kind) *column.Array {
	switch {
	case a.HasNumbers():
		return nil
	case k.IsNested():
		return shapes.NewParser(k.Type()).Parse(a)
	case !k.StoresDigits() || k.AnyScale:
		return nil
	}
	low, high := make([]int64, a.N), make([]int64, a.N)
	for row := range a.N {
		if a.IsNull(row) {
			continue
		}
		n, exact, _ := decimal.Parse(a.Text(row))
		units, fits := n.Split(int(k.Scale))
		if !exact || !fits {
			return nil
		}
		low[row], high[row] = units.Low, units.High
	}
	return shapes.OfWords(low, high, a.Valid, int(k.Scale))
}

// newScratch returns a builder for n rows of a column that are not stored as they are. If their
// strings repeat, it has a dictionary of its own.
func (t *Writer) newScratch(col, n int, repeats bool) *columnBuilder {
	b := &columnBuilder{}
	if repeats && t.fields[col].Type == column.String {
		b.dict = column.NewDictBuilder(0)
	}
	b.Builder = t.Kinds().At(col).NewBuilder(t.fields[col].Type, b.dict)
	b.Reserve(n)
	return b
}

// finishScratch is finish for a result of newScratch. The array has its dictionary.
func (c *columnBuilder) finishScratch() *column.Array {
	a := c.finish()
	conform.AddDict(a, 0, []*column.DictBuilder{c.dict})
	return a
}
