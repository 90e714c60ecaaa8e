package function

import (
	"math/rand/v2"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
)

func TestCaseOfAnyBytes(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	for pair := range 1 << 16 {
		s := string([]byte{byte(pair >> 8), byte(pair)}) + []string{"", "\x80", "Ωx", "ABCDefgh€"}[r.IntN(4)]
		for _, l := range []*letterCase{toLower, toUpper} {
			if got, _ := l.append(nil, s); string(got) != string(appendMapped(nil, s, l.to)) {
				t.Fatalf("%q becomes %q", s, got)
			}
		}
	}
}

func TestLengthsOfAdjacentStrings(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	for range 3000 {
		strs := make([]string, r.IntN(50))
		for i := range strs {
			strs[i] = strings.Repeat("a", r.IntN(20))
			if r.IntN(30) == 0 {
				at := r.IntN(len(strs[i]) + 1)
				strs[i] = strs[i][:at] + "é" + strs[i][at:]
			}
		}
		text := strings.Join(strs, "")
		for i, s := range strs {
			if r.IntN(50) > 0 {
				strs[i] = text[:len(s)]
			}
			text = text[len(s):]
		}
		out := vector.Make(column.Int, len(strs))
		err := lengths.Eval([]*vector.Vec{{Type: column.String, Str: strs}}, out)
		for i, s := range strs {
			if err != nil || out.Int[i] != int64(utf8.RuneCountInString(s)) {
				t.Fatalf("%q has %d characters: %v", s, out.Int[i], err)
			}
		}
	}
}
