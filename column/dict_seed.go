package column

import (
	"math/bits"
	"slices"
	"weak"
)

// Seed gives an empty dictionary the strings of from, in their order, without hashing them. It
// leaves out those whose bit in unused is set, which may be shorter or nil. It returns the new code
// of each string, or NoCode. It does nothing, and returns nil, if d is not empty or might not
// accept all strings.
func (d *DictBuilder) Seed(from *Dict, unused []byte) (codes []uint32) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.table.size() > 0 || d.full.Load() || from.Len() >= min(firstCheck, d.limit) {
		return nil
	}
	off, text := from.Text()
	if len(text) > d.textLimit || NewTextDict(off, text) == nil || d.grow != nil && d.grow(int64(len(text)+8*len(off))) != nil {
		return nil
	}
	codes = make([]uint32, from.Len())
	ownOff, ownText := make([]int32, 1, len(off)), newDictText(len(text)+1)
	copied := off[0] // the text before it is in ownText, or unused
	for c := range codes {
		if c/8 < len(unused) && unused[c/8]>>(c%8)&1 != 0 {
			codes[c], ownText, copied = NoCode, append(ownText, text[copied:off[c]]...), off[c+1]
			continue
		}
		codes[c] = uint32(len(ownOff) - 1)
		ownOff = append(ownOff, int32(len(ownText))+off[c+1]-copied)
	}
	d.table.off, d.table.text = ownOff, append(ownText, text[copied:off[len(codes)]]...)
	d.unindexed, d.used = true, true
	if from.Ranked() {
		d.seedRanks = ranksAmong(from, codes, d.table.size())
	}
	return codes
}

// ranksAmong returns the ranks of the n strings of d that have new codes, by these.
func ranksAmong(d *Dict, codes []uint32, n int) []uint32 {
	if n == d.Len() {
		return slices.Clone(d.Rank())
	}
	ranks, next := make([]uint32, n), uint32(0)
	for _, old := range d.Order() {
		if code := codes[old]; code != NoCode {
			ranks[code], next = next, next+1
		}
	}
	return ranks
}

// noteOrigins says that some codes of from are now own codes. If all strings come from one large
// dictionary that has its ranks, they need not be sorted again.
func (d *DictBuilder) noteOrigins(from *Dict, codes, own []uint32) {
	if !from.Ranked() || from.Len() < batchRows {
		return
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	if len(d.originRanks) == 0 {
		d.origin = weak.Make(from)
	}
	if d.origin.Value() != from {
		return
	}
	for i, code := range codes {
		if int(own[i]) == len(d.originRanks) {
			d.originRanks = append(d.originRanks, from.rank[code])
		}
	}
}

// denseRanks returns the numbers from 0 on in the order of some ranks, or nil unless these are
// distinct: see AppendUnranked.
func denseRanks(ranks []uint32) []uint32 {
	words := slices.Max(ranks)/64 + 1
	used, before := make([]uint64, words), make([]int, words+1)
	for _, r := range ranks {
		used[r/64] |= 1 << (r % 64)
	}
	for i, w := range used {
		before[i+1] = before[i] + bits.OnesCount64(w)
	}
	if before[words] < len(ranks) {
		return nil
	}
	dense := make([]uint32, len(ranks))
	for i, r := range ranks {
		dense[i] = uint32(before[r/64] + bits.OnesCount64(used[r/64]&(1<<(r%64)-1)))
	}
	return dense
}

// index hashes the strings that have no slots, and reports whether there is memory for that. The
// caller holds the lock.
func (d *DictBuilder) index() bool {
	t := &d.table
	slots := max(len(t.slots), 1<<bits.Len(uint(2*t.size())))
	if d.full.Load() || d.grow != nil && d.grow(int64(slotBytes*slots)) != nil {
		d.full.Store(true)
		return false
	}
	t.slots, d.unindexed = MakeHuge[uint64](slots), false
	t.index(t.slots, 0)
	return true
}
