package parquet

import (
	"encoding/binary"

	"github.com/eau2db/eau2/internal/kernel"
)

// padding is the number of bytes that must be readable after the end of encoded numbers. It lets
// them be read a register at a time.
const padding = kernel.Padding

// hybrid reads the RLE/bit-packing hybrid encoding: runs of equal numbers, and runs of bit-packed
// numbers with width bits each.
type hybrid struct {
	b         []byte // with padding
	width     uint
	left      int    // numbers left in the run
	value     uint32 // of a run of equal numbers
	bitPacked bool   // the run is bit-packed
	bit       int    // bit offset in b of its next number
}

// run begins the next run. It returns false if there is none.
func (h *hybrid) run() bool {
	if h.bitPacked {
		h.b = h.b[(h.bit+7)/8:]
		h.bitPacked = false
	}
	head, n := binary.Uvarint(h.b)
	if n <= 0 || head>>1 == 0 || head>>1 > 1<<31 {
		return false
	}
	h.b = h.b[n:]
	if h.bitPacked = head&1 != 0; h.bitPacked {
		h.bit = 0
		// The last run may be cut off after the last number that is needed.
		h.left = 8 * int(head>>1)
		if h.width > 0 {
			h.left = min(h.left, 8*len(h.b)/int(h.width))
		}
		return h.left > 0
	}
	size := int(h.width+7) / 8
	if size > len(h.b) {
		return false
	}
	h.left, h.value = int(head>>1), 0
	for i, c := range h.b[:size] {
		h.value |= uint32(c) << (8 * i)
	}
	h.b = h.b[size:]
	return h.value>>h.width == 0
}

// skip skips n numbers. It returns false if there are fewer.
func (h *hybrid) skip(n int) bool {
	for n > 0 {
		if h.left == 0 && !h.run() {
			return false
		}
		m := min(n, h.left)
		h.left -= m
		h.bit += m * int(h.width)
		n -= m
	}
	return true
}

// read sets dst to the next numbers. It returns false if there are fewer.
func (h *hybrid) read(dst []uint32) bool {
	for len(dst) > 0 {
		if h.left == 0 && !h.run() {
			return false
		}
		m := min(len(dst), h.left)
		if h.bitPacked {
			unpack(dst[:m], h.b, h.bit, h.width)
			h.bit += m * int(h.width)
		} else {
			for i := range dst[:m] {
				dst[i] = h.value
			}
		}
		h.left -= m
		dst = dst[m:]
	}
	return true
}

// equal returns how many of the next n numbers are surely equal to v.
func (h *hybrid) equal(n int, v uint32) int {
	if h.left == 0 && !h.run() || h.bitPacked || h.value != v {
		return 0
	}
	return min(n, h.left)
}

// unpack sets dst to the numbers of width bits each that begin at a bit of b.
func unpack(dst []uint32, b []byte, bit int, width uint) {
	mask := uint64(1)<<width - 1
	if width <= 8 && bit%8 == 0 { // eight numbers fit in one word
		at, next := bit/8, width&63
		for len(dst) >= 8 {
			w := binary.LittleEndian.Uint64(b[at : at+8])
			v := w >> (4 * next & 63)
			d := (*[8]uint32)(dst)
			d[0], d[4] = uint32(w&mask), uint32(v&mask)
			d[1], d[5] = uint32(w>>next&mask), uint32(v>>next&mask)
			d[2], d[6] = uint32(w>>(2*next&63)&mask), uint32(v>>(2*next&63)&mask)
			d[3], d[7] = uint32(w>>(3*next&63)&mask), uint32(v>>(3*next&63)&mask)
			dst, at = dst[8:], at+int(width)
		}
		bit = 8 * at
	}
	for i := range dst {
		at := bit >> 3
		dst[i] = uint32(binary.LittleEndian.Uint64(b[at:at+8]) >> (bit & 7) & mask)
		bit += int(width)
	}
}
