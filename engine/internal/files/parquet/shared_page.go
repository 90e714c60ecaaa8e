package parquet

import "sync"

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
func (r *reader) hold(h pageHeader) (data []byte, err error) {
	f := r.file
	if r.held == nil || r.held.at != h.at {
		r.drop()
		f.mu.Lock()
		if r.held = f.shared[h.at]; r.held == nil {
			r.held = sharedPages.Get().(*sharedPage)
			r.held.at, r.held.ready, f.shared[h.at] = h.at, false, r.held
		}
		r.held.users++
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

// drop ends the use of the page that r holds, if there is one.
func (r *reader) drop() {
	p := r.held
	if p == nil {
		return
	}
	r.held, r.passed, r.passedBytes = nil, 0, 0
	r.file.mu.Lock()
	defer r.file.mu.Unlock()
	if p.users--; p.users == 0 {
		delete(r.file.shared, p.at)
		sharedPages.Put(p)
	}
}
