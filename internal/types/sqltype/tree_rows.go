package sqltype

import (
	"bytes"
	"encoding/binary"
	"math"
	"slices"
	"strconv"
	"unsafe"

	"github.com/eau2db/eau2/column"
)

// RowKeyer makes the keys of the rows of a nested array: the same as Tree.AppendKey makes of their
// texts, but mostly without these. It is for one goroutine.
type RowKeyer struct {
	t      *Tree
	a      *column.Array
	depth  int
	direct bool        // the layout of a is that of t
	plain  bool        // a is direct, and has no NULLs and no spellings
	parts  []*RowKeyer // the elements or values, or each member of t; nil for one that a lacks
	texts  *column.Formatter
	text   []byte
	keys   [][]byte // see coded and appendEntries
}

// RowKeyer returns a RowKeyer for an array whose values have the type t.
func (t *Tree) RowKeyer(a *column.Array) *RowKeyer { return t.rowKeyer(a, MaxDepth) }

func (t *Tree) rowKeyer(a *column.Array, depth int) *RowKeyer {
	k := &RowKeyer{t: t, a: a, depth: depth}
	switch {
	case depth == 0:
	case a.Layout == column.List && t.IsList():
		k.direct, k.parts = true, []*RowKeyer{t.Inner.rowKeyer(a.Children[0], depth-1)}
	case a.Layout == column.Map && t.IsMap():
		k.direct = t.Key.Storage != column.String || t.Key.Type == textTree.Type
		k.parts = []*RowKeyer{t.Inner.rowKeyer(a.Children[1], depth-1)}
	case a.Layout == column.Struct && t.IsStruct():
		k.direct = !slices.ContainsFunc(a.Names, func(name string) bool { return t.Index(name) < 0 })
		k.parts = make([]*RowKeyer, len(t.Names))
		for i, name := range a.Names {
			if at := t.Index(name); at >= 0 {
				k.parts[at] = t.Parts[at].rowKeyer(a.Children[i], depth-1)
			}
		}
	case a.Layout.IsNested() || a.JSON || t.IsNested():
	case a.Type == column.String:
		k.direct = t.Storage == column.String && t.Sub != Blob && !t.IsNested() && !t.hasScalarKeys() && !a.HasNumbers()
	default:
		k.direct = t.Storage != column.String
	}
	k.plain = k.direct && a.Valid == nil && a.Spelling == nil
	return k
}

// Append appends the key of a row.
func (k *RowKeyer) Append(dst []byte, row int) []byte {
	a := k.a
	if k.plain {
		switch a.Layout {
		case column.Int8:
			return appendNumberBits(dst, float64(a.I8[row]))
		case column.Int16:
			return appendNumberBits(dst, float64(a.I16[row]))
		case column.Int32:
			return appendNumberBits(dst, float64(a.I32[row]))
		case column.Int64:
			if n := a.I64[row]; !needsDigits(n) {
				return appendNumberBits(dst, float64(n))
			}
		case column.Code16:
			return appendTextKey(dst, keyString, a.Dict.Value(uint32(a.C16[row])))
		}
	}
	switch {
	case a.IsNull(row):
		return append(dst, keyNull)
	case !k.direct || a.Spelling != nil && !a.Spelling.IsNull(row) && !a.HasGaps(row):
	case a.Layout == column.List:
		return append(k.parts[0].appendRows(append(dst, keyList), a.Off[row], a.Off[row+1]), keyEnd)
	case a.Layout == column.Map:
		return append(k.appendEntries(append(dst, keyObject), a.Off[row], a.Off[row+1]), keyEnd)
	case a.Layout == column.Struct:
		dst = append(dst, keyObject)
		for _, part := range k.parts {
			if part == nil {
				dst = append(dst, keyNull)
			} else {
				dst = part.Append(dst, row)
			}
		}
		return append(dst, keyEnd)
	case a.Layout == column.Code8:
		return append(dst, k.coded(a.C8[row])...)
	case a.Layout == column.UUIDs:
		k.text = AppendUUID(k.text[:0], a.Data[row*UUIDBytes:][:UUIDBytes])
		return appendTextKey(dst, keyString, unsafe.String(&k.text[0], len(k.text)))
	case a.Type == column.String:
		return appendTextKey(dst, keyString, a.Text(row))
	case a.Type != column.Bool:
		v := a.Value(row)
		if f := v.Float + float64(v.Int); math.Abs(f) < 1<<53 {
			return appendNumberBits(dst, f)
		}
	}
	if k.texts == nil {
		k.texts = column.NewFormatter(a)
	}
	k.text = k.texts.Append(k.text[:0], row)
	if k.depth == MaxDepth {
		return k.t.AppendKey(dst, string(k.text))
	}
	return k.t.appendKey(dst, string(k.text), k.depth)
}

