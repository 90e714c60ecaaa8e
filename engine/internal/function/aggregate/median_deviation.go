package aggregate

import (
	"encoding/binary"
	"math"
	"slices"

	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/codec"
	"github.com/eau2db/eau2/internal/kernel"
)

// Mad is MAD.
var Mad = &Func{Name: "MAD", Usage: "MAD(x)",
	Doc:  "median absolute deviation: the median of the distances from the median",
	Args: 1, Types: ofFloats, Grows: true, New: func() PortableState { return new(medianDeviation) }}

// medianDeviation is the state of MAD.
type medianDeviation struct {
	values    []float64
	distances []float64 // scratch memory for Result, which a window calls for many frames
	charged   int       // the number of values that Grown has reported
}

func (s *medianDeviation) Add(args []*vector.Vec, i int) error {
	s.values = append(kernel.Doubled(s.values), args[0].Float[i])
	return nil
}

// Grown implements GrowingState.
func (s *medianDeviation) Grown() int64 {
	const valueSize = 24 // a value, its distance, and the room to grow
	n := len(s.values) - s.charged
	s.charged += n
	return valueSize * int64(n)
}

func (s *medianDeviation) Merge(other State) {
	s.values = append(s.values, other.(*medianDeviation).values...)
}

// median changes the order of v, which is not empty.
func median(v []float64) float64 {
	upper := kernel.SelectNth(v, len(v)/2)
	if len(v)%2 == 1 {
		return upper
	}
	return Interpolate(slices.Max(v[:len(v)/2]), upper, 0.5)
}

func (s *medianDeviation) Result(out *vector.Vec, i int) error {
	middle := median(s.values)
	s.distances = slices.Grow(s.distances[:0], len(s.values))
	for _, x := range s.values {
		s.distances = append(s.distances, math.Abs(x-middle))
	}
	return SetFinite(out, i, median(s.distances))
}

func (s *medianDeviation) AppendBinary(b []byte) ([]byte, error) {
	for _, x := range s.values {
		b = binary.LittleEndian.AppendUint64(b, math.Float64bits(x))
	}
	return b, nil
}

func (s *medianDeviation) UnmarshalBinary(b []byte) error {
	r := codec.Reader{B: b}
	for range max(len(b)/8, 1) { // a state without values is an error
		s.values = append(s.values, math.Float64frombits(r.Uint64()))
	}
	return r.End()
}
