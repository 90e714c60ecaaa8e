package kernel

import (
	"math/rand"
	"testing"
)

func TestCandidates(t *testing.T) {
	agree(t, "Candidates", func(r *rand.Rand, n int) []any {
		m, lit := mixed[uint64](r, n/64), "a\xffab\xffbba"[r.Intn(8):]
		text := make([]byte, n+len(lit))
		for i := range text {
			text[i] = "ab\xff"[r.Intn(3)]
		}
		Candidates(m, text, lit)
		return []any{m}
	})
}
