package aggregate

import (
	"cmp"
	"encoding/binary"
	"math"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/engine/internal/vector/nested"
	"github.com/eau2db/eau2/internal/codec"
	"github.com/eau2db/eau2/internal/types/jsontext"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// These aggregates are computed from the number of rows of each value.
var (
	Entropy = &Func{Name: "ENTROPY", Usage: "ENTROPY(x)", Doc: "Shannon's entropy of the values, in bits; 0 if there are none",
		Args: 1, Types: Types{column.Bool: column.Float, column.Int: column.Float, column.Float: column.Float, column.String: column.Float},
		Grows: true, New: newFrequencies((*frequencies).entropy)}
	ApproxTopK = &Func{Name: "APPROX_TOP_K", Usage: "APPROX_TOP_K(x, k)",
		Doc:  "a list of the k most frequent values, in limited memory; exact for up to 8,192 distinct values",
		Args: 2, Types: asText, Rewritten: true}
	// MostFrequent computes ApproxTopK. Its arguments are the value, k, and whether the value is
	// nested. SQL cannot name it.
	MostFrequent = &Func{Name: "MOST FREQUENT", Usage: "APPROX_TOP_K(x, k)", Args: 3, Types: asText, Grows: true,
		New: func() PortableState { return new(frequent) }}
)

func (s *frequencies) entropy() (column.Value, error) {
	all := 0.0
	for _, f := range s.counts {
		all += float64(f.rows)
	}
	var sum FloatSum
	for _, f := range s.counts {
		sum = sum.Plus(FloatSum{Sum: float64(float64(f.rows) / all * math.Log2(all/float64(f.rows)))})
	}
	return column.CheckedFloat(sum.Sum + sum.Lost)
}

// frequent is the state of MostFrequent, a summary after Misra and Gries ("Finding repeated
// elements", 1982). A count is too low by at most the number of rows divided by that of the
// counters.
type frequent struct {
	counted frequencies
	k       int
	nested  bool
}

// counters returns the number of values that s keeps at least.
func (s *frequent) counters() int { return max(4096, 3*s.k) }

func (s *frequent) Add(args []*vector.Vec, i int) error {
	s.k, s.nested = int(max(1, min(args[1].Int[i], MaxRows))), args[2].Bool[i]
	s.counted.addRows(args[0], i, 1)
	s.prune()
	return nil
}

func (s *frequent) Merge(other State) {
	o := other.(*frequent)
	s.k, s.nested = o.k, o.nested
	s.counted.Merge(&o.counted)
	s.prune()
}

// order returns the indexes of the values, the most frequent first, and of those the smallest.
func (s *frequent) order() []int32 {
	c := &s.counted
	order := vector.Range(0, len(c.counts))
	slices.SortFunc(order, func(a, b int32) int {
		if byRows := cmp.Compare(c.counts[b].rows, c.counts[a].rows); byRows != 0 {
			return byRows
		}
		return c.value(int(a)).Compare(c.value(int(b)))
	})
	return order
}

// prune drops the rarer values once there are twice as many as counters. The others lose as many
// rows as the best of these has, so that a value that comes late can catch up.
func (s *frequent) prune() {
	old := s.counted
	if len(old.counts) <= 2*s.counters() {
		return
	}
	order := s.order()
	lost := old.counts[order[s.counters()]].rows
	s.counted = frequencies{typ: old.typ, grown: old.grown}
	for place, k := range order {
		f, text := old.counts[k], old.value(int(k)).Str
		s.counted.grown -= frequencySize + int64(len(text))
		if place < s.counters() {
			s.counted.add(frequency{f.word, f.rows - lost}, text)
		}
	}
}

// Grown implements GrowingState. The memory that prune has freed counts against later growth.
func (s *frequent) Grown() int64 {
	n := max(s.counted.grown, 0)
	s.counted.grown -= n
	return n
}

func (s *frequent) Result(out *vector.Vec, i int) error {
	var t sqltype.Type
	if s.nested {
		t = sqltype.AnyJSON
	}
	v := elementBuffers.Get().(*vector.Vec)
	defer elementBuffers.Put(v)
	order, b := s.order(), append(out.Tail(), '[')
	for _, k := range order[:min(s.k, len(order))] {
		v.Fill(s.counted.value(int(k)), 1)
		b = append(nested.Append(b, v, 0, &t), ',')
		if len(b) > vector.MaxString {
			return vector.ErrTooLong
		}
	}
	return out.SetText(i, jsontext.CloseList(b))
}

func (s *frequent) AppendBinary(b []byte) ([]byte, error) {
	b = AppendValue(binary.AppendVarint(b, int64(s.k)), column.BoolValue(s.nested))
	return s.counted.AppendBinary(b)
}

func (s *frequent) UnmarshalBinary(b []byte) error {
	r := codec.Reader{B: b}
	s.k = int(max(1, min(r.Varint(), MaxRows)))
	s.nested = ReadValue(&r).Int != 0
	if r.Err != nil {
		return r.Err
	}
	return s.counted.UnmarshalBinary(r.B)
}
