package cluster

import (
	"errors"
	"testing"

	"github.com/eau2db/eau2/cluster/internal/storage"
)

func tableOfTwoChunks() *Table {
	return &Table{content: &content{manifest: &storage.Manifest{Chunks: []int{0, 1}, Rows: []int{100, 2}}}}
}

func encodedRows(ids ...int64) []byte {
	var s RowSet
	s.Add(ids)
	return s.Encode(tableOfTwoChunks())
}

func TestRowSetsOfSeveralNodesAddUp(t *testing.T) {
	var all RowSet
	for _, step := range []struct {
		ids      []int64
		repeated bool
		rows     int64
	}{
		{nil, false, 0}, {[]int64{3, 99}, false, 2}, {[]int64{4, rowID(1, 0), rowID(1, 1)}, false, 5},
		{[]int64{99}, true, 5}, {[]int64{rowID(1, 1)}, true, 5},
	} {
		repeated, err := all.AddEncoded(tableOfTwoChunks(), encodedRows(step.ids...))
		if err != nil || repeated != step.repeated || all.Len() != step.rows {
			t.Errorf("%v: repeated %v, %d rows, %v", step.ids, repeated, all.Len(), err)
		}
	}
	if _, err := all.AddEncoded(tableOfTwoChunks(), encodedRows(100)); !errors.Is(err, ErrGarbled) {
		t.Errorf("a row beyond its chunk: %v", err)
	}
}

func FuzzRowSet(f *testing.F) {
	f.Add(encodedRows(3, 99, rowID(1, 0), rowID(1, 1)))
	f.Fuzz(func(t *testing.T, encoded []byte) {
		var s RowSet
		if _, err := s.AddEncoded(tableOfTwoChunks(), encoded); err == nil && s.Len() > 102 {
			t.Errorf("%d rows", s.Len())
		}
	})
}
