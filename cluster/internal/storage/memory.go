package storage

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/optionerr"
)

// memory stores everything in memory. Arrays stay as they are.
type memory struct {
	budget column.Budget // the tables count against this budget
	mu     sync.Mutex
	pairs  map[Key][]byte
	logContent
}

func NewMemory(b column.Budget) *memory {
	return &memory{budget: b, pairs: map[Key][]byte{}, logContent: emptyLog()}
}

func (m *memory) State() *State {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.state
}

func (m *memory) Commit(edits []Edit) (*State, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	next, err := m.state.with(edits)
	if err == nil {
		m.state = next
	}
	return next, err
}

func (m *memory) Replica() *Replica {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.replica
}

func (m *memory) Restore(r Replica, s *State) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.restore(r, s)
	return nil
}

func (m *memory) Archive() (string, error) { return "", nil }

func (m *memory) Save(b Batch) ([]Outcome, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if err := m.replica.check(b); err != nil {
		return nil, err
	}
	return m.accept(b), nil
}

func (m *memory) NewTable(string, bool) Sink {
	return &memorySink{budget: m.budget, chunks: map[int][]*column.Array{}, frames: map[int]frames{}}
}

func (m *memory) CheckSpace() error { return nil }

func (m *memory) Load(string) (*Manifest, Values, error) { return nil, nil, ErrNoValue }

func (m *memory) PutEntry(Entry) error      { return nil }
func (m *memory) PutEntries([]Entry) error  { return nil }
func (m *memory) DeleteEntry(string) error  { return nil }
func (m *memory) DiscardEntry(string)       {}
func (m *memory) RemoveValues(string)       {}
func (m *memory) Quarantine(string) error   { return nil }
func (m *memory) RemoveDamaged() error      { return nil }
func (m *memory) Orphans() []string         { return nil }
func (m *memory) ClusterID() string         { return "" }
func (m *memory) SetClusterID(string) error { return nil }
func (m *memory) Peers() []byte             { return nil }
func (m *memory) SetPeers([]byte) error     { return nil }
func (m *memory) Reserve()                  {}
func (m *memory) Warnings() []string        { return nil }
func (m *memory) Close() error              { return nil }

// Repair does nothing, because nothing in memory is ever damaged.
func (m *memory) Repair(Key, []byte, bool) error { return nil }

func (m *memory) Put(k Key, value []byte) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	if old, ok := m.pairs[k]; ok {
		return sameValue(old, value)
	}
	m.pairs[k] = append([]byte{}, value...)
	return nil
}

// sameValue returns ErrValueExists if a key is put again with another value.
func sameValue(old, value []byte) error {
	if !bytes.Equal(old, value) {
		return ErrValueExists
	}
	return nil
}

func (m *memory) Get(k Key) ([]byte, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	v, ok := m.pairs[k]
	if !ok {
		return nil, ErrNoValue
	}
	return append([]byte{}, v...), nil
}

func (m *memory) Keys(prefix string) (keys []Key, err error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for k := range m.pairs {
		if strings.HasPrefix(k.Name, prefix) {
			keys = append(keys, k)
		}
	}
	return keys, nil
}

func (m *memory) Delete(k Key) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	if _, ok := m.pairs[k]; !ok {
		return ErrNoValue
	}
	delete(m.pairs, k)
	return nil
}

type memorySink struct {
	budget column.Budget
	mu     sync.Mutex
	taken  int64 // the bytes reserved in the budget
	chunks map[int][]*column.Array
	frames map[int]frames // chunks that arrived as bytes
	grows  *memoryValues  // the values that commit adds to; nil for a new table
}

func (m *memory) AddChunks(_ string, v Values) Sink {
	s := m.NewTable("", false).(*memorySink)
	s.grows = v.(*memoryValues)
	return s
}

// frames are the arrays of a chunk, as bytes.
type frames struct {
	sizes []int64
	bytes []byte
}

