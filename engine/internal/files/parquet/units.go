package parquet

import (
	"encoding/binary"

	"github.com/eau2db/eau2/engine/internal/files/typetext"
	number "github.com/eau2db/eau2/internal/types/decimal"
	"github.com/eau2db/eau2/internal/types/shapes"
)

// addUnitsLeaves adds the leaves with the stored integers of a decimal that is read as digits.
func (f *File) addUnitsLeaves(col int) {
	n := f.columns[col]
	size := width(n.kind, n.length)
	hasDigits := n.flat() && n.logical == decimal && n.width == typetext.WideDigits
	fits := n.kind == int64s || n.kind == fixedArrays && size > 0 && size <= 16
	if !hasDigits || !fits || max(uint(n.scale), uint(n.precision)) > number.MaxDigits {
		return
	}
	for _, l := range shapes.UnitsLeaves(col, n.scale, size <= 8) {
		leaf := new(*n)
		leaf.width = typetext.WideInt
		leaf.word, _ = l.Word()
		f.columns, f.parts = append(f.columns, leaf), append(f.parts, l)
	}
}

// convertToUnits makes INTs of one word of the stored decimals.
func (v *values) convertToUnits(n *node) {
	if n.kind == int64s {
		return
	}
	words, text, size, word := v.makeInts(len(v.start)), v.text, n.length, n.word
	for i, at := range v.start {
		b := text[at:][:size]
		if size <= 8 {
			words[i], _ = typetext.Units(b)
			continue
		}
		hi := int64(binary.BigEndian.Uint64(b)) >> (8 * (16 - size) & 63)
		words[i] = word.Of(number.SplitOf(hi, binary.BigEndian.Uint64(b[size-8:])))
	}
	v.start, v.end = v.start[:0], v.end[:0]
}
