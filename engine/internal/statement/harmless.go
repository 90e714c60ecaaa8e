package statement

import (
	"context"
	"errors"
	"fmt"

	"github.com/eau2db/eau2/engine/internal/sql"
)

type harmlessKey struct{}

var errOnlyTables = errors.New("this statement can only read tables, and no files")

// Harmless returns a context whose statements only read tables; see engine.Harmless.
func Harmless(ctx context.Context) context.Context {
	return context.WithValue(ctx, harmlessKey{}, true)
}

// CheckHarmless returns an error if st may not run with ctx.
func CheckHarmless(ctx context.Context, st sql.Statement) error {
	if !IsHarmless(ctx) {
		return nil
	}
	switch st.(type) {
	case *sql.Select, *sql.Unneeded, *sql.Explain, *sql.Describe, *sql.Summarize,
		*sql.ShowTables, *sql.ShowFunctions, *sql.ShowNodes, *sql.ShowReplicas, *sql.ShowChunks:
		return nil
	}
	return asError(fmt.Errorf("%s is not allowed here: statements can only read tables", st.Kind()))
}

// IsHarmless reports whether Harmless has made ctx.
func IsHarmless(ctx context.Context) bool { return ctx.Value(harmlessKey{}) != nil }