// Spelling appends what decides the texts of the rows, apart from their values: the names of
// members and the templates. If ok is true, rows with equal keys have equal texts, in all arrays
// with the same spelling.
func (k *RowKeyer) Spelling(dst []byte) (_ []byte, ok bool) {
	a := k.a
	if a.HasNumbers() && a.Stats.Time != 0 && a.Spelling == nil { // times of one form
		return append(dst, 't', byte(a.Stats.Time)), true
	}
	if !a.Layout.IsNested() {
		isUsual := k.direct && a.Spelling == nil && a.Type == k.t.Storage
		isNegativeZero := func(x float64) bool { return math.Float64bits(x) == 1<<63 } // -0.0 equals 0.0
		return dst, a.AllNull() || isUsual && !slices.ContainsFunc(a.F64, isNegativeZero)
	}
	if s := a.Spelling; s != nil {
		if s.Dict == nil || s.Dict.Len() != 1 || s.Valid != nil || a.N == 0 || !a.HasGaps(0) {
			return dst, false
		}
		dst = strconv.AppendQuote(dst, s.Dict.Value(0))
	}
	dst, ok = append(dst, '('), k.direct && a.Layout != column.Map // a map's entries may come in any order
	for _, name := range a.Names {
		dst = strconv.AppendQuote(dst, name)
	}
	for _, part := range k.parts {
		if ok && part != nil {
			dst, ok = part.Spelling(dst)
		}
	}
	return append(dst, ')'), ok
}

// appendEntries appends the keys of the entries of a map from lo up to hi, in their order.
func (k *RowKeyer) appendEntries(dst []byte, lo, hi int32) []byte {
	k.text, k.keys = k.text[:0], k.keys[:0]
	for row := int(lo); row < int(hi); row++ {
		start, name := len(k.text), k.a.Children[0].Text(row)
		if k.t.Key.Storage == column.String {
			k.text = appendTextKey(k.text, keyString, name)
		} else {
			k.text = k.t.Key.appendKey(k.text, name, 0)
		}
		k.text = k.parts[0].Append(k.text, row)
		k.keys = append(k.keys, k.text[start:])
	}
	slices.SortFunc(k.keys, bytes.Compare)
	for _, entry := range k.keys {
		dst = append(dst, entry...)
	}
	return dst
}

// appendRows appends the keys of the rows from lo up to hi.
func (k *RowKeyer) appendRows(dst []byte, lo, hi int32) []byte {
	a := k.a
	if k.plain && a.Layout == column.Code8 {
		for _, code := range a.C8[lo:hi] {
			dst = append(dst, k.coded(code)...)
		}
		return dst
	}
	if k.plain {
		switch a.Layout {
		case column.Int8:
			return appendIntKeys(dst, a.I8[lo:hi])
		case column.Int16:
			return appendIntKeys(dst, a.I16[lo:hi])
		case column.Int32:
			return appendIntKeys(dst, a.I32[lo:hi])
		case column.Int64:
			if values := a.I64[lo:hi]; !slices.ContainsFunc(values, needsDigits) {
				return appendIntKeys(dst, values)
			}
		}
	}
	for row := lo; row < hi; row++ {
		dst = k.Append(dst, int(row))
	}
	return dst
}

// needsDigits reports whether a FLOAT may round n, whose key is then longer than an intKey.
func needsDigits(n int64) bool { return n <= -1<<53 || n >= 1<<53 }

// intKey has what appendNumberBits appends for an INT.
type intKey [9]byte

func (k *intKey) set(n int64) {
	k[0] = keyNumber
	binary.BigEndian.PutUint64(k[1:], (math.Float64bits(float64(n))|1<<63)^uint64(n>>63))
}

func appendIntKeys[T int8 | int16 | int32 | int64](dst []byte, values []T) []byte {
	at, size := len(dst), len(values)*len(intKey{})
	dst = slices.Grow(dst, size)[:at+size]
	for i, n := range values {
		(*intKey)(dst[at+i*len(intKey{}):]).set(int64(n))
	}
	return dst
}

// FixedWidth returns the length of each key of structs that have only INTs, and else 0.
func (k *RowKeyer) FixedWidth() int {
	varies := func(part *RowKeyer) bool { return part == nil || !part.plain || part.a.Type != column.Int }
	if !k.plain || k.a.Layout != column.Struct || slices.ContainsFunc(k.parts, varies) {
		return 0
	}
	return 2 + len(k.parts)*len(intKey{})
}

// PutFixed writes the keys of some rows, which have a FixedWidth, one member at a time. It returns
// false if a number is too large for that.
func (k *RowKeyer) PutFixed(dst []byte, rows []int32) bool {
	width := k.FixedWidth()
	for i := range rows {
		dst[i*width], dst[(i+1)*width-1] = keyObject, keyEnd
	}
	ok := true
	for i := 0; i < len(k.parts) && ok && len(rows) > 0; i++ {
		switch a, to := k.parts[i].a, dst[1+i*len(intKey{}):]; a.Layout {
		case column.Int8:
			ok = putIntKeys(to, width, a.I8, rows)
		case column.Int16:
			ok = putIntKeys(to, width, a.I16, rows)
		case column.Int32:
			ok = putIntKeys(to, width, a.I32, rows)
		default:
			ok = putIntKeys(to, width, a.I64, rows)
		}
	}
	return ok
}

func putIntKeys[T int8 | int16 | int32 | int64](dst []byte, stride int, values []T, rows []int32) bool {
	for i, row := range rows {
		n := int64(values[row])
		if needsDigits(n) {
			return false
		}
		(*intKey)(dst[i*stride:]).set(n)
	}
	return true
}

// coded returns the key of the string with a code.
func (k *RowKeyer) coded(code uint8) []byte {
	if int(code) >= len(k.keys) {
		k.keys = append(k.keys, make([][]byte, int(code)+1-len(k.keys))...)
	}
	if k.keys[code] == nil {
		k.keys[code] = appendTextKey(nil, keyString, k.a.Dict.Value(uint32(code)))
	}
	return k.keys[code]
}
