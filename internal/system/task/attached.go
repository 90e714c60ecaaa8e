package task

import "context"

type skipAttachedKey struct{}

// SkipAttached returns a context in which a list of tables asks no attached database. It is for
// callers that must not wait for other systems, such as metrics.
func SkipAttached(ctx context.Context) context.Context {
	return context.WithValue(ctx, skipAttachedKey{}, true)
}

// SkipsAttached reports whether SkipAttached has made ctx.
func SkipsAttached(ctx context.Context) bool { return ctx.Value(skipAttachedKey{}) != nil }
