package aggregate

import (
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/codec"
	"github.com/eau2db/eau2/internal/types/decimal"
)

// WideSum is SUM for INTs and wide numbers, with a wide number as its result. An aggregate cannot
// warn, so a sum that was rounded has a mark, which the next function of wide numbers reports.
var WideSum = &Func{Name: "DECIMAL SUM", Usage: "SUM(x)", Args: 1, Types: Types{column.Int: column.String, column.String: column.String},
	Composes: true, Total: true, New: func() PortableState { return &NumberSum{} }}

// roundedMark is a bit of the last byte of a packed number, which package decimal ignores.
const roundedMark = 2

// IsRoundedSum reports whether a wide number is a result of WideSum that has lost digits.
func IsRoundedSum(s string) bool {
	return len(s) == decimal.PackedSize && s[decimal.PackedSize-1]&roundedMark != 0
}

// NumberSum is the state of WideSum.
type NumberSum struct {
	Sum     decimal.Number
	Rounded bool
}

// Plus returns s with a further summand, which may have been rounded itself.
func (s NumberSum) Plus(x decimal.Number, rounded bool) NumberSum {
	sum, exact := s.Sum.Add(x)
	return NumberSum{sum, s.Rounded || rounded || !exact}
}

// Append appends s as a wide number.
func (s NumberSum) Append(dst []byte) []byte {
	dst = s.Sum.AppendPacked(dst)
	if s.Rounded {
		dst[len(dst)-1] |= roundedMark
	}
	return dst
}

// Add implements State.
func (s *NumberSum) Add(args []*vector.Vec, i int) error {
	if args[0].Type == column.Int {
		*s = s.Plus(decimal.OfInt(args[0].Int[i]), false)
	} else {
		x := args[0].Text(i)
		*s = s.Plus(decimal.OfKey(x), IsRoundedSum(x))
	}
	return nil
}

// Merge implements State.
func (s *NumberSum) Merge(other State) {
	o := other.(*NumberSum)
	*s = s.Plus(o.Sum, o.Rounded)
}

// Result implements State.
func (s *NumberSum) Result(out *vector.Vec, i int) error {
	out.SetTail(i, s.Append(out.Tail()))
	return nil
}

// AppendBinary implements PortableState.
func (s *NumberSum) AppendBinary(b []byte) ([]byte, error) {
	return codec.AppendText(b, string(s.Append(nil))), nil
}

// UnmarshalBinary implements PortableState.
func (s *NumberSum) UnmarshalBinary(b []byte) error {
	r := codec.Reader{B: b}
	x := r.Text()
	s.Sum, s.Rounded = decimal.OfKey(x), IsRoundedSum(x)
	return r.End()
}
