package vector

import (
	"slices"

	"github.com/eau2db/eau2/column"
)

// Encode returns the values of v in the narrowest layout that holds them, or nil for strings
// without a dictionary. It may keep the memory of v, and changes the values of rows that are NULL.
func (v *Vec) Encode() *column.Array {
	if v.Type == column.String && v.Dict == nil {
		return nil
	}
	return v.Array()
}

// Array is like Encode, but copies strings without a dictionary. They must have less than 2 GB.
func (v *Vec) Array() *column.Array { return v.ArrayIn(nil) }

// ArrayIn is Array, and uses the memory of text for the strings if that is enough.
func (v *Vec) ArrayIn(text []byte) *column.Array {
	valid := v.Valid()
	switch {
	case v.Type == column.Bool:
		return column.Bools(ZeroNulls(v.Bool, v.Null), valid)
	case v.Type == column.Int:
		return column.NarrowInts(ZeroNulls(v.Int, v.Null), valid)
	case v.Type == column.Float:
		return column.Floats(ZeroNulls(v.Float, v.Null), valid)
	case v.Dict != nil:
		return column.NarrowCodes(ZeroNulls(v.Code, v.Null), valid, v.Dict)
	}
	if size := v.TextLen(); text == nil || int(size) > cap(text) {
		text = make([]byte, size)
	}
	off, text := make([]int32, len(v.Str)+1), text[:0]
	for i, s := range v.Str {
		if !v.IsNull(i) {
			text = append(text, s...)
		}
		off[i+1] = int32(len(text))
	}
	return column.Texts(off, text, valid)
}

// Valid returns the bitmap of the rows that are not NULL, or nil if Null is.
func (v *Vec) Valid() []byte {
	if v.Null == nil {
		return nil
	}
	valid := make([]byte, (len(v.Null)+7)/8)
	for i, null := range BoolBytes(v.Null) {
		valid[i>>3] |= (null ^ 1) << (i & 7)
	}
	return valid
}

// NarrowBytes returns by how much the batches take less than their Bytes, because they have narrow
// arrays that Gather will not widen.
func NarrowBytes(bs ...*Batch) (less int64) {
	for i := 0; len(bs) > 0 && i < bs[0].Width(); i++ {
		if a, n := likeArrays(bs, i); a != nil && a.N > 0 {
			less += int64(n) * max(8-a.Size()/int64(a.N), 0)
		}
	}
	return less
}

// likeArrays returns the first array of column i and the rows of all batches, if these are ranges
// of arrays that have the same layout, and neither NULLs nor bits. It returns nil for all others.
func likeArrays(bs []*Batch, i int) (first *column.Array, n int) {
	for k, b := range bs {
		a, _, sel, ok := b.Array(i)
		if !ok || sel != nil || a.Valid != nil || a.Layout == column.Bits || a.Layout == column.Plain {
			return nil, 0
		}
		if k == 0 {
			first = a
		}
		if a.Layout != first.Layout || a.Dict != first.Dict {
			return nil, 0
		}
		n += b.Len()
	}
	return first, n
}

// AppendTo appends the rows lo to hi of v to b.
func (v *Vec) AppendTo(b *column.Builder, lo, hi int) {
	if v.Times != nil {
		v.appendTimesTo(b, lo, hi)
		return
	}
	n, from := hi-lo, b.Len()
	switch v.Type {
	case column.Bool:
		copy(b.ExtendBools(n), v.Bool[lo:hi])
	case column.Int:
		copy(b.ExtendInts(n), v.Int[lo:hi])
	case column.Float:
		copy(b.ExtendFloats(n), v.Float[lo:hi])
	case column.String:
		if v.Dict != nil {
			var part Vec
			part.Slice(v, lo, hi)
			b.ExtendCoded(v.Dict, part.Code, part.Null)
			return
		}
		for i, s := range v.Str[lo:hi] {
			if v.IsNull(lo + i) {
				b.AppendNull()
			} else {
				b.AppendString(s)
			}
		}
		return
	}
	if v.Null == nil {
		return
	}
	for i, null := range v.Null[lo:hi] {
		if null {
			b.SetNull(from + i)
		}
	}
}

// Concat returns a new batch with the rows of a and then those of b.
func Concat(a, b *Batch) *Batch {
	cols := make([]*Vec, a.Width())
	for i := range cols {
		if both := GatherNested([]*Batch{a, b}, i); both != nil {
			cols[i] = new(Vec)
			cols[i].SetNested(both, 0, both.N, nil)
			continue
		}
		cols[i] = concat(a.Col(i), b.Col(i))
	}
	return NewBatch(a.n+b.n, cols)
}

// concat returns a vector with the rows of a and then those of b. It has a dictionary if both have
// the same.
func concat(a, b *Vec) *Vec {
	if a.Dict == nil || a.Dict != b.Dict {
		both := Make(a.Type, a.Len()+b.Len())
		CopyTo(both, 0, a)
		CopyTo(both, a.Len(), b)
		return both
	}
	both := &Vec{Type: column.String, Dict: a.Dict, Code: slices.Concat(a.Code, b.Code)}
	if a.Null != nil || b.Null != nil {
		copy(both.Nulls(), a.Null)
		copy(both.Null[a.Len():], b.Null)
	}
	return both
}

// Coded returns the strings of v with a dictionary of their own.
func (v *Vec) Coded() *column.Array {
	coded := &Vec{Type: column.String, Null: v.Null, Code: make([]uint32, v.Len())}
	known := Interner{Strings: make([]string, 0, v.Len())}
	known.Reserve(v.Len())
	for i, s := range v.Strings() {
		coded.Code[i], _ = known.Code(s)
	}
	coded.Dict = column.NewDict(known.Strings)
	return coded.Encode()
}

// ZeroNulls sets the values that are null to zero, and returns values.
func ZeroNulls[T any](values []T, null []bool) []T {
	var zero T
	for i, isNull := range null {
		if isNull {
			values[i] = zero
		}
	}
	return values
}
