package spool

import (
	"errors"
	"fmt"
	"io"
	"os"
	"sync/atomic"

	"github.com/eau2db/eau2/column"
)

// Space is the room on disk for all queries of an engine.
type Space struct {
	Dir   string // "" is the system's folder for temporary files
	Limit int64  // bytes
	// Create replaces the making of a file in Dir, for tests with disks that fail.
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

// Used returns the number of bytes in open files.
func (s *Space) Used() int64 { return s.used.Load() }

// File is a temporary file with blocks of rows. Any number of goroutines may use it.
type File struct {
	space   *Space
	storage Storage
	name    string // if it still has one
	size    atomic.Int64
}

// NewFile returns an empty file, which must be closed.
func (s *Space) NewFile() (*File, error) {
	if s.Create != nil {
		storage, err := s.Create()
		if err != nil {
			return nil, err
		}
		return &File{space: s, storage: storage}, nil
	}
	storage, err := os.CreateTemp(s.Dir, "eau2-spool-")
	if err != nil {
		return nil, err
	}
	f := &File{space: s, storage: storage}
	if os.Remove(storage.Name()) != nil {
		f.name = storage.Name()
	}
	return f, nil
}

// Size returns the number of bytes that were written.
func (f *File) Size() int64 { return f.size.Load() }

// Close removes the file.
func (f *File) Close() {
	f.space.used.Add(-f.size.Swap(0))
	if _ = f.storage.Close(); f.name != "" { // nothing in it is needed any more
		_ = os.Remove(f.name)
	}
}

// Block says where some rows are in a File.
type Block struct {
	at    int64
	size  int
	dicts []*column.Dict // by column; nil if there are none
}

// Write adds a block. It uses the memory of *buffer, and leaves it there for the next call.
func (f *File) Write(arrays []*column.Array, buffer *[]byte) (b Block, err error) {
	if *buffer, err = column.AppendRows((*buffer)[:0], arrays); err != nil {
		return b, err
	}
	for i, a := range arrays {
		if a.Dict != nil {
			b.dicts = append(append(b.dicts, make([]*column.Dict, i-len(b.dicts))...), a.Dict)
		}
	}
	b.size = len(*buffer)
	if b.at = f.size.Add(int64(b.size)) - int64(b.size); f.space.used.Add(int64(b.size)) > f.space.Limit {
		return b, fmt.Errorf("%w of %d MB", ErrFull, f.space.Limit>>20)
	}
	_, err = f.storage.WriteAt(*buffer, b.at)
	return b, err
}

// Read returns the columns of a block, which have the given types. They have no statistics.
func (f *File) Read(b Block, types []column.Type) ([]*column.Array, error) {
	frame := make([]byte, b.size)
	if _, err := f.storage.ReadAt(frame, b.at); err != nil {
		return nil, fmt.Errorf("read a temporary file: %w", err)
	}
	return column.ReadRows(frame, types, func(i int) (*column.Dict, error) { return b.dicts[i], nil })
}
