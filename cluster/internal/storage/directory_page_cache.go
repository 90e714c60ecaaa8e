package storage

import (
	"runtime"
	"time"

	"github.com/eau2db/eau2/column"
)

// pageCache is a vfs.Mapping of which the system tells more. With any other, a scan does not read
// ahead, and verifies all that it reads.
type pageCache interface {
	Resident(off, n int64) bool
	ReadAhead(off, n int64)
	Modified() bool
}

const (
	readAheadChunks = 8
	// verifiedFor bounds how long damage goes unnoticed if the page cache has lost an array, and
	// something else than a scan has read it from the disk again.
	verifiedFor = time.Minute
	// unmodifiedFor is how long a reader relies on the answer that nobody has written to a file.
	unmodifiedFor = time.Millisecond
	// smallFrame is the size up to which a checksum costs less than asking the system.
	smallFrame = 32 << 10
)

var processStart = time.Now()

// uptime is a monotonic clock that fits in an atomic number. It is above 0.
func uptime() int64 { return max(int64(time.Since(processStart)), 1) }

// readAhead begins to read the arrays that r will probably need after that of chunk i, once its
// chunks ascend. The readers of a scan take turns, so each then asks for one array at a time.
func (v *DirectoryValues) readAhead(r *ColumnReader, i, col int) {
	step := i - r.last
	r.last = i
	if r.scanned != v || step < 0 || step > readAheadChunks+runtime.GOMAXPROCS(0) {
		r.scanned, r.ascents = v, 0
		return
	}
	if step == 0 {
		return
	}
	r.ascents++
	m := v.manifest
	ahead := int(min(r.Expected/int64(max(m.Rows[i], 1))-2, readAheadChunks))
	first := i + max(ahead, 1)
	if r.ascents == 1 {
		first = i + 1
	}
	for k := first; k <= min(i+ahead, len(m.Chunks)-1); k++ {
		if l := v.array(k, col); v.Has(k) && (r.cold || !l.wasVerified()) {
			r.fetch(l)
		}
	}
}

// wasVerified reports whether a scan has verified the value lately.
func (l *lazy[T]) wasVerified() bool {
	last := l.verified.Load()
	return last != 0 && uptime()-last < int64(verifiedFor)
}

// isResident reports whether the value is in the page cache. The system is slow to tell of pages
// that were not used yet, so a sample decides unless a checksum depends on the answer.
func (l *lazy[T]) isResident(pages pageCache) bool {
	const sample = 16 << 10
	if l.wasVerified() || l.at.size <= 2*sample {
		return pages.Resident(l.at.off, l.at.size)
	}
	return pages.Resident(l.at.off+l.at.size/2, sample)
}

// fetch begins to read an array from the disk, unless it is in the page cache.
func (r *ColumnReader) fetch(l *lazy[column.Array]) {
	if pages, ok := l.at.pack.m.(pageCache); ok && !l.isResident(pages) {
		l.verified.Store(0)
		r.cold = true
		pages.ReadAhead(l.at.off, l.at.size)
	}
}

// verify verifies the checksum of an array, unless that was done lately, and its bytes have neither
// left the page cache nor been written to since.
func (r *ColumnReader) verify(l *lazy[column.Array], frame []byte) error {
	if pages, ok := l.at.pack.m.(pageCache); ok && len(frame) > smallFrame {
		wasVerified := l.wasVerified()
		r.fetch(l)
		if wasVerified && l.wasVerified() && r.isUnmodified(l.at.pack, pages) {
			return nil
		}
	}
	if _, err := column.ReadFrame(frame, column.KindArray); err != nil {
		l.verified.Store(0)
		return err
	}
	l.verified.Store(uptime())
	return nil
}

// isUnmodified reports whether nobody has written to a pack since it was opened.
func (r *ColumnReader) isUnmodified(p *pack, pages pageCache) bool {
	if now := uptime(); r.unmodified != p || now-r.unmodifiedAt > int64(unmodifiedFor) {
		if pages.Modified() {
			return false
		}
		r.unmodified, r.unmodifiedAt = p, now
	}
	return true
}
