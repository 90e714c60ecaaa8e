package task

import (
	"context"
	"sync"

	"github.com/eau2db/eau2/internal/system/schedule"
)

// Group is a set of goroutines that work on one task. Its zero value has no limit and cancels
// nothing.
type Group struct {
	cancel context.CancelCauseFunc
	wg     sync.WaitGroup
	room   chan struct{} // nil without a limit
	once   sync.Once
	err    error
}

// WithContext returns a Group, and a context that ends with the first error in it or when Wait
// returns.
func WithContext(ctx context.Context) (*Group, context.Context) {
	ctx, cancel := context.WithCancelCause(ctx)
	return &Group{cancel: cancel}, ctx
}

// SetLimit makes Go wait while n goroutines run. Call it before the first Go.
func (g *Group) SetLimit(n int) { g.room = make(chan struct{}, n) }

// Go calls f in a new goroutine.
func (g *Group) Go(f func() error) {
	if g.room != nil {
		g.room <- struct{}{}
	}
	Go(&g.wg, f, g.ended)
}

// Work is Go for a goroutine that computes. It takes turns of the scheduler when f calls the method
// Err of its context.
func (g *Group) Work(ctx context.Context, f func(context.Context) error) {
	g.Go(func() error { return schedule.Work(ctx, f) })
}

func (g *Group) ended(err error) {
	if err != nil {
		g.once.Do(func() {
			g.err = err
			if g.cancel != nil {
				g.cancel(err)
			}
		})
	}
	if g.room != nil {
		<-g.room
	}
}

// Wait waits for all goroutines, and returns the first error.
func (g *Group) Wait() error {
	g.wg.Wait()
	if g.cancel != nil {
		g.cancel(g.err)
	}
	return g.err
}
