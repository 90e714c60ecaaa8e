package nested

import (
	"encoding/binary"
	"math/bits"
	"strings"
	"unicode/utf8"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
)

// Split returns the lists of the parts of the strings of v between separators, or of their
// characters for an empty one. A NULL in either gives an empty list. It takes the memory from the
// room of out.
func Split(out, v, separators *vector.Vec) (*column.Array, error) {
	texts, marks := v.Strings(), separators.Strings()
	first, size := make([]int32, len(texts)+1), 0
	for row, s := range texts {
		first[row+1] = first[row]
		if v.IsNull(row) || separators.IsNull(row) {
			continue
		}
		n := SplitLength(s, marks[row])
		if err := out.TakeElements(int64(len(s)) + 4*n); err != nil {
			return nil, err
		}
		first[row+1] += int32(n)
		size += len(s)
	}
	off, text := make([]int32, first[len(texts)]+1), make([]byte, size)
	for row, s := range texts {
		if first[row] < first[row+1] {
			copyParts(text, off[first[row]:], s, marks[row])
		}
	}
	parts := column.Texts(off, text[:off[len(off)-1]], nil)
	parts.Transient = true
	return column.NewList(first, nil, parts), nil
}

// SplitLength returns the number of parts that Split makes of s.
func SplitLength(s, separator string) int64 {
	if separator == "" {
		return int64(utf8.RuneCountInString(s))
	}
	return int64(strings.Count(s, separator) + 1)
}

// copyParts copies the parts of s between separators to text, from off[0] on, and sets the further
// offsets to their ends. text must have room for all of s.
func copyParts(text []byte, off []int32, s, separator string) {
	at, k := int(off[0]), 1
	if separator == "" {
		copy(text[at:], s)
		for i := range s {
			off[k-1] = int32(at + i)
			k++
		}
		off[k-1] = int32(at + len(s))
		return
	}
	if len(separator) > 1 {
		for part := range strings.SplitSeq(s, separator) {
			at += copy(text[at:], part)
			off[k] = int32(at)
			k++
		}
		return
	}
	// Most parts are short, so this copies eight bytes at a time, and overwrites those too many.
	const ones, highs = 0x0101010101010101, 0x8080808080808080
	mark, i := separator[0], 0
	for i+8 <= len(s) {
		word := binary.LittleEndian.Uint64([]byte(s[i : i+8]))
		binary.LittleEndian.PutUint64(text[at:], word)
		word ^= uint64(mark) * ones
		n := bits.TrailingZeros64((word-ones)&^word&highs) / 8
		found := 1 - n/8
		at += n
		off[k] = int32(at)
		i, k = i+n+found, k+found
	}
	for ; i < len(s); i++ {
		found := 0
		if s[i] == mark {
			found = 1
		}
		text[at], off[k] = s[i], int32(at)
		at, k = at+1-found, k+found
	}
	off[k] = int32(at)
}
