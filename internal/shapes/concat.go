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
		alike = alike && (null[i] || areAlike(model, a))
	}
	switch {
	case len(parts) == 1:
		return parts[0]
	case model == nil:
		return column.NewNulls(n)
	}
	c := concatenation{parts, null, n, concatValid(parts, n)}
	if !alike {
		return c.texts(true, func(a *column.Array) func([]byte, int) []byte { return column.NewFormatter(a).Append })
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

func areAlike(a, b *column.Array) bool {
	if a.Layout.IsNested() || b.Layout.IsNested() {
		return a.Layout == b.Layout && slices.Equal(a.Names, b.Names)
	}
	return a.Type == b.Type && a.JSON == b.JSON
}

func concatValid(parts []*column.Array, n int) []byte {
	if !slices.ContainsFunc(parts, func(a *column.Array) bool { return a.Valid != nil }) {
		return nil
	}
	valid, at := make([]byte, (n+7)/8), 0
	for _, a := range parts {
		for i := range a.N {
			if !a.IsNull(i) {
				valid[(at+i)>>3] |= 1 << ((at + i) & 7)
			}
		}
		at += a.N
	}
	return valid
}

// concatenation has the parts of a call of Concat.
type concatenation struct {
	parts []*column.Array
	null  []bool // for each: it has only NULLs, and may have any layout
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
		return c.inner(model.Layout == column.Struct, func(a *column.Array) *column.Array { return a.Children[k] })
	}
	switch {
	case model.Layout == column.List:
		return column.NewList(c.offsets(), c.valid, child(0))
	case model.Layout == column.Map:
		return column.NewMap(c.offsets(), c.valid, child(0), child(1))
	case model.Layout == column.Struct:
		members := make([]*column.Array, len(model.Names))
		for k := range members {
			members[k] = child(k)
		}
		return column.NewStruct(c.n, c.valid, model.Names, members)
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
		c.each(func(a *column.Array, at int) {
			kernel.Convert(values[at:], a.I8)
			kernel.Convert(values[at:], a.I16)
			kernel.Convert(values[at:], a.I32)
			copy(values[at:], a.I64)
		})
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
	off := make([]int32, 1, c.n+1)
	for i, a := range c.parts {
		first := off[len(off)-1]
		for row := range a.N {
			if c.null[i] {
				off = append(off, first)
			} else {
				off = append(off, first+a.Off[row+1])
			}
		}
	}
	return off
}

// strings is like for strings. They keep a dictionary that all have.
func (c concatenation) strings(model *column.Array) *column.Array {
	coded := model.Dict != nil
	c.each(func(a *column.Array, _ int) { coded = coded && a.Dict == model.Dict })
	if !coded {
		return c.texts(model.JSON, func(a *column.Array) func([]byte, int) []byte {
			a = a.Texts()
			return func(dst []byte, i int) []byte { return append(dst, a.Text(i)...) }
		})
	}
	codes := make([]uint32, c.n)
	c.each(func(a *column.Array, at int) {
		kernel.Convert(codes[at:], a.C8)
		kernel.Convert(codes[at:], a.C16)
		copy(codes[at:], a.C32)
	})
	r := column.NarrowCodes(codes, c.valid, model.Dict)
	r.JSON = model.JSON
	return r
}

// texts returns plain strings. writer returns the function that appends those of a part.
func (c concatenation) texts(isJSON bool, writer func(a *column.Array) func(dst []byte, i int) []byte) *column.Array {
	off, text := make([]int32, c.n+1), []byte{}
	c.each(func(a *column.Array, at int) {
		appendRow := writer(a)
		for i := range a.N {
			if !a.IsNull(i) {
				text = appendRow(text, i)
			}
			off[at+i+1] = int32(len(text))
		}
	})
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

// Pick is a.Gather for rows of which some may be negative. Those become NULL.
func Pick(a *column.Array, rows []int32) *column.Array {
	if !slices.ContainsFunc(rows, func(row int32) bool { return row < 0 }) {
		return a.Gather(rows)
	}
	var present []int32
	places := make([]int32, len(rows))
	for i, row := range rows {
		if row >= 0 {
			present = append(present, row)
			places[i] = int32(len(present))
		}
	}
	return Concat([]*column.Array{column.NewNulls(1), a.Gather(present)}).Gather(places)
}
