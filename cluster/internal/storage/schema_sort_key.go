package storage

import "github.com/eau2db/eau2/internal/codec"

const (
	tagSortKey  tag = 14<<1 | required  // see Schema.ClusterBy
	tagSortedBy tag = 14<<1 | ignorable // only for manifests; see Manifest.SortedBy
)

// HasSortKey reports whether s, which may be nil, has ClusterBy.
func HasSortKey(s *Schema) bool { return s != nil && len(s.ClusterBy) > 0 }

func encodeSortKey(s *Schema) []byte { return appendList(nil, s.ClusterBy, codec.AppendText) }

func decodeSortKey(value *codec.Reader, s *Schema) { s.ClusterBy = readList(value, value.Text) }

func readSortedBy(value *codec.Reader, columns int) []int {
	return readList(value, func() int { return value.Count(columns) })
}
