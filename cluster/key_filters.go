package cluster

import (
	"sync"

	"github.com/eau2db/eau2/cluster/internal/bloom"
	"github.com/eau2db/eau2/column"
)

// keyFilters has the Bloom filters of a node. A filter covers all stored rows of a chunk, which
// never change, so it is right for every version of the table, and lives as long as its piece.
type keyFilters struct {
	budget column.Budget
	limit  int64

	mu     sync.Mutex // guards the slots, too
	used   int64
	pieces map[*content]map[filterID]*filterSlot
}

// filterID names a filter of a piece.
type filterID struct {
	chunk   int
	columns string // see keySearch.appendColumns
}

// filterSlot has a filter, or says when to build it.
type filterSlot struct {
	building sync.Mutex
	filter   *bloom.Filter
	size     int64
	wait     int // searches that scan the chunk before the filter is due, or never
	failures int // failed builds; each lengthens the wait
}

const (
	never = -1
	// retryWait is the wait of a filter that was evicted or refused. While memory is short, not
	// every search should build filters that the next one evicts.
	retryWait = 4
)

func newKeyFilters(budget column.Budget) *keyFilters {
	return &keyFilters{budget: budget, limit: unpackedBytes(budget), pieces: map[*content]map[filterID]*filterSlot{}}
}

// slot returns that of a filter. For a new one it calls firstWait.
func (k *keyFilters) slot(piece *content, chunk int, columns []byte, firstWait func() int) *filterSlot {
	k.mu.Lock()
	defer k.mu.Unlock()
	if s := k.pieces[piece][filterID{chunk, string(columns)}]; s != nil {
		return s
	}
	if k.pieces[piece] == nil {
		k.pieces[piece] = map[filterID]*filterSlot{}
		piece.filters.Store(k)
	}
	s := &filterSlot{size: bloom.Size(piece.manifest.Rows[chunk]), wait: firstWait()}
	k.pieces[piece][filterID{chunk, string(columns)}] = s
	return s
}

// search counts a search of a chunk. It returns the filter, or else whether that should be built.
func (k *keyFilters) search(s *filterSlot) (f *bloom.Filter, due bool) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if s.wait > 0 {
		s.wait--
		return nil, false
	}
	return s.filter, s.filter == nil && s.wait != never && k.used+s.size <= k.limit
}

// get returns the filter of a slot, or nil. If that is due and the budget has room, get calls
// build, which may return nil.
func (k *keyFilters) get(s *filterSlot, build func() *bloom.Filter) *bloom.Filter {
	s.building.Lock()
	defer s.building.Unlock()
	f, due := k.search(s)
	if !due {
		return f
	}
	reserved := s.size
	if k.budget.Grow(reserved, "Bloom filters of keys") == nil {
		defer func() { k.budget.Shrink(reserved) }()
		f = build()
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	if f == nil {
		s.failures++
		s.wait = retryWait * s.failures
		return nil
	}
	s.filter, s.wait = f, 0
	k.used += s.size
	reserved -= s.size
	return f
}

// evict frees about an eighth of the filters, at random. It returns false if there are none.
func (k *keyFilters) evict() bool {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.used == 0 {
		return false
	}
	enough := k.used - k.used/8
	for _, slots := range k.pieces {
		for _, s := range slots {
			if k.used < enough {
				return true
			}
			k.free(s)
		}
	}
	return true
}

// forget frees the filters of a piece that nobody holds any more.
func (k *keyFilters) forget(piece *content) {
	k.mu.Lock()
	defer k.mu.Unlock()
	for _, s := range k.pieces[piece] {
		k.free(s)
	}
	delete(k.pieces, piece)
}

// free empties a slot. k.mu must be held.
func (k *keyFilters) free(s *filterSlot) {
	if s.filter != nil {
		s.filter, s.wait = nil, retryWait
		k.used -= s.size
		k.budget.Shrink(s.size)
	}
}
