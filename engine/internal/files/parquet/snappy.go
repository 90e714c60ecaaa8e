package parquet

import (
	"encoding/binary"
	"math/bits"
)

// A block of Snappy has the length of its content, and then literals and copies of earlier bytes.
// This file writes the blocks for which a search at each byte would be wasted.

// appendStored appends a block that has src as it is.
func appendStored(dst, src []byte) []byte {
	return appendLiteral(binary.AppendUvarint(dst, uint64(len(src))), src)
}

func appendLiteral(dst, src []byte) []byte {
	const short, long = 60, 63 << 2
	switch {
	case len(src) > short:
		dst = binary.LittleEndian.AppendUint32(append(dst, long), uint32(len(src)-1))
	case len(src) > 0:
		dst = append(dst, byte(len(src)-1)<<2)
	}
	return append(dst, src...)
}

// copyElement returns the bytes, and their number, for a copy of 4 to 64 bytes.
func copyElement(offset, length uint64) (element, size uint64) {
	far, near := uint64(one(offset >= 1<<16)), uint64(one(offset < 1<<11)&one(length < 12))
	element = 2 + far + (length-1)<<2 + offset<<8
	short := 1 + (length-4)<<2 + offset>>8<<5 + offset<<8
	return element ^ (element^short)&-near, 3 + 2*far - near
}

// packNumbers returns a block for src, which ends with n numbers of 64 bits, in the memory of dst.
// Each number takes its upper bytes from the one before it, or from the last that differed only in
// the lowest byte. That needs hardly a branch, and so is several times as fast as a search.
func packNumbers(dst, src []byte, n int) []byte {
	const tableBits, leastCopy, longestCopy = 14, 4, 64
	var last [1 << tableBits]uint32 // the place of a number, by hash
	le, end, done := binary.LittleEndian, uint64(len(src)), uint64(0)
	dst = binary.AppendUvarint(grow(dst[:0], len(src)+len(src)/4), end)
	number := func(at uint64) uint64 { return le.Uint64(src[at : at+8 : at+8]) }
	for at := end - 8*uint64(n-1); at < end; {
		x := number(at)
		slot := &last[x>>8*0x9e3779b97f4a7c15>>(64-tableBits)]
		other := uint64(*slot)
		*slot = uint32(at)
		length := uint64(bits.LeadingZeros64(x^number(at-8))) / 8
		longer := uint64(bits.LeadingZeros64(x^number(other))) / 8
		pays := -uint64(one(longer > max(length, leastCopy-1)+2*uint64(one(at-other >= 1<<16))))
		offset := 8 + (at-other-8)&pays
		length, at = length+(longer-length)&pays, at+8
		if length < leastCopy {
			continue
		}
		if size := at - length - done; size < 8 {
			dst = le.AppendUint64(dst, (size-1)<<2|number(done)<<8)[:len(dst)+int(size)+int(one(size > 0))]
		} else {
			dst = appendLiteral(dst, src[done:at-length])
		}
		for at < end && number(at) == number(at-offset) && length+8 <= longestCopy {
			length, at = length+8, at+8
		}
		element, size := copyElement(offset, length)
		dst, done = le.AppendUint64(dst, element)[:len(dst)+int(size)], at
	}
	return appendLiteral(dst, src[done:])
}
