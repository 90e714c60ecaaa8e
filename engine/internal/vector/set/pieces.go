package set

import (
	"math/bits"
	"sort"

	"github.com/eau2db/eau2/internal/kernel"
)

// A node's part of a sorted key lies in some ranges with wide gaps between them. A bit for each
// number would take as much memory, and time to clear it, as on a single node. So a set may also
// consist of pieces: bitsets that ascend. It leaves this form at its first change.

const (
	pageBits  = 16 // a piece has whole pages of 1<<pageBits numbers
	pageWords = 1 << pageBits / 64
)

// InPieces returns the set of xs, which must not be empty, without bits for the gaps between them.
// It returns nil if that would not save half, or if they lie too far apart for a bitset.
func InPieces[T integer](xs []T) *Set {
	lo, hi := kernel.MinMax(xs)
	if (uint64(hi)-uint64(lo))/8 > maxBitsetBytes {
		return nil
	}
	base := uint64(lo) &^ (1<<pageBits - 1)
	first := make([]uint32, (uint64(hi)-base)>>pageBits+1) // each page's first word plus 1, or 0
	for _, x := range xs {
		first[(uint64(int64(x))-base)>>pageBits] = 1
	}
	size := 0
	for page, used := range first {
		first[page], size = used*uint32(size+1), size+int(used)*pageWords
	}
	if size > len(first)*pageWords/2 {
		return nil
	}
	words := make([]uint64, size)
	for _, x := range xs {
		at := uint64(int64(x)) - base
		words[uint64(first[at>>pageBits])-1+at/64%pageWords] |= 1 << (at % 64)
	}
	s := &Set{}
	for page, at := range first {
		switch {
		case at == 0:
		case page > 0 && first[page-1] != 0:
			last := &s.pieces[len(s.pieces)-1]
			last.words = last.words[:len(last.words)+pageWords]
		default:
			s.pieces = append(s.pieces, bitset{int64(base + uint64(page)<<pageBits), words[at-1:][:pageWords]})
		}
	}
	return s
}

// overlapping returns those of some pieces that have a bit for a number from lo to hi.
func overlapping(pieces []bitset, lo, hi int64) []bitset {
	pieces = pieces[sort.Search(len(pieces), func(i int) bool { return pieces[i].base+(64*int64(len(pieces[i].words))-1) >= lo }):]
	return pieces[:sort.Search(len(pieces), func(i int) bool { return pieces[i].base > hi })]
}

// bitsets returns the bits of a set that is not sparse.
func (s *Set) bitsets() []bitset {
	if s.pieces != nil {
		return s.pieces
	}
	return []bitset{s.dense}
}

// joined returns s, or a dense copy if it is in pieces.
func (s *Set) joined() *Set {
	if s.pieces == nil {
		return s
	}
	base, last := s.pieces[0].base, s.pieces[len(s.pieces)-1]
	words := make([]uint64, uint64(last.base-base)/64+uint64(len(last.words)))
	for _, p := range s.pieces {
		copy(words[uint64(p.base-base)/64:], p.words)
	}
	return &Set{dense: bitset{base, words}}
}

// beginChange must come before each change of s.
func (s *Set) beginChange() { s.dense, s.pieces, s.table, s.encoded = s.joined().dense, nil, nil, "" }

// WordsBetween returns what Words and Base would be for the numbers from lo to hi, or nil unless
// one piece has all members among them.
func (t *Table) WordsBetween(lo, hi int64) (words []uint64, base int64) {
	if pieces := overlapping(t.pieces, lo, hi); len(pieces) == 1 {
		return pieces[0].words, pieces[0].base
	}
	return nil, 0
}

// maxPasses is the number of pieces up to which some values are looked up in each of them.
const maxPasses = 8

// LookUpPieces clears the bits of m whose values are not in a table that is InPieces.
func LookUpPieces[T integer](t *Table, m []uint64, vals []T) {
	const step = 32 // words
	for ; len(vals) > 0; m, vals = m[min(step, len(m)):], vals[min(64*step, len(vals)):] {
		m, vals := m[:min(step, len(m))], vals[:min(64*step, len(vals))]
		var found, own [step]uint64
		lo, hi := kernel.MinMax(vals)
		pieces := overlapping(t.pieces, int64(lo), int64(hi))
		if len(pieces) > maxPasses {
			lookUpEach(t, m, vals)
			continue
		}
		for _, p := range pieces {
			kernel.Member(own[:copy(own[:], m)], vals, p.words, p.base)
			for i, w := range &own {
				found[i] |= w
			}
		}
		copy(m, found[:])
	}
}

func lookUpEach[T integer](t *Table, m []uint64, vals []T) {
	for i, w := range m {
		for ; w != 0; w &= w - 1 {
			if k := bits.TrailingZeros64(w); !t.Has(int64(vals[64*i+k])) {
				m[i] &^= 1 << k
			}
		}
	}
}
