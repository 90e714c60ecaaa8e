package column

import (
	"encoding/binary"
	"hash/maphash"
	"math/bits"
	"math/rand/v2"
	"sync/atomic"
	"unsafe"
)

// key stands for a string in a dictTable. A key holds a string of up to 16 bytes whole: lo has the
// first eight bytes, and hi the last eight of a string of more than eight. For a longer string, lo
// is a hash and hi has the first eight bytes. n is the length plus one, so that no key is zero.
type key struct {
	lo, hi uint64
	n      uint32
	h      uint32 // place in the table, before masking; always even
}

const maxKeyText = 16 // length of the longest string that a key holds whole

// slot is an entry of a dictTable: a key and its code. It is free while the upper half of meta is
// zero. All words are read and written atomically, meta written last and read first, so that a
// reader needs no lock.
type slot struct {
	lo, hi uint64
	meta   uint64 // upper half: the code plus one; lower half: n of the key
	_      uint64 // padding: the first two slots of a key share a cache line
}

// dictTable is an open-addressing hash table from strings to codes, at most half full. One
// goroutine at a time adds to it while it holds a lock. Any number of others look strings up in
// copies of the table, which they took while they held the lock. A copy may lack later strings, in
// part or entirely, but what it returns is never wrong.
type dictTable struct {
	slots []slot
	mask  uint32
	off   []int32 // string i is text[off[i]:off[i+1]]
	text  []byte
	seed  *tableSeed
}

// tableSeed makes the hashes of each dictionary different, so that no input causes collisions in
// all of them.
type tableSeed struct {
	lo, hi uint64
	long   maphash.Seed
}

func newDictTable() dictTable {
	const slots = 16
	seed := &tableSeed{lo: rand.Uint64(), hi: rand.Uint64(), long: maphash.MakeSeed()}
	return dictTable{slots: make([]slot, slots), mask: slots - 1, off: []int32{0}, seed: seed}
}

// key returns the key of b.
func (s *tableSeed) key(b []byte) key {
	n := len(b)
	k := key{n: uint32(n) + 1}
	switch {
	case n > maxKeyText:
		k.lo, k.hi = maphash.Bytes(s.long, b), binary.LittleEndian.Uint64(b)
	case n >= 8:
		k.lo = binary.LittleEndian.Uint64(b)
		if n > 8 {
			k.hi = binary.LittleEndian.Uint64(b[n-8:])
		}
	case n >= 4:
		k.lo = uint64(binary.LittleEndian.Uint32(b)) | uint64(binary.LittleEndian.Uint32(b[n-4:]))<<(8*n-32)
	case n > 0:
		k.lo = uint64(b[0]) | uint64(b[n/2])<<(8*(n/2)) | uint64(b[n-1])<<(8*(n-1))
	}
	k.h = s.hash(k.lo, k.hi, k.n)
	return k
}

// hash returns the hash of a key: the folded product of its words, as in wyhash.
func (s *tableSeed) hash(lo, hi uint64, n uint32) uint32 {
	a, b := bits.Mul64(lo^s.lo, hi^s.hi^uint64(n)*0x9e3779b97f4a7c15)
	return uint32(a^b) &^ 1
}

// find returns the code of the string b, whose key is k.
func (t *dictTable) find(k *key, b []byte) (code uint32, ok bool) {
	for i := k.h & t.mask; ; i = (i + 1) & t.mask {
		code, diff := t.slots[i].match(k)
		if code == 0 {
			return 0, false
		}
		if diff == 0 && t.same(code-1, b) {
			return code - 1, true
		}
	}
}

// match returns the slot's code plus one, or 0 if the slot is free, and a difference that is 0 if
// the slot has the key k.
func (s *slot) match(k *key) (code uint32, diff uint64) {
	meta := atomic.LoadUint64(&s.meta)
	return uint32(meta >> 32),
		(atomic.LoadUint64(&s.lo) ^ k.lo) | (atomic.LoadUint64(&s.hi) ^ k.hi) | uint64(uint32(meta)^k.n)
}

// size returns the number of strings.
func (t *dictTable) size() int { return len(t.off) - 1 }

// str returns the string of a code. It shares the table's memory.
func (t *dictTable) str(code uint32) string { return text(t.text, t.off[code], t.off[code+1]) }

// same reports whether b is the string of code, given that their keys are equal. It returns false
// for a code that is newer than this copy of the table; the caller then asks again with the lock
// held.
func (t *dictTable) same(code uint32, b []byte) bool {
	return len(b) <= maxKeyText || int(code) < t.size() && t.str(code) == string(b)
}

// add adds the string b, which the table must not hold yet, and returns its code.
func (t *dictTable) add(k *key, b []byte) (code uint32) {
	code = t.addText(b)
	if 2*t.size() > len(t.slots) {
		t.grow()
	}
	t.put(k.lo, k.hi, uint64(code+1)<<32|uint64(k.n))
	return code
}

// addText is add without a slot.
func (t *dictTable) addText(b []byte) (code uint32) {
	code = uint32(t.size())
	if need := len(t.text) + len(b); need > cap(t.text) { // append would copy a large text five times
		t.text = append(MakeHuge[byte](1 << bits.Len(uint(need-1)))[:0], t.text...)
	}
	t.text = append(t.text, b...)
	t.off = append(t.off, int32(len(t.text)))
	return code
}

func (t *dictTable) put(lo, hi, meta uint64) {
	i := t.seed.hash(lo, hi, uint32(meta)) & t.mask
	for t.slots[i].meta != 0 {
		i = (i + 1) & t.mask
	}
	s := &t.slots[i]
	atomic.StoreUint64(&s.lo, lo)
	atomic.StoreUint64(&s.hi, hi)
	atomic.StoreUint64(&s.meta, meta)
}

// growth returns the number of bytes that the table itself must grow by to take one more string.
func (t *dictTable) growth() int {
	if 2*(t.size()+1) <= len(t.slots) {
		return 0
	}
	return t.nextSlots() * int(unsafe.Sizeof(slot{}))
}

// nextSlots returns the size of the next table. Small ones grow faster.
func (t *dictTable) nextSlots() int {
	if len(t.slots) >= 1<<18 {
		return 2 * len(t.slots)
	}
	return 4 * len(t.slots)
}

// grow moves the entries to a larger table. Readers keep the old one.
func (t *dictTable) grow() {
	old := t.slots
	t.slots = MakeHuge[slot](t.nextSlots())
	t.mask = uint32(len(t.slots) - 1)
	for i := range old {
		if s := &old[i]; s.meta != 0 {
			t.put(s.lo, s.hi, s.meta)
		}
	}
}
