package sqltype

import (
	"bytes"
	"testing"

	"github.com/eau2db/eau2/column"
)

func TestKeysOfFixedWidthAreThoseOfTheTexts(t *testing.T) {
	number := Type{Storage: column.Int}
	tree := NewTree(StructOf(Member{Name: "x", Type: number}, Member{Name: "y", Type: number}))
	x, y := column.Ints([]int64{0, -1, 1<<53 - 1, 1}, nil), column.Ints([]int64{7, 1 - 1<<53, -300, 1 << 53}, nil)
	a := column.NewStruct(4, nil, []string{"y", "x"}, []*column.Array{y, x})
	keyer, rows := tree.RowKeyer(a), []int32{2, 0, 1}
	var want []byte
	for _, row := range rows {
		want = tree.AppendKey(want, a.Texts().Text(int(row)))
	}
	got := make([]byte, len(rows)*keyer.FixedWidth())
	if !keyer.PutFixed(got, rows) || !bytes.Equal(got, want) {
		t.Errorf("the keys are %q, want %q", got, want)
	}
	if keyer.PutFixed(got, []int32{3}) {
		t.Error("a number that a FLOAT may round has a short key")
	}
}
