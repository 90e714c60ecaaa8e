package lakehouse

import (
	"bytes"
	"context"
	"io"
	"sync"

	"github.com/eau2db/eau2/internal/files/objstore"
	"github.com/eau2db/eau2/sor"
)

// The limits of a LogCache in bytes, and what an entry takes besides its content.
const maxCachedLogs, maxCachedLogFile, logEntryBytes = 32 << 20, 16 << 20, 256

// LogCache keeps the commits and checkpoints of Delta tables in buckets for later statements, which
// then only list the log. The zero value is empty. Any number of goroutines may use it.
type LogCache struct {
	mu    sync.Mutex
	files map[logFile][]byte
	bytes int
}

// logFile is a version of a file. A table that is made anew has other versions at the same paths.
type logFile struct {
	path, version string
	size          int64
}

type logCacheKey struct{}

// Context returns a context in which Find uses c.
func (c *LogCache) Context(ctx context.Context) context.Context {
	return context.WithValue(ctx, logCacheKey{}, c)
}

// cacheFor returns the cache for a file that was listed, or nil if it is not worth caching.
func cacheFor(ctx context.Context, o objstore.Object) *LogCache {
	if o.Size > maxCachedLogFile || !objstore.Is(objstore.Name(o.Address)) {
		return nil
	}
	c, _ := ctx.Value(logCacheKey{}).(*LogCache)
	return c
}

// isCached reports whether withLogFile needs no request for a file.
func isCached(ctx context.Context, file string) bool {
	found := objstore.Found(file)
	return found != nil && cacheFor(ctx, found[0]).get(found[0]) != nil
}

// withLogFile is WithFile for a file of a log that the statement has listed.
func withLogFile(ctx context.Context, file string, read func(sor.Source) error) error {
	found := objstore.Found(file)
	if found == nil {
		return WithFile(ctx, file, read)
	}
	o := found[0]
	c := cacheFor(ctx, o)
	if c == nil {
		return InFile(file, read(o.Open()))
	}
	content := c.get(o)
	if content == nil {
		content = make([]byte, o.Size)
		if _, err := io.ReadFull(o.Open(), content); err != nil {
			return InFile(file, err)
		}
		c.put(o, content)
	}
	return InFile(file, read(bytes.NewReader(content)))
}

// get returns the content of a file, or nil. c may be nil.
func (c *LogCache) get(o objstore.Object) []byte {
	if c == nil {
		return nil
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.files[logFile{o.Address, o.Version, o.Size}]
}

// put evicts at random: a log is read in order, so the least recently used file is needed next.
func (c *LogCache) put(o objstore.Object, content []byte) {
	c.mu.Lock()
	defer c.mu.Unlock()
	key := logFile{o.Address, o.Version, o.Size}
	if c.files[key] != nil {
		return
	}
	c.bytes += len(content) + logEntryBytes
	for other, evicted := range c.files {
		if c.bytes <= maxCachedLogs {
			break
		}
		c.bytes -= len(evicted) + logEntryBytes
		delete(c.files, other)
	}
	if c.files == nil {
		c.files = map[logFile][]byte{}
	}
	c.files[key] = content
}
