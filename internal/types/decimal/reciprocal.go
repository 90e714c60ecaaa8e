package decimal

import (
	"math"
	"math/big"
	"math/bits"
)

// reciprocal is word / 2^shift. word has its highest bit set, and is too small by at most 1.
type reciprocal struct {
	word  uint64
	shift int
}

// reciprocals has those of powers.
var reciprocals = func() (r [MaxDigits + 1]reciprocal) {
	one := big.NewInt(1)
	for i := range r {
		power := powers[i].big()
		shift := 63 + power.BitLen()
		x := new(big.Int).Lsh(one, uint(shift))
		r[i] = reciprocal{x.Quo(x.Sub(x, one), power).Uint64(), shift}
	}
	return r
}()

// nearest returns the float64 that is nearest to u / 10^scale, and the even one of two. It
// multiplies the leading 64 bits, as in Lemire, "Number Parsing at a Gigabyte per Second".
func (u uint128) nearest(scale int) float64 {
	if u.isZero() {
		return 0
	}
	hi, lo, size := u.hi, u.lo, 128
	if hi == 0 {
		hi, lo, size = lo, 0, 64
	}
	zeros, r := bits.LeadingZeros64(hi)&63, reciprocals[scale]
	product, _ := bits.Mul64(hi<<zeros|lo>>1>>(63-zeros), r.word) // too small by less than 3
	dropped := 10 + product>>63
	mantissa, exp := product>>dropped, size-zeros-r.shift+int(dropped)
	belowHalf := uint64(1)<<(dropped-1) - product&(1<<dropped-1)
	up := belowHalf >> 63
	if belowHalf < 3 && u.roundsUp(scale, mantissa, exp) {
		up = 1
	}
	const bias = 1022 + 52 // the leading bit of the mantissa adds 1 to the exponent
	return math.Float64frombits(uint64(exp+bias)<<52 + mantissa + up)
}

// roundsUp decides for a u / 10^scale that is close to (mantissa + 1/2) * 2^exp. The cross products
// may overflow, but their difference does not.
func (u uint128) roundsUp(scale int, mantissa uint64, exp int) bool {
	middle, _ := powers[scale].mulWord(2*mantissa + 1)
	above := u.lsh(max(0, 1-exp)).sub(middle.lsh(max(0, exp-1)))
	if above.isZero() {
		return mantissa&1 == 1
	}
	return int64(above.hi) >= 0
}
