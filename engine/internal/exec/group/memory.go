package group

import (
	"sync"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/key"
)

// slabs is a worker's arena for many small allocations. It is allocated in large slabs.
type slabs struct {
	free   []uint64
	next   int                // size of the next slab
	full   []*[bigSlab]uint64 // big slabs that have been taken
	memory *key.Account
}

const (
	firstSlab = 1 << 13 // words
	bigSlab   = 1 << 20
)

// bigSlabs pools big slabs between queries. The next query saves the page faults, which take longer
// than using the pages. The garbage collector frees slabs that nobody uses for a while.
var bigSlabs sync.Pool

// take returns n words. Their contents are undefined.
func (s *slabs) take(n int) ([]uint64, error) {
	if n > len(s.free) {
		if err := s.more(n); err != nil {
			return nil, err
		}
	}
	w := s.free[:n:n]
	s.free = s.free[n:]
	return w, nil
}

func (s *slabs) more(n int) error {
	s.next = max(firstSlab, min(2*s.next, bigSlab))
	size := max(n, s.next)
	if err := s.memory.Use(8 * int64(size)); err != nil {
		return err
	}
	if size != bigSlab {
		s.free = make([]uint64, size)
		return nil
	}
	b, ok := bigSlabs.Get().(*[bigSlab]uint64)
	if !ok {
		b = (*[bigSlab]uint64)(column.MakeHuge[uint64](bigSlab))
	}
	s.full = append(s.full, b)
	s.free = b[:]
	return nil
}

// release releases the memory. It must not be used afterwards.
func (s *slabs) release() {
	for _, b := range s.full {
		bigSlabs.Put(b)
	}
	s.full, s.free = nil, nil
}
