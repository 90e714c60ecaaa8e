package task

import "context"

type onceKey struct{}

// Once returns a context for work that is the last to read its data, so that caching does not pay.
func Once(ctx context.Context) context.Context { return context.WithValue(ctx, onceKey{}, true) }

// IsOnce reports whether ctx derives from a context of [Once].
func IsOnce(ctx context.Context) bool { return ctx.Value(onceKey{}) != nil }
