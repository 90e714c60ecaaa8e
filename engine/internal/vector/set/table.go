package set

import (
	"math/bits"
)

// Table looks up numbers quickly. If Words is not nil, x is a member exactly if bit x-Base of Words
// is set. If Words is nil, the members lie too far apart for that. Then bit x*Factor>>Shift of
// Filter is set for all members and for few other numbers, and Has tells them apart. If both are
// nil, the set is in pieces: see LookUpPieces.
type Table struct {
	Base  int64
	Words []uint64

	Filter []uint64
	Shift  uint8

	members Numbers // beside Filter
	pieces  []bitset
}

// Factor is the multiplier of the hash that spreads numbers over the bits of a Filter.
const Factor = 0x9e3779b97f4a7c15

// filterBits is the approximate number of bits in a Filter for each member.
const filterBits = 64

// A Table has Words if they take at most flatBytes, or at most flatMember bytes for each member.
const (
	flatBytes  = 1 << 20
	flatMember = 64
)

// Table returns the table of the set. It is made once after each change of the set.
func (s *Set) Table() *Table {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.table == nil {
		s.table = s.newTable()
	}
	return s.table
}

func (s *Set) newTable() *Table {
	if s.pieces != nil {
		return &Table{pieces: s.pieces}
	}
	if s.sparse == nil {
		return &Table{Base: s.dense.base, Words: nonNil(s.dense.words)}
	}
	lo, hi, ok := s.bounds()
	if !ok {
		return &Table{Words: nonNil(nil)}
	}
	n := uint64(s.Len())
	if room := (uint64(hi) - uint64(lo)) / 8; room <= flatBytes || room/flatMember <= n {
		w := s.toBitset(lo, hi)
		return &Table{Base: w.base, Words: w.words}
	}
	t := &Table{members: MakeNumbers(int(n))}
	size := max(6, bits.Len64(filterBits*n))
	t.Filter, t.Shift = make([]uint64, 1<<(size-6)), uint8(64-size)
	for it := s.sparse.Iterator(); it.HasNext(); {
		x := it.Next()
		at := x * Factor >> t.Shift
		t.Filter[at/64] |= 1 << (at % 64)
		t.members.Add(x)
	}
	return t
}

func nonNil(w []uint64) []uint64 {
	if w == nil {
		return []uint64{}
	}
	return w
}

// Has reports whether x is a member.
func (t *Table) Has(x int64) bool {
	if t.Words != nil {
		at := uint64(x) - uint64(t.Base)
		return at>>6 < uint64(len(t.Words)) && t.Words[at>>6]>>(at&63)&1 != 0
	}
	if t.pieces != nil {
		found := overlapping(t.pieces, x, x)
		return len(found) > 0 && found[0].has(x)
	}
	return t.members.Has(uint64(x))
}

// Numbers is a set of words: a hash table with open addressing. At least half of its slots are
// empty and hold 0, and nearly all slots of a small one. So most searches for a number that is not
// in the set end at once.
type Numbers struct {
	zero  bool // 0 is in the set
	shift uint8
	slots []uint64 // every member except 0, at its own slot or after it
}

// smallNumbers is the greatest number of members for which nearly all slots are empty.
const smallNumbers = 1 << 12

// MakeNumbers returns an empty set with room for n members.
func MakeNumbers(n int) Numbers {
	space := 16
	if n > smallNumbers {
		space = 2
	}
	size := bits.Len(uint(space*n + 1))
	return Numbers{shift: uint8(64 - size), slots: make([]uint64, 1<<size)}
}

// Add adds a member. The set must not get more members than MakeNumbers was told.
func (s *Numbers) Add(x uint64) {
	if x == 0 {
		s.zero = true
		return
	}
	s.slots[s.slot(x)] = x
}

// Has reports whether x is a member.
func (s *Numbers) Has(x uint64) bool {
	if x == 0 {
		return s.zero
	}
	return s.slots[s.slot(x)] == x
}

// slot returns the index of x, or of the empty slot where x would be.
func (s *Numbers) slot(x uint64) uint64 {
	i := x * Factor >> s.shift
	for s.slots[i] != x && s.slots[i] != 0 {
		i = (i + 1) & uint64(len(s.slots)-1)
	}
	return i
}
