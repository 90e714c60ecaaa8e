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
// empty slot. It returns nil if a slot has several rows.
func newUnique(ctx context.Context, ps *partitions) ([]int32, error) {
	if ps.sorted && !ps.ascends {
		return nil, nil
	}
	unique := column.MakeHuge[int32](ps.slots + 1)
	var several atomic.Bool
	err := ps.each(ctx, func(p *partition) {
		if several.Load() {
			return
		}
		for i, s := range p.slots {
			if s == noSlot {
				continue
			}
			if unique[s] != 0 {
				several.Store(true)
				return
			}
			unique[s] = p.row(i) + 1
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
	slots []uint32 // the slots of the remaining probe rows
	rows  []int32  // the numbers of these if most others are out of range, and else empty
}

func (s *uniqueSearch) begin(b *vector.Batch) error {
	err := s.encode(&s.enc, b)
	s.slots, s.rows = s.enc.Off, s.rows[:0]
	if misfits := s.enc.OutOfRange; err == nil && 2*kernel.Sum(vector.BoolBytes(misfits)) > int64(b.Len()) {
		s.rows = key.RowsWith(s.rows, misfits, false)
		s.slots = s.slots[:len(s.rows)]
		kernel.Gather(s.slots, s.enc.Off, s.rows) // the rows ascend, so none is overwritten too soon
	}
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
	if len(s.rows) > 0 {
		kernel.Gather(p[:n], s.rows, p[:n])
	}
	s.slots = nil
	return n
}
