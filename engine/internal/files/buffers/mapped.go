package buffers

import (
	"context"
	"slices"
	"sync"

	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/system/machine"
	"github.com/eau2db/eau2/internal/system/tempfile"
)

// recentOfColumn is the number of buffers of a column that stay for later chunks: a dictionary, and
// the pages on both sides of the boundary at which the workers are.
const recentOfColumn = 3

// Key identifies a page or a record.
type Key struct {
	File   any
	Column int
	Offset int64
}

// Mapped is a large page or record, outside of the heap. Nothing may refer to its memory after
// Release.
type Mapped struct {
	// Value is what the first reader has made in the memory. It must not be changed.
	Value any

	owner *mappings
	key   Key
	users int         // guarded by the mu of owner
	stop  func() bool // likewise; nil unless it is among the recent ones

	mu      sync.Mutex        // held while Value is made
	mapping *tempfile.Mapping // nil if the memory is that of the heap after all
}

// mappings has the Mapped that are in use.
type mappings struct {
	mu     sync.Mutex
	all    map[Key]*Mapped
	recent map[int][]*Mapped // by column; each counts as a user, and the last is the newest
}

// Map returns the page or record with a key, which the caller must release. If nobody has it, fill
// makes its Value in size zero bytes. The last few stay until ctx ends. l must be set.
func (l Limits) Map(ctx context.Context, key Key, size int64, fill func([]byte) (any, error)) (*Mapped, error) {
	m, done := l.mapped.acquire(ctx, key), false
	defer func() {
		if !done { // also if a damaged file makes fill panic
			m.Release()
		}
	}()
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.Value == nil {
		memory, err := m.allocate(ctx, size)
		if err != nil {
			return nil, err
		}
		value, err := fill(memory)
		if err != nil {
			return nil, err
		}
		m.Value = value
	}
	done = true
	return m, nil
}

// allocate returns new memory. Without room for a temporary file it takes that of the heap, unless
// that alone is more than the machine has.
func (m *Mapped) allocate(ctx context.Context, size int64) (_ []byte, err error) {
	m.unmap()
	m.mapping, err = tempfile.SpaceOf(ctx, "").MapZeros(ctx, size)
	switch {
	case err == nil:
		return m.mapping.Bytes(), nil
	case ctx.Err() != nil:
		return nil, ctx.Err()
	case size <= machine.Memory():
		return make([]byte, size), nil
	}
	return nil, sqlstate.Errorf(sqlstate.OutOfMemory,
		"out of memory: a page or record takes %d MB, which is more than this process may have, and %v",
		size/1e6, err)
}

func (m *Mapped) unmap() {
	if m.mapping != nil {
		_ = m.mapping.Close() // nothing in it is needed any more
		m.mapping = nil
	}
}

// Release ends a use of m, which may be nil.
func (m *Mapped) Release() {
	if m != nil {
		m.owner.mu.Lock()
		defer m.owner.mu.Unlock()
		m.release()
	}
}

// release is Release for a caller that holds the mu of the owner.
func (m *Mapped) release() {
	if m.users--; m.users == 0 {
		delete(m.owner.all, m.key)
		m.unmap()
	}
}

// acquire adds a user to the Mapped with a key, and makes it the newest of its column.
func (s *mappings) acquire(ctx context.Context, key Key) *Mapped {
	s.mu.Lock()
	defer s.mu.Unlock()
	m := s.all[key]
	if m == nil {
		m = &Mapped{owner: s, key: key}
		s.all[key] = m
	}
	m.users += 2
	s.forget(m)
	if recent := s.recent[key.Column]; len(recent) == recentOfColumn {
		s.forget(recent[0])
	}
	s.recent[key.Column] = append(s.recent[key.Column], m)
	m.stop = context.AfterFunc(ctx, func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.forget(m)
	})
	return m
}

// forget removes m from the recent ones, if it is among them. The caller must hold s.mu.
func (s *mappings) forget(m *Mapped) {
	if m.stop == nil {
		return
	}
	m.stop()
	m.stop = nil
	s.recent[m.key.Column] = slices.DeleteFunc(s.recent[m.key.Column], func(other *Mapped) bool { return other == m })
	m.release()
}
