package kernel

import (
	"math/rand"
	"slices"
	"testing"
)

func TestPackedIntsAreUnpackedAgain(t *testing.T) {
	r := rand.New(rand.NewSource(1))
	for bits := range 65 {
		for _, n := range []int{1, 2, 3, 5, 63, 64, 1 + r.Intn(500), 1024} {
			want, first := make([]int64, n), r.Int63()-r.Int63()
			for i := range want {
				want[i] = first + int64(r.Uint64()>>(64-bits))
			}
			lo, hi := MinMax(want)
			p := BitPacked{Size: PackedSize(lo, hi), Base: lo}
			packed := PackInts(slices.Clone(want), p.Base, p.Size)
			if used := n * p.Size % 8; used > 0 && packed[len(packed)-1]>>used != 0 {
				t.Fatalf("%d numbers of %d bits are not followed by zeros", n, bits)
			}
			p.Bits = slices.Concat(packed, make([]byte, Padding))
			if got := unpacked[int64](p, n)[:n]; !slices.Equal(got, want) || len(packed) != (n*p.Size+7)/8 {
				t.Fatalf("%d numbers of %d bits take %d bytes, or have changed", n, bits, len(packed))
			}
		}
	}
}
