package function

import (
	"encoding/binary"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/codec"
	"github.com/eau2db/eau2/internal/jsontext"
)

// frequencies is the state of MODE and HISTOGRAM: the count of each value.
type frequencies struct {
	rows   map[column.Value]*int64 // an assignment would replace the key by a string of the batch
	grown  int64                   // bytes, since the last call of Grown
	result func(s *frequencies) (column.Value, error)
}

func newFrequencies(result func(s *frequencies) (column.Value, error)) func() PortableState {
	return func() PortableState { return &frequencies{rows: map[column.Value]*int64{}, result: result} }
}

// entrySize is roughly the number of bytes that a map takes for a value, besides its string.
const entrySize = 128

func (s *frequencies) add(v column.Value, rows int64) {
	n := s.rows[v]
	if n == nil {
		n, v.Str = new(int64), strings.Clone(v.Str)
		s.rows[v] = n
		s.grown += entrySize + int64(len(v.Str))
	}
	*n += rows
}

func (s *frequencies) Add(args []*vector.Vec, i int) error {
	s.add(args[0].Value(i), 1)
	return nil
}

func (s *frequencies) Grown() int64 {
	n := s.grown
	s.grown = 0
	return n
}

func (s *frequencies) Merge(other State) {
	for v, rows := range other.(*frequencies).rows {
		s.add(v, *rows)
	}
}

func (s *frequencies) Result(out *vector.Vec, i int) error {
	v, err := s.result(s)
	out.Set(i, v)
	return err
}

func (s *frequencies) AppendBinary(b []byte) ([]byte, error) {
	b = binary.AppendUvarint(b, uint64(len(s.rows)))
	for v, rows := range s.rows {
		b = binary.AppendVarint(AppendValue(b, v), *rows)
	}
	return b, nil
}

func (s *frequencies) UnmarshalBinary(b []byte) error {
	r := codec.Reader{B: b}
	for n := r.Count(math.MaxInt); n > 0 && r.Err == nil; n-- {
		v := ReadValue(&r)
		s.add(v, r.Varint())
	}
	return r.End()
}

// mode returns the most frequent value, the smallest if there is a tie.
func (s *frequencies) mode() (column.Value, error) {
	var best column.Value
	most := int64(0)
	for v, rows := range s.rows {
		if *rows > most || *rows == most && v.Compare(best) < 0 {
			best, most = v, *rows
		}
	}
	return best, nil
}

// histogram returns an object in JSON that has the number of rows for each value.
func (s *frequencies) histogram() (column.Value, error) {
	values := make([]column.Value, 0, len(s.rows))
	for v := range s.rows {
		values = append(values, v)
	}
	slices.SortFunc(values, column.Value.Compare)
	b := []byte{'{'}
	for i, v := range values {
		if i > 0 {
			b = append(b, ", "...)
		}
		b = fmt.Appendf(jsontext.AppendString(b, v.String()), ": %d", *s.rows[v])
		if err := column.CheckString(len(b)); err != nil {
			return column.Value{}, err
		}
	}
	return column.StringValue(string(append(b, '}'))), nil
}
