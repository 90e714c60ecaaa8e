package column

import (
	"math"

	"github.com/eau2db/eau2/internal/kernel"
	"github.com/eau2db/eau2/internal/stringhash"
)

// NoCode stands for a string that a merged dictionary does not hold.
const NoCode = ^uint32(0)

// DictMerger merges several dictionaries of one column, whose chunks were made separately. The
// strings of the first keep their codes. Only one goroutine may use it at a time.
type DictMerger struct {
	limit     int
	textLimit int
	table     dictTable
}

// NewDictMerger returns a DictMerger. The merged dictionary has the same limits as that of a
// DictBuilder.
func NewDictMerger() *DictMerger {
	return &DictMerger{limit: maxDictStrings, textLimit: maxDictText, table: newDictTable()}
}

// Add adds the strings of d and returns the merged code for each code of d, for use in
// [Array.Recode]. A string for which the merged dictionary has no room gets NoCode.
func (m *DictMerger) Add(d *Dict) (codes []uint32) {
	codes = make([]uint32, d.Len())
	for i := range codes {
		s := d.Value(uint32(i))
		hash := stringhash.Of(s)
		code, ok := m.table.find(s, hash)
		switch {
		case ok:
		case m.table.size() >= m.limit || len(m.table.text)+len(s) > m.textLimit:
			code = NoCode
		default:
			if m.table.isCrowded(1) {
				m.table.slots = m.table.enlarged()
			}
			code = m.table.add(s, hash)
		}
		codes[i] = code
	}
	return codes
}

// Dict returns the merged dictionary, or nil if it has no strings. Call it after the last Add.
func (m *DictMerger) Dict() *Dict {
	if m.table.size() == 0 {
		return nil
	}
	return newTextDict(exact(m.table.off), exact(m.table.text))
}

// Recode returns an array with the same values as a, but with code codes[c] in place of c, in the
// narrowest layout. The caller must set its Dict. If one of the values gets NoCode, the result has
// plain strings. An array without codes is returned unchanged.
func (a *Array) Recode(codes []uint32) *Array {
	var old []uint32
	switch a.Layout {
	case Code8:
		if r := a.recodeBytes(codes); r != nil {
			return r
		}
		old = widen(a.C8)
	case Code16:
		old = widen(a.C16)
	case Code32:
		old = a.C32
	default:
		return a
	}
	r := *a
	r.Dict, r.C8, r.C16, r.C32 = nil, nil, nil, nil
	fresh := make([]uint32, a.N)
	top := uint32(0)
	for i, c := range old {
		if a.IsNull(i) {
			continue // stays 0
		}
		fresh[i] = codes[c]
		top = max(top, codes[c])
	}
	switch {
	case top == NoCode:
		r.Layout = Plain
		r.Off, r.Data = a.plain(old)
	case top <= math.MaxUint8:
		r.Layout, r.C8 = Code8, make([]uint8, a.N)
		kernel.Convert(r.C8, fresh)
	case top <= math.MaxUint16:
		r.Layout, r.C16 = Code16, make([]uint16, a.N)
		kernel.Convert(r.C16, fresh)
	default:
		r.Layout, r.C32 = Code32, fresh
	}
	return &r
}

// recodeBytes is Recode without wider copies, for Code8. It returns nil if a has NULLs, or a new
// code may need more than a byte.
func (a *Array) recodeBytes(codes []uint32) *Array {
	var table [1 << 8]uint8
	codes = codes[:min(len(codes), len(table))]
	if a.Valid != nil || maxCode(codes) > math.MaxUint8 {
		return nil
	}
	kernel.Convert(table[:len(codes)], codes)
	fresh := make([]uint8, len(a.C8))
	for i, c := range a.C8 {
		fresh[i] = table[c]
	}
	r := *a
	r.Dict, r.C8 = nil, fresh
	return &r
}

func widen[T uint8 | uint16](s []T) []uint32 {
	w := make([]uint32, len(s))
	for i, c := range s {
		w[i] = uint32(c)
	}
	return w
}

// plain returns the strings of a as offsets and text. codes has the code of every row.
func (a *Array) plain(codes []uint32) (off []int32, data []byte) {
	off, data = make([]int32, 1, a.N+1), []byte{}
	for i, c := range codes {
		if !a.IsNull(i) {
			data = append(data, a.Dict.Value(c)...)
		}
		off = append(off, int32(len(data)))
	}
	return off, data
}
