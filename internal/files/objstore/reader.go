package objstore

import (
	"context"
	"io"
	"sync/atomic"

	"github.com/eau2db/eau2/internal/files/fileformat"
	"github.com/eau2db/eau2/internal/files/prefetch"
)

// smallFile is the size up to which a file is fetched with one request.
const smallFile = 256 << 10

// source is an Object as a prefetch.Source.
type source struct {
	Object
	now      func() (context.Context, *cache) // the context is nil if no statement needs the file
	released atomic.Pointer[<-chan struct{}]  // Done of the last context at whose end Release is called
}

// newReader returns the content of o. now returns the context for reading it, and its cache.
func newReader(o Object, now func() (context.Context, *cache)) *io.SectionReader {
	return io.NewSectionReader(prefetch.NewFile(&source{Object: o, now: now}, o.Size), 0, o.Size)
}

// IsColumnar reports whether the name of a file says that readers begin at its end, and need only
// some parts.
func IsColumnar(path string) bool { return fileformat.OfName(Name(path)).Is(fileformat.Columnar) }

// IsParquet reports whether the name of a file says that its reader needs nothing but its end first.
func IsParquet(path string) bool { return fileformat.OfName(Name(path)) == fileformat.Parquet }

// ParquetMagic is the end of such a file.
const ParquetMagic = "PAR1"

func (s *source) Context() context.Context {
	ctx, _ := s.now()
	if ctx == nil {
		ended, cancel := context.WithCancel(context.Background())
		cancel()
		return ended
	}
	return ctx
}

func (s *source) Cached() []prefetch.Extent {
	_, c := s.now()
	return c.get(s.key)
}

func (s *source) Fetch(ctx context.Context, p []byte, at int64) error {
	needed, c := s.now()
	if needed == nil {
		return context.Canceled
	}
	// A file that stays open outlasts the statement that has found it, and which releases it.
	done := needed.Done()
	if last := s.released.Swap(&done); s.Release != nil && (last == nil || *last != done) {
		context.AfterFunc(needed, s.Release)
	}
	if s.Size > smallFile || !c.hasRoom(s.Size) {
		return c.fetch(ctx, &s.Object, p, at)
	}
	whole, err := c.fetchExtent(ctx, &s.Object, 0, s.Size)
	if err == nil {
		copy(p, whole[at:])
	}
	return err
}
