package aggregate

import (
	"encoding/binary"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/codec"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/types/decimal"
)

var bitwiseAggregates = []*Func{
	{Name: "BIT_AND", Usage: "BIT_AND(n)", Doc: "the bits that are set in all INTs", KeepsWidth: true, Composes: true,
		Args: 1, Types: Types{column.Int: column.Int}, Idempotent: true, New: newBitwise(-1, func(a, b int64) int64 { return a & b })},
	{Name: "BIT_OR", Usage: "BIT_OR(n)", Doc: "the bits that are set in some INT", KeepsWidth: true, Composes: true,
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

// WideBitwise has BIT_AND, BIT_OR and BIT_XOR for wide numbers, by their names.
var WideBitwise = func() map[string]*Func {
	variants := map[string]*Func{}
	for _, f := range bitwiseAggregates {
		wide := *f
		wide.Name, wide.Types = "DECIMAL "+f.Name, textual
		wide.Composes = false // its result has another form than its argument
		wide.New = func() PortableState { return &wideBitwise{*f.New().(*bitwise), *f.New().(*bitwise)} }
		variants[f.Name] = &wide
	}
	return variants
}()

// wideBitwise is the state of the functions of WideBitwise.
type wideBitwise struct{ hi, lo bitwise }

func (s *wideBitwise) Add(args []*vector.Vec, i int) error {
	hi, lo, err := WordsOf(decimal.OfKey(args[0].Text(i)))
	s.hi.bits, s.lo.bits = s.hi.combine(s.hi.bits, int64(hi)), s.lo.combine(s.lo.bits, int64(lo))
	return err
}

func (s *wideBitwise) Merge(other State) {
	o := other.(*wideBitwise)
	s.hi.Merge(&o.hi)
	s.lo.Merge(&o.lo)
}

func (s *wideBitwise) Result(out *vector.Vec, i int) error {
	n, exact := decimal.OfUnits(s.hi.bits, uint64(s.lo.bits), 0)
	out.SetTail(i, NumberSum{Sum: n, Rounded: !exact}.Append(out.Tail()))
	return nil
}

func (s *wideBitwise) AppendBinary(b []byte) ([]byte, error) {
	return binary.AppendVarint(binary.AppendVarint(b, s.hi.bits), s.lo.bits), nil
}

func (s *wideBitwise) UnmarshalBinary(b []byte) error {
	r := codec.Reader{B: b}
	s.hi.bits = r.Varint()
	s.lo.bits = r.Varint()
	return r.End()
}

// WordsOf returns a whole number in two's complement.
func WordsOf(n decimal.Number) (hi, lo uint64, err error) {
	signed, lo, ok := n.Units(0)
	if !ok {
		return 0, 0, sqlstate.Errorf(sqlstate.NumericValueOutOfRange,
			"a function of bits takes up to %d digits, not %d", decimal.MaxDigits, n.Magnitude())
	}
	return uint64(signed), lo, nil
}
