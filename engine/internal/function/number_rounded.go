package function

import "math"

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
