package cluster

import (
	"container/list"
	"context"
	"errors"
	"sync"
	"sync/atomic"

	"github.com/eau2db/eau2/column"
)

// cache keeps the arrays that were used last, up to a number of bytes, and as long as nobody else
// needs their memory. If several goroutines need the same array, one of them fetches it.
type cache struct {
	limit  int64
	budget column.Budget
	dicts  atomic.Int64 // bytes of unpacked dictionaries that still exist, here or in queries

	mu   sync.Mutex
	used int64
	all  map[cacheKey]*cached
	last list.List // *cached that are complete, the last used first
}

// cacheKey names an array. content stands for the dictionary that the array refers to.
type cacheKey struct {
	content uint64
	part    part
}

type cached struct {
	key   cacheKey
	ready chan struct{} // closed when the array is there, or fetching has failed
	array *column.Array
	size  int64
	err   error
	at    *list.Element
}

func newCache(limit int64, b column.Budget) *cache {
	return &cache{limit: limit, budget: b, all: map[cacheKey]*cached{}}
}

var errFetch = errors.New("the array was not fetched")

type onceKey struct{}

// Once returns a context for those who read tables from beginning to end, and only once. The node
// does not keep arrays in memory for them.
func Once(ctx context.Context) context.Context { return context.WithValue(ctx, onceKey{}, true) }

// get returns an array from the cache. If it is not there, get calls fetch, which returns the array
// and its size.
func (c *cache) get(ctx context.Context, key cacheKey, fetch func() (*column.Array, int64, error)) (*column.Array, error) {
	if ctx.Value(onceKey{}) != nil {
		a, _, err := fetch()
		return a, err
	}
	for {
		c.mu.Lock()
		e, known := c.all[key]
		if !known {
			e = &cached{key: key, ready: make(chan struct{})}
			c.all[key] = e
		} else if e.at != nil {
			c.last.MoveToFront(e.at)
		}
		c.mu.Unlock()
		if !known {
			defer c.fetched(e)
			e.err = errFetch // if fetch panics
			e.array, e.size, e.err = fetch()
			return e.array, e.err
		}
		select {
		case <-e.ready:
		case <-ctx.Done():
			return nil, ctx.Err()
		}
		if e.err == nil {
			return e.array, nil
		}
		// The other goroutine may have failed because its context ended: try again.
	}
}

// fetched stores the result of fetch if there is room, and removes the arrays that were not used
// for longest.
func (c *cache) fetched(e *cached) {
	// The budget may call evict.
	keep := e.err == nil && e.size <= c.limit && c.budget.Grow(e.size, "recently used parts of tables") == nil
	c.mu.Lock()
	defer c.mu.Unlock()
	close(e.ready)
	if !keep {
		delete(c.all, e.key)
		return
	}
	e.at = c.last.PushFront(e)
	c.used += e.size
	for c.used > c.limit {
		c.remove(c.last.Back().Value.(*cached))
	}
}

// remove removes an array that is complete. c.mu must be held.
func (c *cache) remove(e *cached) {
	c.last.Remove(e.at)
	delete(c.all, e.key)
	c.used -= e.size
	c.budget.Shrink(e.size)
}

// evict removes the arrays that were not used for longest, about an eighth of all bytes. It returns
// false if there are none.
func (c *cache) evict() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.last.Len() == 0 {
		return false
	}
	for enough := c.used - c.used/8; c.last.Len() > 0 && c.used >= enough; {
		c.remove(c.last.Back().Value.(*cached))
	}
	return true
}

// forget removes the arrays whose keys have one of these contents.
func (c *cache) forget(contents map[uint64]bool) {
	if len(contents) == 0 {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	for key, e := range c.all {
		if contents[key.content] && e.at != nil {
			c.remove(e)
		}
	}
}
