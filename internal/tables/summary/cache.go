package summary

import (
	"slices"
	"sync"
	"sync/atomic"
)

const (
	// GroupChunks is the number of chunks in a group. The last group may have fewer.
	GroupChunks = 2048
	// MinChunks is the number of chunks below which a summary does not pay.
	MinChunks = 32
)

// Key names a summary. All summaries with one Name have the same type.
type Key struct {
	Name string
	Col  int
	View uint8 // tells apart the ways to read a column
	// Variant has all else that the summary depends on. A Cache keeps only the last variant, so
	// that queries cannot make it grow.
	Variant string
}

// Cache has the summaries of one version of a table. Any number of goroutines may use it, and none
// may change a summary. A nil Cache keeps nothing.
type Cache struct {
	chunks []int
	whole  entries
	groups []*entries
}

// entries are the summaries of a group or a table.
type entries struct {
	mu  sync.Mutex
	all map[Key]entry // the keys have no Variant
}

type entry struct {
	variant string
	value   any
}

// NewCache returns the cache for a table with a number of chunks, or nil if these are few.
func NewCache(chunks int) *Cache {
	if chunks < MinChunks {
		return nil
	}
	c := &Cache{chunks: Chunks(chunks)}
	for first := 0; first < chunks; first += GroupChunks {
		c.groups = append(c.groups, &entries{})
	}
	return c
}

// Inherit lets c, which is not in use yet, share the summaries of those groups of an earlier
// version in which no chunk has changed.
func (c *Cache) Inherit(earlier *Cache, changed func(chunk int) bool) {
	if c == nil || earlier == nil {
		return
	}
	for g := range min(len(c.groups), len(earlier.groups)) {
		if len(c.group(g)) == len(earlier.group(g)) && !slices.ContainsFunc(c.group(g), changed) {
			c.groups[g] = earlier.groups[g]
		}
	}
}

// group returns the chunks of group g.
func (c *Cache) group(g int) []int {
	return c.chunks[g*GroupChunks : min((g+1)*GroupChunks, len(c.chunks))]
}

// get returns a summary. It computes a missing one without the lock, since that may need others.
func get[T any](from *entries, key Key, compute func() T) T {
	variant := key.Variant
	key.Variant = ""
	from.mu.Lock()
	e, ok := from.all[key]
	from.mu.Unlock()
	if ok && e.variant == variant {
		return e.value.(T)
	}
	value := compute()
	from.mu.Lock()
	defer from.mu.Unlock()
	if from.all == nil {
		from.all = map[Key]entry{}
	}
	from.all[key] = entry{variant, value}
	return value
}

// Whole returns a summary of the whole table.
func Whole[T any](c *Cache, key Key, compute func() T) T {
	if c == nil {
		return compute()
	}
	return get(&c.whole, key, compute)
}

// Group returns the summary of the group that has a chunk. c must not be nil.
func Group[T any](c *Cache, key Key, chunk int, summarize func(chunks []int) T) T {
	g := chunk / GroupChunks
	return get(c.groups[g], key, func() T { return summarize(c.group(g)) })
}

// Fold returns summarize(chunks), from the summaries of the complete groups among them. merge gets
// the summaries of two consecutive parts of the list, and must change neither.
func Fold[T any](c *Cache, key Key, chunks []int, summarize func(chunks []int) T, merge func(a, b T) T) T {
	if c == nil || len(chunks) < MinChunks {
		return summarize(chunks)
	}
	byGroups := func() (all T) {
		for rest := chunks; len(rest) > 0; {
			var part T
			some := Leading(rest)
			if equal(some, c.group(some[0]/GroupChunks)) {
				part = Group(c, key, some[0], summarize)
			} else {
				part = summarize(some)
			}
			if len(rest) < len(chunks) {
				part = merge(all, part)
			}
			all, rest = part, rest[len(some):]
		}
		return all
	}
	if equal(chunks, c.chunks) {
		return Whole(c, key, byGroups)
	}
	return byGroups()
}

// Any reports whether test is true for one of some chunks.
func Any(c *Cache, key Key, chunks []int, test func(chunk int) bool) bool {
	return Fold(c, key, chunks,
		func(some []int) bool { return slices.ContainsFunc(some, test) },
		func(a, b bool) bool { return a || b })
}

// Leading returns the first chunks of a list, as far as they are in one group.
func Leading(chunks []int) []int {
	all, first := Chunks(chunks[0]+1), chunks[0]
	if &chunks[0] == &all[first] { // a part of that list has no gaps
		return chunks[:min(len(chunks), GroupChunks-first%GroupChunks)]
	}
	n := 1
	for n < len(chunks) && chunks[n]/GroupChunks == first/GroupChunks {
		n++
	}
	return chunks[:n]
}

// equal is slices.Equal for lists that are not empty, and often share their memory.
func equal(a, b []int) bool { return len(a) == len(b) && (&a[0] == &b[0] || slices.Equal(a, b)) }

// numbers has the results of Chunks.
var numbers atomic.Pointer[[]int]

// Chunks returns the numbers from 0 to n-1. All callers share them, so none may change them.
func Chunks(n int) []int {
	old := numbers.Load()
	if old != nil && len(*old) >= n {
		return (*old)[:n:n]
	}
	all := make([]int, n+n/2)
	for i := range all {
		all[i] = i
	}
	numbers.CompareAndSwap(old, &all)
	return all[:n:n]
}
