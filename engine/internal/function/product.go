package function

import (
	"encoding/binary"
	"math"

	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/codec"
)

// product is the state of PRODUCT: the factor (high + low) * 2^exponent. With twice the digits of a
// FLOAT, the result does not depend on the order of the rows, nor on a part that is out of range.
type product struct {
	high, low float64
	exponent  int64
}

func newProduct() PortableState { return &product{high: 1} }

func (s *product) Add(args []*vector.Vec, i int) error {
	s.Merge(&product{high: args[0].Float[i]})
	return nil
}

func (s *product) Merge(other State) {
	o := other.(*product)
	high := s.high * o.high
	low := math.FMA(s.high, o.high, -high) + (float64(s.high*o.low) + float64(s.low*o.high))
	sum := high + low
	fraction, exponent := math.Frexp(sum)
	s.high, s.low = fraction, math.Ldexp(low-(sum-high), -exponent)
	s.exponent += o.exponent + int64(exponent)
}

func (s *product) Result(out *vector.Vec, i int) (err error) {
	const most = 1 << 12 // beyond the exponents of a FLOAT
	out.Float[i], err = float(math.Ldexp(s.high+s.low, int(max(-most, min(most, s.exponent)))))
	return err
}

func (s *product) AppendBinary(b []byte) ([]byte, error) {
	b = binary.LittleEndian.AppendUint64(b, math.Float64bits(s.high))
	b = binary.LittleEndian.AppendUint64(b, math.Float64bits(s.low))
	return binary.AppendVarint(b, s.exponent), nil
}

func (s *product) UnmarshalBinary(b []byte) error {
	r := codec.Reader{B: b}
	s.high, s.low = math.Float64frombits(r.Uint64()), math.Float64frombits(r.Uint64())
	s.exponent = r.Varint()
	return r.End()
}
