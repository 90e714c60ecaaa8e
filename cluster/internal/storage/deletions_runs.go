package storage

import (
	"math/bits"

	"github.com/eau2db/eau2/internal/codec"
)

// tagRuns has no value, and follows tagVersions: the deltas of the History may have runRows,
// sort keys or loaded files.
const tagRuns tag = 17<<1 | required

// The forms in which a record has a set of rows.
const (
	sparseRows = iota // the distance of each from the one before
	denseRows         // a bitmap
	runRows           // sparseRows of the start and the end of each run
)

// readRuns notes tagRuns in the History that was just read, which may be nil.
func readRuns(r *codec.Reader, h *History) {
	if h == nil {
		r.Failf("the table has no history")
		return
	}
	h.runs = true
}

// FlipRange inverts the bits from lo to before hi.
func FlipRange(words []uint64, lo, hi int) {
	for lo < hi {
		n := min(hi-lo, 64-lo&63)
		words[lo>>6] ^= ^uint64(0) >> (64 - n) << (lo & 63)
		lo += n
	}
}

// edgesOf returns the bits of words that differ from the bit before, and their number.
func edgesOf(words []uint64) (edges []uint64, count int) {
	edges = make([]uint64, len(words)+1)
	for i, w := range words {
		edges[i] ^= w ^ w<<1
		edges[i+1] = w >> 63
		count += bits.OnesCount64(edges[i])
	}
	return edges, count + int(edges[len(words)])
}

// appendSparse appends the count bits that are set in words as sparseRows.
func appendSparse(b []byte, words []uint64, count int) []byte {
	b = appendCount(b, count)
	last := 0
	for i, w := range words {
		for ; w != 0; w &= w - 1 {
			row := 64*i + bits.TrailingZeros64(w)
			b, last = appendCount(b, row-last), row
		}
	}
	return b
}

// flipRuns reads some edges of runRows, and returns words with these rows inverted.
func flipRuns(r *codec.Reader, words []uint64, edges int) []uint64 {
	if edges%2 != 0 {
		r.Failf("a run of rows has no end")
	}
	for hi := 0; edges > 0 && r.Err == nil; edges -= 2 {
		lo := hi + r.Count(maxSparseRow-hi)
		hi = lo + r.Count(maxSparseRow-lo)
		words = append(words, make([]uint64, max((hi+63)/64-len(words), 0))...)
		FlipRange(words, lo, hi)
	}
	return words
}
