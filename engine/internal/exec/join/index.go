package join

import (
	"github.com/eau2db/eau2/engine/internal/exec/key"
	"github.com/eau2db/eau2/engine/internal/vector"
)

// index finds the build rows that may match a row. Any number of Probers may use it.
type index interface {
	// search returns a search for one Prober, which takes its memory from m.
	search(m *key.Account) search
}

// search lists candidates.
type search interface {
	// begin starts to search the candidates of the rows of b.
	begin(b *vector.Batch) error
	// next fills p and k with the numbers of probe and build rows that may match, and returns how
	// many there are; 0 after the last. The numbers p ascend.
	next(p, k []int32) int
}

// everyRow is the index without keys: all of so many build rows are candidates for every row.
type everyRow int

func (n everyRow) search(*key.Account) search { return &everyPair{build: int(n)} }

// everyPair lists all pairs of rows.
type everyPair struct{ rows, build, row, at int }

func (s *everyPair) begin(b *vector.Batch) error {
	s.rows, s.row, s.at = b.Len(), 0, 0
	return nil
}

func (s *everyPair) next(p, k []int32) int {
	n := 0
	if s.build == 1 {
		n = copy(p, each[s.row:s.rows])
		clear(k[:n])
		s.row += n
	}
	for s.row < s.rows && s.build > 0 && n < len(p) {
		m := min(s.build-s.at, len(p)-n)
		for i := range m {
			p[n+i], k[n+i] = int32(s.row), int32(s.at+i)
		}
		n += m
		if s.at += m; s.at == s.build {
			s.row, s.at = s.row+1, 0
		}
	}
	return n
}
