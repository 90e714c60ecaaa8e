package columnfile

import (
	"time"

	"github.com/eau2db/eau2/column"
)

// A small file is cached as it is read. Of a large one the cache takes only the chunks that a later
// query reads again, or that an idle engine has time for, and evicts nothing in use for them.

const (
	largeFile = 8 * column.ChunkRows
	// A column that would take more than 1/wideShare of the cache must first have taken rentPerByte
	// to decode. So the room goes to those that are slow, such as the ones that are compressed.
	wideShare, rentPerByte = 8, 4 * time.Nanosecond
	// evictingReads is the number of reads of a chunk after which it evicts the files that were not
	// used meanwhile.
	evictingReads = 4
)

// chunkReads counts the queries that read a column in a chunk that is not cached.
type chunkReads struct {
	count int
	query uint64        // the number of the query that made the last
	since time.Time     // the time of the first read, or of the last attempt to evict
	spent time.Duration // the time spent decoding
	size  int64         // the bytes of all rows, as estimated by the last read
}

// admits counts a read of a chunk, and reports whether the cache should take it now.
func (r *fileCursor) admits(c *fileColumn, chunk int) bool {
	f, p := r.file, r.policy
	if !p.KeepColumns {
		return false
	}
	reads := c.countRead(chunk, r.query)
	switch {
	case reads.count == 1 && p.Copying, !f.isWorthCaching(reads):
		return false
	case f.hasRoom(reads):
		return true
	}
	return reads.count%evictingReads == 0 && f.EvictUnused != nil && f.EvictUnused(reads.since)
}

// mayAdmit reports whether admits could be true for the next read. It counts nothing.
func (r *fileCursor) mayAdmit(c *fileColumn, chunk int) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	reads := c.reads[chunk]
	if r.query == 0 || r.query != reads.query {
		reads.count++
	}
	isFirstCopy := reads.count == 1 && r.policy.Copying
	return r.policy.KeepColumns && !isFirstCopy && r.file.isWorthCaching(reads)
}

// wouldAdmit is admits for an idle engine. It counts and evicts nothing.
func (f *File) wouldAdmit(c *fileColumn, chunk int) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	reads := c.reads[chunk]
	reads.count++
	return f.isWorthCaching(reads) && f.hasRoom(reads)
}

func (f *File) isWorthCaching(reads chunkReads) bool {
	if f.rows <= largeFile || f.Incomplete == nil { // a remote file costs too much to read again
		return true
	}
	isWide := reads.size*int64(f.Chunks()) > f.memory.Limit()/wideShare
	return reads.count > 1 && (!isWide || reads.spent >= time.Duration(reads.size)*rentPerByte)
}

// hasRoom leaves a sixteenth of the cache to dictionaries and small files, which may evict others.
func (f *File) hasRoom(reads chunkReads) bool {
	return f.rows <= largeFile || f.memory.Used()+reads.size <= f.memory.Limit()/16*15
}

// countRead returns the reads of a chunk, with one more unless the same query has made the last.
func (c *fileColumn) countRead(chunk int, query uint64) chunkReads {
	c.mu.Lock()
	defer c.mu.Unlock()
	reads := c.reads[chunk]
	if query != 0 && query == reads.query {
		return reads
	}
	reads.query = query
	if reads.count%evictingReads == 0 {
		reads.since = time.Now()
	}
	reads.count++
	c.reads[chunk] = reads
	return reads
}

// decoded notes the time that it took to decode a, which has some of the rows of a chunk.
func (c *fileColumn) decoded(chunk, rows int, a *column.Array, took time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	reads := c.reads[chunk]
	reads.spent += took
	reads.size = a.Size() * int64(rows) / int64(max(a.N, 1))
	c.reads[chunk] = reads
}
