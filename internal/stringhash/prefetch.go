package stringhash

import "unsafe"

// Prefetch begins to bring the bytes at two offsets from base into the cache. They need not exist.
// Unlike a load, it holds up no later instruction, so about twice as many cache misses overlap.
func Prefetch(base unsafe.Pointer, first, second int) { prefetch(base, first, second) }

// PrefetchString prefetches both ends of s.
func PrefetchString(s string) {
	if s != "" { // an address without a page is slow, and is never cached
		prefetch(unsafe.Pointer(unsafe.StringData(s)), 0, len(s)-1)
	}
}
