package aggregate

import (
	"encoding/binary"
	"math"

	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/codec"
)

// Factor is the state of PRODUCT: the number (high + low) * 2^exponent. With twice the digits of a
// FLOAT, the result does not depend on the order of the rows, nor on a part that is out of range.
type Factor struct {
	high, low float64
	exponent  int64
}

// One returns the product of no rows.
func One() Factor { return Factor{high: 1} }

func newProduct() PortableState { return new(One()) }

// Add implements State.
func (s *Factor) Add(args []*vector.Vec, i int) error {
	s.Times(args[0].Float[i : i+1])
	return nil
}

// Times multiplies s by all of v.
func (s *Factor) Times(v []float64) {
	high, low := s.high, s.low
	for _, x := range v {
		next := high * x
		if isModerate(next) || high == 0 {
			high, low = next, math.FMA(high, x, -next)+float64(low*x)
			continue
		}
		s.high, s.low = high, low
		s.Merge(&Factor{high: x})
		high, low = s.high, s.low
	}
	s.high, s.low = high, low
}

// isModerate reports whether x and its rounding error are far from the limits of a FLOAT.
func isModerate(x float64) bool { return 0x1p-500 < math.Abs(x) && math.Abs(x) < 0x1p500 }

// normalized returns the same number with a high part from 0.5 to 1, or 0.
func (s *Factor) normalized() Factor {
	sum := s.high + s.low
	fraction, exponent := math.Frexp(sum)
	return Factor{fraction, math.Ldexp(s.low-(sum-s.high), -exponent), s.exponent + int64(exponent)}
}

// Merge implements State.
func (s *Factor) Merge(other State) {
	a, b := *s, *other.(*Factor)
	if !isModerate(a.high * b.high) {
		a, b = a.normalized(), b.normalized()
	}
	s.high, s.exponent = a.high*b.high, a.exponent+b.exponent
	s.low = math.FMA(a.high, b.high, -s.high) + (float64(a.high*b.low) + float64(a.low*b.high))
}

// Result implements PortableState.
func (s *Factor) Result(out *vector.Vec, i int) error {
	const most = 1 << 12 // beyond the exponents of a FLOAT
	out.Float[i] = math.Ldexp(s.high+s.low, int(max(-most, min(most, s.exponent))))
	if x := out.Float[i]; x-x != 0 {
		return vector.ErrFloatOverflow
	}
	return nil
}

// AppendBinary implements PortableState.
func (s *Factor) AppendBinary(b []byte) ([]byte, error) {
	*s = s.normalized()
	b = binary.LittleEndian.AppendUint64(b, math.Float64bits(s.high))
	b = binary.LittleEndian.AppendUint64(b, math.Float64bits(s.low))
	return binary.AppendVarint(b, s.exponent), nil
}

// UnmarshalBinary implements PortableState.
func (s *Factor) UnmarshalBinary(b []byte) error {
	r := codec.Reader{B: b}
	s.high, s.low = math.Float64frombits(r.Uint64()), math.Float64frombits(r.Uint64())
	s.exponent = r.Varint()
	return r.End()
}
