package set

import (
	"context"
	"sync/atomic"

	"github.com/eau2db/eau2/internal/kernel"
	"github.com/eau2db/eau2/internal/system/task"
)

// minPart is the least count of numbers that is worth a worker. Only tests change it.
var minPart = 1 << 14

// CopyBytes is the most memory for each number that CollectAll takes while it runs.
const CopyBytes = 4

// CollectAll is Collect on several threads. If the numbers come in their order, each worker fills a
// range of the bitset. If there are many for each word, each fills a copy.
func CollectAll[T int32 | int64](ctx context.Context, threads int, c *Collector, xs []T) error {
	parts := min(threads, len(xs)/minPart)
	if parts < 2 {
		Collect(c, xs)
		return nil
	}
	part := func(i int) []T { return xs[len(xs)*i/parts : len(xs)*(i+1)/parts] }
	least, greatest := make([]T, parts), make([]T, parts)
	err := inParallel(ctx, parts, func(i int) { least[i], greatest[i] = kernel.MinMax(part(i)) })
	if err != nil {
		return err
	}
	ascend, fit := true, true
	for i := range parts {
		ascend = ascend && (i == 0 || greatest[i-1] <= least[i])
		fit = fit && c.dense.spans(int64(least[i])) && c.dense.spans(int64(greatest[i]))
	}
	if fit && ascend {
		return inParallel(ctx, parts, func(i int) { collectRange(&c.dense, part(i), least[i], greatest[i]) })
	}
	if parts = min(parts, 1+CopyBytes*len(xs)/8/max(len(c.dense.words), 1)); !fit || parts < 2 {
		Collect(c, xs)
		return nil
	}
	copies := make([][]uint64, parts)
	err = inParallel(ctx, parts, func(i int) {
		own := c
		if i > 0 {
			copies[i] = newWords(uint64(len(c.dense.words)))
			own = &Collector{dense: bitset{c.dense.base, copies[i]}}
		}
		Collect(own, part(i))
	})
	for _, words := range copies {
		for i, w := range words {
			c.dense.words[i] |= w
		}
		recycle(words)
	}
	return err
}

// spans reports whether b has a bit for x.
func (b *bitset) spans(x int64) bool { return (uint64(x)-uint64(b.base))>>6 < uint64(len(b.words)) }

// collectRange adds numbers from least to greatest. Other workers may share the words of these two.
func collectRange[T int32 | int64](b *bitset, xs []T, least, greatest T) {
	base, words := uint64(b.base), b.words
	first, last := (uint64(int64(least))-base)>>6, (uint64(int64(greatest))-base)>>6
	// A new page that is read before it is written faults twice, and interrupts the other cores.
	const pageWords = 4096 / 8
	for i := first; i < last; i += pageWords {
		atomic.OrUint64(&words[i], 0)
	}
	var firstBits, lastBits uint64
	for _, x := range xs {
		switch at := uint64(int64(x)) - base; at >> 6 {
		case first:
			firstBits |= 1 << (at & 63)
		case last:
			lastBits |= 1 << (at & 63)
		default:
			words[at>>6] |= 1 << (at & 63)
		}
	}
	atomic.OrUint64(&words[first], firstBits)
	atomic.OrUint64(&words[last], lastBits)
}

func inParallel(ctx context.Context, parts int, do func(i int)) error {
	return task.ForEach(ctx, parts, parts, func(_ context.Context, _, i int) error {
		do(i)
		return nil
	})
}
