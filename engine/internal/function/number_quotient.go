package function

import (
	"math"
	"sync"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
)

// These functions remove the rounding error from arithmetic on FLOATs that stand for decimals. A
// result within that error of a number of about 13 digits becomes this number, so 10.10 / 0.05 is
// 202 and not 201.99999999999997. Other results, such as a third, stay as they are.
var (
	// NearDecimal corrects a product or a quotient.
	NearDecimal = quotientFunc("NEAR DECIMAL", twoFloats[:1], nearDecimals, anyArguments)
	// NearSum and NearDifference take the operands, because their error is that of the larger one.
	NearSum        = quotientFunc("NEAR SUM", twoFloats, nearSums(1), finiteSum)
	NearDifference = quotientFunc("NEAR DIFFERENCE", twoFloats, nearSums(-1), finiteSum)
	// NearRemainder takes x % y, x and y. A remainder that is nearly y becomes 0.
	NearRemainder = quotientFunc("NEAR REMAINDER", []column.Type{column.Float, column.Float, column.Float},
		nearRemainders, anyArguments)
)

func quotientFunc(name string, args []column.Type, eval Kernel, s safety) *Func {
	return &Func{Name: name, Class: "quotient", Since: 9, Usage: name + "(x, …)",
		Overloads: allSafeIf(s, Overload{Args: args, Result: column.Float, Eval: eval})}
}

// digitScales has, for each exponent of a FLOAT, the power of ten that moves 12 or 13 digits before
// the point. It has 1 for numbers with more.
type digitScales [1 << 11]float64

var scalesByExponent = sync.OnceValue(func() *digitScales {
	const bias, exactPowers = 1023, 22
	var scales digitScales
	for e := range scales {
		digits := int(math.Ceil(float64(e-bias+1) * math.Log10(2)))
		scales[e] = math.Pow10(min(max(13-digits, 0), exactPowers))
	}
	return &scales
})

// near returns the short decimal that x differs from by the rounding error of numbers of a size, or
// else x.
func (s *digitScales) near(x, size float64) float64 {
	const fourRoundings, largest = 0x1p-51, 1e13
	p := s[math.Float64bits(size)>>52%uint64(len(s))]
	const noFraction = 0x1.8p52 // a sum with it is rounded to a whole number
	short := (float64(x*p) + noFraction - noFraction) / p
	if math.Abs(short-x) <= size*fourRoundings && size < largest {
		return short
	}
	return x
}

func nearDecimals(args []*vector.Vec, out *vector.Vec) error {
	scales, results := scalesByExponent(), out.Float
	for i, x := range args[0].Float[:len(results)] {
		results[i] = scales.near(x, math.Abs(x))
	}
	return nil
}

func nearSums(sign float64) Kernel {
	return func(args []*vector.Vec, out *vector.Vec) error {
		scales, results := scalesByExponent(), out.Float
		for i, x := range args[0].Float[:len(results)] {
			y := float64(sign * args[1].Float[i])
			results[i] = scales.near(x+y, max(math.Abs(x), math.Abs(y)))
		}
		return checkFinite(out)
	}
}

func nearRemainders(args []*vector.Vec, out *vector.Vec) error {
	scales, results := scalesByExponent(), out.Float
	for i, r := range args[0].Float[:len(results)] {
		results[i] = scales.near(r, math.Abs(args[1].Float[i]))
		if math.Abs(results[i]) >= math.Abs(args[2].Float[i]) {
			results[i] = 0
		}
	}
	return nil
}
