package kernel

import "encoding/binary"

// unpackTables has, for each width that assembly takes, the bytes of eight numbers in their lanes,
// and then their shifts. The second half of a register is loaded from the byte of the fifth number.
var unpackTables = func() (all [26][16]uint32) {
	for size := range all {
		for i := range 8 {
			bit := uint32(i*size - i/4*(4*size&^7))
			all[size][i], all[size][8+i] = bit/8*0x01010101+0x03020100, bit%8
		}
	}
	return all
}()

// Unpack sets dst to the numbers of size bits each, at most 32, that begin at a bit of src. The
// least significant bit comes first. src must have Padding.
func Unpack(dst []uint32, src []byte, bit, size int) {
	src = src[:(bit+len(dst)*size)/8+Padding]
	for mask := uint64(1)<<size - 1; len(dst) > 0; {
		n := min(len(dst)&^7, longest)
		if fast && bit%8 == 0 && n > 0 && size < len(unpackTables) {
			unpackBlocks(n, start(dst), &src[bit/8], start(unpackTables[size][:]), size, size/2, mask)
		} else {
			n = len(dst)
			if fast && size < len(unpackTables) { // assembly can go on at the next whole byte
				n = 1
			}
			for i := range dst[:n] {
				at := bit + i*size
				dst[i] = uint32(binary.LittleEndian.Uint64(src[at>>3:]) >> (at & 7) & mask)
			}
		}
		dst, bit = dst[n:], bit+n*size
	}
}

// Concat copies the strings src[starts[i]:ends[i]] to dst, from at to its end, and sets off to
// their ends there. dst must have Padding. src may overlap it if each string moves back by Padding
// or more.
func Concat(dst []byte, at int, off []int32, src []byte, starts, ends []uint32) {
	long := option * int(bit64(len(dst)-at > 40*len(off)))
	for lo := 0; lo < len(off); lo += 1024 {
		hi := min(lo+1024, len(off))
		if _, last := MinMax(ends[lo:hi]); fast && int(last)+Padding <= cap(src) {
			concatBlocks(width|long, hi-lo, start(dst[:len(dst)+Padding]), start(off[lo:hi]), start(src), start(starts[lo:hi]), start(ends[lo:hi]), at)
			at = int(off[hi-1])
			continue
		}
		for i := lo; i < hi; i++ {
			at += copy(dst[at:], src[starts[i]:ends[i]])
			off[i] = int32(at)
		}
	}
}
