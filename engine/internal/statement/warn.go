package statement

import (
	"context"
	"slices"
	"sync"

	"github.com/eau2db/eau2/engine/internal/loss"
)

// warningsKey is the key of a context's *warnings.
type warningsKey struct{}

// warnings collects what parts of a statement that return no warnings have to say. Any number of
// goroutines may use it.
type warnings struct {
	mu   sync.Mutex
	list []string

	losses loss.Tally
}

// attach returns a context whose warnings go to w.
func (w *warnings) attach(ctx context.Context) context.Context {
	return loss.With(context.WithValue(ctx, warningsKey{}, w), &w.losses)
}

// Warn adds a warning to the statement that runs with ctx, if there is one.
func Warn(ctx context.Context, text string) {
	if w, ok := ctx.Value(warningsKey{}).(*warnings); ok {
		w.mu.Lock()
		defer w.mu.Unlock()
		if !slices.Contains(w.list, text) {
			w.list = append(w.list, text)
		}
	}
}

// all returns the warnings.
func (w *warnings) all() []string {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.list
}
