package function

import (
	"encoding/binary"
	"fmt"
	"hash/crc32"
	"math"
	"math/bits"
	"strconv"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/kernel"
)

const classNumeric = "numeric"

var zeroFloats [vector.Size]float64

// realResults returns o with NULL for the results that are not numbers, and an error for those that
// are infinite. So it is no longer safe.
func realResults(o Overload) Overload {
	compute := o.Eval
	o.Eval = func(args []*vector.Vec, out *vector.Vec) error {
		if err := compute(args, out); err != nil {
			return err
		}
		if r := out.Float; len(r) <= len(zeroFloats) && kernel.SubFloats(r, r, zeroFloats[:]) { // all are finite
			return nil
		}
		for i, x := range out.Float {
			if finite(x) {
				continue
			}
			out.Float[i] = 0
			switch {
			case out.IsNull(i):
			case math.IsNaN(x):
				out.Lose(i)
			default:
				return vector.ErrFloatOverflow
			}
		}
		return nil
	}
	return o.safeIf(nil)
}

// real1 returns the overload of a function of one FLOAT.
func real1(f func(float64) float64) []Overload { return overloads(realResults(fn1(f))) }

// finite1 is real1 for a function that has no infinite results.
func finite1(f func(float64) float64) []Overload { return allSafe(real1(f)...) }

// realLoop is real1 for a function of a whole vector.
func realLoop(f func(r, a []float64)) []Overload { return overloads(realResults(loop1(f))) }

// finiteLoop is finite1 for a function of a whole vector.
func finiteLoop(f func(r, a []float64)) []Overload { return allSafe(realLoop(f)...) }

func real2(f func(x, y float64) float64) Overload { return realResults(fn2(f)) }

