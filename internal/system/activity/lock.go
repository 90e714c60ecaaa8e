package activity

import (
	"context"
	"slices"
	"time"

	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/system/schedule"
)

// Lock names a lock in the words that users see.
type Lock struct {
	Kind    string // such as "write"
	Subject string `json:",omitempty"` // such as the stored name of a table
	// Node is the id of the node for which the lock counts, or "" if the cluster has only one.
	Node   string `json:",omitempty"`
	Shared bool   `json:",omitempty"`
}

func (l Lock) exclusive() Lock {
	l.Shared = false
	return l
}

// ErrLockTimeout is the error of work that has waited for a lock as long as its lock_timeout.
var ErrLockTimeout = sqlstate.New(sqlstate.LockNotAvailable, "canceling statement due to lock timeout")

// Take waits for a lock. It may keep ctx until release is called.
type Take func(ctx context.Context) (release func(), err error)

// Acquire calls take, and records that the work of ctx waits for l, and then that it holds l until
// release is called. The locks of a statement belong to its transaction, if it has one.
func Acquire(ctx context.Context, l Lock, take Take) (release func(), err error) {
	w := Of(ctx)
	if w == nil {
		return take(ctx)
	}
	stop := w.Await(l)
	release, err = take(ctx)
	stop()
	if err != nil {
		return nil, err
	}
	return w.Hold(l, release), nil
}

// WithTimeout returns a Take that fails with ErrLockTimeout after the Info.LockTimeout of its
// work, but not before least: a request to another node takes time even if the lock is free.
func WithTimeout(least time.Duration, take Take) Take {
	return func(ctx context.Context) (func(), error) {
		w := Of(ctx)
		if w == nil || w.LockTimeout <= 0 {
			return take(ctx)
		}
		ctx, cancel := context.WithCancelCause(ctx)
		timer := time.AfterFunc(max(w.LockTimeout, least), func() { cancel(ErrLockTimeout) })
		release, err := take(ctx)
		if !timer.Stop() {
			if err == nil {
				release()
			}
			err = ErrLockTimeout
		}
		if err != nil {
			cancel(nil)
			return nil, err
		}
		return func() {
			release()
			cancel(nil)
		}, nil
	}
}

// wait is a wait for a lock.
type wait struct {
	lock    Lock
	since   time.Time
	counted time.Duration // the part that is in the sums of waits
}

// minWait is how long a request for a lock may take before it counts as a wait. Even a free lock
// costs a round trip to its manager.
const minWait = 10 * time.Millisecond

// Await records that w waits for l, until stop is called.
func (w *Work) Await(l Lock) (stop func()) {
	if w == nil {
		return func() {}
	}
	one := &wait{lock: l, since: time.Now()}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.waits = append(w.waits, one)
	return func() {
		w.countWaits()
		w.mu.Lock()
		defer w.mu.Unlock()
		w.waits = slices.DeleteFunc(w.waits, func(other *wait) bool { return other == one })
	}
}

// countWaits brings the sums of waits up to date: that of the registry, and that of the job.
func (w *Work) countWaits() {
	var added time.Duration
	w.mu.Lock()
	for _, one := range w.waits {
		if all := time.Since(one.since); all >= minWait {
			added += all - one.counted
			one.counted = all
		}
	}
	w.mu.Unlock()
	if added > 0 {
		w.registry.waited.Add(int64(added))
		w.job.AddWaits(schedule.Waits{Lock: added})
	}
}

// longestWait returns nil unless w waits for a lock. w.mu must be held.
func (w *Work) longestWait(now time.Time) *wait {
	if len(w.waits) == 0 || now.Sub(w.waits[0].since) < minWait {
		return nil
	}
	return w.waits[0]
}

// WaitsForLock reports whether w does so now.
func (w *Work) WaitsForLock() bool {
	if w == nil {
		return false
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.longestWait(time.Now()) != nil
}

// Hold records that w, or its transaction, holds l. The result calls release, and ends the record.
func (w *Work) Hold(l Lock, release func()) func() {
	if w == nil {
		return release
	}
	w = w.owner()
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.held == nil {
		w.held = map[Lock]int{}
	}
	w.held[l]++
	return func() {
		w.mu.Lock()
		if w.held[l]--; w.held[l] <= 0 {
			delete(w.held, l)
		}
		w.mu.Unlock()
		release()
	}
}
