package group

import (
	"math/bits"

	"github.com/eau2db/eau2/engine/internal/exec/key"
)

// slabs is a worker's arena for many small allocations. It is allocated in large slabs.
type slabs struct {
	free   []uint64
	taken  [][]uint64 // all slabs
	memory *key.Account
}

// Each slab is twice as large as the one before, up to 8 MiB.
const firstSlab, slabSizes = 1 << 13, 8

// take returns n words. Their contents are undefined.
func (s *slabs) take(n int) ([]uint64, error) { return s.takeFrom(s.memory, n) }

// takeFrom is take with another account.
func (s *slabs) takeFrom(memory *key.Account, n int) ([]uint64, error) {
	if n > len(s.free) {
		if err := s.more(memory, n); err != nil {
			return nil, err
		}
	}
	w := s.free[:n:n]
	s.free = s.free[n:]
	return w, nil
}

// takeAlone is take for a shortage of memory, in which a whole slab would be too much.
func (s *slabs) takeAlone(n int) ([]uint64, error) {
	if n <= len(s.free) {
		return s.take(n)
	}
	if err := s.memory.Use(8 * int64(n)); err != nil {
		return nil, err
	}
	return make([]uint64, n), nil
}

// more adds a slab for at least n words. If memory is short, that is a smaller one.
func (s *slabs) more(memory *key.Account, n int) (err error) {
	least := min(bits.Len(uint(n-1)/firstSlab), slabSizes-1)
	for class := min(max(len(s.taken), least), slabSizes-1); class >= least; class-- {
		size := max(n, firstSlab<<class)
		if err = memory.Use(8 * int64(size)); err == nil {
			s.free, _ = wordArrays.take(size)
			s.taken = append(s.taken, s.free)
			break
		}
	}
	return err
}

// release releases the memory. It must not be used afterwards.
func (s *slabs) release() {
	for _, b := range s.taken {
		wordArrays.put(b)
	}
	s.taken, s.free = nil, nil
}
