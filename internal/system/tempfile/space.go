package tempfile

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"sync/atomic"

	"github.com/eau2db/eau2/internal/system/machine"
	"github.com/eau2db/eau2/internal/system/osfile"
)

// Space is the disk quota for all statements of an engine. Any number of goroutines may use it.
type Space struct {
	Dir   string // "" is the system's directory for temporary files
	Limit int64  // bytes; 0 allows no file
	// Evict closes a file that is only a cache, or returns false. It may be nil.
	Evict func() bool
	// Create replaces the creation of a file in Dir, for tests with disks that fail.
	Create func() (Storage, error)

	used atomic.Int64
}

// Storage is what a File needs of the system.
type Storage interface {
	io.ReaderAt
	io.WriterAt
	io.Closer
}

// ErrFull means that the files would exceed the Limit of their Space.
var ErrFull = errors.New("the temporary files have reached their limit")

type spaceKey struct{}

// WithSpace returns a context whose temporary files are in s.
func WithSpace(ctx context.Context, s *Space) context.Context {
	return context.WithValue(ctx, spaceKey{}, s)
}

// SpaceOf returns the Space of ctx. If it has none, it returns one without a limit in dir.
func SpaceOf(ctx context.Context, dir string) *Space {
	if s, ok := ctx.Value(spaceKey{}).(*Space); ok {
		return s
	}
	return &Space{Dir: dir, Limit: math.MaxInt64}
}

// Used returns the number of bytes in open files.
func (s *Space) Used() int64 { return s.used.Load() }

// Reserve counts n more bytes, or returns ErrFull. A File does that by itself.
func (s *Space) Reserve(n int64) error {
	for {
		switch used := s.used.Load(); {
		case n <= s.Limit-used:
			if s.used.CompareAndSwap(used, used+n) {
				return nil
			}
		case s.Evict == nil || !s.Evict():
			return s.Full()
		}
	}
}

// Release releases bytes that Reserve has counted.
func (s *Space) Release(n int64) { s.used.Add(-n) }

// Full returns ErrFull with the limit in its message.
func (s *Space) Full() error { return fmt.Errorf("%w of %s", ErrFull, machine.FormatLimit(s.Limit)) }

// WriteError tells the failure of a temporary file from that of the text that is copied to it.
type WriteError struct{ Err error }

func (e *WriteError) Error() string { return e.Err.Error() }
func (e *WriteError) Unwrap() error { return e.Err }

// CreateTemp returns an empty file, which must be closed.
func (s *Space) CreateTemp() (*File, error) {
	if s.Limit == 0 {
		return nil, s.Full()
	}
	if s.Create != nil {
		storage, err := s.Create()
		if err != nil {
			return nil, err
		}
		return &File{space: s, storage: storage}, nil
	}
	storage, name, err := osfile.CreateUnnamed(s.Dir, "eau2-spool-")
	if err != nil {
		return nil, err
	}
	return &File{space: s, storage: storage, name: name}, nil
}
