package shapes

import (
	"math"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/kernel"
	"github.com/eau2db/eau2/internal/types/decimal"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/internal/types/times"
)

// Digits with a fixed scale, times of day and intervals come from a query as arrays with the layout
// column.Decimals. A table stores them so, too. The children are then its leaves, and their Names
// are the paths of these. Parquet files give their decimals and times of day in this form, too.

// TakesDecimals reports whether a column of the kind k may have such arrays.
func TakesDecimals(k sqltype.Kind) bool { return hasFixedDigits(k) || lengthPaths(k.Of) != nil }

func hasFixedDigits(k sqltype.Kind) bool { return k.RoundsDigits() && !k.AnyScale }

// keepsSpelling reports whether queries see the digits of a column as they were written. Those from
// a file with typed decimals are Padded.
func keepsSpelling(k sqltype.Kind) bool { return hasFixedDigits(k) && !k.StoresDigits() }

// Suits reports whether a column of the kind k may have the nested array a.
func Suits(a *column.Array, k sqltype.Kind) bool {
	switch {
	case a.Layout == column.List && a.Children[0].JSON && k.Elem().IsAnyJSON():
		return false // a Parser finds the structure of the elements, which takes less space
	case a.Layout != column.Decimals:
		return k.IsNested()
	case a.Lengths != nil:
		return lengthPaths(k.Of) != nil
	}
	return hasFixedDigits(k) && a.Scale == k.Scale && a.Padded == keepsSpelling(k)
}

// HasManyDigits reports whether it pays to store the digits in a without their text.
func HasManyDigits(a *column.Array) bool {
	const rowBytes = 16
	return a.N*rowBytes >= MinStoredBytes && !a.AllNull()
}

// NewDecimals returns the array with some children.
func NewDecimals(scale int, children ...*column.Array) *column.Array {
	a := column.NewStruct(children[0].N, children[0].Valid, make([]string, len(children)), children)
	a.Layout, a.Scale = column.Decimals, uint8(scale)
	return a
}

// OfWords returns the array with the words of some units. It keeps its arguments. high and valid
// may be nil.
func OfWords(low, high []int64, valid []byte, scale int) *column.Array {
	if high == nil {
		return NewDecimals(scale, column.Ints(low, valid))
	}
	return NewDecimals(scale, column.Ints(low, valid), column.Ints(high, valid))
}

// Words is the inverse of OfWords, for any children. It returns nil if some units have more than
// 38 digits. The caller must not change the words.
func Words(a *column.Array) (low, high []int64) {
	first := a.Children[0]
	if len(a.Children) > 1 {
		return intsOf(first), intsOf(a.Children[1])
	}
	high = make([]int64, a.N)
	if first.Type == column.Int {
		return intsOf(first), high
	}
	low = make([]int64, a.N)
	power, limit := shortUnits(a.Scale)
	for i, x := range first.F64 {
		if units := math.RoundToEven(x * power); math.Abs(units) < limit && units/power == x {
			low[i] = int64(units)
			continue
		}
		units, fits := decimal.OfFloat(x).Split(int(a.Scale))
		if !fits {
			return nil, nil
		}
		low[i], high[i] = units.Low, units.High
	}
	return low, high
}

// shortUnits returns 10^scale, and the limit below which FLOATs convert units and numbers exactly.
func shortUnits(scale uint8) (power, limit float64) {
	const exactPowers = 22
	if scale > exactPowers {
		return 1, 0
	}
	return math.Pow10(int(scale)), 1e15
}

// intsOf returns the values of an INT array. They may share its memory.
func intsOf(a *column.Array) []int64 {
	if a.Layout == column.Int64 {
		return a.I64
	}
	values := make([]int64, a.N)
	copyInts(values, a)
	return values
}

func copyInts(dst []int64, a *column.Array) {
	kernel.Convert(dst, a.I8)
	kernel.Convert(dst, a.I16)
	kernel.Convert(dst, a.I32)
	copy(dst, a.I64)
}

