package group

import (
	"math/bits"
	"sync"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/key"
)

// slabs is a worker's arena for many small allocations. It is allocated in large slabs.
type slabs struct {
	free   []uint64
	taken  []*[]uint64 // the slabs that go back to the pools
	memory *key.Account
}

// Each slab is twice as large as the one before, up to 8 MiB.
const firstSlab, slabSizes = 1 << 13, 8

// slabPools pools slabs between queries, by size. The next query saves the page faults, which take
// longer than using the pages. The garbage collector frees slabs that nobody uses for a while.
var slabPools [slabSizes]sync.Pool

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
	class := min(max(len(s.taken), bits.Len(uint(n-1)/firstSlab)), slabSizes-1)
	size := max(n, firstSlab<<class)
	if err := s.memory.Use(8 * int64(size)); err != nil {
		return err
	}
	if size > firstSlab<<class {
		s.free = make([]uint64, size)
		return nil
	}
	b, ok := slabPools[class].Get().(*[]uint64)
	if !ok {
		b = new(column.MakeHuge[uint64](size))
	}
	s.taken, s.free = append(s.taken, b), *b
	return nil
}

// release releases the memory. It must not be used afterwards.
func (s *slabs) release() {
	for _, b := range s.taken {
		slabPools[bits.Len(uint(len(*b)-1)/firstSlab)].Put(b)
	}
	s.taken, s.free = nil, nil
}
