package statement

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/internal/files/objstore"
	"github.com/eau2db/eau2/internal/system/task"
)

// Info is what engine.StatementInfo says.
type Info struct {
	Text     string
	Elapsed  time.Duration
	Err      error
	Kind     string
	Rows     int64
	Memory   int64
	Warnings string
}

// Watcher is called when a statement begins. It returns the context for the statement, and a
// function for its end.
type Watcher func(context.Context, Info) (context.Context, func(Info))

// Watch tells the Watcher of c that a statement begins. The statement must use the context that
// Watch returns, and call ended once. ended is never nil.
func (c *Core) Watch(ctx context.Context, kind, text string) (_ context.Context, ended func(rows int64, err error)) {
	ctx, end := c.watch(ctx, kind, text)
	return ctx, func(rows int64, err error) { end(rows, nil, err) }
}

// watch is Watch for a statement that may have warnings.
func (c *Core) watch(ctx context.Context, kind, text string) (context.Context, func(int64, []string, error)) {
	if c == nil || c.Watcher == nil {
		return ctx, func(int64, []string, error) {}
	}
	info, start, most := Info{Kind: kind, Text: objstore.Redact(text)}, time.Now(), new(atomic.Int64)
	ctx, end := c.Watcher(ctx, info)
	ctx = exec.WithMemory(ctx, exec.MemoryOf(ctx, c.Memory).Measured(most))
	return ctx, func(rows int64, warnings []string, err error) {
		info.Elapsed, info.Rows, info.Memory, info.Err = time.Since(start), rows, most.Load(), err
		info.Warnings = objstore.Redact(strings.Join(warnings, "\n"))
		end(info)
	}
}

// watched calls run between Watch and its end, which comes after the last row of the Result. It
// logs the warnings, unless a client gets them, or a node that starts prints them.
func (s *Session) watched(
	ctx context.Context, kind, text string, run func(context.Context) (*Result, error),
) (*Result, error) {
	c := s.core
	if c == nil {
		return run(ctx)
	}
	ctx, ended := c.watch(ctx, kind, text)
	r, err := run(ctx)
	logs := s.Client == nil && !task.IsStarting(ctx)
	if err != nil {
		var committed Result
		if partial, ok := errors.AsType[*partialError](err); ok {
			committed.Warnings = partial.warnings
		}
		if logs {
			committed.LogWarnings(ctx, c.Logger)
		}
		ended(0, committed.Warnings, err)
		return r, err
	}
	if logs {
		r.LogWarnings(ctx, c.Logger)
	}
	if c.Watcher != nil {
		r.AtEnd(func(rows int64, err error) { ended(rows, slices.Concat(r.taken, r.Warnings, r.ofLoaded), err) })
	}
	return r, nil
}

// TakeWarnings returns r.Warnings, and empties it. The Watcher still gets them.
func (r *Result) TakeWarnings() []string {
	warnings := r.Warnings
	r.taken = append(r.taken, warnings...)
	r.Warnings, r.logged = nil, 0
	return warnings
}

// LogWarnings logs the warnings of r when its statement has ended. log may be nil.
func (r *Result) LogWarnings(ctx context.Context, log *slog.Logger) {
	if log == nil || !log.Enabled(ctx, slog.LevelWarn) {
		return
	}
	r.AtEnd(func(int64, error) {
		if r.IsProbe {
			return
		}
		for _, w := range slices.Concat(r.Warnings[r.logged:], r.ofLoaded) {
			log.WarnContext(ctx, objstore.Redact(w))
		}
	})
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
