package cluster

import (
	"sync"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/tables/contract"
)

// sampledFilters is the number of chunks that show whether the values of a search are common.
const sampledFilters = 32

// storedSearch asks the stored Bloom filters of a column for some values.
type storedSearch struct {
	table     *Table
	condition contract.KeyCondition
	hashes    []uint64

	sampling       sync.Once
	probed, passed int // filters of the sample
}

// searchStored returns a search for the most selective condition with stored filters, or nil.
func (t *Table) searchStored(conditions []contract.KeyCondition) (s *storedSearch) {
	for i, c := range conditions {
		if c.TimeUnit != 0 || c.Collation.Of != column.NoKind || !t.hasStoredFilters(c.Col) {
			continue
		}
		other := &storedSearch{table: t, condition: c, hashes: hashesOf(conditions[i : i+1])}
		if s == nil || other.passingShare() < s.passingShare() {
			s = other
		}
	}
	return s
}

// hasStoredFilters reports whether this node has a filter for some chunk of a column.
func (t *Table) hasStoredFilters(col int) bool {
	g := t.version
	if g == nil {
		return t.content.values.HasFilters(col)
	}
	for i, piece := range g.pieces {
		if !g.isRowID(col) && piece.content.values.HasFilters(g.positions[i][col]) {
			return true
		}
	}
	return false
}

// mayHave is storage.Values.MayHave for a chunk of the table. s may be nil.
func (s *storedSearch) mayHave(chunk int) (may, filtered bool) {
	if s == nil {
		return true, false
	}
	at := s.table.locate(chunk, s.condition.Col)
	return at.piece.content.values.MayHave(at.chunk, at.col, s.hashes)
}

func (s *storedSearch) sample() {
	chunks := s.table.Chunks()
	n := min(chunks, sampledFilters)
	for i := range n {
		if may, filtered := s.mayHave(i * chunks / n); filtered {
			s.probed++
			if may {
				s.passed++
			}
		}
	}
}

// passingShare estimates the share of the chunks that the filters do not exclude.
func (s *storedSearch) passingShare() float64 {
	s.sampling.Do(s.sample)
	return float64(s.passed+1) / float64(s.probed+1)
}

// isRare reports whether the values are in few chunks. If not, scanning those is faster than
// finding their rows by hashes. s may be nil.
func (s *storedSearch) isRare() bool {
	return s != nil && (s.passingShare() <= 0.25 || s.passed <= 2)
}
