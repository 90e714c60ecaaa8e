package kernel

import (
	"encoding/binary"

	"golang.org/x/sys/cpu"
)

// Padding is the number of bytes that decoders may touch after the end of a slice. They must be
// within its capacity.
const Padding = 128

// snappyTables has registers for each small number, and the shuffles that repeat 1 to 16 bytes.
var snappyTables = func() (t struct {
	all    [128][32]byte
	repeat [17][64]byte
}) {
	for i := range 128 * 32 {
		t.all[i/32][i%32] = byte(i / 32)
	}
	for i := 64; i < 17*64; i++ {
		t.repeat[i/64][i%64] = byte(i % 64 % (i / 64))
	}
	return t
}()

// Snappy decompresses a block of the format Snappy into dst, which has the length of its content:
// the first bytes that are wanted, and maybe more. Both slices must have Padding. It returns false
// if the block is damaged, or if the assembly for amd64 does not run.
//
// An element begins where the last one ends, so a plain decoder waits for a load and a branch at
// each. This one takes a window of the input, notes with vector instructions what an element at
// each byte would mean, and then follows the notes two elements at a time. Literals and copies take
// the same path, since a branch between them cannot be predicted.
func Snappy(dst, src []byte, wanted int) bool {
	size, in := binary.Uvarint(src)
	if !fast || !cpu.X86.HasBMI2 || in <= 0 || size != uint64(len(dst)) {
		return false
	}
	out, in := snappyUntil(dst, src, in, wanted)
	if out < len(dst) && in < len(src) {
		return out >= wanted
	}
	return out == len(dst) && in == len(src)
}

// SnappyPart decompresses the elements of Snappy at the beginning of src that fill dst, and returns
// their bytes. Both slices must have Padding. It returns false if an element refers to bytes before
// dst or crosses its end, if src is damaged or too short, or if the assembly does not run.
func SnappyPart(dst, src []byte) (read int, ok bool) {
	if !fast || !cpu.X86.HasBMI2 {
		return 0, false
	}
	const pair = 64 // the assembly may write that much before it looks for the end
	out, in := snappyUntil(dst[:max(len(dst)-pair, 0)], src, 0, len(dst))
	for out < len(dst) && in < len(src) {
		length, offset, size := snappyElement(src[in : in+8])
		switch {
		case length > len(dst)-out || size > len(src)-in, offset > out || offset == 0:
			return 0, false
		case offset < 0:
			copy(dst[out:], src[in+size-length:in+size])
		default:
			for i := out; i < out+length; i++ {
				dst[i] = dst[i-offset]
			}
		}
		out, in = out+length, in+size
	}
	return in, out == len(dst) && in <= len(src)
}

// snappyElement parses the element that begins with the 8 bytes of b. size is its bytes in the
// input. The offset of a literal is -1.
func snappyElement(b []byte) (length, offset, size int) {
	tag, rest := int(b[0]), int(binary.LittleEndian.Uint32(b[1:]))
	switch length = tag>>2 + 1; {
	case tag&3 == 1:
		return 4 + tag>>2&7, tag>>5<<8 | rest&0xff, 2
	case tag&3 == 2:
		return length, rest & 0xffff, 3
	case tag&3 == 3:
		return length, rest, 5
	case length <= 60:
		return length, -1, 1 + length
	}
	bytes := length - 60
	length = rest&(1<<(8*bytes)-1) + 1
	return length, -1, 1 + bytes + length
}

// snappyUntil decodes the elements of src from in on until it has the bytes that are wanted, or
// meets the end of a slice or a wrong element. It returns how far it got in both.
func snappyUntil(dst, src []byte, in, wanted int) (int, int) {
	const window = 1024 // must match gen/snappy.go
	var notes [5 * (window + 64)]byte
	out, to, from := 0, dst[:len(dst)+Padding], src[:len(src)+Padding]
	for out < min(len(dst), wanted) && in < len(src) {
		n := len(src) - in
		if n > window {
			n = min(window, n-64) // a pair that begins in the window must not reach the end
		}
		written, read := snappyBlocks(n, &to[0], &to[out], &to[len(dst)], &from[in], &snappyTables.all[0][0], &notes[0], len(src)-in, min(out>>8, 255))
		out, in = out+written, in+read
		if read < n {
			break
		}
	}
	return out, in
}
