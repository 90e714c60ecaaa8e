package storage

import (
	"container/list"
	"context"
	"errors"
	"sync"
	"sync/atomic"

	"github.com/eau2db/eau2/column"
)

// Cache is an LRU cache of arrays. It holds them up to a number of bytes, and as long as nobody
// else needs their memory. If several goroutines need the same array, one of them fetches it.
type Cache struct {
	limit  int64
	budget column.Budget
	dicts  atomic.Int64 // bytes of unpacked dictionaries that still exist, here or in queries

	mu   sync.Mutex
	used int64
	all  map[CacheKey]*cacheEntry
	lru  list.List // *cached that are complete, the last used first

	texts  map[fingerprint]*cacheEntry // complete ones with a frame
	frames sync.RWMutex                // is held for reading while such a frame is read
}

// CacheKey names an array. Owner is from NewCacheOwner, and stands for the dictionary that the
// array refers to.
type CacheKey struct {
	Owner uint64
	Value ValueID
}

var cacheOwners atomic.Uint64

// NewCacheOwner returns a number for a CacheKey that no other call returns. It is never 0.
func NewCacheOwner() uint64 { return cacheOwners.Add(1) }

type cacheEntry struct {
	key     CacheKey
	version any           // see GetVersion
	ready   chan struct{} // closed when the array is there, or fetching has failed
	array   *column.Array
	size    int64
	err     error
	at      *list.Element
	used    int64 // the uptime when it was last asked for

	fingerprint fingerprint // zero unless the array has many strings, and was unpacked from frame
	frame       Location
}

func NewCache(limit int64, b column.Budget) *Cache {
	return &Cache{limit: limit, budget: b, all: map[CacheKey]*cacheEntry{}, texts: map[fingerprint]*cacheEntry{}}
}

var errFetch = errors.New("the array was not fetched")

type bypassCacheKey struct{}

// BypassCache returns a context with which a Cache neither finds nor keeps anything. task.Once is
// weaker: it still uses what is cached, and caches dictionaries and the arrays of other nodes.
func BypassCache(ctx context.Context) context.Context {
	return context.WithValue(ctx, bypassCacheKey{}, true)
}

// Get returns an array from the cache. If it is not there, Get calls fetch, which returns the array
// and its size.
func (c *Cache) Get(ctx context.Context, key CacheKey, fetch func() (*column.Array, int64, error)) (*column.Array, error) {
	return c.GetVersion(ctx, key, nil, fetch)
}

// GetVersion is Get for an array that has several versions, which must be comparable. The cache has
// only the last one that was asked for.
func (c *Cache) GetVersion(ctx context.Context, key CacheKey, version any, fetch func() (*column.Array, int64, error)) (*column.Array, error) {
	if ctx.Value(bypassCacheKey{}) != nil {
		a, _, err := fetch()
		return a, err
	}
	for {
		c.mu.Lock()
		e, known := c.all[key]
		if known && e.version != version && e.at != nil {
			c.remove(e)
			known = false
		}
		if !known {
			e = &cacheEntry{key: key, version: version, ready: make(chan struct{})}
			c.all[key] = e
		} else if e.at != nil {
			c.lru.MoveToFront(e.at)
		}
		e.used = uptime()
		c.mu.Unlock()
		if !known {
			defer c.fetched(e)
			e.err = errFetch // the error stays if fetch panics
			e.array, e.size, e.err = fetch()
			return e.array, e.err
		}
		select {
		case <-e.ready:
		case <-ctx.Done():
			return nil, ctx.Err()
		}
		if e.err == nil && e.version == version {
			return e.array, nil
		}
		// The other goroutine wanted another version, or its context may have ended: try again.
	}
}

// Has reports whether an array is in the cache, or is being fetched.
func (c *Cache) Has(key CacheKey) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.all[key] != nil
}

// Version returns that of an array in the cache, or nil.
func (c *Cache) Version(key CacheKey) any {
	c.mu.Lock()
	defer c.mu.Unlock()
	if e := c.all[key]; e != nil {
		return e.version
	}
	return nil
}

// Use is Version, and counts as a use of the entry.
func (c *Cache) Use(key CacheKey) any {
	c.mu.Lock()
	defer c.mu.Unlock()
	e := c.all[key]
	if e == nil || e.at == nil {
		return nil
	}
	c.lru.MoveToFront(e.at)
	e.used = uptime()
	return e.version
}

// fetched stores the result of fetch if there is room, and evicts the least recently used arrays.
func (c *Cache) fetched(e *cacheEntry) {
	// The budget may call Evict.
	keep := e.err == nil && e.size <= c.limit && c.budget.Grow(e.size, "recently used parts of tables") == nil
	c.mu.Lock()
	defer c.mu.Unlock()
	close(e.ready)
	if !keep {
		delete(c.all, e.key)
		return
	}
	e.at = c.lru.PushFront(e)
	if e.fingerprint != (fingerprint{}) {
		c.texts[e.fingerprint] = e
	}
	c.used += e.size
	for c.used > c.limit {
		c.remove(c.lru.Back().Value.(*cacheEntry))
	}
}

// remove removes an array that is complete. c.mu must be held.
func (c *Cache) remove(e *cacheEntry) {
	if c.texts[e.fingerprint] == e {
		delete(c.texts, e.fingerprint)
	}
	c.lru.Remove(e.at)
	delete(c.all, e.key)
	c.used -= e.size
	c.budget.Shrink(e.size)
}

// Evict removes the least recently used arrays, about an eighth of all bytes. It returns
// false if there are none.
func (c *Cache) Evict() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.lru.Len() == 0 {
		return false
	}
	for enough := c.used - c.used/8; c.lru.Len() > 0 && c.used >= enough; {
		c.remove(c.lru.Back().Value.(*cacheEntry))
	}
	return true
}

// Invalidate removes the arrays whose keys have one of these owners.
func (c *Cache) Invalidate(owners map[uint64]bool) {
	if len(owners) == 0 {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	for key, e := range c.all {
		if owners[key.Owner] && e.at != nil {
			c.remove(e)
		}
	}
}

// Usage returns the number of arrays in the cache, and their bytes.
func (c *Cache) Usage() (arrays int, bytes int64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	return len(c.all), c.used
}
