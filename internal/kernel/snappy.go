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
	const window = 1024 // must match gen/snappy.go
	var notes [5 * (window + 64)]byte
	out, to, from := 0, dst[:len(dst)+Padding], src[:len(src)+Padding]
	for out < len(dst) && in < len(src) {
		if out >= wanted {
			return true
		}
		n := len(src) - in
		if n > window {
			n = min(window, n-64) // a pair that begins in the window must not reach the end
		}
		written, read := snappyBlocks(n, &to[0], &to[out], &to[len(dst)], &from[in], &snappyTables.all[0][0], &notes[0], len(src)-in, min(out>>8, 255))
		if read < n {
			return false
		}
		out, in = out+written, in+read
	}
	return out == len(dst) && in == len(src)
}
