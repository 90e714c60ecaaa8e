package function

import (
	"math"
	"math/bits"
)

// absUint returns x without its sign, also for the smallest INT.
func absUint(x int64) uint64 { return uint64(max(x, -x)) }

// euclid returns the greatest common divisor, which is 0 for two zeros.
func euclid(a, b uint64) uint64 {
	for b != 0 {
		a, b = b, a%b
	}
	return a
}

func gcd(a, b int64) (int64, error) {
	d := euclid(absUint(a), absUint(b))
	if d > math.MaxInt64 {
		return 0, intOverflow("GCD(%d, %d)", a, b)
	}
	return int64(d), nil
}

func lcm(a, b int64) (int64, error) {
	if a == 0 || b == 0 {
		return 0, nil
	}
	high, m := bits.Mul64(absUint(a)/euclid(absUint(a), absUint(b)), absUint(b))
	if high != 0 || m > math.MaxInt64 {
		return 0, intOverflow("LCM(%d, %d)", a, b)
	}
	return int64(m), nil
}
