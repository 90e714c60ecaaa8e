package activity

import (
	"context"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/eau2db/eau2/internal/system/schedule"
)

// Registry has the work of a node. The zero value is empty.
type Registry struct {
	mu       sync.Mutex
	all      map[*Work]bool
	numbered int

	waited atomic.Int64 // the nanoseconds of all waits for locks; see Work.countWaits
}

// Begin lists work until its End. The work must use the returned context. Within other work, a
// Statement without a text leaves its locks to that.
func (r *Registry) Begin(ctx context.Context, info Info) (context.Context, *Work) {
	w := &Work{Info: info, registry: r, job: schedule.JobOf(ctx), begun: time.Now(), stallLimit: info.StallLimit}
	w.heard = w.begun
	w.ctx, w.cancel = context.WithCancelCause(ctx)
	outer := Of(ctx)
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.all == nil {
		r.all = map[*Work]bool{}
	}
	r.all[w] = true
	if w.isHidden() && r.all[outer] {
		return w.ctx, w
	}
	return context.WithValue(w.ctx, workKey{}, w), w
}

func (w *Work) isHidden() bool { return w.Kind == Statement && w.Text == "" }

// All returns the work that has not ended, in any order.
func (r *Registry) All() []*Work {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Collect(maps.Keys(r.all))
}

// Find returns the work with an Entry.Number, or nil.
func (r *Registry) Find(number int) *Work {
	r.mu.Lock()
	defer r.mu.Unlock()
	for w := range r.all {
		if w.number == number && number > 0 {
			return w
		}
	}
	return nil
}

// numberOf returns the Entry.Number of w.
func (r *Registry) numberOf(w *Work) int {
	r.mu.Lock()
	defer r.mu.Unlock()
	if w.number == 0 {
		r.numbered++
		w.number = r.numbered
	}
	return w.number
}

// LockWaits returns how much work waits for locks now, and the sum of all such waits so far.
func (r *Registry) LockWaits() (now int, total time.Duration) {
	for _, w := range r.All() {
		w.countWaits()
		if w.WaitsForLock() {
			now++
		}
	}
	return now, time.Duration(r.waited.Load())
}