var numericFunctions = []*Func{
	{Name: "ABS", Class: classNumeric, Usage: "ABS(x)", Doc: "x without its sign",
		WidthOfFirst: 1, Overloads: overloads(withFastPath(try1(absInt), absInts), loop1(absFloats))},
	{Name: "SIGN", Class: classNumeric, Usage: "SIGN(x)", Doc: "-1, 0 or 1, as x is negative, zero or positive",
		Overloads: overloads(loop1(signs[int64]), loop1(signs[float64]))},
	{Name: "ROUND", Class: classNumeric, Usage: "ROUND(x[, digits])",
		Doc:          "x rounded half away from zero, to digits after the decimal point (before it if negative)",
		WidthOfFirst: 1, RoundsUp: true,
		Strict: strict("ROUND", loop1(nearestEvens)),
		Overloads: overloads(loop1(sameInts), loop1(nearestWholes), try2(roundInt).safeIf(noNegativeDigits),
			withFastPath(try2(roundFloat), roundFloats).safeIf(noNegativeDigits))},
	{Name: "TRUNCATE", Aliases: []string{"TRUNC"}, Class: classNumeric, Usage: "TRUNCATE(x[, digits])",
		Doc:          "x cut, not rounded, to digits after the decimal point",
		WidthOfFirst: 1, Overloads: allSafe(loop1(sameInts), loop1(wholeParts), fn2(truncateInt), withFastPath(try2(truncateFloat), truncateFloats))},
	{Name: "FLOOR", Class: classNumeric, Usage: "FLOOR(x)", Doc: "the largest whole number not above x",
		WidthOfFirst: 1, Overloads: overloads(loop1(sameInts), loop1(floors))},
	{Name: "CEIL", Aliases: []string{"CEILING"}, Class: classNumeric, Usage: "CEIL(x)", Doc: "the smallest whole number not below x",
		WidthOfFirst: 1, Overloads: overloads(loop1(sameInts), loop1(ceilings))},

	{Name: "PARSE_NUMBER", Aliases: []string{"TRY_PARSE_NUMBER"}, Class: classNumeric, Partial: true, Usage: "PARSE_NUMBER(s, decimal_mark)",
		Doc: "the number in an amount such as $1,250.00, (20.25) or 12%, with the mark '.' or ','; NULL if s is none", Overloads: overloads(try2(parseNumber))},
	{Name: "SQRT", Class: classNumeric, Partial: true, strictError: notReal, Usage: "SQRT(x)",
		Doc: "square root; NULL if x is negative", Overloads: finiteLoop(squareRoots)},
	{Name: "CBRT", Class: classNumeric, Usage: "CBRT(x)", Doc: "cube root", Overloads: finite1(math.Cbrt)},
	{Name: "POW", Aliases: []string{"POWER"}, Class: classNumeric, Partial: true, strictError: notReal,
		Usage: "POW(x, y)", Doc: "x to the power of y", Overloads: overloads(realResults(loop2(powers)))},
	{Name: "EXP", Class: classNumeric, Usage: "EXP(x)", Doc: "e to the power of x", Overloads: realLoop(kernel.Exp)},
	{Name: "LN", Class: classNumeric, Partial: true, strictError: noLogarithm, Usage: "LN(x)",
		Doc: "natural logarithm; NULL unless x is positive", Overloads: finiteLoop(logarithms)},
	{Name: "LOG", Class: classNumeric, Partial: true, strictError: noLogarithm, Usage: "LOG([base, ]x)",
		Doc:       "logarithm to a base, or to 10; NULL if there is none",
		Overloads: append(finiteLoop(decimalLogarithms), realResults(loop2(logarithmsToBase)).safe())},
	{Name: "LOG2", Class: classNumeric, Partial: true, Usage: "LOG2(x)", Doc: "logarithm to base 2", Overloads: finiteLoop(binaryLogarithms)},
	{Name: "LOG10", Class: classNumeric, Partial: true, strictError: noLogarithm, Usage: "LOG10(x)",
		Doc: "logarithm to base 10", Overloads: finiteLoop(decimalLogarithms)},
	{Name: "SIN", Class: classNumeric, Usage: "SIN(x)", Doc: "sine of x radians", Overloads: finite1(math.Sin)},
	{Name: "COS", Class: classNumeric, Usage: "COS(x)", Doc: "cosine of x radians", Overloads: finite1(math.Cos)},
	{Name: "TAN", Class: classNumeric, Usage: "TAN(x)", Doc: "tangent of x radians", Overloads: finite1(math.Tan)},
	{Name: "COT", Class: classNumeric, Usage: "COT(x)", Doc: "cotangent of x radians", Overloads: real1(func(x float64) float64 { return 1 / math.Tan(x) })},
	{Name: "ASIN", Class: classNumeric, Partial: true, strictError: beyondOne, Usage: "ASIN(x)",
		Doc: "arc sine in radians; NULL unless x is within -1 to 1", Overloads: finite1(math.Asin)},
	{Name: "ACOS", Class: classNumeric, Partial: true, strictError: beyondOne, Usage: "ACOS(x)",
		Doc: "arc cosine in radians; NULL unless x is within -1 to 1", Overloads: finite1(math.Acos)},
	{Name: "ATAN", Class: classNumeric, Usage: "ATAN(x) or ATAN(y, x)", Doc: "arc tangent in radians",
		Overloads: append(finite1(math.Atan), real2(math.Atan2).safe())},
	{Name: "ATAN2", Class: classNumeric, Usage: "ATAN2(y, x)", Doc: "the angle of the point x, y in radians", Overloads: overloads(real2(math.Atan2).safe())},
	{Name: "DEGREES", Class: classNumeric, Usage: "DEGREES(x)", Doc: "radians as degrees", Overloads: realLoop(degrees)},
	{Name: "RADIANS", Class: classNumeric, Usage: "RADIANS(x)", Doc: "degrees as radians", Overloads: finiteLoop(radians)},
	{Name: "PI", Class: classNumeric, Usage: "PI()", Doc: "3.141592653589793", Overloads: overloads(nullary(func() float64 { return math.Pi }))},
	{Name: "RAND", Aliases: []string{"RANDOM"}, Class: classNumeric, Usage: "RAND()",
		Doc: "a random FLOAT from 0 up to 1, another one for each row", Varies: PerRow,
		Overloads: overloads(Overload{Result: column.Float, Eval: randomFloats})},

	{Name: "ROUND_EVEN", Aliases: []string{"ROUNDBANKERS"}, Class: classNumeric, Usage: "ROUND_EVEN(x[, digits])",
		Doc:          "ROUND, but a half goes to the even digit",
		WidthOfFirst: 1, RoundsUp: true, Overloads: roundEven},
	{Name: "WIDTH_BUCKET", Class: classNumeric, Usage: "WIDTH_BUCKET(x, from, to, n)",
		Doc:       "which of n equal ranges has x; 0 before them, and n + 1 after them",
		Overloads: overloads(widthBuckets)},
	{Name: "ISNAN", Class: classNumeric, Usage: "ISNAN(x)", Doc: "false for every number: a NaN is read as NULL",
		Overloads: overloads(fn1(math.IsNaN))},
	{Name: "GCD", Aliases: []string{"GREATEST_COMMON_DIVISOR"}, Class: classNumeric, Usage: "GCD(a, b)", Doc: "greatest common divisor of two INTs",
		Overloads: overloads(try2(gcd))},
	{Name: "LCM", Aliases: []string{"LEAST_COMMON_MULTIPLE"}, Class: classNumeric, Usage: "LCM(a, b)", Doc: "least common multiple of two INTs",
		Overloads: overloads(try2(lcm))},

	{Name: "SINH", SentAs: "DUCKDB SINH", Class: classNumeric, Partial: true, Usage: "SINH(x)", Doc: "hyperbolic sine",
		Overloads: real1(math.Sinh)},
	{Name: "COSH", SentAs: "DUCKDB COSH", Class: classNumeric, Partial: true, Usage: "COSH(x)",
		Doc: "hyperbolic cosine", Overloads: real1(math.Cosh)},
	{Name: "TANH", SentAs: "DUCKDB TANH", Class: classNumeric, Partial: true, Usage: "TANH(x)",
		Doc: "hyperbolic tangent", Overloads: finite1(math.Tanh)},
	{Name: "ASINH", SentAs: "DUCKDB ASINH", Class: classNumeric, Partial: true, Usage: "ASINH(x)",
		Doc: "inverse hyperbolic sine", Overloads: finite1(math.Asinh)},
	{Name: "ACOSH", SentAs: "DUCKDB ACOSH", Class: classNumeric, Partial: true, Usage: "ACOSH(x)",
		Doc: "inverse hyperbolic cosine; NULL if x is below 1", Overloads: finite1(math.Acosh)},
	{Name: "ATANH", SentAs: "DUCKDB ATANH", Class: classNumeric, Partial: true, Usage: "ATANH(x)",
		Doc: "inverse hyperbolic tangent of x between -1 and 1", Overloads: real1(math.Atanh)},
	{Name: "GAMMA", SentAs: "DUCKDB GAMMA", Class: classNumeric, Partial: true, Usage: "GAMMA(x)",
		Doc: "the gamma function, which is the factorial of x - 1", Overloads: real1(math.Gamma)},
	{Name: "LGAMMA", SentAs: "DUCKDB LGAMMA", Class: classNumeric, Partial: true, Usage: "LGAMMA(x)",
		Doc:       "natural logarithm of the size of GAMMA(x)",
		Overloads: real1(func(x float64) float64 { y, _ := math.Lgamma(x); return y })},
	{Name: "NEXTAFTER", SentAs: "DUCKDB NEXTAFTER", Class: classNumeric, Partial: true, Usage: "NEXTAFTER(x, y)",
		Doc: "the FLOAT next to x in the direction of y", Overloads: overloads(real2(math.Nextafter))},
	{Name: "SIGNBIT", SentAs: "DUCKDB SIGNBIT", Class: classNumeric, Usage: "SIGNBIT(x)",
		Doc: "whether the sign bit of a FLOAT is set", Overloads: overloads(fn1(math.Signbit))},
	{Name: "FACTORIAL", SentAs: "DUCKDB FACTORIAL", Class: classNumeric, Usage: "FACTORIAL(n)",
		Doc: "the product of 1 to n, for n from 0 to 20", Overloads: overloads(try1(factorial))},
	{Name: "BINOM", SentAs: "DUCKDB BINOM", Class: classNumeric, Usage: "BINOM(n, k)",
		Doc: "the number of ways to choose k of n things", Overloads: overloads(try2(binomial))},
	{Name: "TO_BASE", SentAs: "DUCKDB TO_BASE", Class: classNumeric, Usage: "TO_BASE(n, radix[, width])",
		Doc:       "the digits of n in a base from 2 to 36, padded with zeros",
		Overloads: overloads(text2(toBaseUnpadded), text3(toBase))},

	{Name: "UNSIGNED", Class: classNumeric, Usage: "CAST(x AS UNSIGNED)", Doc: "the INT x; an error if it is negative", Overloads: overloads(try1(unsigned))},
	{Name: "BIT_COUNT", Class: classNumeric, Usage: "BIT_COUNT(n)", Doc: "the number of bits set in an INT",
		Overloads: overloads(loop1(bitCounts))},
	{Name: "CRC32", Aliases: []string{"HASH"}, Class: classNumeric, Usage: "CRC32(s)", Doc: "checksum of a string",
		Overloads: overloads(fn1(func(s string) int64 { return int64(crc32.ChecksumIEEE(bytesOf(s))) }))},
	{Name: "CONV", Class: classNumeric, Partial: true, Usage: "CONV(n, from, to)",
		Doc: "the number n, written in base from, in base to (2 to 36); signed if to is negative",
		Overloads: allSafe(text3(convText), text3(func(dst []byte, n, from, to int64) ([]byte, error) {
			return convText(dst, stringOf(AppendInt(make([]byte, 0, 32), n)), from, to)
		}))},
	{Name: "BIN", Class: classNumeric, Usage: "BIN(n)", Doc: "the binary digits of an INT", Overloads: allSafe(text1(binaryDigits))},
	{Name: "OCT", Class: classNumeric, Usage: "OCT(n)", Doc: "the octal digits of an INT", Overloads: allSafe(text1(octalDigits))},
}

