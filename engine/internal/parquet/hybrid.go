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
		if h.left*int(h.width) > 8*len(h.b) {
			h.left = 8 * len(h.b) / int(h.width)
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
			kernel.Unpack(dst[:m], h.b, h.bit, int(h.width))
			h.bit += m * int(h.width)
		} else {
			fill(dst[:m], h.value)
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

// fill sets all of dst to v.
func fill(dst []uint32, v uint32) {
	if len(dst) < 8 {
		for i := range dst {
			dst[i] = v
		}
		return
	}
	eight := [8]uint32{v, v, v, v, v, v, v, v}
	for i := 8; i < len(dst); i += 8 {
		*(*[8]uint32)(dst[i-8:]) = eight
	}
	*(*[8]uint32)(dst[len(dst)-8:]) = eight
}
