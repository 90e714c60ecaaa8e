package tempfile

import (
	"context"
	"errors"
	"io"
	"os"
	"sync"

	"github.com/eau2db/eau2/internal/system/osfile"
)

// File is a temporary file. Any number of goroutines may use it.
type File struct {
	space   *Space
	storage Storage
	name    string // "" if the file is already unlinked

	mu       sync.Mutex
	size     int64 // bytes charged to space
	closed   bool
	mappings int
}

// Size returns the number of bytes in the file.
func (f *File) Size() int64 {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.size
}

// ReadAt implements io.ReaderAt.
func (f *File) ReadAt(b []byte, at int64) (int, error) { return f.storage.ReadAt(b, at) }

// Write appends b.
func (f *File) Write(b []byte) (int, error) {
	if _, err := f.Append(b); err != nil {
		return 0, err
	}
	return len(b), nil
}

// Append appends b, and returns where it begins.
func (f *File) Append(b []byte) (at int64, err error) {
	f.mu.Lock()
	at = f.size
	err = f.extend(at + int64(len(b)))
	f.mu.Unlock()
	if err == nil {
		_, err = f.storage.WriteAt(b, at)
	}
	return at, err
}

// WriteAt implements io.WriterAt.
func (f *File) WriteAt(b []byte, at int64) (int, error) {
	f.mu.Lock()
	err := f.extend(at + int64(len(b)))
	f.mu.Unlock()
	if err != nil {
		return 0, err
	}
	return f.storage.WriteAt(b, at)
}

// extend counts the bytes up to end. f.mu must be held.
func (f *File) extend(end int64) error {
	if f.closed {
		return os.ErrClosed
	}
	if end <= f.size {
		return nil
	}
	err := f.space.Reserve(end - f.size)
	if err == nil {
		f.size = end
	}
	return err
}

// Close removes the file. A second Close does nothing.
func (f *File) Close() error {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.closed {
		return nil
	}
	f.closed = true
	f.release()
	err := f.storage.Close()
	if f.name != "" {
		err = errors.Join(err, os.Remove(f.name))
	}
	return err
}

// release releases the bytes if nothing keeps them on the disk. f.mu must be held.
func (f *File) release() {
	if f.closed && f.mappings == 0 {
		f.space.Release(f.size)
		f.size = 0
	}
}

// Mapping is the content of a File as memory. It stays valid, and counts in the Space, until its
// own Close.
type Mapping struct {
	file   *File
	bytes  []byte
	isCopy bool // the bytes were read, not mapped
}

// Map returns the present content of the file, which must not be changed.
func (f *File) Map() (*Mapping, error) { return f.mapAs(false) }

// MapZeros returns size zero bytes that may be changed, and that the system can move to disk.
func (s *Space) MapZeros(ctx context.Context, size int64) (*Mapping, error) {
	if !osfile.CanMap {
		return nil, errors.New("this system does not map temporary files")
	}
	f, err := s.CreateTemp()
	if err != nil {
		return nil, err
	}
	defer f.Close()
	// Writing to a hole would end the process if the disk is full.
	zeros := make([]byte, min(size, 256<<10))
	for left := size; left > 0; left -= int64(len(zeros)) {
		if err := ctx.Err(); err != nil {
			return nil, err
		}
		if _, err := f.Append(zeros[:min(left, int64(len(zeros)))]); err != nil {
			return nil, err
		}
	}
	return f.mapAs(true)
}

func (f *File) mapAs(writable bool) (m *Mapping, err error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	m = &Mapping{file: f}
	if file, ok := f.storage.(*os.File); ok && osfile.CanMap && f.size > 0 {
		m.bytes, err = osfile.Map(file, f.size, writable)
	} else {
		m.bytes, m.isCopy = make([]byte, f.size), true
		_, err = io.ReadFull(io.NewSectionReader(f.storage, 0, f.size), m.bytes)
	}
	if err != nil {
		return nil, err
	}
	f.mappings++
	return m, nil
}

// Bytes returns the content.
func (m *Mapping) Bytes() []byte { return m.bytes }

// Close ends the use of the content. A second Close does nothing.
func (m *Mapping) Close() (err error) {
	f := m.file
	f.mu.Lock()
	defer f.mu.Unlock()
	if m.bytes == nil {
		return nil
	}
	if !m.isCopy {
		err = osfile.Unmap(m.bytes)
	}
	m.bytes = nil
	f.mappings--
	f.release()
	return err
}
