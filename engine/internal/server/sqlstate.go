package server

import (
	"cmp"
	"errors"
	"io/fs"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/distribute"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/system/task"
	"github.com/eau2db/eau2/internal/system/tempfile"
)

var classStates = [...]string{
	Canceled:    sqlstate.QueryCanceled,
	Timeout:     sqlstate.QueryCanceled,
	Exhausted:   sqlstate.OutOfMemory,
	Denied:      sqlstate.InsufficientPrivilege,
	Unavailable: sqlstate.CannotConnectNow,
	Corrupt:     sqlstate.DataCorrupted,
	NotFound:    sqlstate.UndefinedTable,
	Exists:      sqlstate.DuplicateTable,
	Conflict:    sqlstate.SerializationFailure,
	Constraint:  sqlstate.UniqueViolation,
	Unknown:     sqlstate.StatementCompletionUnknown,
	NoMajority:  sqlstate.CannotConnectNow,
}

// SQLState returns PostgreSQL's code for an error. Any error in the chain may have its own: see
// package sqlstate. Otherwise the code follows from the cause.
func SQLState(err error) string {
	class := ClassOf(err)
	other := sqlstate.DataException // a statement has failed on its data
	if e := (*syntax.Error)(nil); errors.As(err, &e) && e.Pos >= 0 {
		other = sqlstate.SyntaxErrorOrAccessRule // the statement is wrong
	}
	own := sqlstate.Of(err)
	switch {
	case class == Unknown, class == Conflict, class == NoMajority:
	case errors.Is(err, cluster.ErrReplaced): // the name may have a table again
		return classStates[Conflict]
	case own != "" && class != Corrupt: // damage can look like any other error
		return own
	case errors.Is(err, ErrTooMany):
		return sqlstate.TooManyConnections
	case errors.Is(err, ErrEnding), errors.Is(err, distribute.ErrClosed):
		return sqlstate.AdminShutdown
	case cluster.IsDiskError(err), errors.Is(err, tempfile.ErrFull):
		return sqlstate.DiskFull
	case errors.Is(err, cluster.ErrReadOnly):
		return sqlstate.ReadOnlyTransaction
	case errors.Is(err, fs.ErrNotExist):
		return sqlstate.UndefinedFile
	case errors.As(err, new(*task.Panic)):
		return sqlstate.InternalError
	}
	return cmp.Or(classStates[class], other)
}
