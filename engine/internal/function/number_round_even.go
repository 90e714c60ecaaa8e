package function

import (
	"bytes"
	"math"
	"strconv"
)

var roundEven = overloads(loop1(sameInts), loop1(nearestEvens), try2(roundEvenInt), try2(roundEvenFloat))

func roundEvenInt(x, digits int64) (int64, error) {
	switch {
	case digits == -19 && absUint(x) == 5e18:
		return 0, nil
	case digits < 0 && digits > -19:
		unit := uint64(powersOf10[-digits])
		if absUint(x)%(2*unit) == unit/2 {
			return truncateInt(x, digits), nil
		}
	}
	return roundInt(x, digits)
}

// roundEvenFloat rounds the shortest decimal representation of x, as roundFloat does.
func roundEvenFloat(x float64, digits int64) (float64, error) {
	if isHalfAfterEven(x, digits) {
		return truncateFloat(x, digits)
	}
	return roundFloat(x, digits)
}

// isHalfAfterEven reports whether rounding x drops just a 5, and keeps an even last digit.
func isHalfAfterEven(x float64, digits int64) bool {
	if y, _, ok := scaled(math.Abs(x), digits); ok && math.Abs(y-math.Floor(y)-0.5) > 1e-6 {
		return false
	}
	var buf [32]byte
	mantissa, exponent, _ := bytes.Cut(strconv.AppendFloat(buf[:0], math.Abs(x), 'e', -1, 64), []byte("e"))
	if len(mantissa) > 1 { // d.ddd
		mantissa = append(mantissa[:1], mantissa[2:]...)
	}
	power, _ := parseWhole(stringOf(exponent))
	last := len(mantissa) - 1
	return mantissa[last] == '5' && int64(last)-power-1 == digits && (last == 0 || mantissa[last-1]%2 == 0)
}
