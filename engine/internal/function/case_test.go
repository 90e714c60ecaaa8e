package function

import (
	"math/rand/v2"
	"testing"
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
