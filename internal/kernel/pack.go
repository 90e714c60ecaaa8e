package kernel

import (
	"math/bits"
	"unsafe"
)

// MaxPackedBits is the largest size of a BitPacked below a whole word. One load of eight bytes gets
// that many bits at any offset.
const MaxPackedBits = 56

// PackedSize returns the size of a BitPacked for the numbers from lo to hi.
func PackedSize(lo, hi int64) int {
	if size := bits.Len64(uint64(hi - lo)); size <= MaxPackedBits {
		return size
	}
	return 64
}

// PackInts is the inverse of UnpackInts. It overwrites v with the Bits of a BitPacked, and returns
// these without Padding. Each value minus base must fit in size bits.
func PackInts(v []int64, base int64, size int) []byte {
	packed := unsafe.Slice((*byte)(unsafe.Pointer(unsafe.SliceData(v))), (len(v)*size+7)/8)
	if size == 0 {
		return packed
	}
	v, base, size = joinNarrow(v, base, size)
	word, used, k := uint64(0), uint(0), 0
	for _, x := range v {
		u := uint64(x - base)
		word |= u << (used & 63)
		if used += uint(size); used >= 64 {
			v[k], k, used = int64(word), k+1, used-64
			word = u >> 1 >> ((uint(size) - used - 1) & 63)
		}
	}
	if k < len(v) {
		v[k] = int64(word)
	}
	return packed
}

// joinNarrow overwrites v with fewer and wider numbers that have the same bits when packed.
// It returns them with their base and size.
func joinNarrow(v []int64, base int64, size int) ([]int64, int64, int) {
	by, last := int64(1)<<size, [4]int64{base, base, base, base} // the base packs to zeros
	switch n := len(v); {
	case size <= 16 && n > 1:
		copy(last[:], v[n&^3:])
		for i := range n / 4 {
			x := (*[4]int64)(v[4*i : 4*i+4])
			v[i] = x[0] + by*(x[1]+by*(x[2]+by*x[3]))
		}
		v[n/4] = last[0] + by*(last[1]+by*(last[2]+by*last[3]))
		return joinNarrow(v[:(n+3)/4], base+by*(base+by*(base+by*base)), 4*size)
	case size <= 32 && n > 1:
		copy(last[:], v[n&^1:])
		for i := 1; i < n; i += 2 {
			v[i>>1] = v[i-1] + by*v[i]
		}
		v[n/2] = last[0] + by*last[1]
		return v[:(n+1)/2], base + by*base, 2 * size
	}
	return v, base, size
}
