package vector

import (
	"strconv"
	"testing"
)

func TestInternerNumbersStringsAsTheyFirstCome(t *testing.T) {
	var in Interner
	codes := map[string]uint32{}
	for range 20000 {
		s := strconv.Itoa(random.IntN(9000))[1:]
		want, known := codes[s]
		if !known {
			want = uint32(len(codes))
			codes[s] = want
		}
		if code, added := in.Code(s); code != want || added == known || in.Strings[code] != s {
			t.Fatalf("%q has the code %d (new: %v), want %d", s, code, added, want)
		}
	}
}
