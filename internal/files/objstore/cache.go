package objstore

import (
	"bytes"
	"context"
	"io"
	"runtime"
	"slices"
	"sync"

	"github.com/eau2db/eau2/internal/system/tempfile"
)

const (
	extentMemory = 8 << 20 // bytes of extents in memory; further ones go to a temporary file
	blockBytes   = 1 << 20
	aheadMemory  = 32 << 20 // bytes that all readers have fetched ahead
)

// maxBlocks lets each worker cache the block that it reads.
var maxBlocks = min(2*runtime.GOMAXPROCS(0), 32)

// cache has bytes that a statement has fetched and will read again, by the key of their Object.
// Any number of goroutines may use it.
type cache struct {
	space *tempfile.Space

	mu      sync.Mutex
	extents map[string][]extent // small files whole, and the ends of large ones; nil if closed
	memory  int64               // bytes of them
	file    *tempfile.File      // holds the extents that are not in memory; may be nil
	noDisk  bool                // the file cannot be written
	blocks  []*block            // the last is the one used last
	ahead   []*reader           // those that have fetched far ahead; likewise
	failed  map[string]error    // each file's error, so that a request's retries are not repeated
}

// extent is a part of a file that begins at an offset.
type extent struct {
	at int64
	*io.SectionReader
}

// block is blockBytes of a file, from a multiple of that.
type block struct {
	file  string
	at    int64
	bytes func() ([]byte, error) // fetches them once
}

// caches has the cache of each running statement, by the Done channel of its context.
var caches sync.Map

// cacheOf returns the cache that is closed when ctx ends.
func cacheOf(ctx context.Context) *cache {
	c := &cache{space: tempfile.SpaceOf(ctx, ""), extents: map[string][]extent{}, failed: map[string]error{}}
	if old, ok := caches.LoadOrStore(ctx.Done(), c); ok {
		return old.(*cache)
	}
	context.AfterFunc(ctx, func() {
		caches.Delete(ctx.Done())
		c.mu.Lock()
		defer c.mu.Unlock()
		c.extents, c.blocks, c.failed = nil, nil, nil
		c.limitAhead(0)
		if c.file != nil {
			_ = c.file.Close() // nothing in it is needed any more
		}
	})
	return c
}

func (c *cache) isClosed() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.extents == nil
}

// hasRoom reports whether an extent of n bytes is worth fetching. Half of the disk is left to
// operators that spill.
func (c *cache) hasRoom(n int64) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.extents != nil && (c.memory+n <= extentMemory || !c.noDisk && c.space.Used()+n <= c.space.Limit/2)
}

// put adds an extent if it can, and takes ownership of b.
func (c *cache) put(file string, at int64, b []byte) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.extents == nil || len(b) == 0 {
		return
	}
	n := int64(len(b))
	content := io.NewSectionReader(bytes.NewReader(b), 0, n)
	if c.memory+n <= extentMemory {
		c.memory += n
	} else if content = c.spill(b); content == nil {
		c.noDisk = true
		return
	}
	c.extents[file] = append(c.extents[file], extent{at, content})
}

// evict drops the extents of a file. Those in the temporary file keep their space.
func (c *cache) evict(file string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, e := range c.extents[file] {
		content, _, n := e.Outer()
		if _, isInMemory := content.(*bytes.Reader); isInMemory {
			c.memory -= n
		}
	}
	delete(c.extents, file)
}

// spill writes b to the temporary file, or returns nil. c.mu must be held.
func (c *cache) spill(b []byte) *io.SectionReader {
	if c.file == nil {
		if c.file, _ = c.space.CreateTemp(); c.file == nil { // the server still has the bytes
			return nil
		}
	}
	at, err := c.file.Append(b)
	if err != nil {
		return nil
	}
	return io.NewSectionReader(c.file, at, int64(len(b)))
}

// get fills p from an extent, or returns false.
func (c *cache) get(file string, p []byte, at int64) bool {
	c.mu.Lock()
	extents := c.extents[file]
	c.mu.Unlock()
	return slices.ContainsFunc(extents, func(e extent) bool {
		if at < e.at || at+int64(len(p)) > e.at+e.Size() {
			return false
		}
		n, _ := e.ReadAt(p, at-e.at)
		return n == len(p)
	})
}

// block returns the block of a file at an offset. If there is none, it adds one that calls fetch,
// or returns nil if fetch is nil.
func (c *cache) block(file string, at int64, fetch func() ([]byte, error)) *block {
	c.mu.Lock()
	defer c.mu.Unlock()
	var b *block
	switch i := slices.IndexFunc(c.blocks, func(b *block) bool { return b.at == at && b.file == file }); {
	case i >= 0:
		b = c.blocks[i]
		c.blocks = slices.Delete(c.blocks, i, i+1)
	case fetch == nil || c.extents == nil:
		return nil
	default:
		b = &block{file, at, sync.OnceValues(fetch)}
		c.blocks = slices.Delete(c.blocks, 0, max(len(c.blocks)+1-maxBlocks, 0))
	}
	c.blocks = append(c.blocks, b)
	return b
}

// noteAhead notes that r keeps bytes for its next read. A scan of many files would otherwise keep
// them for each.
func (c *cache) noteAhead(r *reader) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.ahead = append(slices.DeleteFunc(c.ahead, func(other *reader) bool { return other == r }), r)
	c.limitAhead(aheadMemory)
}

// limitAhead lets only the latest readers keep their bytes. c.mu must be held.
func (c *cache) limitAhead(room int) {
	first := len(c.ahead)
	for ; first > 0 && room > 0; first-- {
		room -= len(c.ahead[first-1].last.Load().bytes)
	}
	for _, r := range c.ahead[:first] {
		r.last.Store(&fetched{})
	}
	c.ahead = slices.Delete(c.ahead, 0, first)
}

// fetch reads from the server, unless that has failed before.
func (c *cache) fetch(ctx context.Context, o *Object, p []byte, at int64) error {
	c.mu.Lock()
	err := c.failed[o.key]
	c.mu.Unlock()
	if err != nil {
		return err
	}
	if err = o.Read(ctx, p, at); err != nil {
		c.mu.Lock()
		defer c.mu.Unlock()
		if c.failed != nil {
			c.failed[o.key] = err
		}
	}
	return err
}
