package kernel

import (
	"encoding/binary"
	"unsafe"
)

// Padding is the number of bytes that decoders may touch after the end of a slice. They must be
// within its capacity.
const Padding = 128

// snappyTables describes an element by its tag. The offset of a copy is high plus the bits of the
// next bytes that mask has. A literal has an offset that looks harmless, and rare elements have a
// negative length. repeat has the shuffle for each short offset.
var snappyTables = func() (t struct {
	length, mask, high [256]uint32
	repeat             [17][64]byte
}) {
	for tag := range uint32(256) {
		switch t.length[tag] = tag>>2 + 1; {
		case tag&3 == 0 && tag>>2 < 60:
			t.high[tag] = 64
		case tag&3 == 1:
			t.length[tag], t.mask[tag], t.high[tag] = tag>>2&7+4, 0xff, tag>>5<<8
		case tag&3 == 2:
			t.mask[tag] = 0xffff
		default:
			t.length[tag], t.mask[tag] = t.length[tag]|1<<31, 1<<32-1
		}
	}
	for i := 64; i < 17*64; i++ {
		t.repeat[i/64][i%64] = byte(i % 64 % (i / 64))
	}
	return t
}()

// Snappy decompresses a block of the format Snappy into all of dst. Both slices must have Padding.
// Literals and copies take the same path, since a branch between them cannot be predicted. It
// returns false if the block is left to another decoder: if it is damaged, or if assembly does not
// run.
func Snappy(dst, src []byte) bool {
	size, in := binary.Uvarint(src)
	if !fast || in <= 0 || size != uint64(len(dst)) {
		return false
	}
	out, to, from := 0, dst[:len(dst)+Padding], src[:len(src)+Padding]
	for out < len(dst) && in < len(src) {
		end := min(len(dst), out+longest)
		a, b := snappyBlocks(&to[0], &to[out], &to[end], &from[in], &from[len(src)], (*byte)(unsafe.Pointer(&snappyTables)))
		if out, in = out+a, in+b; out >= end || in >= len(src) {
			continue
		}
		tag, n := from[in], uint64(from[in]>>2)
		if in++; n >= 60 {
			bytes := int(n - 59)
			n, in = binary.LittleEndian.Uint64(from[in:])&(1<<(8*bytes)-1), in+bytes
		}
		if tag&3 != 0 || int64(n) >= int64(min(len(dst)-out, len(src)-in)) {
			return false
		}
		copied := copy(dst[out:], src[in:][:n+1])
		out, in = out+copied, in+copied
	}
	return out == len(dst) && in == len(src)
}
