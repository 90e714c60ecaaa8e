package spool

import (
	"errors"
	"fmt"
	"sync/atomic"

	"github.com/zeebo/xxh3"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/system/tempfile"
	"github.com/eau2db/eau2/internal/system/uninit"
)

// Space makes the files and spools of queries.
type Space struct {
	tempfile.Space
	// Unread counts the bytes of results whose readers have not asked for them yet.
	Unread atomic.Int64
}

// Storage is what a File needs of the system.
type Storage = tempfile.Storage

// File is a temporary file with blocks of rows. Any number of goroutines may use it.
type File struct{ storage *tempfile.File }

// NewFile returns an empty file, which must be closed.
func (s *Space) NewFile() (*File, error) {
	storage, err := s.CreateTemp()
	if err != nil {
		return nil, err
	}
	return &File{storage}, nil
}

// Size returns the number of bytes that were written.
func (f *File) Size() int64 { return f.storage.Size() }

// Close removes the file.
func (f *File) Close() { _ = f.storage.Close() } // nothing in it is needed any more

// Block says where some rows are in a File.
type Block struct {
	at    int64
	size  int
	dicts []*column.Dict // indexed by column; nil if no column has a dictionary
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
	b.at, err = f.storage.Append(*buffer)
	return b, err
}

// Read returns the columns of a block, which have the given types. They have no statistics.
func (f *File) Read(b Block, types []column.Type) ([]*column.Array, error) {
	frame := uninit.Buffer(b.size)[:b.size]
	if err := f.readAt(frame, b.at); err != nil {
		return nil, err
	}
	return column.ReadRows(frame, types, func(i int) (*column.Dict, error) { return b.dicts[i], nil })
}

func (f *File) readAt(b []byte, at int64) error {
	if _, err := f.storage.ReadAt(b, at); err != nil {
		return fmt.Errorf("read a temporary file: %w", err)
	}
	return nil
}

// Raw says where some bytes are in a File.
type Raw struct {
	at  int64
	sum uint64
}

// WriteRaw adds bytes that are no rows.
func (f *File) WriteRaw(b []byte) (Raw, error) {
	at, err := f.storage.Append(b)
	return Raw{at, xxh3.Hash(b)}, err
}

// ReadRaw reads them into b, which must have their length.
func (f *File) ReadRaw(r Raw, b []byte) error {
	err := f.readAt(b, r.at)
	if err == nil && xxh3.Hash(b) != r.sum {
		err = errors.New("read a temporary file: wrong checksum")
	}
	return err
}
