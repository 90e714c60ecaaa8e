package kernel

import (
	"math"
	"math/rand"
	"testing"
	"unsafe"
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

func unpacked[T Integer](p BitPacked, n int) []T {
	dst := make([]T, n+1) // the last must stay 0
	UnpackInts(dst[:n], p)
	return dst
}

func TestUnpackingToAllTypesAgrees(t *testing.T) {
	agree(t, "UnpackInts", func(r *rand.Rand, n int) (all []any) {
		for size := r.Intn(3); size <= 57 && (n < longest || len(all) == 0); size += 3 {
			p := BitPacked{make([]byte, 8*n+Padding), size + size/57*7, mixed[int64](r, 1)[0]}
			r.Read(p.Bits)
			ints, row, picked := unpacked[int64](p, n), r.Intn(n), []int64{0}
			PickInts(picked, p, n, []int32{int32(100 + row)}, 100)
			if picked[0] != ints[row] {
				t.Fatalf("number %d of %d bits is picked as %d, and unpacked as %d", row, p.Size, picked[0], ints[row])
			}
			all = append(all, ints, unpacked[int8](p, n), unpacked[uint16](p, n), unpacked[int32](p, n))
		}
		return all
	})
}

func TestUnpackScaledRoundsAsADivision(t *testing.T) {
	agree(t, "UnpackScaled", func(r *rand.Rand, n int) (all []any) {
		for digits := range 13 {
			p, d := BitPacked{make([]byte, 5*n+Padding), r.Intn(36), mixed[int64](r, 1)[0] >> 12}, NewDivisor(math.Pow10(digits))
			r.Read(p.Bits)
			floats := make([]float64, n+1)
			UnpackScaled(floats[:n], p, &d)
			all = append(all, unsafe.Slice(start(floats), 8*len(floats)))
		}
		return all
	})
}

func TestPrefixSumsAgree(t *testing.T) {
	agree(t, "PrefixSums", func(r *rand.Rand, n int) []any {
		v := mixed[int32](r, n+1)
		PrefixSums(v[:n])
		return []any{v}
	})
}

func TestExpandRunsAgrees(t *testing.T) {
	agree(t, "ExpandRuns", func(r *rand.Rand, n int) []any {
		dst, begins := make([]uint32, n+8), mixed[uint8](r, (n+7)/8)
		begins[0] |= 1
		ExpandRuns(dst[:n], mixed[uint32](r, n+8), begins)
		long := make([]int64, n+8)
		ExpandRuns(long[:n], mixed[int64](r, n+8), begins)
		return []any{dst[:n], long[:n]}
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
