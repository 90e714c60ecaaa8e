package shapes

import (
	"math"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/kernel"
	"github.com/eau2db/eau2/internal/types/jsontext"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// A magnitude leaf is the value leaf of a column with nested wide numbers. It exists for its
// statistics: all rows of a chunk have the most digits that any number in the chunk has before its
// point. It is Unused as soon as a FLOAT may not hold one of these numbers.

const magnitudePath = valuePrefix + "magnitude"

// tooLong is the magnitude of a number that a FLOAT may not hold.
const tooLong = 16

// IsMagnitude reports whether l is a magnitude leaf.
func (l Leaf) IsMagnitude() bool { return l.Path == magnitudePath }

// MagnitudeLeaf returns the magnitude leaf of a column.
func MagnitudeLeaf(col int) Leaf { return valueLeaf(col, magnitudePath) }

// WithMagnitudes returns leaves with the magnitude leaves that some columns lack. If the first
// chunk isLarge, lists of INTs and lists with DECIMALs get one, too: it shows that their sums and
// products need only 64 bits.
func WithMagnitudes(leaves []Leaf, kinds sqltype.Kinds, isLarge bool) []Leaf {
	hasWideElements := func(k sqltype.Kind) bool { return !k.IsStruct() && k.HasWideParts() }
	isDecimal := func(t sqltype.Type) bool { return t.Of == column.Decimal }
	isWideDecimal := func(t sqltype.Type) bool { return isDecimal(t) && t.IsWide() && !t.AnyScale }
	for col, k := range kinds {
		has := func(l Leaf) bool { return l.Col == col && l.IsMagnitude() }
		hasNumbers := k.IsList() && (k.Elem().Storage == column.Int || k.Type().HasScalar(isDecimal))
		isUseful := isLarge && hasNumbers || anyNested(k, hasWideElements) || k.IsStruct() && k.Type().HasScalar(isWideDecimal)
		if isUseful && !slices.ContainsFunc(leaves, has) {
			leaves = append(slices.Clip(leaves), MagnitudeLeaf(col))
		}
	}
	return leaves
}

// HasNumberKeys reports whether a kind has numbers that a magnitude leaf does not see: the keys of
// maps are strings.
func HasNumberKeys(k sqltype.Kind) bool {
	return anyNested(k, func(k sqltype.Kind) bool {
		return k.IsMap() && (k.KeyType().Storage != column.String || k.KeyType().IsNested())
	})
}

// anyNested reports whether f is true for a list, struct or map that is k or within it.
func anyNested(k sqltype.Kind, f func(sqltype.Kind) bool) bool {
	if k.IsList() || k.IsMap() {
		return f(k) || anyNested(k.Elem().Kind, f)
	}
	within := func(m sqltype.Member) bool { return anyNested(m.Type.Kind, f) }
	return k.IsStruct() && (f(k) || slices.ContainsFunc(k.Members(), within))
}

// addMagnitude adds the rows of a, texts or a nested array, to the magnitude leaf among some leaves
// of its column. It returns the others.
func addMagnitude(a *column.Array, leaves []*leafBuilder) []*leafBuilder {
	i := slices.IndexFunc(leaves, (*leafBuilder).IsMagnitude)
	if i < 0 {
		return leaves
	}
	digits, rows := magnitudeOf(a, true), leaves[i].ExtendInts(a.N)
	for row := range rows {
		rows[row] = int64(digits)
	}
	leaves[i].Unused = digits >= tooLong
	return slices.Concat(leaves[:i], leaves[i+1:])
}

// magnitudeOf returns the greatest magnitude in a. isJSON says that its strings may have numbers.
func magnitudeOf(a *column.Array, isJSON bool) (digits int) {
	if a.Spelling != nil {
		digits = magnitudeOf(a.Spelling, true)
	}
	for _, c := range a.Children {
		digits = max(digits, magnitudeOf(c, c.JSON))
	}
	for row := 0; isJSON && !a.Layout.IsNested() && row < a.N && digits < tooLong; row++ {
		digits = max(digits, magnitudeOfText(textOf(a, row)))
	}
	if a.Type != column.String {
		most := max(largest(a.I8), largest(a.I16), largest(a.I32), largest(a.I64), largest(a.F64))
		for digits < tooLong && most >= math.Pow10(digits) {
			digits++
		}
	}
	return digits
}

func largest[T int8 | int16 | int32 | int64 | float64](values []T) float64 {
	if len(values) == 0 {
		return 0
	}
	lo, hi := kernel.MinMax(values)
	return max(-float64(lo), float64(hi))
}

// magnitudeOfText returns the greatest magnitude in a JSON text.
func magnitudeOfText(s string) (most int) {
	digits, isFraction := 0, false // the state of the current number
	for i := 0; i < len(s); i++ {
		switch c := s[i]; {
		case c-'0' <= 9:
			digits++
			if !isFraction {
				most = max(most, digits)
			} else if digits >= tooLong && c != '0' {
				return tooLong
			}
		case c == '.':
			isFraction = true
		case c|0x20 == 'e' && digits > 0:
			if i+1 < len(s) && s[i+1] != '-' {
				return tooLong
			}
		case c == '"':
			i = max(i, jsontext.StringEnd(s, i)-1)
		default:
			digits, isFraction = 0, false
		}
	}
	return most
}
