package function

import (
	"fmt"
	"hash/crc32"
	"math"
	"math/bits"
	"math/rand/v2"
	"strconv"
	"strings"

	"github.com/eau2db/eau2/engine/internal/vector"
)

const classNumeric = "numeric"

// real returns r as a FLOAT result. It returns errNull if r is not a number, and another error if r
// is infinite.
func real(r float64) (float64, error) {
	if r != r {
		return 0, errNull
	}
	return float(r)
}

// real1 returns the overload of a function of one FLOAT.
func real1(f func(float64) float64) []Overload {
	return overloads(try1(func(x float64) (float64, error) { return real(f(x)) }))
}

func real2(f func(x, y float64) float64) Overload {
	return try2(func(x, y float64) (float64, error) { return real(f(x, y)) })
}

// positive returns f with the result NULL for arguments that are not positive.
func positive(f func(float64) float64) func(float64) float64 {
	return func(x float64) float64 {
		if x <= 0 {
			return math.NaN()
		}
		return f(x)
	}
}

var numericFunctions = []*Func{
	{Name: "ABS", Class: classNumeric, Usage: "ABS(x)", Doc: "x without its sign",
		Overloads: overloads(try1(absInt), fn1(math.Abs))},
	{Name: "SIGN", Class: classNumeric, Usage: "SIGN(x)", Doc: "-1, 0 or 1, as x is negative, zero or positive",
		Overloads: overloads(fn1(func(x int64) int64 { return signOf(x < 0, x > 0) }), fn1(func(x float64) int64 { return signOf(x < 0, x > 0) }))},
	{Name: "ROUND", Class: classNumeric, Usage: "ROUND(x[, digits])", Doc: "x rounded half away from zero, to digits after the decimal point (before it if negative)",
		Overloads: overloads(fn1(same), fn1(whole(math.Round)), try2(roundInt), roundFloats())},
	{Name: "TRUNCATE", Aliases: []string{"TRUNC"}, Class: classNumeric, Usage: "TRUNCATE(x[, digits])", Doc: "x cut, not rounded, to digits after the decimal point",
		Overloads: overloads(fn1(same), fn1(whole(math.Trunc)), fn2(truncateInt), try2(truncateFloat))},
	{Name: "FLOOR", Class: classNumeric, Usage: "FLOOR(x)", Doc: "the largest whole number not above x",
		Overloads: overloads(fn1(same), fn1(whole(math.Floor)))},
	{Name: "CEIL", Aliases: []string{"CEILING"}, Class: classNumeric, Usage: "CEIL(x)", Doc: "the smallest whole number not below x",
		Overloads: overloads(fn1(same), fn1(whole(math.Ceil)))},

	{Name: "PARSE_NUMBER", Aliases: []string{"TRY_PARSE_NUMBER"}, Class: classNumeric, Partial: true, Overridable: true, Usage: "PARSE_NUMBER(s, decimal_mark)",
		Doc: "the number in an amount such as $1,250.00, (20.25) or 12%, with the mark '.' or ','; NULL if s is none", Overloads: overloads(try2(parseNumber))},
	{Name: "SQRT", Class: classNumeric, Partial: true, strictError: notReal, Usage: "SQRT(x)", Doc: "square root; NULL if x is negative", Overloads: real1(math.Sqrt)},
	{Name: "CBRT", Class: classNumeric, Usage: "CBRT(x)", Doc: "cube root", Overloads: real1(math.Cbrt)},
	{Name: "POW", Aliases: []string{"POWER"}, Class: classNumeric, Partial: true, strictError: notReal, Usage: "POW(x, y)", Doc: "x to the power of y", Overloads: overloads(real2(math.Pow))},
	{Name: "EXP", Class: classNumeric, Usage: "EXP(x)", Doc: "e to the power of x", Overloads: real1(math.Exp)},
	{Name: "LN", Class: classNumeric, Partial: true, strictError: noLogarithm, Usage: "LN(x)", Doc: "natural logarithm; NULL unless x is positive", Overloads: real1(positive(math.Log))},
	{Name: "LOG", Class: classNumeric, Partial: true, strictError: noLogarithm, Usage: "LOG([base, ]x)", Doc: "logarithm to a base, or to 10; NULL if there is none",
		Overloads: append(real1(positive(math.Log10)), real2(logBase))},
	{Name: "LOG2", Class: classNumeric, Partial: true, Usage: "LOG2(x)", Doc: "logarithm to base 2", Overloads: real1(positive(math.Log2))},
	{Name: "LOG10", Class: classNumeric, Partial: true, strictError: noLogarithm, Usage: "LOG10(x)", Doc: "logarithm to base 10", Overloads: real1(positive(math.Log10))},
	{Name: "SIN", Class: classNumeric, Usage: "SIN(x)", Doc: "sine of x radians", Overloads: real1(math.Sin)},
	{Name: "COS", Class: classNumeric, Usage: "COS(x)", Doc: "cosine of x radians", Overloads: real1(math.Cos)},
	{Name: "TAN", Class: classNumeric, Usage: "TAN(x)", Doc: "tangent of x radians", Overloads: real1(math.Tan)},
	{Name: "COT", Class: classNumeric, Usage: "COT(x)", Doc: "cotangent of x radians", Overloads: real1(func(x float64) float64 { return 1 / math.Tan(x) })},
	{Name: "ASIN", Class: classNumeric, Partial: true, strictError: beyondOne, Usage: "ASIN(x)", Doc: "arc sine in radians; NULL unless x is within -1 to 1", Overloads: real1(math.Asin)},
	{Name: "ACOS", Class: classNumeric, Partial: true, strictError: beyondOne, Usage: "ACOS(x)", Doc: "arc cosine in radians; NULL unless x is within -1 to 1", Overloads: real1(math.Acos)},
	{Name: "ATAN", Class: classNumeric, Usage: "ATAN(x) or ATAN(y, x)", Doc: "arc tangent in radians", Overloads: append(real1(math.Atan), real2(math.Atan2))},
	{Name: "ATAN2", Class: classNumeric, Usage: "ATAN2(y, x)", Doc: "the angle of the point x, y in radians", Overloads: overloads(real2(math.Atan2))},
	{Name: "DEGREES", Class: classNumeric, Usage: "DEGREES(x)", Doc: "radians as degrees", Overloads: real1(func(x float64) float64 { return x * (180 / math.Pi) })},
	{Name: "RADIANS", Class: classNumeric, Usage: "RADIANS(x)", Doc: "degrees as radians", Overloads: real1(func(x float64) float64 { return x * (math.Pi / 180) })},
	{Name: "PI", Class: classNumeric, Usage: "PI()", Doc: "3.141592653589793", Overloads: overloads(nullary(func() float64 { return math.Pi }))},
	{Name: "RAND", Aliases: []string{"RANDOM"}, Class: classNumeric, Usage: "RAND()", Doc: "a random FLOAT from 0 up to 1, another one for each row", Varies: PerRow,
		Overloads: overloads(nullary(rand.Float64))},

	{Name: "UNSIGNED", Class: classNumeric, Usage: "CAST(x AS UNSIGNED)", Doc: "the INT x; an error if it is negative", Overloads: overloads(try1(unsigned))},
	{Name: "BIT_COUNT", Class: classNumeric, Usage: "BIT_COUNT(n)", Doc: "the number of bits set in an INT",
		Overloads: overloads(fn1(func(n int64) int64 { return int64(bits.OnesCount64(uint64(n))) }))},
	{Name: "CRC32", Aliases: []string{"HASH"}, Class: classNumeric, Usage: "CRC32(s)", Doc: "checksum of a string",
		Overloads: overloads(fn1(func(s string) int64 { return int64(crc32.ChecksumIEEE([]byte(s))) }))},
	{Name: "CONV", Class: classNumeric, Partial: true, Usage: "CONV(n, from, to)", Doc: "the number n, written in base from, in base to (2 to 36); signed if to is negative",
		Overloads: overloads(text3(convText), text3(func(dst []byte, n, from, to int64) ([]byte, error) {
			return convText(dst, strconv.FormatInt(n, 10), from, to)
		}))},
	{Name: "BIN", Class: classNumeric, Usage: "BIN(n)", Doc: "the binary digits of an INT", Overloads: overloads(text1(inBase(2)))},
	{Name: "OCT", Class: classNumeric, Usage: "OCT(n)", Doc: "the octal digits of an INT", Overloads: overloads(text1(inBase(8)))},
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

func same(x int64) int64 { return x }

// whole returns f with 0 instead of negative zero.
func whole(f func(float64) float64) func(float64) float64 {
	return func(x float64) float64 { return f(x) + 0 }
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

func signOf(negative, positive bool) int64 {
	switch {
	case negative:
		return -1
	case positive:
		return 1
	}
	return 0
}

func logBase(base, x float64) float64 {
	if base <= 0 || base == 1 || x <= 0 {
		return math.NaN()
	}
	switch base {
	case 2:
		return math.Log2(x)
	case 10:
		return math.Log10(x)
	}
	return math.Log(x) / math.Log(base)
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

func inBase(base int) func(dst []byte, n int64) ([]byte, error) {
	return func(dst []byte, n int64) ([]byte, error) { return strconv.AppendUint(dst, uint64(n), base), nil }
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
	return group(dst, strconv.FormatInt(x, 10), min(max(digits, 0), 30)), nil
}

func formatFloat(dst []byte, x float64, digits int64) ([]byte, error) {
	digits = min(max(digits, 0), 30)
	x, err := roundFloat(x, digits)
	if err != nil {
		return nil, err
	}
	return group(dst, strconv.FormatFloat(x, 'f', -1, 64), digits), nil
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
