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
	b         []byte // the unread input, with padding
	width     uint
	left      int    // numbers left in the run
	value     uint32 // the value of an RLE run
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

// count skips n numbers, and returns how many of them are v. It returns false if there are fewer.
func (h *hybrid) count(n int, v uint32) (equal int, ok bool) {
	var numbers [512]uint32
	for n > 0 {
		if h.left == 0 && !h.run() {
			return 0, false
		}
		m := min(n, h.left)
		if h.bitPacked {
			m = min(m, len(numbers)-padding)
			kernel.Unpack(numbers[:m], h.b, h.bit, int(h.width))
			for _, x := range numbers[:m] {
				equal += int(one(x == v))
			}
		} else if h.value == v {
			equal += m
		}
		h.left, h.bit, n = h.left-m, h.bit+m*int(h.width), n-m
	}
	return equal, true
}

// equal returns how many of the next n numbers are surely equal to v.
func (h *hybrid) equal(n int, v uint32) int {
	if h.left == 0 && !h.run() || h.bitPacked || h.value != v {
		return 0
	}
	return min(n, h.left)
}

// passedRuns says how far a hybrid in a page has been read, whose bytes may move meanwhile.
type passedRuns struct {
	page     int64 // its offset
	n, equal int   // the numbers so far, and how many of them the caller counts
	rest     int   // the unread bytes
	run      hybrid
}

// passed returns the state of h after n numbers.
func (h hybrid) passed(page int64, n, equal int) passedRuns {
	rest := len(h.b)
	h.b = nil
	return passedRuns{page, n, equal, rest, h}
}

// resume moves h, which is new, to p if that is in a page and not beyond n numbers. It returns how
// far h is then.
func (p passedRuns) resume(h *hybrid, page int64, n int) passedRuns {
	if p.page != page || p.n > n {
		return passedRuns{}
	}
	p.run.b = h.b[len(h.b)-p.rest:]
	*h = p.run
	return p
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

// appendPacked appends one bit-packed run of numbers that have up to 32 bits each.
func appendPacked[T uint8 | uint32](b []byte, numbers []T, width uint) []byte {
	groups := (len(numbers) + 7) / 8
	b = binary.AppendUvarint(b, uint64(groups)<<1|1)
	at, end := len(b), len(b)+groups*int(width)
	b = resize(b, end+8)
	for w := width & 31; len(numbers) >= 8 && width <= 16; numbers = numbers[8:] {
		n := (*[8]T)(numbers)
		first := ((uint64(n[3])<<w|uint64(n[2]))<<w|uint64(n[1]))<<w | uint64(n[0])
		last := ((uint64(n[7])<<w|uint64(n[6]))<<w|uint64(n[5]))<<w | uint64(n[4])
		binary.LittleEndian.PutUint64(b[at:], first|last<<(4*w))
		binary.LittleEndian.PutUint64(b[at+8:at+16], last>>((64-4*w)&63))
		at += int(width)
	}
	clear(b[at:]) // the last group of eight is padded
	for i, n := range numbers {
		to := b[uint(at)+uint(i)*width/8:]
		binary.LittleEndian.PutUint64(to, uint64(to[0])|uint64(n)<<(uint(i)*width%8))
	}
	return b[:end]
}
