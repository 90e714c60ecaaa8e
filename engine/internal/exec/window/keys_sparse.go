package window

import (
	"context"
	"sync"
	"sync/atomic"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/key"
)

// fewPartitions is the number of different codes up to which numbered numbers them.
const fewPartitions = 1 << 13

// numbered returns a narrow code that tells the same rows apart as k, or k if that has many values.
// Few values may need many bits, as the starts of months and the ids of tenants do.
func (w *Window) numbered(ctx context.Context, k code) (code, error) {
	if err := w.grow(4 * w.rows()); err != nil {
		return nil, err
	}
	numbers, table := column.MakeHuge[uint32](w.rows()), &numberTable{}
	err := w.eachBatch(ctx, w.threads, func(c *coder, _, batch int) {
		if table.full.Load() {
			return
		}
		own := numbers[w.first[batch]:w.first[batch+1]]
		for i, word := range c.fill(k, batch, c.partition[:len(own)]) {
			own[i] = table.number(word)
		}
	})
	if err != nil || table.full.Load() {
		w.shrink(4 * w.rows())
		return k, err
	}
	return code{w.ranked(numbers, table.count)}, nil
}

// numberTable is a hash table with linear probing that workers share. Only a new word takes a lock.
type numberTable struct {
	slots [4 * fewPartitions]struct {
		word   uint64
		number atomic.Uint32 // 0 while the slot is free
	}
	full  atomic.Bool
	mu    sync.Mutex
	count uint32
}

// number returns the number of a word, from 1. It may return 0 once t is full.
func (t *numberTable) number(word uint64) uint32 {
	for at := key.Mix(word); ; at++ {
		slot := &t.slots[at%uint64(len(t.slots))]
		if slot.number.Load() == 0 {
			t.mu.Lock()
			if t.count == fewPartitions {
				t.full.Store(true)
			} else if slot.number.Load() == 0 {
				t.count++
				slot.word = word
				slot.number.Store(t.count)
			}
			t.mu.Unlock()
		}
		if number := slot.number.Load(); number == 0 || slot.word == word {
			return number
		}
	}
}
