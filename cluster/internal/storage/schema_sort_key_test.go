package storage

import (
	"slices"
	"testing"

	"github.com/eau2db/eau2/internal/tables/loaded"
)

func TestSortKeyAndOrderAreStored(t *testing.T) {
	key := []string{"b", "a"}
	var s Schema
	if err := decodeSchema(encodeSchema(&Schema{ClusterBy: key}, loaded.Files{}), &s, new(loaded.Files)); err != nil || !slices.Equal(s.ClusterBy, key) {
		t.Errorf("the key became %q, %v", s.ClusterBy, err)
	}
	m, err := ReadManifest(manifestWith(appendFields(nil, nil)))
	if err != nil {
		t.Fatal(err)
	}
	m.SortedBy = []int{0}
	if again, err := ReadManifest(m.Encode()); err != nil || !slices.Equal(again.SortedBy, m.SortedBy) {
		t.Errorf("the manifest became %+v, %v", again, err)
	}
}
