package objstore

import (
	"context"
	"io"
	"sync/atomic"

	"github.com/eau2db/eau2/internal/files/fileformat"
)

// A read of less than shortRead bytes fetches more: minFetch bytes, or twice as many as the one
// before if it continues that, up to maxFetch.
const shortRead, minFetch, maxFetch = 128 << 10, 16 << 10, 4 << 20

// smallFile is the size up to which a file is fetched with one request.
const smallFile = 256 << 10

// reader reads an Object with few requests. Any number of goroutines may use it.
type reader struct {
	Object
	columnar bool
	now      func() (context.Context, *cache) // the context is nil if no statement needs the file
	last     atomic.Pointer[fetched]
}

type fetched struct {
	at    int64
	bytes []byte
}

func newReader(o Object, now func() (context.Context, *cache)) *io.SectionReader {
	r := &reader{Object: o, columnar: IsColumnar(o.Address), now: now}
	r.last.Store(&fetched{})
	return io.NewSectionReader(r, 0, o.Size)
}

// IsColumnar reports whether the name of a file says that readers begin at its end, and need only
// some parts.
func IsColumnar(path string) bool { return fileformat.OfName(Name(path)).Is(fileformat.Columnar) }

// ReadAt is called only for bytes within the file.
func (r *reader) ReadAt(p []byte, at int64) (n int, err error) {
	ctx, c := r.now()
	switch {
	case ctx == nil:
		return 0, context.Canceled
	case c.get(r.key, p, at):
		return len(p), nil
	}
	// Workers read a text file in pieces that overlap, so they share blocks.
	scanning := !r.columnar && at > 0 && len(p) >= shortRead && len(p) < blockBytes && r.Size > smallFile
	for n < len(p) {
		from := (at + int64(n)) / blockBytes * blockBytes
		var fetch func() ([]byte, error)
		if scanning {
			fetch = func() ([]byte, error) { return r.fetch(ctx, c, from, blockBytes) }
		}
		b := c.block(r.key, from, fetch)
		if b == nil {
			if err := r.readAhead(ctx, c, p[n:], at+int64(n)); err != nil {
				return n, err
			}
			break
		}
		bytes, err := b.bytes()
		if err != nil {
			return n, err
		}
		n += copy(p[n:], bytes[at+int64(n)-from:])
	}
	return len(p), nil
}

// fetch returns n bytes from the server, or fewer at the end of the file.
func (r *reader) fetch(ctx context.Context, c *cache, at, n int64) ([]byte, error) {
	b := make([]byte, min(n, r.Size-at))
	return b, c.fetch(ctx, &r.Object, b, at)
}

// readAhead fills p, and keeps the bytes that later reads are likely to need.
func (r *reader) readAhead(ctx context.Context, c *cache, p []byte, at int64) error {
	last, start, size := r.last.Load(), at, int64(minFetch)
	if from := at - last.at; from >= 0 && from <= int64(len(last.bytes)) {
		if copy(p, last.bytes[from:]) == len(p) {
			return nil
		}
		size = max(size, min(2*int64(len(last.bytes)), maxFetch))
	}
	small := r.Size <= smallFile && c.hasRoom(r.Size)
	if small {
		start, size = 0, r.Size
	} else if len(p) >= shortRead {
		return c.fetch(ctx, &r.Object, p, at)
	}
	b, err := r.fetch(ctx, c, start, max(size, int64(len(p))))
	if err != nil {
		return err
	}
	copy(p, b[at-start:])
	if small {
		c.put(r.key, 0, b)
	} else if at+int64(len(p)) < r.Size {
		r.last.Store(&fetched{start, b})
		if len(b) > minFetch {
			c.noteAhead(r)
		}
	} else {
		r.last.Store(&fetched{}) // the file may stay open for long
	}
	return nil
}
