package shapes

import (
	"slices"
	"strconv"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/types/decimal"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// Units leaves are the value leaves of a column of digits with a fixed scale. They count its
// numbers in units of the last digit, as one INT or as the two words of a decimal.Split.

// Word says what a leaf has of the units.
type Word uint8

// The words. NoWord is that of all other leaves.
const (
	NoWord Word = iota
	OnlyWord
	HighWord
	LowWord
)

// wordPrefixes has the path of each Word, which the scale follows.
var wordPrefixes = [...]string{"", valuePrefix + "units", valuePrefix + "high", valuePrefix + "low"}

// Of returns the word w of some units.
func (w Word) Of(units decimal.Split) int64 {
	if w == HighWord {
		return units.High
	}
	return units.Low
}

// UnitsLeaves returns the leaves for the units of a column: one, or the high and the low word.
func UnitsLeaves(col, scale int, oneWord bool) []Leaf {
	leaf := func(w Word) Leaf { return valueLeaf(col, wordPrefixes[w]+strconv.Itoa(scale)) }
	if oneWord {
		return []Leaf{leaf(OnlyWord)}
	}
	return []Leaf{leaf(HighWord), leaf(LowWord)}
}

// Word returns what l has of the units of its column, and their scale.
func (l Leaf) Word() (_ Word, scale int) {
	for w := OnlyWord; w <= LowWord; w++ {
		if digits, ok := strings.CutPrefix(l.Path, wordPrefixes[w]); ok {
			if scale, err := strconv.ParseUint(digits, 10, 8); err == nil {
				return w, int(scale)
			}
		}
	}
	return NoWord, 0
}

// IsUnits reports whether l is a units leaf.
func (l Leaf) IsUnits() bool {
	w, _ := l.Word()
	return w != NoWord
}

// UnitsLeavesOf returns the UnitsLeaves for a table's column of any kind, or nil.
func UnitsLeavesOf(col int, k sqltype.Kind) []Leaf {
	const wordDigits = 18
	if !k.RoundsDigits() || k.AnyScale || k.Precision > decimal.MaxDigits {
		return nil
	}
	return UnitsLeaves(col, int(k.Scale), k.Precision <= wordDigits)
}

// WithUnits returns leaves with the units leaves that some columns lack. A column gets none if its
// first chunk is large and suggests that the number leaf will do. For first, see ValueLeaves.
func WithUnits(leaves []Leaf, kinds sqltype.Kinds, first func(col int) *column.Array) []Leaf {
	all := slices.Clip(leaves)
	for col, k := range kinds {
		own := UnitsLeavesOf(col, k)
		if own == nil || slices.Contains(leaves, own[0]) {
			continue
		}
		if first == nil || !hasManyShortNumbers(first(col), k) {
			all = append(all, own...)
		}
	}
	return slices.Clip(all)
}

// hasManyShortNumbers reports whether a, which may be nil, has many values, of which a sample fits
// the number leaf.
func hasManyShortNumbers(a *column.Array, k sqltype.Kind) bool {
	if a == nil || !k.StoresDigits() || a.N-int(a.Stats.Nulls) < manyValues {
		return false
	}
	for row := 0; row < a.N; row += a.N / manyValues {
		if _, fits := k.NumberOf(textOf(a, row)); !fits && !a.IsNull(row) {
			return false
		}
	}
	return true
}

// addUnits adds the digits in a to the units leaves of its column. It returns false if these cannot
// have one of its values.
func addUnits(a *column.Array, leaves []*leafBuilder) bool {
	w, scale := leaves[0].Word()
	same := func(b *leafBuilder, l Leaf) bool { return b.Leaf == l }
	if w == NoWord || !slices.EqualFunc(leaves, UnitsLeaves(leaves[0].Col, scale, w == OnlyWord), same) {
		return false
	}
	low := leaves[len(leaves)-1].ExtendInts(a.N)
	high := low // low words overwrite the high ones unless these have a leaf
	if w == HighWord {
		high = leaves[0].ExtendInts(a.N)
	}
	for row := range a.N {
		if a.IsNull(row) {
			for _, b := range leaves {
				b.SetNull(row)
			}
			continue
		}
		n, exact, _ := decimal.Parse(textOf(a, row))
		units, fits := n.Split(scale)
		if !exact || !fits {
			return false
		}
		if w == OnlyWord && units.High != 0 {
			return false
		}
		high[row], low[row] = units.High, units.Low
	}
	return true
}
