package elsewhere

import (
	"context"
	"io"
	"sync/atomic"
)

// A read of less than shortRead bytes fetches more: leastFetch bytes, or twice as many as the one
// before if it continues that, up to mostFetch.
const shortRead, leastFetch, mostFetch = 128 << 10, 16 << 10, 4 << 20

// reader reads an Object with few requests. Any number of goroutines may use it.
type reader struct {
	Object
	ctx  func() context.Context // nil if no statement needs the file
	last atomic.Pointer[fetched]
}

type fetched struct {
	at    int64
	bytes []byte
}

func newReader(o Object, ctx func() context.Context) *io.SectionReader {
	r := &reader{Object: o, ctx: ctx}
	r.last.Store(&fetched{})
	return io.NewSectionReader(r, 0, o.Size)
}

// ReadAt is called only for bytes within the file.
func (r *reader) ReadAt(p []byte, at int64) (int, error) {
	last, size := r.last.Load(), leastFetch
	if from := at - last.at; from >= 0 && from <= int64(len(last.bytes)) {
		if copy(p, last.bytes[from:]) == len(p) {
			return len(p), nil
		}
		size = max(size, min(2*len(last.bytes), mostFetch))
	}
	ctx, next := r.ctx(), &fetched{at, p}
	if ctx == nil {
		return 0, context.Canceled
	}
	if len(p) < shortRead {
		next.bytes = make([]byte, min(int64(max(size, len(p))), r.Size-at))
	}
	if err := r.Read(ctx, next.bytes, at); err != nil {
		return 0, err
	}
	if copy(p, next.bytes); len(p) < shortRead && at+int64(len(p)) < r.Size {
		r.last.Store(next)
	} else if len(p) < shortRead {
		r.last.Store(&fetched{}) // the file may stay open for long
	}
	return len(p), nil
}
