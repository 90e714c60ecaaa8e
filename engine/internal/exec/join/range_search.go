package join

import (
	"errors"
	"math"
	"math/bits"
	"slices"

	"github.com/eau2db/eau2/engine/internal/exec/eval"
	"github.com/eau2db/eau2/engine/internal/exec/key"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/kernel"
)

// rangeSearch searches a rangeIndex. Join.sortIndex has reserved the memory that it needs for each
// build row.
type rangeSearch struct {
	*spans
	index *rangeIndex
	keys  *keySearch // nil if the join has none

	inOrder   bool   // the candidates of a row must ascend
	matched   bitmap // build rows that need no further match; may be nil
	onlyFirst bool   // the first position of a span decides whether a row has a match
	// narrowed says that the candidates of this batch satisfy the bounds. It is false if the limits
	// could not be computed.
	narrowed bool

	values   []*eval.Evaluator // the probe expression of each bound
	limits   [][]uint64        // indexed by bound and probe row
	checked  []int             // the bounds that have trees
	excluded []bool            // probe rows that cannot match
	stop     func() error

	strips  *strips // index.strips once they pay off, else nil
	scanned scanCounts

	passing []int32  // see findPassing
	wanted  []uint64 // see bisect
	found   []uint32
	skip    []uint32 // see unmatched
	nearest []uint64 // see markNearest
	sorter  matchSorter
}

func (x *rangeIndex) search(m *key.Account) search {
	s := &rangeSearch{spans: &spans{}, index: x, limits: make([][]uint64, len(x.bounds))}
	if x.keys != nil {
		s.keys = x.keys.search(m).(*keySearch)
		s.spans = &s.keys.spans
	}
	for i, c := range x.bounds {
		s.values = append(s.values, c.probe.New())
		if c.tree != nil {
			s.checked = append(s.checked, i)
		}
	}
	if x.nearest {
		s.nearest = slices.Repeat([]uint64{math.MaxUint64}, len(x.table.rows))
	}
	return s
}

func (s *rangeSearch) begin(b *vector.Batch) error {
	if s.keys == nil {
		s.reset(b.Len(), len(s.index.table.rows))
	} else if err := s.keys.begin(b); err != nil {
		return err
	}
	s.stop, s.narrowed, s.sorter.p, s.sorter.k = b.Stop, false, nil, nil
	s.excluded = key.Resize(s.excluded, b.Len())
	clear(s.excluded)
	for i, c := range s.index.bounds {
		v, err := s.values[i].Eval(b)
		if errors.Is(err, vector.ErrRoom) {
			return err
		} else if err != nil {
			return nil // the whole condition decides whether a pair of rows has this error
		}
		s.limits[i] = key.Resize(s.limits[i], b.Len())
		c.setLimits(s.limits[i], s.excluded, v)
	}
	s.narrow()
	return nil
}

// narrow cuts the spans down to the first and the last position that the bounds allow.
func (s *rangeSearch) narrow() {
	s.narrowed = true
	for i, from := range s.from {
		if s.excluded[s.rows[i]] {
			s.to[i] = from
		}
	}
	for i, c := range s.index.bounds {
		s.dropEmpty()
		s.wanted = key.Resize(s.wanted, len(s.from))
		kernel.Gather(s.wanted, s.limits[i], s.rows[:len(s.from)])
		switch {
		case s.onlyFirst:
			for k, from := range s.from {
				s.to[k] = from + 1 - above(c.words[from], s.wanted[k])
			}
		case i == 0:
			copy(s.to, s.bisect(c.words, 1))
		default:
			s.gallop(c.least)
			copy(s.from, s.bisect(c.least, 0))
		}
	}
	s.dropEmpty()
}

// gallop shortens the spans whose matches lie near their end, as they do for narrow ranges.
func (s *rangeSearch) gallop(least []uint64) {
	for i, from := range s.from {
		for back := uint64(2); back < uint64(s.to[i]-from); back *= 8 {
			if at := s.to[i] - uint32(back); least[at] > s.wanted[i] {
				s.from[i] = at + 1
				break
			}
		}
	}
}

// bisect returns for each span the first position at which above(word, wanted) is last, or its end.
// No span may be empty. All searches advance together, so that their cache misses overlap.
func (s *rangeSearch) bisect(words []uint64, last uint32) []uint32 {
	s.found = append(s.found[:0], s.from...)
	found, to, wanted := s.found, s.to[:len(s.found)], s.wanted[:len(s.found)]
	longest := uint32(0)
	for i, from := range found {
		longest |= to[i] - from
	}
	for step := uint32(1) << bits.Len32(longest) >> 1; step > 0; step /= 2 {
		for i, at := range found {
			ahead := min(step, to[i]-at)
			found[i] = at + ahead&-(above(words[at+ahead-1], wanted[i])^last)
		}
	}
	return found
}