// nullary returns the overload of a function without arguments.
func nullary[R value](f func() R) Overload {
	return Overload{Result: typeOf[R](), Eval: func(_ []*vector.Vec, out *vector.Vec) error {
		r := of[R](out)
		for i := range r {
			r[i] = f()
		}
		return nil
	}}
}

func absInt(x int64) (int64, error) {
	if x == math.MinInt64 {
		return 0, intOverflow("ABS(%d)", x)
	}
	if x < 0 {
		return -x, nil
	}
	return x, nil
}

func unsigned(x int64) (int64, error) {
	if x < 0 {
		return 0, fmt.Errorf("%d is negative", x)
	}
	return x, nil
}

// powersOf10 has the powers of 10 that fit in an INT.
var powersOf10 = func() (p [19]int64) {
	p[0] = 1
	for i := 1; i < len(p); i++ {
		p[i] = p[i-1] * 10
	}
	return p
}()

func truncateInt(x, digits int64) int64 {
	if digits >= 0 {
		return x
	}
	if -digits >= int64(len(powersOf10)) || digits == math.MinInt64 {
		return 0
	}
	return x - x%powersOf10[-digits]
}

func roundInt(x, digits int64) (int64, error) {
	if digits >= 0 {
		return x, nil
	}
	if digits < -19 {
		return 0, nil
	}
	if digits == -19 { // half of 1e19 fits in an INT
		if x >= 5e18 || x <= -5e18 {
			return 0, intOverflow("ROUND(%d, %d)", x, digits)
		}
		return 0, nil
	}
	p := powersOf10[-digits]
	rest := x % p
	t := x - rest
	switch {
	case rest >= p-rest:
		rest = p
	case rest <= -p-rest:
		rest = -p
	default:
		return t, nil
	}
	r, err := addInt(t, rest)
	if err != nil {
		return 0, intOverflow("ROUND(%d, %d)", x, digits)
	}
	return r, nil
}

