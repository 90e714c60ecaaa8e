package group

import (
	"encoding/binary"
	"errors"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/vector"
)

// checksum is an aggregate with its own state type. It returns the sum of a number for each value,
// plus the number of values.
var checksum = &aggregate.Func{Name: "CHECKSUM", Args: 1, New: func() aggregate.PortableState { return new(checksumState) }}

type checksumState int64

func (s *checksumState) Add(args []*vector.Vec, i int) error {
	*s += checksumState(1 + checksumOf(args[0].Value(i)))
	return nil
}

func (s *checksumState) Merge(other aggregate.State) { *s += *other.(*checksumState) }

func (s *checksumState) Result(out *vector.Vec, i int) error {
	out.Int[i] = int64(*s)
	return nil
}

func (s *checksumState) AppendBinary(b []byte) ([]byte, error) {
	return binary.AppendVarint(b, int64(*s)), nil
}

func (s *checksumState) UnmarshalBinary(b []byte) error {
	n, size := binary.Varint(b)
	*s = checksumState(n)
	if size != len(b) {
		return errors.New("it is no number")
	}
	return nil
}

func checksumOf(v column.Value) int64 {
	sum := v.Int + int64(v.Float)
	for _, c := range []byte(v.Str) {
		sum = 31*sum + int64(c)
	}
	return sum
}
