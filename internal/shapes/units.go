package shapes

import (
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/collate"
	"github.com/eau2db/eau2/internal/decimal"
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

// wordDigits is the number of digits that one word surely holds.
const wordDigits = 18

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
func UnitsLeavesOf(col int, k collate.Kind) []Leaf {
	if !k.RoundsDigits() || k.AnyScale || k.Precision > decimal.MaxDigits {
		return nil
	}
	return UnitsLeaves(col, int(k.Scale), k.Precision <= wordDigits)
}

// WithUnits returns leaves with the units leaves that some columns lack.
func WithUnits(leaves []Leaf, kinds collate.Kinds) []Leaf {
	for col, k := range kinds {
		if own := UnitsLeavesOf(col, k); own != nil && !slices.Contains(leaves, own[0]) {
			leaves = slices.Concat(leaves, own)
		}
	}
	return leaves
}

// WordOf returns what the units leaf l has for some digits. ok is false if it cannot have them.
func (l Leaf) WordOf(digits string) (_ int64, ok bool) {
	w, scale := l.Word()
	units, ok := parseUnits(digits, scale)
	return w.Of(units), ok && w.holds(units)
}

func (w Word) holds(units decimal.Split) bool { return w != OnlyWord || units.High == 0 }

// parseUnits returns the units of digits. ok is false unless they are whole.
func parseUnits(digits string, scale int) (_ decimal.Split, ok bool) {
	n, exact, _ := decimal.Parse(digits)
	units, fits := n.Split(scale)
	return units, exact && fits
}

// unitsOfFloats sets the words to the units of FLOATs that hold all digits of their numbers, which
// is much faster than to parse these again. It returns false unless 15 digits at one scale do.
func unitsOfFloats(high, low []int64, xs []float64, w Word, scale int) bool {
	own, most := min(scale, wordDigits), largest(xs)
	for own >= 0 && most*math.Pow10(own) >= 1e15 {
		own--
	}
	if own < 0 || scale-own > wordDigits {
		return false
	}
	unit, factor := math.Pow10(own), int64(math.Pow10(scale-own))
	for row, x := range xs {
		whole := math.RoundToEven(x * unit)
		units := decimal.Split{Low: int64(whole)}.Times(factor)
		if whole/unit != x || !w.holds(units) {
			return false
		}
		high[row], low[row] = units.High, units.Low
	}
	return true
}

// addUnits adds the digits in a to the units leaves of its column. It returns false if these cannot
// have one of its values. floats is nil, or has the same numbers.
func addUnits(a *column.Array, leaves []*leafBuilder, floats []float64) bool {
	w, scale := leaves[0].Word()
	same := func(b *leafBuilder, l Leaf) bool { return b.Leaf == l }
	if w == NoWord || !slices.EqualFunc(leaves, UnitsLeaves(leaves[0].Col, scale, w == OnlyWord), same) {
		return false
	}
	low := leaves[len(leaves)-1].ExtendInts(a.N)
	high := low // which then overwrites it
	if w == HighWord {
		high = leaves[0].ExtendInts(a.N)
	}
	done := floats != nil && unitsOfFloats(high, low, floats, w, scale)
	for row := range a.N {
		if a.IsNull(row) {
			for _, b := range leaves {
				b.SetNull(row)
			}
		} else if !done {
			units, ok := parseUnits(textOf(a, row), scale)
			if !ok || !w.holds(units) {
				return false
			}
			high[row], low[row] = units.High, units.Low
		}
	}
	return true
}
