package column

import (
	"math/bits"
	"slices"
	"unsafe"

	"github.com/eau2db/eau2/internal/kernel"
)

// minRun is the mean length from which runs of rows are faster to copy than single rows.
const minRun = 12

// Without is Gather for the rows whose bit in deleted is not set. Rows beyond the bitmap stay.
func (a *Array) Without(deleted []uint64) *Array {
	return a.pick(new(Sieve).choose(a.N, deleted), &Array{})
}

// Sieve removes rows from one array after the other, in memory that it reuses. The zero
// value is ready. Only one goroutine may use it at a time.
type Sieve struct {
	live []uint64
	rows []int32
	runs []run

	deleted *uint64 // the first word of the last bitmap
	of      int     // the rows of its array
	chosen  selection
	last    map[int]Array // the previous result for each column
}

// Without is Array.Without, but its result is Reused by the next call for the same column. deleted
// must not change afterwards.
func (s *Sieve) Without(a *Array, col int, deleted []uint64) *Array {
	if len(deleted) == 0 || s.deleted != &deleted[0] || s.of != a.N {
		s.deleted, s.of, s.chosen = unsafe.SliceData(deleted), a.N, s.choose(a.N, deleted)
	}
	return s.pick(a, col, s.chosen)
}

// Gather is Array.Gather, but its result is Reused by the next call for the same column. a must not
// be the last result for that column.
func (s *Sieve) Gather(a *Array, col int, rows []int32) *Array {
	return s.pick(a, col, selection{n: len(rows), rows: rows})
}

func (s *Sieve) pick(a *Array, col int, rows selection) *Array {
	if s.last == nil {
		s.last = map[int]Array{}
	}
	old := s.last[col]
	r := a.pick(rows, &old)
	old, r.Reused = *r, true
	old.Dict = nil // the memory of a dictionary counts for as long as anything refers to it
	s.last[col] = old
	return r
}

// choose returns those of some rows that are not deleted.
func (s *Sieve) choose(rows int, deleted []uint64) selection {
	s.live = resized(s.live, (rows+63)/64)
	clear(s.live[copy(s.live, deleted):])
	n, edges, last := 0, 0, uint64(0)
	for i, w := range s.live {
		w = ^w & (1<<min(64, rows-64*i) - 1)
		n, edges = n+bits.OnesCount64(w), edges+bits.OnesCount64(w^(w<<1|last))
		s.live[i], last = w, w>>63
	}
	if n <= minRun*edges/2 {
		s.rows = resized(s.rows, 64*len(s.live)+kernel.RowsSlack)
		return selection{n: n, rows: s.rows[:kernel.Rows(s.rows, s.live)]}
	}
	runs := slices.Grow(s.runs[:0], edges/2+1)
	last = 0
	for i, w := range s.live {
		for edges := w ^ (w<<1 | last); edges != 0; edges &= edges - 1 {
			at := int32(64*i + bits.TrailingZeros64(edges))
			if w&edges&-edges != 0 {
				runs = append(runs, run{at, int32(rows)})
			} else {
				runs[len(runs)-1].hi = at
			}
		}
		last = w >> 63
	}
	s.runs = runs
	return selection{n: n, runs: runs}
}
