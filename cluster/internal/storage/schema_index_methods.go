package storage

import (
	"slices"

	"github.com/eau2db/eau2/internal/codec"
)

// tagIndexMethods has the Method of each of a schema's Indexes.
const tagIndexMethods tag = 10<<1 | required

func hasIndexMethods(s *Schema) bool {
	return IsExtended(s) && slices.ContainsFunc(s.Indexes, func(x Index) bool { return x.Method != "" })
}

func encodeIndexMethods(s *Schema) (b []byte) {
	for _, x := range s.Indexes {
		b = codec.AppendText(b, x.Method)
	}
	return b
}

func decodeIndexMethods(value *codec.Reader, s *Schema) {
	for i := range s.Indexes {
		s.Indexes[i].Method = value.Text()
	}
}
