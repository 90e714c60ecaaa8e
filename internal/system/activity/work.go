package activity

import (
	"context"
	"errors"
	"sync"
	"time"
)

// Kind is a kind of work, in the words that users see.
type Kind string

// The kinds of work.
const (
	Statement   Kind = "statement"
	Transaction Kind = "transaction"
	Backup      Kind = "backup"
	Restore     Kind = "restore"
	Compaction  Kind = "compaction"
	Sort        Kind = "sort"
	Repair      Kind = "repair"
)

// ErrKilled is the error of work that KILL has ended.
var ErrKilled = errors.New("the statement was killed by a KILL")

// Info is what is known of work when it begins.
type Info struct {
	Kind        Kind
	Text        string        // a statement, or what background work is about, such as "table sales"
	LockTimeout time.Duration // 0 is no limit
}

// Work is an entry of a Registry. Any number of goroutines may use it.
type Work struct {
	Info
	registry *Registry
	cancel   context.CancelCauseFunc

	mu    sync.Mutex
	held  map[Lock]int // how often each lock is held
	waits []*wait
}

type workKey struct{}

// Of returns the work of ctx, or nil.
func Of(ctx context.Context) *Work {
	w, _ := ctx.Value(workKey{}).(*Work)
	return w
}

// Kill ends the context of w with a cause.
func (w *Work) Kill(cause error) { w.cancel(cause) }

// End takes w off its registry, and ends its context.
func (w *Work) End() {
	w.registry.mu.Lock()
	delete(w.registry.all, w)
	w.registry.mu.Unlock()
	w.cancel(nil)
}
