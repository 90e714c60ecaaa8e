package storage

import (
	"errors"
	"fmt"
	"io/fs"
	"sync"

	"github.com/eau2db/eau2/cluster/vfs"
	"github.com/eau2db/eau2/column"
)

// Scratch buffers chunks that cannot be written to a table yet. They are in memory if the tables of
// the node are, and otherwise in a file. If Close is not called, the next Open removes the file.
type Scratch interface {
	// Add stores chunk seq. It may be called by several goroutines. Arrays with codes need no Dict
	// yet.
	Add(seq int, arrays []*column.Array) error
	// Chunk returns a chunk and forgets it. Call Add for all chunks before the first call of Chunk.
	// dicts are the dictionaries of the columns, nil for columns without codes. The arrays are
	// valid until Close. Chunk may be called by several goroutines.
	Chunk(seq int, dicts []*column.Dict) ([]*column.Array, error)
	// Close removes all chunks.
	Close() error
}

// memoryScratch holds the arrays as they are.
type memoryScratch struct {
	mu     sync.Mutex
	chunks map[int][]*column.Array
}

func (m *memory) Scratch() Scratch { return &memoryScratch{chunks: map[int][]*column.Array{}} }

func (s *memoryScratch) Add(seq int, arrays []*column.Array) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.chunks[seq] = arrays
	return nil
}

func (s *memoryScratch) Chunk(seq int, dicts []*column.Dict) ([]*column.Array, error) {
	s.mu.Lock()
	arrays := s.chunks[seq]
	delete(s.chunks, seq)
	s.mu.Unlock()
	if arrays == nil {
		return nil, errNoChunk(seq)
	}
	for i, a := range arrays {
		if IsCoded(a.Layout) {
			own := *a
			own.Dict = dicts[i]
			arrays[i] = &own
		}
	}
	return arrays, nil
}

func (s *memoryScratch) Close() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.chunks = nil
	return nil
}

func errNoChunk(seq int) error { return fmt.Errorf("chunk %d is not kept", seq) }

// directoryScratch stores the arrays as frames in a file, one chunk after the other. The file need
// not be durable.
type directoryScratch struct {
	d    *Directory
	name string

	mu      sync.Mutex
	made    bool     // the file may exist
	file    vfs.File // nil before the first Add, and again after the first Chunk
	size    int64
	chunks  map[int]scratchChunk
	mapping vfs.Mapping
}

// scratchChunk is the position of a chunk and the sizes of its arrays.
type scratchChunk struct {
	at    int64
	sizes []int64
}

func (d *Directory) Scratch() Scratch {
	return &directoryScratch{d: d, name: d.file(NewID() + "-0" + packSuffix + tempSuffix), chunks: map[int]scratchChunk{}}
}

func (s *directoryScratch) Add(seq int, arrays []*column.Array) error {
	return EncodeChunk(arrays, false, func(sizes []int64, b []byte) error {
		f, at, err := s.reserve(seq, sizes, int64(len(b)))
		if err != nil {
			return err
		}
		_, err = f.WriteAt(b, at)
		return InFile(s.name, err)
	})
}

// reserve returns the file, and the position for a chunk.
func (s *directoryScratch) reserve(seq int, sizes []int64, size int64) (f vfs.File, at int64, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.file == nil {
		if err := s.d.writable(); err != nil {
			return nil, 0, err
		}
		s.made = true
		if s.file, err = s.d.fs.Create(s.name); err != nil {
			return nil, 0, InFile(s.name, err)
		}
	}
	at = s.size
	s.chunks[seq] = scratchChunk{at, sizes}
	s.size += size
	return s.file, at, nil
}

func (s *directoryScratch) Chunk(seq int, dicts []*column.Dict) ([]*column.Array, error) {
	b, sizes, err := s.take(seq)
	if err != nil {
		return nil, err
	}
	arrays := make([]*column.Array, len(sizes))
	for i, size := range sizes {
		a, err := column.ReadArray(b[:size:size], dicts[i])
		if err != nil {
			return nil, Wrap(Error{Op: "read", Chunk: seq, File: s.name}, err)
		}
		arrays[i], b = a, b[Aligned(size):]
	}
	return arrays, nil
}

// take returns the bytes from the beginning of a chunk on, and the sizes of its arrays.
func (s *directoryScratch) take(seq int) (b []byte, sizes []int64, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	c, ok := s.chunks[seq]
	if !ok {
		return nil, nil, errNoChunk(seq)
	}
	if s.mapping == nil {
		if err := s.read(); err != nil {
			return nil, nil, InFile(s.name, err)
		}
	}
	delete(s.chunks, seq)
	return s.mapping.Bytes()[c.at:], c.sizes, nil
}

// read maps the file and removes its name. s.mu must be held.
func (s *directoryScratch) read() (err error) {
	if s.file == nil {
		return errors.New("an earlier attempt to read it failed")
	}
	err = s.file.Close()
	s.file = nil
	if err != nil {
		return err
	}
	if s.mapping, err = s.d.fs.Map(s.name); err != nil {
		return err
	}
	return s.remove()
}

// remove removes the file, if there is one. s.mu must be held.
func (s *directoryScratch) remove() error {
	if !s.made {
		return nil
	}
	s.made = false
	if err := s.d.fs.Remove(s.name); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}

func (s *directoryScratch) Close() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.chunks = nil
	var errs []error
	if s.file != nil {
		errs = append(errs, s.file.Close())
		s.file = nil
	}
	if s.mapping != nil {
		errs = append(errs, s.mapping.Close())
		s.mapping = nil
	}
	return InFile(s.name, errors.Join(append(errs, s.remove())...))
}
