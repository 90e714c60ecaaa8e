package group

import "math/bits"

// pool is the memory of a store for state that does not fit in records. It has chunks of words
// that never move. An address is the number of a chunk and a word in it.
type pool struct {
	chunks [][]uint64
	next   int // the next free word of the last chunk
	slabs  slabs
}

const (
	chunkBits  = 16
	firstChunk = 1 << 10
)

// alloc returns the address of n new words. Their contents are undefined. n must be at most
// 1<<chunkBits.
func (p *pool) alloc(n int) (uint64, error) {
	if len(p.chunks) == 0 || p.next+n > len(p.chunks[len(p.chunks)-1]) {
		size := max(n, min(1<<chunkBits, firstChunk<<min(len(p.chunks), chunkBits)))
		chunk, err := p.slabs.take(size)
		if err != nil {
			return 0, err
		}
		p.chunks, p.next = append(p.chunks, chunk), 0
	}
	addr := uint64(len(p.chunks)-1)<<chunkBits | uint64(p.next)
	p.next += n
	return addr, nil
}

// at returns the words from an address to the end of its chunk.
func (p *pool) at(addr uint64) []uint64 {
	return p.chunks[addr>>chunkBits][addr&(1<<chunkBits-1):]
}

// The state of a list has a head, a cursor and a count. The head is the handle of the first block:
// a store, and an address plus 1. Blocks have 4, 8, 16, ... 256 entries, and then the address of
// the next block. The first block begins with two more words for linked lists: the handle of the
// next list, and the count of this list. The cursor has the address of the next free entry, the
// class of its block, and the number of free entries there.
const (
	listHead = iota
	listCursor
	listCount
	listWords

	listHeader   = 2
	firstEntries = 4
	blockWords   = 1 << 14 // maximum for a block with more than firstEntries
	cursorFree   = 1<<12 - 1
	classShift   = 12
	cursorShift  = 16
	poolShift    = 48
)

// lastClass returns the class of the largest blocks. Large blocks help, because reading a long list
// waits for memory at each block.
func lastClass(entryWords int) uint64 {
	return uint64(max(1, min(7, bits.Len(uint(blockWords/(firstEntries*entryWords))))) - 1)
}

// append adds an entry to the list, and returns its words.
func (p *pool) append(store int, list []uint64, entryWords int) ([]uint64, error) {
	c := list[listCursor]
	if c&cursorFree == 0 {
		var err error
		if c, err = p.grow(store, list, entryWords); err != nil {
			return nil, err
		}
	}
	list[listCursor] = c + uint64(entryWords)<<cursorShift - 1
	list[listCount]++
	return p.at(c >> cursorShift)[:entryWords], nil
}

// grow adds a block to a list whose last block is full. It returns the new cursor.
func (p *pool) grow(store int, list []uint64, entryWords int) (uint64, error) {
	class, header := uint64(0), 0
	if list[listHead] == 0 {
		header = listHeader
	} else {
		class = min(list[listCursor]>>classShift&0xf+1, lastClass(entryWords))
	}
	entries := firstEntries << class
	addr, err := p.alloc(header + entries*entryWords + 1)
	if err != nil {
		return 0, err
	}
	if header > 0 {
		clear(p.at(addr)[:header])
		list[listHead] = uint64(store)<<poolShift | addr + 1
	} else {
		p.at(list[listCursor] >> cursorShift)[0] = addr
	}
	return (addr+uint64(header))<<cursorShift | class<<classShift | uint64(entries), nil
}

// list returns the pool of a list, and the words from its first block on.
func (a *Aggregation) list(head uint64) (*pool, []uint64) {
	p := &a.stores[head>>poolShift].pool
	return p, p.at(head&(1<<poolShift-1) - 1)
}

// link adds the entries of the list src to dst. No list may have been linked to src before.
func (a *Aggregation) link(dst, src []uint64) {
	if src[listHead] == 0 {
		return
	}
	if dst[listHead] == 0 {
		copy(dst, src[:listWords])
		return
	}
	_, d := a.list(dst[listHead])
	_, s := a.list(src[listHead])
	if d[1] == 0 {
		d[1] = dst[listCount]
	}
	s[0], s[1] = d[0], src[listCount]
	d[0] = src[listHead]
	dst[listCount] += src[listCount]
}
