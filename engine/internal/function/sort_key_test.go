package function

import (
	"bytes"
	"math"
	"testing"

	"github.com/eau2db/eau2/column"
)

func TestSortKeysHaveTheOrderOfTheirValues(t *testing.T) {
	i, f, s := column.IntValue, column.FloatValue, column.StringValue
	for _, values := range [][]column.Value{
		{column.Null(column.Int), i(math.MinInt64), i(-1), i(0), i(255), i(256), i(math.MaxInt64)},
		{column.Null(column.Float), f(math.Inf(-1)), f(-2), f(-1.5), f(math.Copysign(0, -1)), f(0), f(1e-300), f(math.Inf(1))},
		{column.Null(column.String), s(""), s("\x00"), s("\x00\x00"), s("\x00\x01"), s("\x01"), s("a"), s("a\x00"), s("\xff")},
	} {
		for _, v := range values {
			for _, w := range values {
				a, b, want := appendSortKey(nil, v), appendSortKey(nil, w), v.Compare(w)
				if bytes.Compare(a, b) != want || want != 0 && bytes.HasPrefix(a, b) {
					t.Errorf("%q has the key %x, and %q has %x", v, a, w, b)
				}
			}
		}
	}
}

func FuzzCutKeyUndoesAppendKey(f *testing.F) {
	f.Add("a\x00\x01\xff", int64(math.MinInt64), true)
	f.Add("", int64(7), false)
	f.Fuzz(func(t *testing.T, s string, n int64, descends bool) {
		for _, v := range []column.Value{column.StringValue(s), column.IntValue(n), column.FloatValue(float64(n) / 8), column.Null(column.Int)} {
			CutKey(s, v.Type, descends) // takes any bytes
			key := string(AppendKey(nil, v, descends))
			if got, rest, ok := CutKey(key+s, v.Type, descends); got != v || rest != s || !ok {
				t.Errorf("%v became %v and %q", v, got, rest)
			}
			if _, _, ok := CutKey(key[:len(key)-1], v.Type, descends); ok {
				t.Errorf("a part of the key of %v is a key", v)
			}
		}
	})
}
