package storage

// Unpacking an array into new memory costs several times as much as scanning it packed. So the
// cache takes only arrays that are read again, and for which it has room.

const (
	// A scan of an array counts as smallReads reads of one row. So does a read of more than fewRows,
	// or of several rows if the array and its dictionary are not large.
	smallReads, fewRows, largeArray = 32, 16, 2 << 20

	// A column is cached from its second scan on. So that no query is much slower for it, each scan
	// caches only a step of it: 1/stepShare of the cache, within these bounds.
	stepShare, minStep, maxStep = 64, 32 << 20, 128 << 20

	// Many numbers are unpacked nearly as fast as they are read from memory. So a column of several
	// steps of them waits for numberScans scans, and takes as many for each step.
	numberScans = 16

	// A column of up to 1/smallShare of the cache evicts little.
	smallShare = 8
)

// admits counts a read of some rows of an array, and reports whether it should be cached now.
// dictSize is that of its dictionary, if that must be unpacked for it. copied is as in a
// ColumnReader.
func (v *DirectoryValues) admits(i, col, rows int, dictSize int64, copied bool) bool {
	l, n, limit := v.array(i, col), v.manifest.Rows[i], v.unpacked.limit
	size, cost, scans := l.unpackedSize(), int64(smallReads), int64(2)
	all, isText := size*int64(len(v.manifest.Chunks)), size > 10*int64(n) || l.nested.Load()
	copiesText := copied && isText && rows == n
	isFew := rows == 1 || rows <= fewRows && size+dictSize > largeArray
	steps := 1 + all/min(max(limit/stepShare, minStep), maxStep)
	switch {
	case copiesText && all <= limit && v.unpacked.hasRoom(size, 0):
		return true // see cache_frames.go
	case isFew && rows < n:
		cost = 1
	case steps > 1 && !isText:
		scans = numberScans + int64(i)%(steps*numberScans)
	default:
		scans += int64(i) % steps
	}
	reads := l.reads.Add(cost)
	if reads == cost {
		l.firstRead.Store(uptime())
	}
	if reads < scans*smallReads {
		return false
	}
	l.reads.Store(0) // if it is refused or evicted, it must earn its place again
	return all <= limit && v.unpacked.hasRoom(size, l.firstRead.Load())
}

// Takes reports whether one of the arrays of a column fits in the free room, or whether all of them
// together would evict little.
func (c *Cache) Takes(size int64, arrays int) bool {
	return size*int64(arrays) <= c.limit/smallShare || c.hasRoom(size, 0)
}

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
