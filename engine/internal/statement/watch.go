package statement

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/internal/objstore"
)

// Info is what engine.StatementInfo says.
type Info struct {
	Text    string
	Elapsed time.Duration
	Err     error
	Kind    string
	Rows    int64
	Memory  int64
}

// Watcher is called when a statement begins. It returns the context for the statement, and a
// function for its end.
type Watcher func(context.Context, Info) (context.Context, func(Info))

// Watch tells the Watcher of c that a statement begins. The statement must use the context that
// Watch returns, and call ended once. ended is never nil.
func (c *Core) Watch(ctx context.Context, kind, text string) (_ context.Context, ended func(rows int64, err error)) {
	if c == nil || c.Watcher == nil {
		return ctx, func(int64, error) {}
	}
	info, start, most := Info{Kind: kind, Text: objstore.Redact(text)}, time.Now(), new(atomic.Int64)
	ctx, end := c.Watcher(ctx, info)
	return exec.WithMemory(ctx, exec.MemoryOf(ctx, c.Memory).Measured(most)), func(rows int64, err error) {
		info.Elapsed, info.Rows, info.Memory, info.Err = time.Since(start), rows, most.Load(), err
		end(info)
	}
}

// watched calls run between Watch and its end, which comes after the last row of the Result.
func (c *Core) watched(ctx context.Context, kind, text string, run func(context.Context) (*Result, error)) (*Result, error) {
	if c == nil || c.Watcher == nil {
		return run(ctx)
	}
	ctx, ended := c.Watch(ctx, kind, text)
	r, err := run(ctx)
	if err != nil {
		ended(0, err)
	} else {
		r.AtEnd(ended)
	}
	return r, err
}

// AtEnd calls f when the statement of r has ended, which may be now.
func (r *Result) AtEnd(f func(rows int64, err error)) {
	if r.Batches == nil {
		f(r.Affected, nil)
		return
	}
	release := r.End
	r.End = func() {
		if release != nil {
			release()
		}
		f(r.returned, r.err)
	}
}