func (s *rangeSearch) next(p, k []int32) int {
	if s.inOrder {
		return s.sorter.next(s, p, k)
	}
	return s.nextByPosition(p, k)
}

// nextByPosition is next in the order of the index. It returns early if the query is cancelled.
func (s *rangeSearch) nextByPosition(p, k []int32) (n int) {
	for n < len(p) && !s.done() && (s.stop == nil || s.stop() == nil) {
		var found int
		if s.matched != nil || s.narrowed && s.checked != nil {
			found = s.scan(p[n:], k[n:])
		} else {
			found = s.positions(p[n:], k[n:])
		}
		if s.keys != nil {
			found = s.keys.dropCollisions(p[n:n+found], k[n:n+found])
		}
		n += found
	}
	kernel.Gather(k[:n], s.index.table.rows, k[:n])
	return n
}

// scan is positions for those that satisfy all bounds. It reads a limited number of leaves.
func (s *rangeSearch) scan(p, k []int32) (n int) {
	for leaves := 0; leaves < step/leafWords && n < len(p) && !s.done(); leaves++ {
		row, from, to := s.rows[s.row], s.from[s.row], s.to[s.row]
		end := s.findPassing(row, from, to)
		found := copy(k[n:], s.passing)
		if found < len(s.passing) {
			end = uint32(s.passing[found])
		}
		for range found {
			p[n] = row
			n++
		}
		s.from[s.row] = end
		s.scanned.passed, s.scanned.found = s.scanned.passed+int(end-from), s.scanned.found+found
		if end == to {
			s.row, s.scanned.spans = s.row+1, s.scanned.spans+1
		}
		if s.scanned.spans == minScannedSpans {
			s.considerStrips()
		}
	}
	return n
}

// findPassing sets passing to the candidates of a probe row among the next positions of its span,
// and returns the end of these.
func (s *rangeSearch) findPassing(row int32, at, to uint32) (end uint32) {
	s.passing = s.passing[:0]
	if s.matched != nil {
		at = s.unmatched(at, to)
	}
	checked := s.checked
	if !s.narrowed {
		checked = nil
	} else if s.strips != nil && to-at > leafWords {
		return s.searchStrip(row, at, to)
	}
	for _, i := range checked {
		if to-at > leafWords {
			at = min(s.index.bounds[i].tree.seek(at, s.limits[i][row]), to)
		}
	}
	end = min(to, at+leafWords)
	s.scanned.tested += int(end - at)
	passing := uint32(1)<<(end-at) - 1
	for _, i := range checked {
		limit := s.limits[i][row]
		for bit, w := range s.index.bounds[i].words[at:end] {
			passing &^= above(w, limit) << (bit & 31)
		}
	}
	for ; passing != 0; passing &= passing - 1 {
		s.passing = append(s.passing, int32(at)+int32(bits.TrailingZeros32(passing)))
	}
	return end
}

// unmatched returns the first position from at on whose row has no match yet, or to. skip has the
// number of further matched rows that are known to follow a position (path compression).
func (s *rangeSearch) unmatched(at, to uint32) uint32 {
	rows := s.index.table.rows
	if s.skip == nil {
		s.skip = make([]uint32, len(rows))
	}
	first := at
	for first < to && s.matched.has(int(rows[first])) {
		first += s.skip[first] + 1
	}
	for at < first {
		next := at + s.skip[at] + 1
		s.skip[at] = first - at - 1
		at = next
	}
	return min(first, to)
}

// markNearest marks the probe rows that are the nearest so far for the last of their matches.
// nearest has that smallest limit for each position.
func (s *rangeSearch) markNearest(found []bool) {
	if s.keys != nil && len(s.keys.keys) > 0 {
		for i, from := range s.from {
			for s.to[i] > from && !s.keys.equal(s.to[i]-1, s.rows[i]) {
				s.to[i]--
			}
		}
		s.dropEmpty()
	}
	rows, limits := s.rows[:len(s.from)], s.limits[0]
	for i, row := range rows {
		s.nearest[s.to[i]-1] = min(s.nearest[s.to[i]-1], limits[row])
	}
	for i, row := range rows {
		found[row] = limits[row] == s.nearest[s.to[i]-1]
	}
}
