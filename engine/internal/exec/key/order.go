package key

import (
	"encoding/binary"
	"math"
	"unsafe"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/kernel"
)

// OrderedWords sets w to normalized keys, words with the order of the values of v, and returns it.
// NULL is 0. The word of a string is its rank in dict, or its first 8 bytes if dict is nil.
func OrderedWords(w []uint64, v *vector.Vec, dict *column.Dict) []uint64 {
	switch v.Type {
	case column.Bool:
		kernel.Shift64(w, vector.BoolBytes(v.Bool), 0, 0)
	case column.Int:
		kernel.Shift64(w, v.Int, 0, 1<<63)
	case column.Float:
		for i, x := range v.Float {
			w[i] = FloatWord(x)
		}
	case column.String:
		if dict != nil {
			rank := dict.Rank()
			for i, c := range v.Code {
				w[i] = uint64(rank[c])
			}
			break
		}
		for i, s := range v.Strings() {
			w[i] = PrefixWord(s)
		}
	}
	if v.Null != nil {
		for i, null := range v.Null {
			if null {
				w[i] = 0
			}
		}
	}
	return w
}

// WordRange returns the least and the greatest of the OrderedWords of v with its dictionary,
// without those of NULLs. lo > hi if there are none. spare must be at least as long as v.
func WordRange(v *vector.Vec, spare []uint64) (lo, hi uint64) {
	switch dense := v.Null == nil && v.Len() > 0; {
	case dense && v.Type == column.Int:
		least, most := kernel.MinMax(v.Int)
		return uint64(least) ^ 1<<63, uint64(most) ^ 1<<63
	case dense && v.Type == column.Float:
		least, most := kernel.MinMax(v.Float)
		return FloatWord(least), FloatWord(most)
	}
	lo = math.MaxUint64
	for i, x := range OrderedWords(spare[:v.Len()], v, v.Dict) {
		if !v.IsNull(i) {
			lo, hi = min(lo, x), max(hi, x)
		}
	}
	return lo, hi
}

// FloatWord returns a word with the order of the float. The words of 0 and -0 are the same.
func FloatWord(x float64) uint64 {
	b := math.Float64bits(x + 0)
	return b ^ (uint64(int64(b)>>63) | 1<<63)
}

// WordFloat is the inverse of FloatWord.
func WordFloat(w uint64) float64 {
	return math.Float64frombits(w ^ (uint64(int64(^w)>>63) | 1<<63))
}

// PrefixWord returns the first 8 bytes of s as a number with the same order.
func PrefixWord(s string) uint64 {
	if len(s) >= 8 {
		return binary.BigEndian.Uint64(unsafe.Slice(unsafe.StringData(s), 8))
	}
	var w uint64
	for i := range 8 {
		w <<= 8
		if i < len(s) {
			w |= uint64(s[i])
		}
	}
	return w
}
