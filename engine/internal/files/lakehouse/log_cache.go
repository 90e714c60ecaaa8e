package lakehouse

import (
	"bytes"
	"context"
	"sync"

	"github.com/eau2db/eau2/internal/files/objstore"
	"github.com/eau2db/eau2/internal/system/task"
	"github.com/eau2db/eau2/sor"
)

// The limit of a LogCache in bytes, and what an entry takes besides its content.
const maxCachedLogs, logEntryBytes = 32 << 20, 256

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

// cacheFor returns the cache of ctx, or nil.
func cacheFor(ctx context.Context) *LogCache {
	c, _ := ctx.Value(logCacheKey{}).(*LogCache)
	return c
}

// logReader reads files of a log that the statement has listed, in their order.
type logReader struct {
	finder *Finder
	files  []string            // those that are left
	ahead  *task.Ahead[[]byte] // their contents, or nil for large ones; is nil on a disk
}

// newLogReader begins to fetch the files that are not cached.
func newLogReader(ctx context.Context, finder *Finder, files []string) *logReader {
	r := &logReader{finder: finder, files: files}
	if finder.isLocal {
		return r
	}
	cache := cacheFor(ctx)
	listed := func(i int) (objstore.Object, error) { return finder.find(Stored{Path: files[i]}, fetchEnds) }
	size := func(i int) int64 {
		if o, _ := listed(i); o.Size <= maxWholeFile { // fetch returns the error
			return o.Size
		}
		return 0
	}
	fetch := func(_ context.Context, i int) ([]byte, error) {
		o, err := listed(i)
		if err != nil {
			return nil, err
		} else if o.Size > maxWholeFile {
			return nil, fetchEnds(o)
		}
		return cache.fetch(o)
	}
	r.ahead = task.NewAhead(ctx, finder.Limits(), len(files), size, fetch)
	return r
}

// next calls read with the content of the next file.
func (r *logReader) next(read func(sor.Source) error) error {
	file := r.files[0]
	r.files = r.files[1:]
	if r.ahead != nil {
		if content, err := r.ahead.Next(); err != nil {
			return InFile(file, err)
		} else if content != nil {
			return InFile(file, read(bytes.NewReader(content)))
		}
	}
	return r.finder.WithFile(Stored{Path: file}, read)
}

func (r *logReader) close() {
	if r.ahead != nil {
		r.ahead.Close()
	}
}

// fetch returns the content of a file, and keeps it. c may be nil.
func (c *LogCache) fetch(o objstore.Object) ([]byte, error) {
	if c == nil {
		return fetchWhole(o)
	} else if content := c.get(o); content != nil {
		return content, nil
	}
	content, err := fetchWhole(o)
	if err == nil {
		c.put(o, content)
	}
	return content, err
}

// get returns the content of a file, or nil.
func (c *LogCache) get(o objstore.Object) []byte {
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
