package kernel

import (
	"math/rand"
	"testing"
)

func TestUnpackAgrees(t *testing.T) {
	agree(t, "Unpack", func(r *rand.Rand, n int) (all []any) {
		for size := r.Intn(3); size <= 32 && (n < longest || len(all) == 0); size += 3 {
			bit, dst := size*r.Intn(20), make([]uint32, n+1)
			src := make([]byte, (bit+n*size+7)/8+Padding)
			r.Read(src)
			Unpack(dst[:n], src[:len(src)-Padding], bit, size)
			all = append(all, dst)
		}
		return all
	})
}

func TestConcatInPlaceAgrees(t *testing.T) {
	agree(t, "Concat", func(r *rand.Rand, n int) []any {
		n = min(n, 3000)
		starts, ends, off := make([]uint32, n), make([]uint32, n), make([]int32, n)
		const before = 5
		at, size, most := before+Padding, before, 1+r.Intn(300)
		for i := range n {
			at += r.Intn(5)
			length := r.Intn(most)
			starts[i], ends[i], at, size = uint32(at), uint32(at+length), at+length, size+length
		}
		text := make([]byte, at+Padding)
		r.Read(text)
		Concat(text[:size], before, off, text[:at], starts, ends)
		return []any{text[:size], off}
	})
}
