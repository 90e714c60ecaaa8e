package shapes

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/kernel"
)

// MaxWeight is the greatest column.Array.Weight of a nested array that a query makes. Its offsets
// then fit in 32 bits.
const MaxWeight = 1 << 30

// Concat returns the rows of some nested arrays, or of children of such, one after the other. Where
// these have different structures, the result has their JSON texts. Together they must not exceed
// MaxWeight.
func Concat(parts []*column.Array) *column.Array {
	var model *column.Array
	n, alike := 0, true
	parts = slices.DeleteFunc(slices.Clone(parts), func(a *column.Array) bool { return a.N == 0 })
	null := make([]bool, len(parts))
	for i, a := range parts {
		n, null[i] = n+a.N, a.AllNull()
		if model == nil && !null[i] {
			model = a
		}
		alike = alike && (null[i] || AreAlike(model, a))
	}
	switch {
	case len(parts) == 1:
		return parts[0]
	case model == nil:
		return column.NewNulls(n)
	}
	c := concatenation{parts, null, n, concatValid(parts, n)}
	if !alike {
		return c.texts(true, jsonOf)
	}
	r := c.like(model)
	r.Transient = true
	if slices.ContainsFunc(parts, func(a *column.Array) bool { return a.Spelling != nil }) {
		if r.Spelling = c.inner(true, func(a *column.Array) *column.Array { return a.Spelling }); r.Spelling.Type != column.String {
			r.Spelling = nil
		}
	}
	return r
}

// AreAlike reports whether Concat keeps the structure of two arrays at their roots.
func AreAlike(a, b *column.Array) bool {
	if a.Layout == column.Decimals && b.Layout == column.Decimals {
		sameTexts := a.Scale == b.Scale && a.Padded == b.Padded && a.Lengths == b.Lengths
		return sameTexts && slices.EqualFunc(a.Children, b.Children, AreAlike)
	}
	if a.Layout.IsNested() || b.Layout.IsNested() {
		return a.Layout == b.Layout && slices.Equal(a.Names, b.Names)
	}
	return a.Type == b.Type && a.JSON == b.JSON
}

func concatValid(parts []*column.Array, n int) []byte {
	if !slices.ContainsFunc(parts, func(a *column.Array) bool { return a.Valid != nil }) {
		return nil
	}
	valid, at := make([]byte, (n+7)/8+1), 0
	for _, a := range parts {
		for i := 0; i < a.N; i += 8 {
			bits := uint(1)<<min(8, a.N-i) - 1
			if a.Valid != nil {
				bits &= uint(a.Valid[i>>3])
			}
			valid[(at+i)>>3] |= byte(bits << (at & 7))
			valid[(at+i)>>3+1] = byte(bits << (at & 7) >> 8)
		}
		at += a.N
	}
	return valid[:len(valid)-1]
}

// concatenation has the parts of a call of Concat.
type concatenation struct {
	parts []*column.Array
	null  []bool // whether each part is all NULL, and so may have any layout
	n     int
	valid []byte
}

// each calls f with the parts that have values, and with their first row in the result.
func (c concatenation) each(f func(a *column.Array, at int)) {
	at := 0
	for i, a := range c.parts {
		if !c.null[i] {
			f(a, at)
		}
		at += a.N
	}
}

// like returns the rows of parts that are all like model.
func (c concatenation) like(model *column.Array) *column.Array {
	child := func(k int) *column.Array {
		byRow := model.Layout == column.Struct || model.Layout == column.Decimals
		return c.inner(byRow, func(a *column.Array) *column.Array { return a.Children[k] })
	}
	switch {
	case model.Layout == column.List:
		return column.NewList(c.offsets(), c.valid, child(0))
	case model.Layout == column.Map:
		return column.NewMap(c.offsets(), c.valid, child(0), child(1))
	case model.Layout.IsNested():
		members := make([]*column.Array, len(model.Names))
		for k := range members {
			members[k] = child(k)
		}
		r := column.NewStruct(c.n, c.valid, model.Names, members)
		r.Layout, r.Scale, r.Padded, r.Lengths = model.Layout, model.Scale, model.Padded, model.Lengths
		return r
	case model.Type == column.Bool:
		values := make([]bool, c.n)
		c.each(func(a *column.Array, at int) {
			for i := range a.N {
				values[at+i] = a.Bits[i>>3]>>(i&7)&1 != 0
			}
		})
		return column.Bools(values, c.valid)
	case model.Type == column.Int:
		values := column.MakeHuge[int64](c.n)
		c.each(func(a *column.Array, at int) { copyInts(values[at:], a) })
		return column.Ints(values, c.valid)
	case model.Type == column.Float:
		values := column.MakeHuge[float64](c.n)
		c.each(func(a *column.Array, at int) { copy(values[at:], a.F64) })
		return column.Floats(values, c.valid)
	}
	return c.strings(model)
}

// inner returns the concatenation of what of returns for each part, which may be nil. byRow says
// that this has a row for each of the part.
func (c concatenation) inner(byRow bool, of func(a *column.Array) *column.Array) *column.Array {
	var all []*column.Array
	for i, a := range c.parts {
		if !c.null[i] && of(a) != nil {
			all = append(all, of(a))
		} else if byRow {
			all = append(all, column.NewNulls(a.N))
		}
	}
	return Concat(all)
}

