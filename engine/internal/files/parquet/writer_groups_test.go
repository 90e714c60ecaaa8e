package parquet

import (
	"bytes"
	"slices"
	"testing"

	"github.com/eau2db/eau2/column"
)

func TestRowGroupsHaveTheChosenSize(t *testing.T) {
	var b bytes.Buffer
	w := NewWriter(&b, plainColumns([]column.Field{{Name: "a", Type: column.Int}}))
	if err := w.Configure(Options{GroupRows: 4}); err != nil {
		t.Fatal(err)
	}
	for range 2 {
		if err := w.Write(batchOf(vectorOf(slices.Repeat([]column.Value{column.IntValue(1)}, 5)...))); err != nil {
			t.Fatal(err)
		}
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	f, err := Open(bytes.NewReader(b.Bytes()), int64(b.Len()))
	if err != nil {
		t.Fatal(err)
	}
	var rows []int64
	for _, g := range f.groups {
		rows = append(rows, g.rows)
	}
	if !slices.Equal(rows, []int64{4, 4, 2}) {
		t.Errorf("the row groups have %v rows", rows)
	}
}
