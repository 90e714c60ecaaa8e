package kernel

import (
	"math/rand"
	"testing"
)

func TestHex(t *testing.T) {
	agree(t, "Hex", func(r *rand.Rand, n int) []any {
		dst := make([]byte, 2*n+1)
		Hex(dst, mixed[uint8](r, n))
		return []any{dst}
	})
}
