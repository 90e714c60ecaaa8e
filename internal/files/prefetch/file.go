package prefetch

import (
	"context"
	"errors"
	"io"
	"slices"
	"sort"
	"sync"
	"sync/atomic"

	"github.com/eau2db/eau2/internal/system/uninit"
)

// Source has the bytes of a remote file. Any number of goroutines may use it.
type Source interface {
	// Context returns one that ends when no running statement needs the file.
	Context() context.Context
	// Fetch fills p from an offset, with a request.
	Fetch(ctx context.Context, p []byte, at int64) error
	// Cached returns the parts that need no request. The caller must not change the slice.
	Cached() []Extent
}

// Extent is a part of a file that begins at an offset.
type Extent struct {
	At int64
	*io.SectionReader
}

func (e Extent) span() span { return span{e.At, e.At + e.Size()} }

// File is a remote file. Any number of goroutines and plans may use it.
type File struct {
	source Source
	size   int64

	mu     sync.Mutex // guards blocks, and their users
	blocks []*block   // they ascend, and do not overlap
}

// NewFile returns the File of a source with size bytes.
func NewFile(s Source, size int64) *File { return &File{source: s, size: size} }

// block is the bytes of one request. It exists while it has users: plans, readers, and the cache.
type block struct {
	span
	file  *File
	users int
	plan  *Plan // the one that has made it, or nil

	claimed atomic.Bool   // somebody fetches it
	done    chan struct{} // closed when the fields below are set
	bytes   []byte
	free    func() // frees bytes; may be nil
	err     error
}

// errGivenUp is the error of a block whose bytes another request may still get.
var errGivenUp = errors.New("the request was given up")

// ReadAt implements io.ReaderAt.
func (f *File) ReadAt(p []byte, at int64) (n int, err error) {
	ctx, wanted := f.source.Context(), int(min(int64(len(p)), max(f.size-at, 0)))
	for n < wanted && err == nil {
		if ctx.Err() != nil {
			return n, context.Cause(ctx)
		}
		var k int
		k, err = f.readSome(ctx, p[n:wanted], at+int64(n))
		n += k
	}
	if err == nil && n < len(p) {
		err = io.EOF
	}
	return n, err
}

// readSome fills the beginning of p. It may return 0 without an error, if it should be tried again.
func (f *File) readSome(ctx context.Context, p []byte, at int64) (int, error) {
	for _, e := range f.source.Cached() {
		if n, _ := e.ReadAt(p, at-e.At); n > 0 { // the server still has what a disk has lost
			return n, nil
		}
	}
	b, missing := f.find(at)
	if b == nil {
		return f.readUnplanned(ctx, p[:min(int64(len(p)), missing.size())], missing)
	}
	defer b.release()
	return b.read(ctx, p, at)
}

// find returns the block with the byte at an offset, which the caller must release. If there is
// none, it returns the bytes up to the next one.
func (f *File) find(at int64) (_ *block, missing span) {
	f.mu.Lock()
	defer f.mu.Unlock()
	switch i := f.firstAfter(at); {
	case i == len(f.blocks):
		return nil, span{at, f.size}
	case f.blocks[i].lo > at:
		return nil, span{at, f.blocks[i].lo}
	default:
		f.blocks[i].users++
		return f.blocks[i], span{}
	}
}

// firstAfter returns the index of the first block that ends after an offset. f.mu must be held.
func (f *File) firstAfter(at int64) int {
	return sort.Search(len(f.blocks), func(i int) bool { return f.blocks[i].hi > at })
}

// uncached returns s without the cached bytes at its ends.
func (f *File) uncached(s span) span {
	s.hi = min(s.hi, f.size)
	for _, e := range f.source.Cached() {
		if cached := e.span(); cached.lo <= s.lo {
			s.lo = max(s.lo, cached.hi)
		} else if cached.hi >= s.hi {
			s.hi = min(s.hi, cached.lo)
		}
	}
	if s.lo >= s.hi {
		return span{}
	}
	return s
}

// within returns the blocks that overlap s, which the caller must release, and the parts of s that
// none of them has.
func (f *File) within(s span) (blocks []*block, missing []span) {
	f.mu.Lock()
	defer f.mu.Unlock()
	blocks, missing = f.divide(s)
	for _, b := range blocks {
		b.users++
	}
	return blocks, missing
}

// divide is within for a caller that holds f.mu. It adds no users.
func (f *File) divide(s span) (blocks []*block, missing []span) {
	for _, b := range f.blocks[f.firstAfter(s.lo):] {
		if b.lo >= s.hi {
			break
		}
		if s.lo < b.lo {
			missing = append(missing, span{s.lo, b.lo})
		}
		blocks, s.lo = append(blocks, b), b.hi
	}
	if s.lo < s.hi {
		missing = append(missing, s)
	}
	return blocks, missing
}

// create adds blocks for the bytes of s that have none. The caller must release them. p may be nil.
func (f *File) create(s span, p *Plan) (created []*block) {
	f.mu.Lock()
	defer f.mu.Unlock()
	_, missing := f.divide(s)
	for _, part := range missing {
		b := &block{span: part, file: f, users: 1, plan: p, done: make(chan struct{})}
		f.blocks, created = slices.Insert(f.blocks, f.firstAfter(part.lo), b), append(created, b)
	}
	return created
}

// remove takes b out of the file, if it is there. f.mu must be held.
func (f *File) remove(b *block) {
	if i := f.firstAfter(b.lo); i < len(f.blocks) && f.blocks[i] == b {
		f.blocks = slices.Delete(f.blocks, i, i+1)
	}
}

// retain adds a user to a block that has one.
func (b *block) retain() {
	b.file.mu.Lock()
	defer b.file.mu.Unlock()
	b.users++
}

// release ends a use of b.
func (b *block) release() {
	b.file.mu.Lock()
	b.users--
	isLast := b.users == 0
	if isLast {
		b.file.remove(b)
	}
	b.file.mu.Unlock()
	if isLast && b.free != nil {
		b.free()
	}
}

// read copies bytes of b to p, as readSome does. It sends the request itself if that is still queued.
func (b *block) read(ctx context.Context, p []byte, at int64) (int, error) {
	b.fetch(ctx)
	select {
	case <-b.done:
	case <-ctx.Done():
		return 0, context.Cause(ctx)
	}
	switch {
	case b.err == nil:
		return copy(p, b.bytes[at-b.lo:]), nil
	case errors.Is(b.err, errGivenUp):
		return 0, nil
	}
	return 0, b.err
}

// fetch gets the bytes of b, unless somebody else does. The caller must be a user.
func (b *block) fetch(ctx context.Context) {
	if !b.claimed.CompareAndSwap(false, true) {
		return
	}
	b.err = errGivenUp // stays if the source panics
	defer func() {
		if b.err != nil {
			b.file.mu.Lock()
			b.file.remove(b)
			b.file.mu.Unlock()
		}
		close(b.done)
	}()
	if b.plan == nil {
		b.bytes = allocate(b.size())
	} else if b.bytes, b.free = b.plan.allocate(ctx, b); b.bytes == nil {
		return
	}
	if err := b.file.source.Fetch(ctx, b.bytes, b.lo); err == nil || ctx.Err() == nil {
		b.err = err
	}
}

// allocate returns memory that a request will overwrite.
func allocate(size int64) []byte { return uninit.Buffer(int(size))[:size] }
