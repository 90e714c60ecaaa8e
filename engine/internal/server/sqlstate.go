package server

import (
	"cmp"
	"errors"
	"io/fs"
	"strings"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/distribute"
	"github.com/eau2db/eau2/engine/internal/sql"
	"github.com/eau2db/eau2/internal/task"
	"github.com/eau2db/eau2/internal/tempfile"
)

var classStates = [...]string{Canceled: "57014", Timeout: "57014", Exhausted: "53200", Denied: "42501", Unavailable: "57P03",
	Corrupt: "XX001", NotFound: "42P01", Exists: "42P07", Conflict: "40001", Constraint: "23505", Unknown: "40003"}

// SQLState returns PostgreSQL's code for an error. Any error in the chain may have its own, from a
// method SQLState() string. Otherwise the code follows from the cause, or else from the message.
func SQLState(err error) string {
	class, msg, other := ClassOf(err), err.Error(), "22000" // a statement has failed on its data
	if e := (*sql.Error)(nil); errors.As(err, &e) {
		msg = e.Msg
		if e.Pos >= 0 {
			other = "42000" // it is wrong
		}
	}
	switch own := sql.OwnState(err); {
	case class == Unknown, class == Conflict:
	case errors.Is(err, cluster.ErrReplaced): // the name may have a table again
		return classStates[Conflict]
	case own != "":
		return own
	case class == Constraint && strings.Contains(msg, " NOT NULL, ") && !strings.HasSuffix(msg, " twice"):
		return "23502"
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
	return cmp.Or(classStates[class], sql.MessageState(msg), other)
}
