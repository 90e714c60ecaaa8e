package task

import (
	"context"

	"golang.org/x/sync/semaphore"
)

// Limits bound the work of an Ahead.
type Limits struct {
	Calls int // running at a time
	// Bytes is for the results that are being made, wait, or are in use. A larger one is made alone.
	Bytes int64
}

// resultsPerCall bounds the results that wait. With more than one, a slow call does not hold up the
// later ones at once.
const resultsPerCall = 4

// Ahead makes results, such as the contents of remote files, before one goroutine takes them in
// their order. Close it after use.
type Ahead[T any] struct {
	ctx     context.Context
	cancel  context.CancelFunc
	starter Group
	results chan *result[T]
	room    *semaphore.Weighted
	inUse   int64 // bytes of the last result
}

type result[T any] struct {
	value T
	err   error
	bytes int64
	done  chan struct{}
}

// NewAhead begins to call f for the numbers below n. size tells the bytes of each result. A call
// that fails does not stop the others. Calls take turns of the scheduler as with Group.Work.
func NewAhead[T any](
	ctx context.Context, limits Limits, n int, size func(i int) int64, f func(ctx context.Context, i int) (T, error),
) *Ahead[T] {
	ctx, cancel := context.WithCancel(ctx)
	a := &Ahead[T]{ctx: ctx, cancel: cancel, room: semaphore.NewWeighted(limits.Bytes)}
	a.results = make(chan *result[T], min(n, resultsPerCall*limits.Calls))
	a.starter.Go(func() error {
		defer close(a.results)
		var calls Group
		calls.SetLimit(limits.Calls)
		for i := range n {
			r := &result[T]{bytes: min(max(size(i), 0), limits.Bytes), done: make(chan struct{})}
			if !a.admit(r) {
				break
			}
			calls.Work(ctx, func(ctx context.Context) error {
				defer close(r.done)
				r.err = Run(func() (err error) {
					r.value, err = f(ctx, i)
					return err
				})
				return nil
			})
		}
		return calls.Wait()
	})
	return a
}

// admit waits until r is within the limits, or returns false if the context has ended.
func (a *Ahead[T]) admit(r *result[T]) bool {
	if a.room.Acquire(a.ctx, r.bytes) != nil {
		return false
	}
	select {
	case a.results <- r:
		return true
	case <-a.ctx.Done():
		return false
	}
}

// Next returns the next of the n results. The one before no longer counts in Limits.Bytes.
func (a *Ahead[T]) Next() (value T, _ error) {
	a.room.Release(a.inUse)
	a.inUse = 0
	r, ok := <-a.results
	if !ok {
		return value, context.Cause(a.ctx)
	}
	<-r.done
	a.inUse = r.bytes
	return r.value, r.err
}

// Close cancels the calls that still run, and waits for them.
func (a *Ahead[T]) Close() {
	a.cancel()
	_ = a.starter.Wait() // Next returns the errors
}
