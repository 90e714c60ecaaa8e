package aggregate

import (
	"encoding/binary"
	"math"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/codec"
)

var higherMomentAggregates = []*Func{
	{Name: "KURTOSIS", Usage: "KURTOSIS(x)", Doc: "excess kurtosis of a sample; NULL for fewer than four values, or equal ones",
		Args: 1, Types: ofFloats, New: newHigherMoments(4, (*higherMoments).sampleKurtosis)},
	{Name: "KURTOSIS_POP", Usage: "KURTOSIS_POP(x)", Doc: "excess kurtosis of a whole population; NULL for equal values",
		Args: 1, Types: ofFloats, New: newHigherMoments(2, (*higherMoments).kurtosis)},
	{Name: "SKEWNESS", Usage: "SKEWNESS(x)", Doc: "skewness of a sample; NULL for fewer than three values, or equal ones",
		Args: 1, Types: ofFloats, New: newHigherMoments(3, (*higherMoments).skewness)},
}

var ofFloats = Types{column.Float: column.Float}

// higherMoments is the state of these functions: the sums of the second to fourth powers of the
// deviations from the mean (Pébay, 2008). The mean is relative to the first value, as in Moments.
type higherMoments struct {
	n, first, mean, m2, m3, m4 float64

	least  float64 // the number of values that the result needs
	result func(s *higherMoments) float64
}

func newHigherMoments(least float64, result func(s *higherMoments) float64) func() PortableState {
	return func() PortableState { return &higherMoments{least: least, result: result} }
}

func (s *higherMoments) Add(args []*vector.Vec, i int) error {
	s.add(&higherMoments{n: 1, first: args[0].Float[i]})
	return nil
}

func (s *higherMoments) Merge(other State) { s.add(other.(*higherMoments)) }

func (s *higherMoments) add(o *higherMoments) {
	if s.n == 0 {
		s.n, s.first, s.mean, s.m2, s.m3, s.m4 = o.n, o.first, o.mean, o.m2, o.m3, o.m4
		return
	}
	n := s.n + o.n
	a, b := s.n/n, o.n/n // the shares of both
	d := o.first - s.first + (o.mean - s.mean)
	between := float64(d * d * n * a * b)
	s.m4 += o.m4 + float64(between*d*d*(float64(a*a)-float64(a*b)+float64(b*b))) +
		float64(6*d*d*(float64(a*a*o.m2)+float64(b*b*s.m2))) +
		float64(4*d*(float64(a*o.m3)-float64(b*s.m3)))
	s.m3 += o.m3 + float64(between*d*(a-b)) + float64(3*d*(float64(a*o.m2)-float64(b*s.m2)))
	s.m2 += o.m2 + between
	s.n, s.mean = n, s.mean+float64(d*b)
}

func (s *higherMoments) skewness() float64 {
	return s.m3 / s.m2 / math.Sqrt(s.m2) * s.n * math.Sqrt(s.n-1) / (s.n - 2)
}

func (s *higherMoments) kurtosis() float64 { return float64(s.m4/s.m2/s.m2*s.n) - 3 }

func (s *higherMoments) sampleKurtosis() float64 {
	return (float64((s.n+1)*s.kurtosis()) + 6) * (s.n - 1) / ((s.n - 2) * (s.n - 3))
}

func (s *higherMoments) Result(out *vector.Vec, i int) error {
	if s.n < s.least || s.m2 == 0 {
		out.SetNull(i)
		return nil
	}
	if s.m2 < 0x1p-480 { // the higher powers have lost their digits
		return RangeError(column.Float)
	}
	return SetFinite(out, i, s.result(s))
}

func (s *higherMoments) numbers() [6]*float64 {
	return [...]*float64{&s.n, &s.first, &s.mean, &s.m2, &s.m3, &s.m4}
}

func (s *higherMoments) AppendBinary(b []byte) ([]byte, error) {
	for _, x := range s.numbers() {
		b = binary.LittleEndian.AppendUint64(b, math.Float64bits(*x))
	}
	return b, nil
}

func (s *higherMoments) UnmarshalBinary(b []byte) error {
	r := codec.Reader{B: b}
	for _, x := range s.numbers() {
		*x = math.Float64frombits(r.Uint64())
	}
	return r.End()
}
