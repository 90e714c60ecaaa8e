package aggregate

import (
	"encoding/binary"
	"fmt"
	"math"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/codec"
)

// argExtreme is the state of ARG_MIN, ARG_MAX and LAST: a value, and the key of its row, which is
// the smallest or the largest so far. Among rows with equal keys the first wins.
type argExtreme struct {
	greatest   bool
	value, key column.Value // both are NULL if there was no row
	position   int64
	reported   int64 // bytes of strings that Grown has reported
}

func newArgExtreme(greatest bool) func() PortableState {
	return func() PortableState { return &argExtreme{greatest: greatest} }
}

// Add takes the value, its key and its position. LAST has no key, so its position is the key.
func (s *argExtreme) Add(args []*vector.Vec, i int) error {
	key, position := args[1].Value(i), args[len(args)-1].Int[i]
	if s.loses(key, position) {
		key.Str = strings.Clone(key.Str)
		s.value, s.key, s.position = args[0].Value(i), key, position
		s.value.Str = strings.Clone(s.value.Str)
	}
	return nil
}

// loses reports whether a row with this key and position is better than that of s.
func (s *argExtreme) loses(key column.Value, position int64) bool {
	if !s.key.Valid || !key.Valid {
		return key.Valid
	}
	c := key.Compare(s.key)
	if s.greatest {
		c = -c
	}
	return c < 0 || c == 0 && position < s.position
}

// Grown implements GrowingState.
func (s *argExtreme) Grown() int64 {
	n := int64(len(s.value.Str)+len(s.key.Str)) - s.reported
	s.reported += max(n, 0)
	return n
}

func (s *argExtreme) Merge(other State) {
	if o := other.(*argExtreme); s.loses(o.key, o.position) {
		*s = *o
	}
}

func (s *argExtreme) Result(out *vector.Vec, i int) error {
	out.Set(i, s.value)
	return nil
}

func (s *argExtreme) AppendBinary(b []byte) ([]byte, error) {
	return binary.AppendVarint(AppendValue(AppendValue(b, s.value), s.key), s.position), nil
}

func (s *argExtreme) UnmarshalBinary(b []byte) error {
	r := codec.Reader{B: b}
	s.value, s.key, s.position = ReadValue(&r), ReadValue(&r), r.Varint()
	return r.End()
}

// AppendValue writes a value that is not NULL.
func AppendValue(b []byte, v column.Value) []byte {
	b = append(b, byte(v.Type))
	switch v.Type {
	case column.Float:
		return binary.LittleEndian.AppendUint64(b, math.Float64bits(v.Float))
	case column.String:
		return codec.AppendText(b, v.Str)
	}
	return binary.AppendVarint(b, v.Int)
}

// ReadValue reads a value that AppendValue wrote.
func ReadValue(r *codec.Reader) column.Value {
	switch t := column.Type(r.Byte()); t {
	case column.Bool:
		return column.BoolValue(r.Varint() != 0)
	case column.Int:
		return column.IntValue(r.Varint())
	case column.Float:
		return column.FloatValue(math.Float64frombits(r.Uint64()))
	case column.String:
		return column.StringValue(r.Text())
	default:
		r.Fail(fmt.Errorf("there is no type %d", t))
		return column.Value{}
	}
}