func binaryDigits(dst []byte, n int64) ([]byte, error) {
	count := bits.Len64(uint64(n) | 1)
	end := len(dst) + count
	for rest := uint64(n) << (64 - count); len(dst) < end; rest <<= 8 {
		spread := rest >> 56 * 0x8040201008040201 >> 7 & lowBits // a bit in each byte
		dst = binary.LittleEndian.AppendUint64(dst, spread|'0'*lowBits)
	}
	return dst[:end], nil
}

func octalDigits(dst []byte, n int64) ([]byte, error) {
	return strconv.AppendUint(dst, uint64(n), 8), nil
}

func convText(dst []byte, s string, from, to int64) ([]byte, error) {
	from, signed := max(from, -from), from < 0
	to, signedTo := max(to, -to), to < 0
	if from < 2 || from > 36 || to < 2 || to > 36 || s == "" {
		return nil, errNull
	}
	n := parseDigits(s, uint64(from), signed)
	start := len(dst)
	if signedTo {
		dst = strconv.AppendInt(dst, int64(n), int(to))
	} else {
		dst = strconv.AppendUint(dst, n, int(to))
	}
	upperASCII(dst[start:])
	return dst, nil
}

// parseDigits reads the number at the start of s, and ignores the rest. If the number does not fit
// in 64 bits, signed or not, it returns the nearest that does.
func parseDigits(s string, base uint64, signed bool) uint64 {
	i, negative := 0, false
	for i < len(s) && s[i] == ' ' {
		i++
	}
	if i < len(s) && (s[i] == '-' || s[i] == '+') {
		negative = s[i] == '-'
		i++
	}
	n, beyond := uint64(0), false
	for ; i < len(s) && !beyond; i++ {
		d := digit(s[i])
		if d >= base {
			break
		}
		hi, lo := bits.Mul64(n, base)
		sum, carry := bits.Add64(lo, d, 0)
		n, beyond = sum, hi+carry != 0
		if beyond {
			n = math.MaxUint64
		}
	}
	switch {
	case signed && negative:
		return -min(n, 1<<63)
	case signed:
		return min(n, math.MaxInt64)
	case negative && !beyond:
		return -n
	}
	return n
}