func (s *memorySink) WriteFrames(chunk int, sizes []int64, b []byte) error {
	if err := s.take(int64(len(b))); err != nil {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.frames[chunk] = frames{slices.Clone(sizes), slices.Clone(b)}
	return nil
}

// growTable takes n bytes for a table from a budget. An error names the option that keeps tables
// on disk.
func growTable(budget column.Budget, n int64) error {
	return optionerr.With(budget.Grow(n, "a table in memory"), "Dir")
}

// take takes n bytes from the budget. If n is negative it gives them back.
func (s *memorySink) take(n int64) error {
	if err := growTable(s.budget, max(n, 0)); err != nil {
		return err
	}
	s.budget.Shrink(max(-n, 0))
	s.mu.Lock()
	defer s.mu.Unlock()
	s.taken += n
	return nil
}

// arrays decodes the arrays of a chunk.
func (f frames) arrays(dicts []*column.Dict) ([]*column.Array, error) {
	arrays := make([]*column.Array, len(f.sizes))
	b := f.bytes
	for col, size := range f.sizes {
		a, err := column.ReadArray(b[:size:size], dicts[col])
		if err != nil {
			return nil, &Error{Chunk: -1, Column: fmt.Sprint(col), Err: err}
		}
		arrays[col] = a
		b = b[Aligned(size):]
	}
	return arrays, nil
}

// Write copies the Array structs, because commit sets their dictionaries.
func (s *memorySink) Write(chunk int, arrays []*column.Array) error {
	heads := make([]column.Array, len(arrays))
	own := make([]*column.Array, len(arrays))
	size := int64(0)
	for i, a := range arrays {
		heads[i] = *a
		own[i] = &heads[i]
		size += a.Size()
	}
	if err := s.take(size); err != nil {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.chunks[chunk] = own
	return nil
}

func (s *memorySink) Commit(m *Manifest, dicts []*column.Dict) (Values, error) {
	v := &memoryValues{budget: s.budget, manifest: m, dicts: dicts, arrays: make([][]*column.Array, len(m.Chunks))}
	if s.grows != nil {
		v = s.grows.clone()
	} else {
		for _, d := range dicts {
			v.size += dictBytes(d)
		}
	}
	for i, chunk := range m.Chunks {
		arrays := s.chunks[chunk]
		if f, ok := s.frames[chunk]; ok {
			if len(f.sizes) != len(m.Fields) {
				return nil, fmt.Errorf("%w: %d arrays for %d columns", ErrCorrupt, len(f.sizes), len(m.Fields))
			}
			var err error
			if arrays, err = f.arrays(dicts); err != nil {
				return nil, err
			}
			for col, a := range arrays {
				if err := m.CheckArray(a, i, col); err != nil {
					return nil, err
				}
			}
		}
		for col, a := range arrays {
			if IsCoded(a.Layout) {
				a.Dict = dicts[col]
			}
			v.size += a.Size()
		}
		if arrays != nil {
			v.arrays[i] = arrays
		}
	}
	if err := s.take(v.size - s.taken); err != nil {
		return nil, err
	}
	s.chunks, s.frames, s.taken = nil, nil, 0 // v owns them now
	return v, nil
}

func (s *memorySink) Abort() error {
	s.chunks, s.frames = nil, nil
	return s.take(-s.taken)
}

// IsCoded reports whether a layout has codes into a dictionary.
func IsCoded(l column.Layout) bool {
	return l == column.Code8 || l == column.Code16 || l == column.Code32
}

func dictBytes(d *column.Dict) int64 {
	if d == nil {
		return 0
	}
	const header = 16 // the size of a Go string
	n := int64(0)
	for _, s := range d.Strings() {
		n += header + int64(len(s))
	}
	return n
}

// memoryValues are the values of a table in memory. They never change.
type memoryValues struct {
	NoPacks
	budget   column.Budget // the values have reserved size bytes here
	manifest *Manifest
	arrays   [][]*column.Array // indexed by chunk and column; nil if other nodes have the chunk
	dicts    []*column.Dict
	size     int64
}

func (v *memoryValues) clone() *memoryValues {
	c := *v
	c.arrays = slices.Clone(v.arrays)
	return &c
}

func (m *memory) RemoveChunks(_ string, v Values, chunks map[int]bool) (Values, error) {
	c := v.(*memoryValues).clone()
	for i, chunk := range c.manifest.Chunks {
		if chunks[chunk] {
			for _, a := range c.arrays[i] {
				c.size -= a.Size()
			}
			c.arrays[i] = nil
		}
	}
	// The budget counts both v and c until v is closed.
	if err := growTable(c.budget, c.size); err != nil {
		return nil, err
	}
	return c, nil
}

func (v *memoryValues) Has(i int) bool {
	return len(v.manifest.Fields) == 0 || v.arrays[i] != nil
}

func (v *memoryValues) Array(_ context.Context, i, col int) (*column.Array, error) {
	if !v.Has(i) {
		return nil, ErrNoValue
	}
	return v.arrays[i][col], nil
}

func (v *memoryValues) Dict(_ context.Context, col int) (*column.Dict, error) {
	return v.dicts[col], nil
}
func (v *memoryValues) Size() int64 { return v.size }

func (v *memoryValues) Close() error {
	v.budget.Shrink(v.size)
	return nil
}

// Raw returns the bytes that a directory would store for a value.
func (v *memoryValues) Raw(p ValueID) ([]byte, error) {
	switch p.Kind {
	case ManifestValue:
		return v.manifest.Encode(), nil
	case DictValue:
		if p.Col < len(v.dicts) && v.dicts[p.Col] != nil {
			return v.dicts[p.Col].AppendBytes(nil)
		}
	case ArrayValue:
		i, ok := slices.BinarySearch(v.manifest.Chunks, p.Chunk)
		if ok && p.Col < len(v.manifest.Fields) && v.Has(i) {
			return v.arrays[i][p.Col].AppendBytes(nil)
		}
	}
	return nil, ErrNoValue
}
