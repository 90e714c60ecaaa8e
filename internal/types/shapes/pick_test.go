package shapes

import (
	"testing"

	"github.com/eau2db/eau2/column"
)

func TestPickGivesNullsForNegativeRows(t *testing.T) {
	valid := []byte{0b101}
	for last, a := range map[string]*column.Array{
		`7`:   column.Ints([]int64{5, 0, 7}, valid),
		`7.5`: column.Floats([]float64{5, 0, 7.5}, valid),
		`"b"`: column.NarrowCodes([]uint32{0, 0, 1}, valid, column.NewDict([]string{"a", "b"})),
		`"y"`: column.Texts([]int32{0, 1, 1, 2}, []byte("xy"), valid),
	} {
		picked := Pick(a, []int32{-1, 2, 1, 2})
		sameTexts(t, last, picked, []string{"null", last, "null", last})
		if s := picked.Stats; s.Rows != 4 || s.Nulls != 2 {
			t.Errorf("%s: %d rows and %d NULLs, want 4 and 2", last, s.Rows, s.Nulls)
		}
	}
}
