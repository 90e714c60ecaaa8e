package storage

import (
	"cmp"
	"math/bits"
	"slices"
)

// Deletions is a deletion vector: the rows that were deleted from a chunk. It never changes.
type Deletions struct {
	Bits  []uint64 // bit i%64 of word i/64 is set if row i is deleted; later rows are live
	Count int      // the number of the set bits
	// Nulls has the number of NULLs in the deleted rows, by column of the piece. It is exact for the
	// columns in use that have both NULLs and values in the chunk. Missing numbers are 0.
	Nulls []int
}

// Rows returns the rows of the chunk for some live rows, which must ascend.
func (d *Deletions) Rows(live []int32) []int32 {
	rows := make([]int32, len(live))
	word, before := 0, 0 // the live rows in the earlier words
	for i, r := range live {
		for ; word < len(d.Bits) && before+bits.OnesCount64(^d.Bits[word]) <= int(r); word++ {
			before += bits.OnesCount64(^d.Bits[word])
		}
		at := int(r) - before
		if word < len(d.Bits) && d.Bits[word] != 0 {
			rest := ^d.Bits[word]
			for range at {
				rest &= rest - 1
			}
			at = bits.TrailingZeros64(rest)
		}
		rows[i] = int32(64*word + at)
	}
	return rows
}

// LiveNumbers is the inverse of Rows, and leaves out deleted rows. It overwrites rows. d may be
// nil.
func (d *Deletions) LiveNumbers(rows []int32) []int32 {
	if d == nil {
		return rows
	}
	live := rows[:0]
	word, before := 0, 0 // the deleted rows in the earlier words
	for _, r := range rows {
		for ; word < min(int(r>>6), len(d.Bits)); word++ {
			before += bits.OnesCount64(d.Bits[word])
		}
		deleted := before
		if word < len(d.Bits) {
			deleted += bits.OnesCount64(d.Bits[word] & (1<<(r&63) - 1))
		}
		if !d.Has(int(r)) {
			live = append(live, r-int32(deleted))
		}
	}
	return live
}

// Live returns the live rows among the n rows from lo on, counted from lo.
func (d *Deletions) Live(lo, n int) []int32 {
	rows := make([]int32, 0, n)
	for r := lo; r < lo+n; r++ {
		if !d.Has(r) {
			rows = append(rows, int32(r-lo))
		}
	}
	return rows
}

// Has reports whether a row is deleted. d may be nil.
func (d *Deletions) Has(row int) bool {
	return d != nil && row>>6 < len(d.Bits) && d.Bits[row>>6]>>(row&63)&1 != 0
}

// Len returns the number of deleted rows. d may be nil.
func (d *Deletions) Len() int {
	if d == nil {
		return 0
	}
	return d.Count
}

// Word returns word i of the Bits, or 0 if there is none. d may be nil.
func (d *Deletions) Word(i int) uint64 {
	if d == nil || i >= len(d.Bits) {
		return 0
	}
	return d.Bits[i]
}

// CountBeyond returns the number of rows that d has and other lacks. Both may be nil.
func (d *Deletions) CountBeyond(other *Deletions) (count int) {
	if d == nil || d == other {
		return 0
	}
	for i, word := range d.Bits {
		count += bits.OnesCount64(word &^ other.Word(i))
	}
	return count
}

// With returns d with further rows of the chunk, which must ascend and be live. d may be nil. The
// caller adds their NULLs.
func (d *Deletions) With(rows []int32) *Deletions {
	var old Deletions
	if d != nil {
		old = *d
	}
	words := max(len(old.Bits), int(rows[len(rows)-1])>>6+1)
	with := &Deletions{Bits: make([]uint64, words), Count: old.Count + len(rows), Nulls: slices.Clone(old.Nulls)}
	copy(with.Bits, old.Bits)
	last, word := int32(-1), uint64(0) // reading back what was just stored would be slow
	for _, r := range rows {
		if r>>6 != last {
			last, word = r>>6, with.Bits[r>>6]
		}
		word |= 1 << (r & 63)
		with.Bits[last] = word
	}
	return with
}

// sameDeletions reports whether two chunks lack the same rows.
func sameDeletions(a, b Chunk) bool {
	x, y := cmp.Or(a.Deleted, &Deletions{}), cmp.Or(b.Deleted, &Deletions{})
	words := min(len(x.Bits), len(y.Bits))
	return x.Count == y.Count && slices.Equal(x.Bits[:words], y.Bits[:words])
}
