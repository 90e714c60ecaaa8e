package statement

import (
	"context"
	"errors"
	"fmt"

	"github.com/eau2db/eau2/engine/internal/sql"
)

type readOnlyKey struct{}

var errOnlyTables = errors.New("this statement can only read tables, and no files")

// ReadOnly returns a context whose statements only read tables; see engine.ReadOnly.
func ReadOnly(ctx context.Context) context.Context {
	return context.WithValue(ctx, readOnlyKey{}, true)
}

// CheckReadOnly returns an error if st may not run with ctx.
func CheckReadOnly(ctx context.Context, st sql.Statement) error {
	if !IsReadOnly(ctx) {
		return nil
	}
	switch st.(type) {
	case *sql.Select, *sql.Unneeded, *sql.Explain, *sql.Describe, *sql.Summarize,
		*sql.ShowTables, *sql.ShowFunctions, *sql.ShowNodes, *sql.ShowReplicas, *sql.ShowChunks:
		return nil
	}
	return asError(fmt.Errorf("%s is not allowed here: statements can only read tables", st.Kind()))
}

// IsReadOnly reports whether ReadOnly has made ctx.
func IsReadOnly(ctx context.Context) bool { return ctx.Value(readOnlyKey{}) != nil }
