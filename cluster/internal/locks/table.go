package locks

import (
	"context"
	"errors"
	"maps"
	"slices"
	"sync"
)

// Table has the locks that a node manages. The zero value has none. Any number of goroutines may
// use it.
type Table struct {
	mu  sync.Mutex
	all map[Lock]*state // by their exclusive forms
}

// state is that of a lock which somebody holds or waits for.
type state struct {
	lock  Lock
	taken chan struct{} // has an element while the lock is held exclusively
	users int           // the callers that hold the lock or wait for it
	// sharers has a channel for each holder of the shared lock, which is closed at its release.
	sharers map[chan struct{}]bool
}

// Lock waits for l. The caller must call release, unless the error is that of Interrupted.
func (t *Table) Lock(ctx context.Context, l Lock) (release func(), err error) {
	t.mu.Lock()
	s := t.enter(l)
	t.mu.Unlock()
	if !l.Shared { // while it waits for the present sharers, which may take long, new ones are let in
		err = t.awaitSharers(ctx, s)
	}
	if err == nil {
		select {
		case s.taken <- struct{}{}:
		case <-ctx.Done():
			err = Interrupted(ctx)
		}
	}
	if err != nil {
		t.leave(s)
		return nil, err
	}
	if l.Shared {
		t.mu.Lock()
		defer t.mu.Unlock()
		<-s.taken
		return t.share(s), nil
	}
	if err := t.awaitSharers(ctx, s); err != nil {
		t.unlock(s)
		return nil, err
	}
	return func() { t.unlock(s) }, nil
}

// TryLock is Lock if that need not wait, and passes nobody who waits.
func (t *Table) TryLock(l Lock) (release func(), free bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if s := t.all[l.Kind.Of(l.Subject)]; s != nil && (!l.Shared || s.users > len(s.sharers)) {
		return nil, false
	}
	s := t.enter(l)
	if l.Shared {
		return t.share(s), true
	}
	s.taken <- struct{}{}
	return func() { t.unlock(s) }, true
}

// IsHeld reports whether somebody holds l in any way, or waits for it.
func (t *Table) IsHeld(l Lock) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.all[l.Kind.Of(l.Subject)] != nil
}

// Len returns the number of locks that somebody holds or waits for.
func (t *Table) Len() int {
	t.mu.Lock()
	defer t.mu.Unlock()
	return len(t.all)
}

// awaitSharers waits for those who share a lock now.
func (t *Table) awaitSharers(ctx context.Context, s *state) error {
	t.mu.Lock()
	sharers := slices.Collect(maps.Keys(s.sharers))
	t.mu.Unlock()
	for _, released := range sharers {
		select {
		case <-released:
		case <-ctx.Done():
			return Interrupted(ctx)
		}
	}
	return nil
}

// share makes a user of s a sharer. t.mu must be held.
func (t *Table) share(s *state) (release func()) {
	released := make(chan struct{})
	if s.sharers == nil {
		s.sharers = map[chan struct{}]bool{}
	}
	s.sharers[released] = true
	return func() {
		t.mu.Lock()
		delete(s.sharers, released)
		t.mu.Unlock()
		close(released)
		t.leave(s)
	}
}

// enter returns the state of l with one user more. t.mu must be held.
func (t *Table) enter(l Lock) *state {
	l.Shared = false
	s := t.all[l]
	if s == nil {
		if t.all == nil {
			t.all = map[Lock]*state{}
		}
		s = &state{lock: l, taken: make(chan struct{}, 1)}
		t.all[l] = s
	}
	s.users++
	return s
}

func (t *Table) unlock(s *state) {
	<-s.taken
	t.leave(s)
}

func (t *Table) leave(s *state) {
	t.mu.Lock()
	defer t.mu.Unlock()
	s.users--
	if s.users == 0 {
		delete(t.all, s.lock)
	}
}

// Interrupted returns the error of a wait that the end of ctx has cut short, or nil if ctx has not
// ended. errors.Is finds both the error of ctx and its cause in it.
func Interrupted(ctx context.Context) error {
	err := ctx.Err()
	if err == nil {
		return nil
	}
	cause := context.Cause(ctx)
	if errors.Is(cause, err) {
		return cause
	}
	return &interruption{cause, err}
}

type interruption struct{ cause, err error }

func (e *interruption) Error() string   { return e.cause.Error() }
func (e *interruption) Unwrap() []error { return []error{e.cause, e.err} }
