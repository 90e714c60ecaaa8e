package function

import (
	"math"
	"strings"

	"github.com/eau2db/eau2/internal/types/decimal"
)

// AreRounded reports whether a DECIMAL of this scale has all values as they are.
func AreRounded(values []float64, scale int) bool {
	p := math.Pow10(scale)
	for _, x := range values {
		if !(math.Abs(x*p) < MaxUnits/10) || !IsMultiple(x, p) {
			return false
		}
	}
	return scale <= 15
}

// IsMultiple reports whether x is a whole number divided by a power of ten, and not -0.
func IsMultiple(x, power float64) bool {
	return math.Float64bits(math.RoundToEven(x*power)/power+0) == math.Float64bits(x)
}

// AreOtherNumbers reports whether two texts are plain numbers, and differ as such.
func AreOtherNumbers(a, b string) bool {
	x, isExact, ok := decimal.Parse(a)
	y, _, isNumber := decimal.Parse(b)
	return ok && isNumber && (x.Cmp(y) != 0 || !isExact)
}

// Underflows reports whether a text is a number other than 0, for which 0 is the nearest FLOAT.
func Underflows(s string) bool {
	const leastZeros = 300 // after the point, in a text without an exponent
	end := strings.IndexAny(s, "eE")
	if end < 0 {
		if len(s) < leastZeros {
			return false
		}
		end = len(s)
	}
	x, ok := ParseFloat(strings.TrimSpace(s))
	return ok && x == 0 && strings.ContainsAny(s[:end], "123456789")
}
