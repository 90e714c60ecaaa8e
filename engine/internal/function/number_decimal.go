package function

import (
	"math"
	"strconv"
	"strings"

	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/kernel"
	"github.com/eau2db/eau2/internal/types/decimal"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// ParseFloat reads a number as SQL writes it. Strings such as nan, inf, 0x10 and 1_000 are not
// numbers.
func ParseFloat(s string) (float64, bool) {
	start := signLength(s)
	units, end := readDigits(s, start, 0)
	count, scale := end-start, 0
	if end < len(s) && s[end] == '.' {
		point := end
		units, end = readDigits(s, point+1, units)
		scale = end - point - 1
		count += scale
	}
	switch {
	case count == 0, end < len(s) && !isExponent(s[end:]):
		return 0, false
	case end == len(s) && count <= 18 && units <= 1<<53: // both operands are exact
		x := float64(units) / float64(powersOf10[scale])
		if s[0] == '-' {
			x = -x
		}
		return x, true
	}
	if 15 < len(s) && scale <= 19 && count-scale <= 19 { // Nearest is faster
		if n, _, ok := decimal.Parse(s); ok && n.Sign() != 0 && n.ExponentWithin(19) {
			return n.Nearest(), true
		}
	}
	f, err := strconv.ParseFloat(s, 64)
	if err != nil {
		return 0, false
	}
	return f, true
}

// ParseInt reads an INT. It rounds a number with a fraction or an exponent half away from zero. It
// rounds the digits of the string, because a FLOAT cannot hold all digits of an INT.
func ParseInt(s string) (int64, bool) {
	if n, ok := parseWhole(s); ok {
		return n, true
	}
	f, ok := ParseFloat(s)
	if !ok || math.Abs(f) > 1e19 {
		return 0, false
	}
	if math.Abs(f) < 0.25 {
		return 0, true
	}
	point := 0 // number of digits before the decimal point
	if e := strings.IndexAny(s, "eE"); e >= 0 {
		point, _ = strconv.Atoi(s[e+1:])
		s = s[:e]
	}
	whole, fraction, _ := strings.Cut(strings.TrimLeft(s, "+-"), ".")
	digs := whole + fraction
	point += len(whole)
	n := uint64(0)
	for i := range point {
		n *= 10
		if i < len(digs) {
			n += uint64(digs[i] - '0')
		}
	}
	if point < len(digs) && digs[point] >= '5' {
		n++
	}
	if s[0] == '-' {
		return -int64(n), n <= 1<<63
	}
	return int64(n), n <= math.MaxInt64
}

// roundFloat rounds x half away from zero to a number of digits after the decimal point. It rounds
// the shortest decimal representation of x, because that is what people see: ROUND(2.345, 2) is
// 2.35, although the FLOAT is a little less than 2.345.
func roundFloat(x float64, digits int64) (float64, error) {
	if y, p, _ := scaled(math.Abs(x), digits); p > 0 && y < MaxUnits/10 {
		return kernel.RoundOne(x, p), nil
	}
	return float(sqltype.CutDigits(x, digits, true))
}

// roundAll is roundFloat for a vector. It returns false unless the digits are a constant, and all
// results are below MaxUnits/10.
func roundAll(out, xs []float64, digits *vector.Vec) bool {
	if len(out) == 0 || !digits.Const {
		return false
	}
	xs = xs[:len(out)]
	lo, hi := kernel.MinMax(xs)
	most, p, _ := scaled(max(-lo, hi), digits.Int[0])
	if p == 0 || !(most < MaxUnits/10) {
		return false
	}
	kernel.RoundHalfAway(out, xs, p)
	return true
}

// roundFloats returns the overload of ROUND for a FLOAT and digits.
func roundFloats(args []*vector.Vec, out *vector.Vec) bool {
	return roundAll(out.Float, args[0].Float, args[1])
}

// truncateFloats is truncateFloat for the vectors that roundAll takes. It takes a unit from the
// values that were rounded away from zero.
func truncateFloats(args []*vector.Vec, out *vector.Vec) bool {
	if !roundFloats(args, out) {
		return false
	}
	r, p := out.Float, float64(powersOf10[args[1].Int[0]])
	for i, x := range args[0].Float[:len(r)] {
		rounded := math.Abs(r[i])
		units := int64(float64(rounded*p)+0.5) - int64(boolByte(rounded > math.Abs(x)))
		r[i] = math.Copysign(float64(units)/p, x) + 0
	}
	return true
}

// truncateFloat cuts the shortest decimal representation of x to a number of digits after the
// decimal point.
func truncateFloat(x float64, digits int64) (float64, error) {
	if y, p, ok := scaled(x, digits); ok {
		if f := math.Abs(y - math.Round(y)); f > 1e-6 {
			return math.Trunc(y)/p + 0, nil
		}
	}
	return float(sqltype.CutDigits(x, digits, false))
}

// scaled returns x times p, where p is 10 to the power of digits. ok is false if the product is not
// exact enough.
func scaled(x float64, digits int64) (y, p float64, ok bool) {
	if digits < 0 || digits > 15 {
		return 0, 0, false
	}
	p = float64(powersOf10[digits])
	y = float64(x * p)
	return y, p, math.Abs(y) < 1e9
}