func (c concatenation) offsets() []int32 {
	off := make([]int32, c.n+1)
	rest := off
	for i, a := range c.parts {
		first, ends := rest[0], rest[1:a.N+1]
		if !c.null[i] {
			copy(ends, a.Off[1:])
		}
		for row := range ends {
			ends[row] += first
		}
		rest = rest[a.N:]
	}
	return off
}

// strings is like for strings. Codes, times and UUIDs keep a form that all parts have.
func (c concatenation) strings(model *column.Array) *column.Array {
	coded, timed, ids, entries := true, true, true, 0
	dicts := map[*column.Dict][]uint32{}
	c.each(func(a *column.Array, _ int) {
		coded, timed, ids = coded && a.Dict != nil, timed && a.HasNumbers(), ids && a.Layout == column.UUIDs
		if _, known := dicts[a.Dict]; coded && !known {
			dicts[a.Dict], entries = nil, entries+a.Dict.Len()
		}
	})
	switch {
	case ids:
		return c.uuids()
	case timed:
		return c.built(column.NewBuilder(column.String, nil).FindTimes(column.Timestamp))
	case coded && len(dicts) == 1:
		return c.codes(model.Dict, nil, model.JSON)
	case coded && entries <= c.n/4:
		return c.codes(c.mergeDicts(dicts), dicts, model.JSON)
	}
	return c.texts(model.JSON, (*column.Array).Texts)
}

func (c concatenation) uuids() *column.Array {
	r := column.NewStruct(c.n, c.valid, nil, nil) // NewStruct sets the statistics
	r.Layout, r.Data = column.UUIDs, column.MakeHuge[byte](c.n*kernel.UUIDBytes)
	c.each(func(a *column.Array, at int) { copy(r.Data[at*kernel.UUIDBytes:], a.Data) })
	return r
}

// built returns the array that an empty builder makes of the parts.
func (c concatenation) built(b *column.Builder) *column.Array {
	b.Brief()
	for i, a := range c.parts {
		if !c.null[i] {
			b.AppendArray(a, 0, a.N)
			continue
		}
		for range a.N {
			b.AppendNull()
		}
	}
	return b.Finish()
}

// mergeDicts returns a dictionary with the strings of all parts, and sets their codes in recoded.
func (c concatenation) mergeDicts(recoded map[*column.Dict][]uint32) *column.Dict {
	var all []string
	known := map[string]uint32{}
	c.each(func(a *column.Array, _ int) {
		if recoded[a.Dict] != nil {
			return
		}
		codes := make([]uint32, a.Dict.Len())
		for i := range codes {
			s, found := a.Dict.Value(uint32(i)), false
			if codes[i], found = known[s]; !found {
				codes[i], known[s] = uint32(len(all)), uint32(len(all))
				all = append(all, s)
			}
		}
		recoded[a.Dict] = codes
	})
	return column.NewDict(all)
}

// codes returns the rows as codes into d. recoded has these for the dictionaries that are not d.
func (c concatenation) codes(d *column.Dict, recoded map[*column.Dict][]uint32, isJSON bool) *column.Array {
	all := make([]uint32, c.n)
	c.each(func(a *column.Array, at int) {
		codes, to := all[at:at+a.N], recoded[a.Dict]
		kernel.Convert(codes, a.C8)
		kernel.Convert(codes, a.C16)
		copy(codes, a.C32)
		for i := 0; i < len(codes) && to != nil; i++ {
			if !a.IsNull(i) {
				codes[i] = to[codes[i]]
			}
		}
	})
	r := column.NarrowCodes(all, c.valid, d)
	r.JSON = isJSON
	return r
}

// texts returns plain strings. stringsOf returns those of a part, plain or as codes.
func (c concatenation) texts(isJSON bool, stringsOf func(*column.Array) *column.Array) *column.Array {
	size := 0
	c.each(func(a *column.Array, _ int) { size += len(a.Data) })
	off, text := make([]int32, c.n+1), make([]byte, 0, size)
	c.each(func(a *column.Array, at int) { text = appendTexts(text, off[at+1:], stringsOf(a)) })
	if len(text) != int(int32(len(text))) {
		panic(column.ErrTooMuchText)
	}
	for i := range c.n {
		off[i+1] = max(off[i], off[i+1])
	}
	r := column.Texts(off, text, c.valid)
	r.JSON, r.Transient = isJSON, true
	return r
}

// appendTexts appends the strings of a, and sets where each of them ends.
func appendTexts(text []byte, ends []int32, a *column.Array) []byte {
	if a.Layout == column.Plain {
		shift := int32(len(text)) - a.Off[0]
		for i, end := range a.Off[1 : a.N+1] {
			ends[i] = end + shift
		}
		return append(text, a.Data[a.Off[0]:a.Off[a.N]]...)
	}
	for i := range a.N {
		if !a.IsNull(i) {
			text = append(text, a.Text(i)...)
		}
		ends[i] = int32(len(text))
	}
	return text
}

// jsonOf returns the JSON texts of any child.
func jsonOf(a *column.Array) *column.Array {
	f, off, text := column.NewFormatter(a), make([]int32, a.N+1), []byte{}
	for i := range a.N {
		if !a.IsNull(i) {
			text = f.Append(text, i)
		}
		off[i+1] = int32(len(text))
	}
	if len(text) != int(off[a.N]) {
		panic(column.ErrTooMuchText)
	}
	return column.Texts(off, text, a.Valid)
}
