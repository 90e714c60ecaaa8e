package task

import "context"

type startingKey struct{}

// Starting returns a context for the statements that a node runs while it starts. Other nodes may
// join later, so these statements do not warn that there are too few for all replicas.
func Starting(ctx context.Context) context.Context {
	return context.WithValue(ctx, startingKey{}, true)
}

// IsStarting reports whether ctx derives from a context of [Starting].
func IsStarting(ctx context.Context) bool { return ctx.Value(startingKey{}) != nil }
