package server

import (
	"cmp"
	"errors"
	"io/fs"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/distribute"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/task"
	"github.com/eau2db/eau2/internal/tempfile"
)

var classStates = [...]string{Canceled: "57014", Timeout: "57014", Exhausted: "53200", Denied: "42501", Unavailable: "57P03",
	Corrupt: "XX001", NotFound: "42P01", Exists: "42P07", Conflict: "40001", Constraint: "23505", Unknown: "40003", NoMajority: "57P03"}

// SQLState returns PostgreSQL's code for an error. Any error in the chain may have its own: see
// package sqlstate. Otherwise the code follows from the cause.
func SQLState(err error) string {
	class := ClassOf(err)
	other := "22000" // a statement has failed on its data
	if e := (*syntax.Error)(nil); errors.As(err, &e) && e.Pos >= 0 {
		other = "42000" // the statement is wrong
	}
	own := sqlstate.Of(err)
	switch {
	case class == Unknown, class == Conflict, class == NoMajority:
	case errors.Is(err, cluster.ErrReplaced): // the name may have a table again
		return classStates[Conflict]
	case own != "" && class != Corrupt: // damage can look like any other error
		return own
	case errors.Is(err, ErrTooMany):
		return "53300"
	case errors.Is(err, ErrEnding), errors.Is(err, distribute.ErrClosed):
		return "57P01"
	case cluster.IsDiskError(err), errors.Is(err, tempfile.ErrFull):
		return "53100"
	case errors.Is(err, cluster.ErrReadOnly):
		return "25006"
	case errors.Is(err, fs.ErrNotExist):
		return "58P01"
	case errors.As(err, new(*task.Panic)):
		return "XX000"
	}
	return cmp.Or(classStates[class], other)
}
