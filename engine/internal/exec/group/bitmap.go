package group

import (
	"math"
	"math/bits"
	"slices"
	"unsafe"

	"github.com/eau2db/eau2/engine/internal/exec/key"
	"github.com/eau2db/eau2/internal/kernel"
)

// pageBitmap has a bit for each slot of a page.
type pageBitmap [pageSlots / 64]uint64

// find sets the bits of the records that have rows. m must be empty.
func (m *pageBitmap) find(recs []uint64, stride int) {
	n := len(recs) / stride
	whole := 0
	if stride == 1 {
		whole = n / 64
		for i := range whole {
			m[i] = math.MaxUint64
		}
		kernel.Within(m[:whole], recs, 0, 0, false)
	}
	for i := whole; 64*i < n; i++ {
		word := uint64(0)
		for o := (min(n, 64*i+64) - 1) * stride; o >= 64*i*stride; o -= stride {
			word = word<<1 | (recs[o]|-recs[o])>>63
		}
		m[i] = word
	}
}

// offsets returns the starts of the records whose bits are set, in the memory of off.
func (m *pageBitmap) offsets(off []uint32, stride int) []uint32 {
	var slots [pageSlots + kernel.RowsSlack]int32
	off = key.Resize(off, kernel.Rows(slots[:], m[:]))
	kernel.Affine32(off, slots[:], uint32(stride), 0)
	return off
}

// end returns the slot after the last bit that is set.
func (m *pageBitmap) end() int {
	for i, word := range slices.Backward(m[:]) {
		if word != 0 {
			return 64*i + bits.Len64(word)
		}
	}
	return 0
}

// rangeBitmap has a bit for each slot of a denseRange.
type rangeBitmap [denseRange / pageSlots]pageBitmap

func (m *rangeBitmap) words() []uint64 { return unsafe.Slice(&m[0][0], denseRange/64) }

// find sets m to the records that have rows.
func (m *rangeBitmap) find(recs []uint64, stride int) {
	*m = rangeBitmap{}
	for i := 0; len(recs) > 0; i++ {
		n := min(len(recs), pageSlots*stride)
		m[i].find(recs[:n], stride)
		recs = recs[n:]
	}
}

func (m *rangeBitmap) has(slot int) bool { return m.words()[slot/64]>>(slot%64)&1 != 0 }

// count returns the number of bits that are set from lo to before hi, which must be greater.
func (m *rangeBitmap) count(lo, hi int) int {
	words := m.words()[lo/64 : (hi+63)/64]
	before, after := words[0]&(1<<(lo%64)-1), words[len(words)-1]>>((hi-1)%64)>>1
	return kernel.CountBits(words) - bits.OnesCount64(before) - bits.OnesCount64(after)
}

// isSet reports whether a dense record says no more than that its group exists.
func (a *Aggregation) isSet() bool { return len(a.accumulators) == 1 && !a.useRows }

// mergeSet is mergeDense for a set. If it has only tallies, it makes no records.
func (r *reader) mergeSet(p *morsel) *rangeBitmap {
	if !p.onlyTallies {
		r.existing.find(r.mergeDense(p), 1)
		return &r.existing
	}
	r.existing = rangeBitmap{}
	for _, g := range p.groups {
		g.tally.addGroups(p.lo, r.existing.words())
	}
	return &r.existing
}
