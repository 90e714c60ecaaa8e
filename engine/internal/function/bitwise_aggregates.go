package function

import (
	"encoding/binary"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/codec"
)

var bitwiseAggregates = []*Aggregate{
	{Name: "BIT_AND", Usage: "BIT_AND(n)", Doc: "the bits that are set in all INTs", KeepsWidth: true,
		Args: 1, Types: Types{column.Int: column.Int}, Idempotent: true, New: newBitwise(-1, func(a, b int64) int64 { return a & b })},
	{Name: "BIT_OR", Usage: "BIT_OR(n)", Doc: "the bits that are set in some INT", KeepsWidth: true,
		Args: 1, Types: Types{column.Int: column.Int}, Idempotent: true, New: newBitwise(0, func(a, b int64) int64 { return a | b })},
	{Name: "BIT_XOR", Usage: "BIT_XOR([DISTINCT] n)", Doc: "the bits that are set in an odd number of INTs", KeepsWidth: true,
		Args: 1, Types: Types{column.Int: column.Int}, New: newBitwise(0, func(a, b int64) int64 { return a ^ b })},
}

// bitwise is the state of these functions.
type bitwise struct {
	bits    int64
	combine func(a, b int64) int64
}

func newBitwise(neutral int64, combine func(a, b int64) int64) func() PortableState {
	return func() PortableState { return &bitwise{neutral, combine} }
}

func (s *bitwise) Add(args []*vector.Vec, i int) error {
	s.bits = s.combine(s.bits, args[0].Int[i])
	return nil
}

func (s *bitwise) Merge(other State) { s.bits = s.combine(s.bits, other.(*bitwise).bits) }

func (s *bitwise) Result(out *vector.Vec, i int) error {
	out.Int[i] = s.bits
	return nil
}

func (s *bitwise) AppendBinary(b []byte) ([]byte, error) { return binary.AppendVarint(b, s.bits), nil }

func (s *bitwise) UnmarshalBinary(b []byte) error {
	r := codec.Reader{B: b}
	s.bits = r.Varint()
	return r.End()
}
