package parquet

import (
	"context"
	"sync"

	"github.com/eau2db/eau2/engine/internal/files/buffers"
)

// sharedPage is a page with rows of several chunks, which may be all of a large row group. It is
// decompressed once for the Decoders that read it at the same time.
type sharedPage struct {
	at    int64 // the offset in the file
	users int   // guarded by the mu of the File

	mu    sync.Mutex // guards the fields below
	ready bool
	data  []byte
}

var sharedPages = sync.Pool{New: func() any { return new(sharedPage) }}

// hold returns the data of a page, which must not be changed. It is valid until the next call of
// hold or drop.
func (r *reader) hold(ctx context.Context, h pageHeader) (data []byte, err error) {
	if r.isLarge(h) {
		return r.holdMapped(ctx, h)
	}
	f := r.file
	if r.held == nil || r.held.at != h.at {
		r.drop()
		f.mu.Lock()
		if r.held = f.shared[h.at]; r.held == nil {
			r.held = sharedPages.Get().(*sharedPage)
			r.held.at, r.held.ready, f.shared[h.at] = h.at, false, r.held
		}
		r.held.users++
		r.heldBytes = h.size
		f.mu.Unlock()
	}
	p := r.held
	p.mu.Lock()
	defer p.mu.Unlock()
	if !p.ready {
		p.data, err = r.data(h, p.data[:0], h.size)
		p.ready = err == nil
	}
	return p.data, err
}

// isLarge reports whether a page must not be on the heap.
func (r *reader) isLarge(h pageHeader) bool {
	if r.limited != nil {
		return h.size > r.limited.large && h.size <= maxPage
	}
	return int64(h.size) > r.file.limits.Large() && h.size <= maxPage
}

// holdMapped is hold for a large page.
func (r *reader) holdMapped(ctx context.Context, h pageHeader) (_ []byte, err error) {
	if r.mapped == nil || r.mappedAt != h.at {
		r.drop()
		if r.mapped, err = r.mapPage(ctx, h); err != nil {
			return nil, err
		}
		r.mappedAt = h.at
	}
	return r.mapped.Value.([]byte), nil
}

// mapPage returns a large page, whose Value is its data. Its compressed form is read behind that.
func (r *reader) mapPage(ctx context.Context, h pageHeader) (*buffers.Mapped, error) {
	room, key := max(h.size, h.packed)+2*padding, buffers.Key{File: r.file, Column: r.node.leaf, Offset: h.at}
	return r.file.limits.Map(ctx, key, int64(room+h.packed+shortHeader+padding), func(memory []byte) (any, error) {
		own := r.window[:0]
		defer func() { r.window = own }()
		r.window = memory[room:room]
		return r.data(h, memory[:0:room], h.size)
	})
}

// drop ends the use of the page that r holds, if there is one.
func (r *reader) drop() {
	p := r.held
	r.mapped.Release()
	r.held, r.mapped = nil, nil
	if p == nil {
		return
	}
	r.file.mu.Lock()
	defer r.file.mu.Unlock()
	if p.users--; p.users == 0 {
		delete(r.file.shared, p.at)
		sharedPages.Put(p)
	}
}
