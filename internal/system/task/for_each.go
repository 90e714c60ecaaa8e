package task

import (
	"context"
	"sync/atomic"
)

// ForEach calls f for the numbers below n, until a call fails or ctx ends. Each of up to workers
// goroutines takes the next number when it is free, and tells f which worker it is. A single worker
// runs in the caller's goroutine, since a new one would take longer than a small job. Several each
// take turns of the scheduler.
func ForEach(ctx context.Context, workers, n int, f func(ctx context.Context, worker, i int) error) error {
	var next atomic.Int64
	work := func(ctx context.Context, worker int) error {
		for {
			i := int(next.Add(1)) - 1
			if err := ctx.Err(); err != nil || i >= n {
				return err
			}
			if err := f(ctx, worker, i); err != nil {
				return err
			}
		}
	}
	if min(workers, n) <= 1 {
		return Run(func() error { return work(ctx, 0) })
	}
	g, ctx := WithContext(ctx)
	for worker := range min(workers, n) {
		g.Work(ctx, func(ctx context.Context) error { return work(ctx, worker) })
	}
	return g.Wait()
}

// ForRanges is ForEach for the ranges from lo up to hi into which n rows are cut. All but the last
// have step rows, so lo/step numbers them, whatever the number of workers.
func ForRanges(ctx context.Context, workers, n, step int, f func(worker, lo, hi int)) error {
	return ForEach(ctx, workers, (n+step-1)/step, func(_ context.Context, worker, i int) error {
		f(worker, i*step, min((i+1)*step, n))
		return nil
	})
}
