package sor

import (
	"math/rand/v2"
	"testing"
)

func TestBracketsFindTheEndThatNestedEndFinds(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	pieces := []string{"{", "}", "[", "]", `"a}"`, `"\""`, `"\\"`, `"a long string with [ in it"`, `"\\\"{"`, ",", `"`, `\`}
	for round := range 200 {
		var buf []byte
		for len(buf) < 5000 {
			buf = append(buf, pieces[r.IntN(len(pieces)-2*(round%2))]...)
		}
		stop := len(buf) - r.IntN(100)
		buf = append(buf, make([]byte, pad)...)
		var b brackets
		for at := 0; at < stop; at++ {
			if buf[at] != '{' && buf[at] != '[' {
				continue
			}
			got, want := b.end(buf, at, stop), nestedEnd(buf[:stop], at)
			if got != want {
				t.Fatalf("%.80s ends after %d, want %d", buf[at:], got-at, want-at)
			}
			at = max(at+r.IntN(200), want)
		}
	}
}
