package aggregate

import (
	"math"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
)

// States that keep many values have a BOOL, an INT or a FLOAT as a word with its order.

// orderedBits converts between the bits of a FLOAT and a word with its order.
func orderedBits(w int64) int64 { return w ^ int64(uint64(w>>63)>>1) }

// negativeZero is the word of -0.0, which equals 0.0.
const negativeZero = -1

// wordAt returns the word of value i, or 0 for a string.
func wordAt(v *vector.Vec, i int) int64 {
	switch v.Type {
	case column.Int:
		return v.Int[i]
	case column.Float:
		return orderedBits(int64(math.Float64bits(v.Float[i])))
	case column.Bool:
		return int64(vector.BoolBytes(v.Bool)[i])
	}
	return 0
}

// keyWordAt is wordAt with one word for 0.0 and -0.0.
func keyWordAt(v *vector.Vec, i int) int64 {
	if w := wordAt(v, i); w != negativeZero || v.Type != column.Float {
		return w
	}
	return 0
}

// ValueOfWord returns the value of a word, whose order as an INT is that of the values.
func ValueOfWord(t column.Type, word int64) column.Value {
	if t == column.Float {
		return column.FloatValue(math.Float64frombits(uint64(orderedBits(word))))
	}
	return column.Value{Type: t, Valid: true, Int: word}
}

// keptText returns string i for a state to keep.
func keptText(v *vector.Vec, i int) string {
	if v.Borrowed {
		return strings.Clone(v.Text(i))
	}
	return v.Text(i)
}
