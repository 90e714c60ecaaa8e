package aggregate

import (
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/codec"
	"github.com/eau2db/eau2/internal/kernel"
)

// discrete is the state of QUANTILE_DISC. Numbers are words with the order of their values.
type discrete struct {
	p     float64
	words []int64
	texts []string
	grown int64

	interpolates bool // true for WideQuantile
}

func (s *discrete) Add(args []*vector.Vec, i int) error {
	if v := args[0]; v.Type == column.String {
		text := keptText(v, i)
		s.texts, s.grown = append(kernel.Doubled(s.texts), text), s.grown+int64(32+len(text))
	} else {
		s.words, s.grown = append(kernel.Doubled(s.words), wordAt(v, i)), s.grown+16
	}
	return nil
}

// AddToEach implements BatchState.
func (*discrete) AddToEach(states []PortableState, args []*vector.Vec) (grown int64) {
	for i, state := range states {
		s := state.(*discrete)
		_ = s.Add(args, i) // Add never fails
		grown += s.Grown()
	}
	return grown
}

// Grown implements GrowingState.
func (s *discrete) Grown() (n int64) {
	n, s.grown = s.grown, 0
	return n
}

func (s *discrete) Merge(other State) {
	o := other.(*discrete)
	s.words, s.texts, s.grown = append(s.words, o.words...), append(s.texts, o.texts...), s.grown+max(o.grown, int64(16*(len(o.words)+len(o.texts))))
}

func (s *discrete) Result(out *vector.Vec, i int) error {
	if s.interpolates {
		out.Str[i] = WideQuantileOf(s.p, len(s.texts), func(k int) string { return kernel.SelectNth(s.texts, k) })
		return nil
	}
	k := DiscreteIndex(s.p, len(s.words)+len(s.texts))
	if out.Type == column.String {
		out.Str[i] = kernel.SelectNth(s.texts, k)
	} else {
		out.Set(i, ValueOfWord(out.Type, kernel.SelectNth(s.words, k)))
	}
	return nil
}

func (s *discrete) AppendBinary(b []byte) ([]byte, error) {
	for _, w := range s.words {
		b = AppendValue(b, column.IntValue(w))
	}
	for _, text := range s.texts {
		b = AppendValue(b, column.StringValue(text))
	}
	return b, nil
}

func (s *discrete) UnmarshalBinary(b []byte) error {
	r, v := codec.Reader{B: b}, []*vector.Vec{new(vector.Vec)}
	for first := true; (first || len(r.B) > 0) && r.Err == nil; first = false {
		v[0].Fill(ReadValue(&r), 1)
		_ = s.Add(v, 0) // Add never fails
	}
	return r.End()
}
