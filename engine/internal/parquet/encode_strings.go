package parquet

import (
	"encoding/binary"
	"slices"
	"unsafe"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/kernel"
)

// A column chunk has plain strings if its dictionary would pass one of these limits, or if hardly
// any of its first strings repeat.
const (
	maxDictStrings = column.ChunkRows / 4
	maxDictBytes   = 4 << 20
	trialRows      = 8 << 10
)

const (
	pageBytes    = 256 << 10 // of plain strings, after which a page ends; it then fits in the cache
	maxStatBytes = 64        // of a minimum or maximum in the footer
)

// encodeStrings writes the pages of a STRING column.
func (e *encoder) encodeStrings(pieces []piece) {
	e.lo, e.hi, e.some = "", "", false
	if e.buildDictionary(pieces) {
		e.dictionaryPages(len(e.known))
	} else {
		e.plainStrings(pieces)
	}
	if e.some && len(e.lo) <= maxStatBytes && len(e.hi) <= maxStatBytes {
		e.chunk.stats.min, e.chunk.stats.max = append([]byte{}, e.lo...), append([]byte{}, e.hi...)
	}
	clear(e.known)
	e.lo, e.hi, e.translated = "", "", nil
}

// observe widens the minimum and the maximum.
func (e *encoder) observe(s string) {
	switch {
	case !e.some:
		e.lo, e.hi, e.some = s, s, true
	case s < e.lo:
		e.lo = s
	case s > e.hi:
		e.hi = s
	}
}

// buildDictionary sets dict, codes and valid. It returns false if a dictionary does not pay.
func (e *encoder) buildDictionary(pieces []piece) bool {
	for _, p := range pieces {
		v, before := p.values, len(e.codes)
		if v.Dict != nil && v.Dict != e.translated && v.Dict.Len() <= maxDictStrings {
			e.translated, e.translation = v.Dict, slices.Grow(e.translation[:0], v.Dict.Len())[:v.Dict.Len()]
			clear(e.translation)
		}
		translate := v.Dict != nil && v.Dict == e.translated
		for row := p.lo; row < p.hi; row++ {
			switch {
			case v.IsNull(row):
			case !translate:
				e.codes = append(e.codes, e.code(v.Text(row)))
			default:
				code := &e.translation[v.Code[row]]
				if *code == 0 {
					*code = 1 + e.code(v.Text(row))
				}
				e.codes = append(e.codes, *code-1)
			}
			if len(e.dict) > maxDictBytes {
				return false
			}
		}
		n, rows := len(e.known), len(e.codes)
		if n > maxDictStrings || before < trialRows && rows >= trialRows && n > rows-rows/10 {
			return false
		}
		e.addLevels(p)
	}
	return len(e.known) > 0 && len(e.known) < len(e.codes)
}

// code returns the code of s, and adds s to the dictionary if it is new.
func (e *encoder) code(s string) uint32 {
	code, ok := e.known[s]
	if !ok {
		code, e.dict = uint32(len(e.known)), appendString(e.dict, s)
		// The copies lie close together, so looking them up misses the cache less often.
		e.known[unsafe.String(unsafe.SliceData(e.dict[len(e.dict)-len(s):]), len(s))] = code
		e.observe(s)
	}
	return code
}

// plainStrings writes pages without a dictionary.
func (e *encoder) plainStrings(pieces []piece) {
	e.clearLevels()
	e.plain = e.plain[:0]
	for i, p := range pieces {
		for row := p.lo; row < p.hi; row++ {
			if !p.values.IsNull(row) {
				s := p.values.Text(row)
				e.plain = appendString(e.plain, s)
				e.observe(s)
			}
		}
		e.addLevels(p)
		if len(e.plain) >= pageBytes || i == len(pieces)-1 {
			e.body = append(e.appendLevels(e.body[:0]), e.plain...)
			e.dataPage(plain)
			e.plain = e.plain[:0]
		}
	}
}

func appendString(b []byte, s string) []byte {
	return append(binary.LittleEndian.AppendUint32(b, uint32(len(s))), s...)
}

// textBytes returns the number of bytes that some rows of v have as plain strings.
func textBytes(v *vector.Vec, lo, hi int) (n int) {
	if v.IsNested() && v.Nested.Layout == column.UUIDs {
		return kernel.UUIDBytes * (hi - lo)
	}
	if v.IsNested() {
		return int(vector.WeightOf(v.Nested.Array, v.Nested.Rows[lo:hi]))
	}
	for row := lo; row < hi && v.Type == column.String; row++ {
		n += len(v.Text(row))
	}
	return n
}
