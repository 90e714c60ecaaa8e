package prefetch

import (
	"context"
	"slices"
	"sync"

	"github.com/eau2db/eau2/internal/system/task"
)

const (
	cacheBytes, cacheBlocks = 32 << 20, 1 << 10 // the limits of the cache
	minRead                 = 16 << 10          // the bytes that a short read fetches
)

// cache has the latest blocks that no plan has asked for. It is a user of each, until the statements
// that need its file have ended. No budget counts it.
var cache struct {
	mu      sync.Mutex
	entries []cacheEntry // oldest first
	bytes   int64
}

type cacheEntry struct {
	*block
	stop func() bool // cancels its removal at the end of the statements
}

// keep adds b to the cache, until ctx ends at the latest.
func keep(ctx context.Context, b *block) {
	b.retain()
	cache.mu.Lock()
	defer cache.mu.Unlock()
	cache.bytes += b.size()
	cache.entries = append(cache.entries, cacheEntry{b, context.AfterFunc(ctx, func() {
		cache.mu.Lock()
		defer cache.mu.Unlock()
		if i := slices.IndexFunc(cache.entries, func(e cacheEntry) bool { return e.block == b }); i >= 0 {
			evict(i)
		}
	})})
	for cache.bytes > cacheBytes || len(cache.entries) > cacheBlocks {
		evict(0)
	}
}

// evict removes an entry. cache.mu must be held.
func evict(i int) {
	e := cache.entries[i]
	cache.entries, cache.bytes = slices.Delete(cache.entries, i, i+1), cache.bytes-e.size()
	e.stop()
	e.release()
}

// readUnplanned is readSome for bytes that no block has. p is the beginning of those that are missing.
func (f *File) readUnplanned(ctx context.Context, p []byte, missing span) (int, error) {
	at, size := missing.lo, int64(len(p))
	if size > maxRequest {
		parts := span{0, size}.split(requestSize(size))
		err := task.ForEach(ctx, MaxRequests, len(parts), func(ctx context.Context, _, i int) error {
			return f.source.Fetch(ctx, p[parts[i].lo:parts[i].hi], at+parts[i].lo)
		})
		if err != nil {
			return 0, err
		}
		return len(p), nil
	}
	size = max(size, minRead, min(2*f.unplannedBefore(at), maxRequest))
	n, err := 0, error(nil)
	for _, b := range f.create(span{at, min(at+size, missing.hi)}, nil) {
		if b.lo == at { // else another reader was faster
			keep(ctx, b)
			n, err = b.read(ctx, p, at)
		}
		b.release()
	}
	return n, err
}

// unplannedBefore returns the size of the block without a plan that ends at an offset, or 0. Reads
// that continue one another fetch ever more, as with a kernel's readahead.
func (f *File) unplannedBefore(at int64) int64 {
	f.mu.Lock()
	defer f.mu.Unlock()
	if i := f.firstAfter(at) - 1; i >= 0 && f.blocks[i].hi == at && f.blocks[i].plan == nil {
		return f.blocks[i].size()
	}
	return 0
}

// Fetch fetches some ranges at once, for a reader without a Plan that is about to read them. It
// leaves out those that a plan has, and those for which the cache is too small. An error recurs when
// they are read.
func Fetch(ranges []Range) {
	var w wanted
	for _, r := range resolve(nil, ranges...) {
		blocks, missing := r.lookUp()
		size := int64(0)
		for _, s := range missing {
			size += s.size()
		}
		if w.bytes+size <= cacheBytes/2 && w.ranges < cacheBlocks/2 {
			w.add(r, missing)
		}
		releaseAll(blocks)
	}
	created := w.create(nil)
	defer releaseAll(created)
	_ = task.ForEach(context.Background(), MaxRequests, len(created), func(_ context.Context, _, i int) error {
		ctx := created[i].file.source.Context()
		keep(ctx, created[i])
		created[i].fetch(ctx)
		return nil
	})
}
