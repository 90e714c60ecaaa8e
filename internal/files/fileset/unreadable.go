package fileset

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"path/filepath"
	"slices"
	"sync"

	"github.com/eau2db/eau2/internal/system/errno"
)

// Unreadable collects the directories and links that a search had to leave out. A nil one collects
// nothing. Any number of goroutines may use it.
type Unreadable struct {
	mu      sync.Mutex
	reasons map[string]error
}

type unreadableKey struct{}

// Context returns a context for which UnreadableOf returns u.
func (u *Unreadable) Context(ctx context.Context) context.Context {
	return context.WithValue(ctx, unreadableKey{}, u)
}

// UnreadableOf returns what the searches of a context have left out, or nil.
func UnreadableOf(ctx context.Context) *Unreadable {
	u, _ := ctx.Value(unreadableKey{}).(*Unreadable)
	return u
}

// Add notes the error of reading a path, unless that is nil or the path is gone.
func (u *Unreadable) Add(path string, err error) {
	if u == nil || err == nil || errno.Is(err, fs.ErrNotExist) {
		return
	}
	if e, ok := errors.AsType[*fs.PathError](err); ok {
		err = e.Err
	}
	u.mu.Lock()
	defer u.mu.Unlock()
	if u.reasons == nil {
		u.reasons = map[string]error{}
	}
	u.reasons[filepath.Clean(path)] = err
}

// Warnings returns one line for all paths, or nil if there are none.
func (u *Unreadable) Warnings() []string {
	if u == nil {
		return nil
	}
	u.mu.Lock()
	defer u.mu.Unlock()
	if len(u.reasons) == 0 {
		return nil
	}
	first := slices.Min(slices.Collect(maps.Keys(u.reasons)))
	line := fmt.Sprintf("%s cannot be read, and is left out: %v", first, u.reasons[first])
	if more := len(u.reasons) - 1; more > 0 {
		line += fmt.Sprintf(" (and %d more)", more)
	}
	return []string{line}
}
