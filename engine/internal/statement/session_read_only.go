package statement

import (
	"context"
	"errors"
	"fmt"

	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/tables/access"
)

type readOnlyKey struct{}

var errOnlyTables = errors.New("this statement can only read tables, and no files")

// ReadOnly returns a context whose statements only read tables; see engine.ReadOnly.
func ReadOnly(ctx context.Context) context.Context {
	return context.WithValue(ctx, readOnlyKey{}, true)
}

// Trusted undoes ReadOnly, for the statements by which a program begins and ends its transactions.
func Trusted(ctx context.Context) context.Context { return context.WithValue(ctx, readOnlyKey{}, nil) }

// CheckReadOnly returns an error if st may not run with ctx.
func CheckReadOnly(ctx context.Context, st syntax.Statement) error {
	if !IsReadOnly(ctx) || st.Properties().Access == syntax.ReadsTables {
		return nil
	}
	return asError(fmt.Errorf("%s is not allowed here: statements can only read tables", st.Properties().Kind))
}

// CheckTableFunc implements sql.Session. Such a function may read anything, even local files.
func (pl *planner) CheckTableFunc(ctx context.Context, reader access.Reader) error {
	switch {
	case IsReadOnly(ctx):
		return errors.New("a table function is not allowed here: statements can only read tables")
	case pl.session.Principal.ReadOnly:
		return fmt.Errorf("%w: a table function needs a token that may write", access.ErrDenied)
	}
	return pl.allowExternal(ctx, reader, "a table function")
}

// IsReadOnly reports whether ReadOnly has made ctx.
func IsReadOnly(ctx context.Context) bool { return ctx.Value(readOnlyKey{}) != nil }
