package spare

import (
	"sync"
	"weak"
)

// List has idle values. The zero value is empty. Any number of goroutines may use it.
type List[T any] struct {
	mu   sync.Mutex
	idle []weak.Pointer[T]
	// recent is never read. It keeps a value through the next collection.
	recent sync.Pool
}

// Get returns the value that was put last, or a new zero value.
func (l *List[T]) Get() *T {
	l.mu.Lock()
	defer l.mu.Unlock()
	for len(l.idle) > 0 {
		last := len(l.idle) - 1
		v := l.idle[last].Value()
		l.idle = l.idle[:last]
		if v != nil {
			return v
		}
	}
	return new(T)
}

// Put adds a value that the caller no longer uses.
func (l *List[T]) Put(v *T) {
	l.recent.Put(v)
	l.mu.Lock()
	defer l.mu.Unlock()
	l.idle = append(l.idle, weak.Make(v))
}
