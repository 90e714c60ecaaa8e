package objstore

import (
	"bytes"
	"context"
	"io"
	"slices"
	"sync"

	"github.com/eau2db/eau2/internal/files/prefetch"
	"github.com/eau2db/eau2/internal/system/tempfile"
)

// extentMemory is the bytes of extents in memory. Further ones go to a temporary file.
const extentMemory = 8 << 20

// cache has bytes that a statement has fetched and will read again, by the key of their Object.
// Any number of goroutines may use it.
type cache struct {
	space *tempfile.Space

	mu      sync.Mutex
	extents map[string][]prefetch.Extent // small files whole, and the ends of large ones; nil if closed
	memory  int64                        // bytes of them
	file    *tempfile.File               // holds the extents that are not in memory; may be nil
	noDisk  bool                         // the file cannot be written
	failed  map[string]error             // each file's error, so that a request's retries are not repeated

	listings map[string]earlyListing // by the paths of their addresses
}

// caches has the cache of each running statement, by the Done channel of its context.
var caches sync.Map

// cacheOf returns the cache that is closed when ctx ends.
func cacheOf(ctx context.Context) *cache {
	c := &cache{
		space: tempfile.SpaceOf(ctx, ""), extents: map[string][]prefetch.Extent{}, failed: map[string]error{},
		listings: map[string]earlyListing{},
	}
	if old, ok := caches.LoadOrStore(ctx.Done(), c); ok {
		return old.(*cache)
	}
	context.AfterFunc(ctx, func() {
		caches.Delete(ctx.Done())
		c.mu.Lock()
		defer c.mu.Unlock()
		c.extents, c.failed, c.listings = nil, nil, nil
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
	c.extents[file] = append(c.extents[file], prefetch.Extent{At: at, SectionReader: content})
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

// get returns the extents of a file.
func (c *cache) get(file string) []prefetch.Extent {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.extents[file]
}

// has reports whether an extent has n bytes of a file.
func (c *cache) has(file string, at, n int64) bool {
	return slices.ContainsFunc(c.get(file), func(e prefetch.Extent) bool { return e.At <= at && at+n <= e.At+e.Size() })
}

// fetchExtent returns n bytes from the server, and adds them. The caller must not change them.
func (c *cache) fetchExtent(ctx context.Context, o *Object, at, n int64) ([]byte, error) {
	b := make([]byte, n)
	err := c.fetch(ctx, o, b, at)
	if err == nil {
		c.put(o.key, at, b)
	}
	return b, err
}

// fetch reads from the server, unless that has failed before.
func (c *cache) fetch(ctx context.Context, o *Object, p []byte, at int64) error {
	c.mu.Lock()
	err := c.failed[o.key]
	c.mu.Unlock()
	if err != nil {
		return err
	}
	if err = o.Read(ctx, p, at); err != nil && ctx.Err() == nil {
		c.mu.Lock()
		defer c.mu.Unlock()
		if c.failed != nil {
			c.failed[o.key] = err
		}
	}
	return err
}
