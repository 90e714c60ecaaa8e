package vector

import (
	"encoding/binary"
	"unsafe"

	"github.com/eau2db/eau2/internal/kernel"
)

// Bits64 returns 64 bits of a bitmap from bit lo on, the first in the lowest bit. Bits after the
// end of the bitmap are clear.
func Bits64(src []byte, lo int) uint64 {
	at, shift := lo>>3, lo&7
	if at+8 < len(src) {
		w := binary.LittleEndian.Uint64(src[at:]) >> shift
		return w | uint64(src[at+8])<<(64-shift) // a shift by 64 gives 0
	}
	var w uint64
	for i, b := range src[min(at, len(src)):] {
		if i == 8 {
			return w>>shift | uint64(b)<<(64-shift)
		}
		w |= uint64(b) << (8 * i)
	}
	return w >> shift
}

// allSet reports whether bits lo to lo+n of a bitmap are set.
func allSet(src []byte, lo, n int) bool {
	for ; n >= 64; lo, n = lo+64, n-64 {
		if ^Bits64(src, lo) != 0 {
			return false
		}
	}
	return n == 0 || ^Bits64(src, lo)<<(64-n) == 0
}

// LoadBits sets dst[i] to bit lo+sel[i] of a bitmap, or to bit lo+i if sel is nil. If invert is
// set, it sets dst[i] to the opposite.
func LoadBits(dst []bool, bits []byte, lo int, sel []int32, invert bool) {
	if sel != nil {
		dst = dst[:len(sel)]
		for i, s := range sel {
			k := uint(lo + int(s))
			dst[i] = (spread[bits[k>>3]][k&7] != 0) != invert
		}
		return
	}
	if lo%8 == 0 {
		n := kernel.ExpandBits(dst, bits[min(lo/8, len(bits)):], invert)
		dst, lo = dst[n:], lo+n
	}
	bytes := BoolBytes(dst)
	flip := uint64(0)
	if invert {
		flip = ^flip
	}
	for len(bytes) > 0 {
		w := Bits64(bits, lo) ^ flip
		if len(bytes) < 64 {
			for i := range bytes {
				bytes[i] = byte(w >> i & 1)
			}
			return
		}
		to := (*[8][8]byte)(unsafe.Pointer(&bytes[0]))
		to[0], to[1], to[2], to[3] = spread[byte(w)], spread[byte(w>>8)], spread[byte(w>>16)], spread[byte(w>>24)]
		to[4], to[5], to[6], to[7] = spread[byte(w>>32)], spread[byte(w>>40)], spread[byte(w>>48)], spread[w>>56]
		bytes, lo = bytes[64:], lo+64
	}
}

// spread has the bits of each byte, each in its own byte.
var spread = func() (all [256][8]byte) {
	for b := range all {
		for i := range 8 {
			all[b][i] = byte(b >> i & 1)
		}
	}
	return all
}()

// BoolBytes returns b as bytes that are 0 or 1, without copying.
func BoolBytes(b []bool) []uint8 {
	return unsafe.Slice((*uint8)(unsafe.Pointer(unsafe.SliceData(b))), len(b))
}
