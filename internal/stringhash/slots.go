package stringhash

import (
	"math/bits"
	"sync/atomic"
	"unsafe"
)

const (
	// BatchSize is the number of strings whose cache misses overlap. What they load stays in the
	// cache until it is used.
	BatchSize = 1 << 8
	// CachedSlots is the number of slots up to which a table and its strings need no prefetching.
	CachedSlots = 1 << 15
)

// Slots is a hash table with linear probing. A free slot is 0.
type Slots []uint64

// Slot returns the slot of the string with a hash and a number.
func Slot(hash uint64, number uint32) uint64 { return hash | uint64(number+1) }

// Number returns the number in a slot. That of a free one is math.MaxUint32.
func Number(slot uint64) uint32 { return uint32(slot) - 1 }

// Hash returns the hash in a slot.
func Hash(slot uint64) uint64 { return slot >> 32 << 32 }

// Home returns the first place for a hash. Places are in the order of their hashes, so that a table
// is copied to a larger one sequentially.
func (s Slots) Home(hash uint64) int {
	at, _ := bits.Mul64(hash, uint64(len(s)))
	return int(at)
}

// Probe returns the first slot from at on that is free or has a hash, and its place.
func (s Slots) Probe(at int, hash uint64) (slot uint64, _ int) {
	for ; ; at++ {
		if uint(at) >= uint(len(s)) {
			at = 0
		}
		if slot = atomic.LoadUint64(&s[at]); (slot^hash)>>32 == 0 || slot == 0 {
			return slot, at
		}
	}
}

// Claim fills the slot at a place, and reports whether that was still free.
func (s Slots) Claim(at int, slot uint64) bool { return atomic.CompareAndSwapUint64(&s[at], 0, slot) }

// Add fills the first free slot for a string that s lacks.
func (s Slots) Add(slot uint64) {
	for at := s.Home(Hash(slot)); atomic.LoadUint64(&s[at]) != 0 || !s.Claim(at, slot); {
		if at++; at == len(s) {
			at = 0
		}
	}
}

// Fill adds the slots of from that have numbers below a limit. Others may add to from meanwhile,
// but nobody else may use the part of s that has these hashes.
func (s Slots) Fill(from Slots, limit uint32) {
	var taken [BatchSize]uint64
	for len(from) > 0 {
		part, n := from[:min(len(from), BatchSize)], 0
		for i := range part { // a branch would often be mispredicted
			slot := atomic.LoadUint64(&part[i])
			taken[uint8(n)] = slot
			n += int((uint64(Number(slot)) - uint64(limit)) >> 63)
		}
		for _, slot := range taken[:n] {
			at := s.Home(Hash(slot))
			for s[at] != 0 {
				if at++; at == len(s) {
					at = 0
				}
			}
			s[at] = slot
		}
		from = from[len(part):]
	}
}

// Batch has the state of some lookups.
type Batch struct {
	Hashes [BatchSize]uint64
	// ProbeAll sets these to the results of Probe from the home of each hash.
	Found [BatchSize]uint64
	At    [BatchSize]int
}

// ProbeAll probes for the first n hashes of b. It goes on by one slot in each round, so that cache
// misses overlap and no branch is mispredicted.
func (s Slots) ProbeAll(b *Batch, n int) {
	s.Prefetch(b.Hashes[:n])
	var open [BatchSize]uint8
	left := 0
	for k, hash := range b.Hashes[:n] {
		at := s.Home(hash)
		slot := atomic.LoadUint64(&s[at])
		b.Found[k], b.At[k], open[uint8(left)] = slot, at, uint8(k)
		left += isOther(slot, hash)
	}
	for left > 0 {
		left = s.probeNext(b, open[:left])
	}
}

// probeNext is a round of ProbeAll. It keeps the lookups in open that need another one, and returns
// their number.
func (s Slots) probeNext(b *Batch, open []uint8) (left int) {
	for _, k := range open {
		at := b.At[k] + 1
		if uint(at) >= uint(len(s)) {
			at = 0
		}
		slot := atomic.LoadUint64(&s[at])
		b.Found[k], b.At[k], open[left] = slot, at, k
		left += isOther(slot, b.Hashes[k])
	}
	return left
}

// isOther returns 1 if a slot is taken by another hash, and else 0.
func isOther(slot, hash uint64) int {
	return int((-((slot ^ hash) >> 32) & -uint64(uint32(slot))) >> 63)
}

// Prefetch prefetches the first slots for some hashes, which may lie in two cache lines.
func (s Slots) Prefetch(hashes []uint64) {
	const ahead = 2
	if len(s) <= CachedSlots {
		return
	}
	for _, hash := range hashes {
		at := s.Home(hash)
		prefetch(unsafe.Pointer(&s[0]), 8*at, 8*(at+ahead))
	}
}
