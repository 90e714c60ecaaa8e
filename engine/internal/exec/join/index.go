package join

import (
	"github.com/eau2db/eau2/engine/internal/exec/key"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/kernel"
)

// index finds the build rows that may match a row. Any number of Probers may use it.
type index interface {
	// search returns a search for one Prober, which takes its memory from m.
	search(m *key.Account) search
}

// search lists candidates.
type search interface {
	// begin starts the search for candidates of the rows of b.
	begin(b *vector.Batch) error
	// next fills p and k with the numbers of probe and build rows that may match, and returns how
	// many there are; 0 after the last. The numbers p ascend.
	next(p, k []int32) int
}

// crossIndex is the index of a nested-loop join: each build row is a candidate for every probe row.
// Its value is the number of build rows.
type crossIndex int

func (n crossIndex) search(*key.Account) search { return &crossSearch{build: int(n)} }

// crossSearch lists all pairs of rows.
type crossSearch struct {
	spans
	build int

	// byBuildRow pairs a whole batch with one build row after the other, so p does not ascend, and
	// the probe rows need no selection.
	byBuildRow bool
	at         int // the next build row
}

func (s *crossSearch) begin(b *vector.Batch) error {
	s.reset(b.Len(), s.build)
	s.at = 0
	return nil
}

func (s *crossSearch) next(p, k []int32) int {
	if !s.byBuildRow || s.build > 1 && len(s.rows) < len(p)/4 {
		return s.positions(p, k)
	}
	if s.at == s.build {
		return 0
	}
	n := copy(p, s.rows)
	kernel.Affine32(unsigned(k[:n]), s.rows, 0, uint32(s.at))
	s.at++
	return n
}
