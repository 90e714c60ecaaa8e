package exec

import (
	"context"
	"sync"
	"time"
)

// Progress says how far a statement is.
type Progress struct {
	Statement string        // "LOAD", "SELECT", …
	Bytes     int64         // bytes that a LOAD has read
	Total     int64         // bytes that a LOAD will read, 0 if unknown
	Rows      int64         // rows that have been read or scanned
	TotalRows int64         // rows that will be scanned, 0 if unknown
	Elapsed   time.Duration // time since the statement began
	Waiting   string        `json:",omitempty"` // "memory" or "lock" while it waits for that of others
}

type progressKey struct{}

// ProgressPause is the usual interval between two reports of progress.
const ProgressPause = 100 * time.Millisecond

// WithProgress returns a context whose statements report their progress to f. There is a pause
// between two calls, and never two calls at the same time.
func WithProgress(ctx context.Context, pause time.Duration, f func(Progress)) context.Context {
	var mu sync.Mutex
	var last time.Time
	return context.WithValue(ctx, progressKey{}, func(p Progress) {
		mu.Lock()
		defer mu.Unlock()
		if now := time.Now(); now.Sub(last) >= pause {
			last = now
			f(p)
		}
	})
}

// ProgressOf returns the function that takes the progress of the statements of ctx. It does nothing
// unless WantsProgress(ctx).
func ProgressOf(ctx context.Context) func(Progress) {
	if f, ok := ctx.Value(progressKey{}).(func(Progress)); ok {
		return f
	}
	return func(Progress) {}
}

// WantsProgress reports whether the progress of the statements of ctx is wanted.
func WantsProgress(ctx context.Context) bool { return ctx.Value(progressKey{}) != nil }
