package storage

import "slices"

// Unpacking an array into new memory costs several times as much as scanning it packed. So the
// cache takes only arrays that are read again, and for which it has room.

const (
	// Each read earns an array a share of fullCredit, with which it is cached.
	fullCredit = 1 << 30

	// That takes smallReads reads of at most one row in rowsPerFew, or of up to fewRows if the
	// array and its dictionary are large. All other reads count as scans.
	smallReads, rowsPerFew, fewRows, largeArray = 64, 2048, 16, 2 << 20

	// A column is cached from the second query on. So that none is much slower for it, each
	// caches only a step of it: 1/stepShare of the cache, within these bounds.
	stepShare, minStep, maxStep = 64, 32 << 20, 128 << 20

	// Many numbers are unpacked nearly as fast as they are read from memory. So a column of several
	// steps of them waits for numberScans scans, and takes as many for each step. So does text of
	// more than maxTextSteps, of which one step would speed up too little.
	numberScans, maxTextSteps = 16, 4

	// A column of up to 1/smallShare of the cache evicts little.
	smallShare = 8
)

// admits counts a read of some rows of an array, and reports whether it should be cached now.
// dictSize is that of its dictionary, if that must be unpacked for it.
func (v *DirectoryValues) admits(r *ColumnReader, p Part, dictSize int64) bool {
	l, n, limit := v.array(p.Chunk, p.Col), v.manifest.Rows[p.Chunk], v.unpacked.limit
	rows, size := p.Len()*n/max(p.N, 1), l.unpackedSize()
	local := v.localChunks()
	all, isText := size*int64(len(local)), size > 10*int64(n) || l.nested.Load()
	copiesText := r.Copied && isText && rows == n
	if copiesText && all <= limit && v.unpacked.hasRoom(size, 0) {
		return true // see cache_frames.go
	}
	if r.Query != 0 && l.lastQuery.Swap(r.Query) == r.Query {
		return false
	}
	isFew := rows <= max(1, n/rowsPerFew) || rows <= fewRows && size+dictSize > largeArray
	steps := 1 + all/min(max(limit/stepShare, minStep), maxStep)
	place, _ := slices.BinarySearch(local, p.Chunk)
	earned := creditOfRead(int64(place), steps, isFew && rows < n, isText)
	credit := l.credit.Add(earned)
	if credit == earned {
		l.firstRead.Store(uptime())
	}
	if credit < fullCredit {
		return false
	}
	l.credit.Store(0) // a refused or evicted array must earn its place again
	return all <= limit && v.unpacked.hasRoom(size, l.firstRead.Load())
}

// localChunks returns the chunks that this node stores. Only these need room in its cache, and
// only these take turns: by their numbers in the table, a whole step could fall on one node.
func (v *DirectoryValues) localChunks() []int {
	v.listing.Do(func() {
		for i := range v.manifest.Chunks {
			if v.Has(i) {
				v.local = append(v.local, i)
			}
		}
	})
	return v.local
}

// creditOfRead returns what a read of few rows, or else a scan, earns a chunk of a column.
func creditOfRead(chunk, steps int64, isFew, isText bool) int64 {
	reads := 2 + chunk%steps
	switch {
	case isFew:
		reads = smallReads + chunk%steps
	case steps > 1 && !isText, steps > maxTextSteps:
		reads = numberScans + chunk%(steps*numberScans)
	}
	return fullCredit/reads + 1
}

// Takes reports whether one of the arrays of a column fits in the free room, or whether all of them
// together would evict little.
func (c *Cache) Takes(size int64, arrays int) bool {
	return size*int64(arrays) <= c.limit/smallShare || c.hasRoom(size, 0)
}

// HasFree reports whether size more bytes would evict nothing.
func (c *Cache) HasFree(size int64) bool { return c.hasRoom(size, 0) }

// hasRoom reports whether size more bytes would evict only arrays that were not used since an
// uptime. So scans that come round in turn do not evict each other, but new ones replace old ones.
func (c *Cache) hasRoom(size, since int64) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	free := c.limit - c.used
	for e := c.lru.Back(); free < size && e != nil && e.Value.(*cacheEntry).used < since; e = e.Prev() {
		free += e.Value.(*cacheEntry).size
	}
	return free >= size
}
