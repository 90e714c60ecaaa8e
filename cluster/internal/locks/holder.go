package locks

import (
	"maps"
	"sync"
)

// Holder has locks that are released together. The zero value has none. Any number of goroutines
// may use it. Its methods take no mutex but its own, and hold none while they release locks.
type Holder struct {
	mu    sync.Mutex
	held  map[Lock]func() // the release of each
	kinds uint32          // has a bit for each kind that held has or has had
}

// Add makes h the holder of l. It may hold l at several nodes.
func (h *Holder) Add(l Lock, release func()) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.held == nil {
		h.held = map[Lock]func(){}
	}
	h.kinds |= 1 << l.Kind
	if earlier := h.held[l]; earlier != nil {
		h.held[l] = func() {
			release()
			earlier()
		}
		return
	}
	h.held[l] = release
}

// Has reports whether h holds l, in the way that l says.
func (h *Holder) Has(l Lock) bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.held[l] != nil
}

// HasAny reports whether h holds a lock for which f is true. f must not use h.
func (h *Holder) HasAny(f func(Lock) bool) bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	for l := range h.held {
		if f(l) {
			return true
		}
	}
	return false
}

// IsEmpty reports whether h holds no lock.
func (h *Holder) IsEmpty() bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	return len(h.held) == 0
}

// MoveTo hands all locks of h to another holder.
func (h *Holder) MoveTo(other *Holder) {
	for l, release := range h.takeAll() {
		other.Add(l, release)
	}
}

// MoveSomeTo is MoveTo for the locks for which f is true. f must not use h.
func (h *Holder) MoveSomeTo(other *Holder, f func(Lock) bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	maps.DeleteFunc(h.held, func(l Lock, release func()) bool {
		moves := f(l)
		if moves {
			other.Add(l, release)
		}
		return moves
	})
}

// Unlock releases l, if h holds it.
func (h *Holder) Unlock(l Lock) {
	h.mu.Lock()
	release := h.held[l]
	delete(h.held, l)
	h.mu.Unlock()
	if release != nil {
		release()
	}
}

// Release releases all locks of h, which may then take others.
func (h *Holder) Release() {
	for _, release := range h.takeAll() {
		release()
	}
}

func (h *Holder) takeAll() map[Lock]func() {
	h.mu.Lock()
	defer h.mu.Unlock()
	held := h.held
	h.held, h.kinds = nil, 0
	return held
}
