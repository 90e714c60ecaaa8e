package join

import (
	"math"
	"math/bits"
	"slices"
	"sort"
	"sync"

	"github.com/eau2db/eau2/engine/internal/exec/key"
)

// strips index a second dimension, as one level of a range tree does. The positions of a rangeIndex
// are cut into strips of equal length, and each strip is sorted by a bound of that dimension. The
// best length is about that of the spans, which only the probe rows know. So the first search that
// needs strips chooses it, and a strip is sorted when it is first searched.
type strips struct {
	by, opposite int // indexes of the bounds

	cut    sync.Once
	length uint32
	all    []strip
}

type strip struct {
	sort    sync.Once
	entries []key.Entry // the words of one bound in their order, with their positions
	least   []uint64    // the running minimum of the words of the opposite bound
}

const (
	stripBytes = 24 // memory for each build row
	// minStripRows is the number of positions up to which a scan is faster.
	minStripRows = 4 * leafWords
	// minScannedSpans is the number of spans after which a search considers strips.
	minScannedSpans = 32
)

// newStrips returns nil unless two of the bounds that the order of x leaves open form a band.
func newStrips(x *rangeIndex) *strips {
	if len(x.bounds) < 3 || len(x.table.rows) < minStripRows {
		return nil
	}
	open := slices.DeleteFunc(slices.Clone(x.bounds), func(c *bound) bool { return c.tree == nil })
	by, opposite, isBand := bestPair(open, len(x.table.rows))
	if !isBand {
		return nil
	}
	return &strips{by: slices.Index(x.bounds, open[by]), opposite: slices.Index(x.bounds, open[opposite])}
}

// scanCounts says how the scans of a search have fared.
type scanCounts struct {
	spans                 int
	passed, tested, found int // positions
}

// considerStrips lets s use strips from now on if its scans test many rows in vain: the spans are
// long, the trees skip few of their positions, and few of them match.
func (s *rangeSearch) considerStrips() {
	c, x := s.scanned, s.index.strips
	s.scanned = scanCounts{}
	inVain := c.tested >= minStripRows*c.spans && c.tested >= max(c.passed/4, 4*c.found)
	if x == nil || !inVain {
		return
	}
	x.cut.Do(func() {
		x.length = min(uint32(1)<<bits.Len(uint(c.passed/c.spans)), maxSortRows)
		x.all = make([]strip, len(s.index.table.rows)/int(x.length)+1)
	})
	s.strips = x
}

// stripAt returns the sorted strip that has a position.
func (x *rangeIndex) stripAt(at uint32) *strip {
	length := x.strips.length
	s, first := &x.strips.all[at/length], at-at%length
	s.sort.Do(func() {
		s.entries = make([]key.Entry, min(length, uint32(len(x.table.rows))-first))
		for i, word := range x.bounds[x.strips.by].words[first:][:len(s.entries)] {
			s.entries[i] = key.Entry{Word: word, Row: first + uint32(i)}
		}
		key.RadixSort(s.entries, make([]key.Entry, len(s.entries)))
		s.least = make([]uint64, len(s.entries))
		least, words := uint64(math.MaxUint64), x.bounds[x.strips.opposite].words
		for i, e := range s.entries {
			least = min(least, words[e.Row])
			s.least[i] = least
		}
	})
	return s
}

// searchStrip is findPassing for the rest of the strip that has the position at.
func (s *rangeSearch) searchStrip(row int32, at, to uint32) (end uint32) {
	end = min(to, (at|(s.strips.length-1))+1)
	strip := s.index.stripAt(at)
	limit, opposite := s.limits[s.strips.by][row], s.limits[s.strips.opposite][row]
	first := sort.Search(len(strip.least), func(i int) bool { return strip.least[i] <= opposite })
	for _, e := range strip.entries[first:] {
		if e.Word > limit {
			break
		}
		if e.Row-at < end-at && s.satisfies(row, e.Row) {
			s.passing = append(s.passing, int32(e.Row))
		}
	}
	s.sorter.sort(s.passing) // the order of the result must not depend on when strips came into use
	return end
}

// satisfies reports whether a position is within the checked bounds of a probe row.
func (s *rangeSearch) satisfies(row int32, at uint32) bool {
	for _, i := range s.checked {
		if s.index.bounds[i].words[at] > s.limits[i][row] {
			return false
		}
	}
	return true
}
