package column

import (
	"encoding/binary"
	"unsafe"

	"github.com/eau2db/eau2/internal/system/spare"
)

// The sizes of a symbolWindow.
const (
	lanes       = 16
	windowBytes = lanes << 11

	laneSteps   = 8                      // symbols of each lane between two checks for its end
	laneMatches = windowBytes/lanes + 32 // the gap spreads the lanes over the cache
	overrun     = laneSteps * len(symbol{})
)

// symbolWindow is a part of a text, and its symbols. Each look-up waits for the one before it, so
// the text is cut into lanes, which advance side by side.
type symbolWindow struct {
	at      [lanes]uint32
	text    [windowBytes + overrun]byte
	starts  [windowBytes + overrun]byte // barrier where a string begins, and else 0
	matches [lanes][laneMatches]match
	counts  [lanes]int // matches in each lane; -1 until the lane ends
	block   []match    // scratch for appendBlock
}

var symbolWindows spare.List[symbolWindow]

// encode finds the longest symbols of the lanes between some bounds. These must ascend from 0, by
// at most windowBytes/lanes.
func (w *symbolWindow) encode(x *symbolIndex, bounds *[lanes + 1]uint32) {
	for i, end := range bounds[1:] {
		w.at[i], w.starts[end], w.counts[i] = bounds[i], barrier, -1
	}
	for steps, left := laneSteps, lanes; left > 0; steps += laneSteps {
		for k := steps - laneSteps; k < steps; k++ {
			w.step(x, &w.matches[0][k])
		}
		for i, end := range bounds[1:] {
			if w.at[i] < end {
				continue
			}
			if w.counts[i] < 0 {
				n := steps
				for at := w.at[i]; at > end; n-- {
					at -= uint32(w.matches[i][n-1].size())
				}
				w.counts[i], left = n, left-1
			}
			w.at[i] = end
		}
	}
}

// lane returns the symbols that encode has found in a lane.
func (w *symbolWindow) lane(i int) []match { return w.matches[i][:w.counts[i]] }

// step finds the next symbol of each lane, also beyond its end. to is its place in the first lane.
// The loop takes twice as long if the compiler spills a register.
func (w *symbolWindow) step(x *symbolIndex, to *match) {
	text := func(at int) uint64 { return load8(unsafe.Pointer(&w.text), at) }
	starts := func(at int) uint64 { return load8(unsafe.Pointer(&w.starts), at) }
	_, _ = x.onlyShort, w.at // checks for nil only once
	for i := range lanes {
		at := int(w.at[i])
		low := text(at) | starts(at)&^0xff
		best := uint64(x.pairs[uint16(low)])
		if diff := x.short[prefixSlot(low, shortPrefix)] ^ low<<16; diff&x.wordMasks[diff&maxSymbol] == 0 {
			best = diff
		}
		if !x.onlyShort {
			if diff := x.middle[prefixSlot(low, middlePrefix)] ^ low<<16; diff&x.wordMasks[diff&maxSymbol] == 0 {
				best = diff
			}
			m, high := uint64(x.long[prefixSlot(low, longPrefix)]), text(at+8)|starts(at+8)
			low ^= binary.LittleEndian.Uint64(x.table[m>>4][:])
			high ^= binary.LittleEndian.Uint64(x.table[m>>4][8:])
			if low&x.lowMasks[m&maxSymbol]|high&x.highMasks[m&maxSymbol] == 0 {
				best = m
			}
		}
		*(*match)(unsafe.Add(unsafe.Pointer(to), 2*laneMatches*i)) = match(best)
		w.at[i] += uint32(best & maxSymbol)
	}
}

// appendMatches appends the symbols of the strings text[off[i]:off[i+1]].
func (w *symbolWindow) appendMatches(dst []match, x *symbolIndex, off []int32, text []byte) []match {
	for at, end := int(off[0]), int(off[len(off)-1]); at < end; {
		windows := (end - at + windowBytes - 1) / windowBytes
		size := copy(w.text[:], text[at:][:(end-at)/windows])
		clear(w.starts[:size])
		for ; int(off[0]) < at+size; off = off[1:] {
			w.starts[int(off[0])-at] = barrier
		}
		var bounds [lanes + 1]uint32
		for i := range bounds {
			bounds[i] = uint32(i * size / lanes)
		}
		w.encode(x, &bounds)
		for i := range lanes {
			dst = append(dst, w.lane(i)...)
		}
		at += size
	}
	return dst
}

// appendBlock appends a block of strings: a block with their lengths, a block with their numbers of
// symbols, and their codes.
func (w *symbolWindow) appendBlock(dst []byte, x *symbolIndex, off []int32, text []byte) []byte {
	var lengths, counts numberBlock
	all, n, next := w.appendMatches(w.block[:0], x, off, text), len(off)-1, 0
	for row := range n {
		first, left := next, int(off[row+1]-off[row])
		lengths[row] = int64(left)
		for ; left > 0; next++ {
			left -= all[next].size()
		}
		counts[row] = int64(next - first)
	}
	size := (3*len(all) + 1) / 2
	dst = binary.AppendUvarint(appendBlock(appendBlock(dst, lengths[:n]), counts[:n]), uint64(size))
	w.block = append(all, 0, 0, 0)
	at, end := len(dst), len(dst)+size
	dst = extend(dst, size+8)
	for i := 0; i < len(all); i, at = i+4, at+6 {
		m := (*[4]match)(w.block[i:])
		four := uint64(m[0].code()|m[1].code()<<12) | uint64(m[2].code()|m[3].code()<<12)<<24
		binary.LittleEndian.PutUint64(dst[at:at+8], four)
	}
	return dst[:end]
}