// numbersOf returns Decimals as an array of FLOATs or INTs, or nil if that would lose a digit.
func numbersOf(a *column.Array, t column.Type) *column.Array {
	if first := a.Children[0]; first.Type == column.Float && t == column.Float {
		return first
	}
	low, high := Words(a)
	if low == nil || t == column.Int && (a.Scale > 0 || largest(high) > 0) {
		return nil
	}
	if t == column.Int {
		return column.Ints(low, a.Valid)
	}
	floats := make([]float64, a.N)
	power, limit := shortUnits(a.Scale)
	for i, units := range low {
		if high[i] == 0 && math.Abs(float64(units)) < limit {
			floats[i] = float64(units) / power
			continue
		}
		n, _ := decimal.Split{High: high[i], Low: units}.Number(int(a.Scale))
		var exact bool
		if floats[i], exact = n.Float64(); !exact {
			return nil
		}
	}
	return column.Floats(floats, a.Valid)
}

// addDecimals adds the rows of a to the leaves of its column. Those that cannot have them become
// Unused.
func addDecimals(a *column.Array, leaves []*leafBuilder) {
	var low, high []int64
	if slices.ContainsFunc(leaves, (*leafBuilder).IsUnits) {
		low, high = Words(a)
	}
	for _, b := range leaves {
		var rows *column.Array
		switch word, scale := b.Word(); {
		case a.Lengths != nil:
			rows = a.Children[0]
		case b.IsNumber():
			rows = numbersOf(a, b.Leaf.Type.Storage)
		case low == nil || scale != int(a.Scale):
		case word == HighWord:
			rows = column.Ints(high, a.Valid)
		case word == LowWord, word == OnlyWord && largest(high) == 0:
			rows = column.Ints(low, a.Valid)
		}
		b.Unused = rows == nil
		if rows != nil {
			b.Reserve(a.N)
			b.AppendArray(rows, 0, a.N)
		}
	}
}

// storedDecimals returns the stored form of a, which has any layout, or nil if that is text. leaves
// are those of its column, with their finished arrays.
func storedDecimals(a *column.Array, scale uint8, leaves []*leafBuilder) *column.Array {
	r := column.NewStruct(a.N, slices.Clone(a.Valid), nil, nil)
	r.Layout, r.Scale, r.Padded, r.Stats, r.Transient = column.Decimals, scale, a.Padded, a.Stats, false
	for _, b := range leavesForText(leaves) {
		r.Names, r.Children = append(r.Names, b.Path), append(r.Children, &column.Array{Layout: column.Leaf, N: a.N})
		r.Lengths, r.Stats.Distinct = b.LengthScale(), max(r.Stats.Distinct, b.finished.Stats.Distinct)
		if s := b.finished.Stats; r.Lengths == times.Clocks && s.Min.Valid { // texts and numbers have one order
			r.Stats.Min = column.StringValue(r.Lengths.Text(s.Min.Int))
			r.Stats.Max, r.Stats.Loose = column.StringValue(r.Lengths.Text(s.Max.Int)), false
		}
	}
	if r.Children != nil {
		return r
	}
	if a.Layout != column.Decimals || a.Lengths != nil {
		return nil
	}
	r.Scale, r.Names = a.Scale, make([]string, len(a.Children))
	for _, c := range a.Children {
		r.Children = append(r.Children, Compact(c, column.NoKind))
	}
	return r
}

// leavesForText returns those leaves of a column that give its strings again, as children of
// Decimals. It returns nil if none do.
func leavesForText(leaves []*leafBuilder) []*leafBuilder {
	leaves = slices.DeleteFunc(slices.Clone(leaves), func(b *leafBuilder) bool { return b.Unused })
	for i, b := range leaves {
		switch word, _ := b.Word(); {
		case b.IsNumber(), b.LengthScale() != nil, word == OnlyWord:
			return leaves[i : i+1]
		case word == LowWord && i > 0:
			return []*leafBuilder{b, leaves[i-1]}
		}
	}
	return nil
}
