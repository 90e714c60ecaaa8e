package task

import "context"

type checkedKey struct{}

// Checked returns a context for the commit of rows that have passed the types and the CHECKs of
// their table already, with the settings of the sessions that wrote them.
func Checked(ctx context.Context) context.Context { return context.WithValue(ctx, checkedKey{}, true) }

// IsChecked reports whether ctx derives from a context of [Checked].
func IsChecked(ctx context.Context) bool { return ctx.Value(checkedKey{}) != nil }
