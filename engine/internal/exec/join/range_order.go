package join

import (
	"math/bits"
	"slices"

	"github.com/eau2db/eau2/engine/internal/exec/key"
	"github.com/eau2db/eau2/engine/internal/vector"
)

// matchSorter gives the candidates of each probe row the order of the build side. That of the index
// depends on which rows a node or a partition has.
type matchSorter struct {
	p, k             []int32 // candidates that are ready
	pMemory, kMemory []int32
	seen             bitmap
}

func (m *matchSorter) next(s *rangeSearch, p, k []int32) int {
	if len(m.p) == 0 {
		m.fill(s)
	}
	n := copy(p, m.p)
	copy(k, m.k)
	m.p, m.k = m.p[n:], m.k[n:]
	return n
}

// fill takes a batch of candidates, and the rest of those of its last row.
func (m *matchSorter) fill(s *rangeSearch) {
	p, k, all := m.pMemory[:0], m.kMemory[:0], s.from
	for n := vector.Size; n == vector.Size; {
		at := len(p)
		p, k = slices.Grow(p, vector.Size+slack), slices.Grow(k, vector.Size+slack)
		n = s.nextByPosition(p[at:at+vector.Size], k[at:at+vector.Size])
		p, k = p[:at+n], k[:at+n]
		s.from = s.from[:min(s.row+1, len(s.from))]
	}
	s.from = all
	m.p, m.k, m.pMemory, m.kMemory = p, k, p, k
	for lo, hi := 0, 1; lo < len(p); hi++ {
		if hi == len(p) || p[hi] != p[lo] {
			m.sort(k[lo:hi])
			lo = hi
		}
	}
}

// sort sorts distinct rows, by a bitmap if they are dense.
func (m *matchSorter) sort(rows []int32) {
	const few, sparse = 12, 1024
	if slices.IsSorted(rows) {
		return
	}
	lo, hi := slices.Min(rows), slices.Max(rows)
	if len(rows) <= few || int(hi-lo) > sparse*len(rows) {
		slices.Sort(rows)
		return
	}
	m.seen = key.Resize(m.seen, int(hi-lo)/64+1)
	clear(m.seen)
	for _, row := range rows {
		m.seen.set(int(row - lo))
	}
	n := 0
	for i, w := range m.seen {
		for ; w != 0; w &= w - 1 {
			rows[n] = lo + int32(64*i+bits.TrailingZeros64(w))
			n++
		}
	}
}
