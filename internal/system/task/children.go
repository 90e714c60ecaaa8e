package task

import "context"

type childrenKey struct{}

// WithChildren returns a context for a reader of tables that can use nested arrays. All other
// readers get the texts of these.
func WithChildren(ctx context.Context) context.Context {
	return context.WithValue(ctx, childrenKey{}, true)
}

// TakesChildren reports whether ctx derives from a context of [WithChildren].
func TakesChildren(ctx context.Context) bool { return ctx.Value(childrenKey{}) != nil }
