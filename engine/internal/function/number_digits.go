package function

import (
	"math"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/kernel"
	"github.com/eau2db/eau2/internal/types/decimal"
	"github.com/eau2db/eau2/internal/types/shapes"
	"github.com/eau2db/eau2/internal/types/times"
)

// These functions return the digits of numbers for a column of a table. They write no text: their
// vectors have the layout column.Decimals.
var (
	// WideDigits is WideText with AllDigits. Its last argument is the scale of the column. A batch
	// with more digits than that is text, which the table rounds.
	WideDigits = forTables(withShortcut(
		wideFunc("DIGITS", column.String, twoInts, shifting(wideDigits)), digitsAsGiven))
	// DigitsOfWords has the arguments of WideOfUnits.
	DigitsOfWords = forTables(ofWords("DIGITS OF WORDS", 3, column.String, digitsOfWords))
	// LengthDigits is LengthText. Only the executor calls it, so no message names it.
	LengthDigits = &Func{Name: "LENGTH DIGITS", Class: classDate, Overloads: overloads(
		Overload{Args: twoInts, Result: column.String, Nested: true, Eval: lengthDigits})}
)

// WritesDigits reports whether f, of ClassWide, returns digits and no wide number.
func (f *Func) WritesDigits() bool { return f == WideText || f == WideDigits || f == DigitsOfWords }

func forTables(f *Func) *Func {
	for i := range f.Overloads {
		f.Overloads[i].Nested = true
	}
	return f
}

func wideDigits(xs []decimal.Number, args []*vector.Vec, out *vector.Vec) error {
	scale, low, high := int(uint8(args[2].Int[0])), make([]int64, len(xs)), make([]int64, len(xs))
	for i, x := range xs {
		units, fits := x.Split(scale)
		if !fits {
			return eachString(out, func(dst []byte, i int) ([]byte, error) { return xs[i].Append(dst), nil })
		}
		low[i], high[i] = units.Low, units.High
	}
	out.ReplaceByNested(shapes.OfWords(low, high, out.Valid(), scale), nil)
	return nil
}

// digitsAsGiven is WideDigits for the operands that can be the child of the result.
func digitsAsGiven(args []*vector.Vec, out *vector.Vec) bool {
	v, shift, scale := args[0], int(args[1].Int[0]), int(uint8(args[2].Int[0]))
	var child *column.Array
	switch {
	case v.Type == column.Int && shift == -scale:
		child = column.Ints(copyFor(out, v.Int), out.Valid())
	case v.Type == column.Float && shift == 0:
		child = column.Floats(copyFor(out, v.Float), out.Valid())
		if !conformFloats(child.F64, scale) {
			return false
		}
	default:
		return false
	}
	out.ReplaceByNested(shapes.NewDecimals(scale, child), nil)
	return true
}

// copyFor returns a copy of the values of an argument, with 0 where out is NULL.
func copyFor[T int64 | float64](out *vector.Vec, values []T) []T {
	return vector.ZeroNulls(slices.Clone(values[:out.Len()]), out.Null)
}

// conformFloats reports whether all values have at most scale digits after the point. It replaces
// -0 by 0.
func conformFloats(values []float64, scale int) bool {
	const shortUnits = 1e15 // two numbers with fewer are never the same FLOAT
	lo, hi := kernel.MinMax(values)
	power, most := 1.0, max(-lo, hi, 1)
	for digits := 0; digits < scale && most*power*10 < shortUnits; digits++ {
		power *= 10
	}
	for i, x := range values {
		if math.RoundToEven(x*power)/power != x && decimal.OfFloat(x).Scale() > scale {
			return false
		}
		values[i] = x + 0
	}
	return true
}

func digitsOfWords(args []*vector.Vec, out *vector.Vec) error {
	const safeHigh = 5e18 // the units have at most 38 digits
	low, high, scale := unitsIn(args)
	for i, word := range high {
		if -safeHigh < word && word < safeHigh {
			continue
		}
		if _, err := numberOfWords(args, i, scale, out); err != nil {
			return err
		}
	}
	out.ReplaceByNested(shapes.OfWords(copyFor(out, low), copyFor(out, high), out.Valid(), scale), nil)
	return nil
}

func lengthDigits(args []*vector.Vec, out *vector.Vec) error {
	if out.Len() == 0 {
		return nil
	}
	micros, scale := copyFor(out, args[0].Int), times.LengthScale(args[1].Int[0])
	if lo, hi := kernel.MinMax(micros); lo < scale.Lo || hi > scale.Hi {
		return lengthText(args, out)
	}
	a := shapes.OfWords(micros, nil, out.Valid(), 0)
	a.Lengths = scale
	out.ReplaceByNested(a, nil)
	return nil
}

// appendStored appends the numbers of v if it has the layout column.Decimals, and else nothing.
func appendStored(xs []decimal.Number, v *vector.Vec) []decimal.Number {
	if !v.IsNested() || v.Nested.Layout != column.Decimals || v.Nested.Lengths != nil {
		return xs
	}
	a := v.Nested.Gather(v.Nested.Rows)
	low, high := shapes.Words(a)
	for i := range low {
		x, _ := decimal.Split{High: high[i], Low: low[i]}.Number(int(a.Scale))
		xs = append(xs, x)
	}
	return xs
}
