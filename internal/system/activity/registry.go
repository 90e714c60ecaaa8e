package activity

import (
	"context"
	"maps"
	"slices"
	"sync"
)

// Registry has the work of a node. The zero value is empty.
type Registry struct {
	mu  sync.Mutex
	all map[*Work]bool
}

// Begin lists work until its End. The work must use the returned context.
func (r *Registry) Begin(ctx context.Context, info Info) (context.Context, *Work) {
	w := &Work{Info: info, registry: r}
	ctx, w.cancel = context.WithCancelCause(ctx)
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.all == nil {
		r.all = map[*Work]bool{}
	}
	r.all[w] = true
	return context.WithValue(ctx, workKey{}, w), w
}

// All returns the work that has not ended.
func (r *Registry) All() []*Work {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Collect(maps.Keys(r.all))
}
