package join

import (
	"context"
	"sync/atomic"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/key"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/kernel"
)

// newUnique returns the index for unique keys: by slot, the number of its row plus 1, or 0 for an
// empty slot. It returns nil if a slot has several rows. The slots of the rows are at, each below
// slots or noSlot.
func newUnique(ctx context.Context, at []uint32, slots, threads int) ([]int32, error) {
	unique := column.MakeHuge[int32](slots + 1)
	var several atomic.Bool
	err := bySlots(ctx, at, slots, threads, func(rows []uint32, first int, lo, hi uint32) {
		var mine [256]int32 // listed first, so that the cache misses overlap
		for from := 0; from < len(rows) && !several.Load(); from += len(mine) {
			n, before := 0, int32(0)
			for i, s := range rows[from:min(from+len(mine), len(rows))] {
				mine[uint8(n)] = int32(from + i)
				n += int((uint64(s-lo) - uint64(hi-lo)) >> 63)
			}
			for _, i := range mine[:n] {
				before |= unique[rows[i]]
				unique[rows[i]] = int32(first) + i + 1
			}
			if before != 0 {
				several.Store(true)
			}
		}
	})
	if several.Load() {
		return nil, err
	}
	return unique, err
}

// uniqueSearch finds the row with the same key if the build keys are unique.
type uniqueSearch struct {
	*hashIndex
	enc   key.Encoder
	slots []uint32 // of the rows to look at
}

func (s *uniqueSearch) begin(b *vector.Batch) error {
	err := s.encode(&s.enc, b)
	s.slots = s.enc.Off
	return err
}

func (s *uniqueSearch) next(p, k []int32) int {
	// One loop for both steps would be slower: each read would wait for the one before.
	n, unique := 0, s.unique
	p, k = p[:len(s.slots)], k[:len(s.slots)]
	if s.direct {
		kernel.Convert(k, s.slots)
	} else {
		for i, slot := range s.slots {
			k[i] = unique[slot] - 1
		}
	}
	if len(k) > 0 {
		if least, _ := kernel.MinMax(k); least >= 0 {
			n = len(k)
		}
	}
	copy(p, each[:n])
	for i := n; i < len(k); i++ {
		row := k[i]
		p[n], k[n] = int32(i), row
		n += int(^uint32(row) >> 31) // a branch would often be mispredicted
	}
	s.slots = nil
	return n
}
