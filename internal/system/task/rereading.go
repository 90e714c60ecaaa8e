package task

import (
	"context"
	"slices"
)

type rereadingKey struct{}

// Rereading returns a context in which a read-only statement of this process may still read the
// files at some paths. The caller has checked that it does no harm to read them again.
func Rereading(ctx context.Context, paths []string) context.Context {
	return context.WithValue(ctx, rereadingKey{}, paths)
}

// MayReread reports whether ctx derives from a context of [Rereading] with a path.
func MayReread(ctx context.Context, path string) bool {
	paths, _ := ctx.Value(rereadingKey{}).([]string)
	return slices.Contains(paths, path)
}
