package format

import (
	"strconv"
	"testing"

	"github.com/eau2db/eau2/internal/types/jsontext"
)

func TestIntsOfEachLength(t *testing.T) {
	for power := int64(1); power < 1e18; power *= 10 {
		for _, n := range []int64{power - 1, power, -power, 987654321987654321 / power} {
			if got := string(appendInt([]byte("x"), n)); got != "x"+strconv.FormatInt(n, 10) {
				t.Errorf("%d is written as %s", n, got)
			}
		}
	}
}

func FuzzAppendJSON(f *testing.F) {
	for _, s := range []string{` {"a \" b": [1, "\\", "\u00e9"] }`, "[NaN]", "[\"\n\"]", "[\"\xff\"]", " 1", "", "["} {
		f.Add(s)
	}
	f.Fuzz(func(t *testing.T, s string) {
		if got, want := string(appendJSON(nil, s)), string(jsontext.AppendNested(nil, s)); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	})
}
