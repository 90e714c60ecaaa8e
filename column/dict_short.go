package column

import (
	"encoding/binary"
	"unsafe"
)

// Flags, states and countries are strings of a few bytes, with few distinct values. Such a string
// fits in a word, so a cache finds its code without the hashes and probes of a dictTable.

const (
	longestShort   = 7
	shortSlotBits  = 10
	mostShortCodes = 128 // more would often evict each other
	leastShortRows = 64  // a smaller batch is not worth the memory of a cache
)

// shortCache is a direct-mapped cache of the codes that one dictionary has for short strings.
type shortCache [1 << shortSlotBits]shortSlot

type shortSlot struct {
	key  uint64 // the bytes of the string, and its length plus 1 in the highest
	code uint32
}

// shortCodes is codes for the first strings, for as long as they are short and few. It returns
// their number.
func (c *dictEncoder) shortCodes(dst []uint32, text []byte, start, end []uint32) (n int) {
	if c.hasLong || len(dst) < leastShortRows {
		return 0
	}
	for n < len(dst) && c.table.size() <= mostShortCodes {
		b := text[start[n]:end[n]]
		if c.hasLong = len(b) > longestShort; c.hasLong || int(start[n])+8 > len(text) {
			break
		}
		code, ok := c.code(b)
		if !ok {
			break
		}
		if c.short == nil {
			c.short = new(shortCache)
		}
		key := shortKey(unsafe.Pointer(unsafe.SliceData(text)), start[n], uint32(len(b)))
		*c.short.slot(key), dst[n] = shortSlot{key, code}, code
		hits := c.short.find(dst[n+1:], text, start[n+1:], end[n+1:])
		c.rows += hits
		n += 1 + hits
	}
	return n
}

// find sets the codes of the first strings, for as long as s has them. It returns their number.
func (s *shortCache) find(dst []uint32, text []byte, start, end []uint32) int {
	base, last := unsafe.Pointer(unsafe.SliceData(text)), len(text)-8
	start, end = start[:len(dst)], end[:len(dst)]
	for i, lo := range start {
		length := end[i] - lo
		if length > longestShort || int(lo) > last {
			return i
		}
		key := shortKey(base, lo, length)
		slot := s.slot(key)
		if slot.key != key {
			return i
		}
		dst[i] = slot.code
	}
	return len(dst)
}

func shortKey(text unsafe.Pointer, at, length uint32) uint64 {
	return load8(text, int(at))&(1<<(8*length&63)-1) | uint64(length+1)<<56
}

func load8(base unsafe.Pointer, at int) uint64 {
	return binary.LittleEndian.Uint64((*[8]byte)(unsafe.Add(base, at))[:])
}

func (s *shortCache) slot(key uint64) *shortSlot {
	return &s[key*0x9e3779b97f4a7c15>>(64-shortSlotBits)]
}
