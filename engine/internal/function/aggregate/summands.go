package aggregate

import (
	"math"

	"github.com/eau2db/eau2/engine/internal/vector"
)

// Summands is what statistics suggest about the FLOATs of a sum. The zero value knows nothing.
type Summands struct {
	Scale   int     // the digits after the point that they seem to have
	Largest float64 // the largest magnitude
	Signed  bool    // the values may cancel each other
}

// MaxSumScale is the largest Scale for which a sum is rounded.
const MaxSumScale = 6

// Round returns the sum of n values without the error that a FLOAT adds to a number such as a
// price: 0.1 + 0.2 becomes 0.3. It takes a number with few digits only if the sum is within its own
// rounding error of it, so a wrong guess of the scale does no harm.
func (s *Summands) Round(sum float64, n int64) float64 {
	size := math.Abs(sum)
	for scale := max(2, s.Scale); scale <= MaxSumScale && n > 1; scale += 2 {
		p, noise := math.Pow10(scale), float64(size*0x1p-52)
		if s.Largest > 0 { // the sum may be a plain one
			noise += min(float64(n)*noise, 0.01/p)
		}
		// Values that are tiny themselves have bits that no sum of millionths has. Huge ones have no
		// such fractions, and say nothing about the error of a group without them.
		if fine := sum * 0x1p72; s.Signed && fine == math.Trunc(fine) && s.Largest*p < 1e15 {
			noise += min(float64(n)*s.Largest*0x1p-50, 4e-7)
		}
		if short := math.RoundToEven(sum*p) / p; size*p < 1e14 && math.Abs(short-sum) <= noise {
			return short + 0
		}
	}
	return sum
}

// Result is State.Result, with Round for a sum.
func (s *Summands) Result(of State, out *vector.Vec, i int) error {
	err := of.Result(out, i)
	if sum, ok := of.(*sumCount); ok && s.Scale <= MaxSumScale {
		out.Float[i] = s.Round(out.Float[i], sum.n)
	}
	return err
}