// digit returns the value of a digit, or a number above all bases.
func digit(c byte) uint64 {
	switch {
	case c >= '0' && c <= '9':
		return uint64(c - '0')
	case c >= 'a' && c <= 'z':
		return uint64(c-'a') + 10
	case c >= 'A' && c <= 'Z':
		return uint64(c-'A') + 10
	}
	return math.MaxUint64
}

func upperASCII(b []byte) {
	for i, c := range b {
		if c >= 'a' && c <= 'z' {
			b[i] = c - 'a' + 'A'
		}
	}
}

// formatInt and formatFloat append a number for FORMAT, with commas between thousands.
func formatInt(dst []byte, x, digits int64) ([]byte, error) {
	return group(dst, stringOf(AppendInt(make([]byte, 0, 32), x)), min(max(digits, 0), 30)), nil
}

func formatFloat(dst []byte, x float64, digits int64) ([]byte, error) {
	digits = min(max(digits, 0), 30)
	x, err := roundFloat(x, digits)
	if err != nil {
		return nil, err
	}
	return group(dst, stringOf(strconv.AppendFloat(make([]byte, 0, 32), x, 'f', -1, 64)), digits), nil
}

// group appends the number s with commas, and with zeros up to a number of digits after the decimal
// point.
func group(dst []byte, s string, digits int64) []byte {
	if s[0] == '-' {
		dst = append(dst, '-')
		s = s[1:]
	}
	whole, fraction, _ := strings.Cut(s, ".")
	for i := range len(whole) {
		if i > 0 && (len(whole)-i)%3 == 0 {
			dst = append(dst, ',')
		}
		dst = append(dst, whole[i])
	}
	if digits > 0 {
		dst = append(append(dst, '.'), fraction...)
	}
	for i := int64(len(fraction)); i < digits; i++ {
		dst = append(dst, '0')
	}
	return dst
}
