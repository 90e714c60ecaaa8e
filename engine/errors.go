package engine

import (
	"errors"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/distribute"
	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/server"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/engine/internal/statement"
	"github.com/eau2db/eau2/internal/optionerr"
	"github.com/eau2db/eau2/internal/system/activity"
	"github.com/eau2db/eau2/internal/system/task"
)

// Errors that a program may have to tell apart. errors.Is finds them.
var (
	ErrClosed      = distribute.ErrClosed    // the Engine was closed
	ErrNoTable     = cluster.ErrNoTable      // no table has that name
	ErrTableExists = cluster.ErrTableExists  // the name is taken
	ErrLocked      = cluster.ErrLocked       // another process has the directory open; see Options.ReadOnly
	ErrReadOnly    = cluster.ErrReadOnly     // the engine was opened with Options.ReadOnly
	ErrOutOfMemory = exec.ErrOutOfMemory     // a statement needs more memory than Options.Memory leaves
	ErrLockTimeout = activity.ErrLockTimeout // the statement has waited for a lock as long as its lock_timeout
	ErrKilled      = statement.ErrKilled     // KILL has ended the statement

	ErrConflict       = cluster.ErrConflict       // another transaction interfered: roll back, and run this one again
	ErrConstraint     = cluster.ErrConstraint     // a row violates a key or NOT NULL
	ErrUnknownOutcome = cluster.ErrUnknownOutcome // a commit may have taken effect, or not
	ErrNoMajority     = cluster.ErrNoMajority     // too few voters of the cluster are up; nothing has changed
	ErrTxDone         = statement.ErrTxDone       // the transaction was committed or rolled back
)

// OptionError is a cause of errors that another option of the program would have prevented. It is
// the name of a field of Options, remote.ServeOptions or remote.ClusterOptions, such as "Memory",
// or "Args" for the arguments of a statement. errors.As finds it, also if the error comes from a
// node.
type OptionError = optionerr.Option

// Error is an error of a statement, or of a pipeline.
type Error struct {
	Statement string // the text of the statement
	Pos       int    // the position in Statement, in bytes; -1 when it is not known
	Line, Col int    // the same position in characters, from 1; 0 if it is unknown
	Msg       string
	Hint      string // "did you mean `author`?", or ""
	Err       error  // the cause; may be nil
	Code      string // an SQLSTATE, or "" if it follows from the cause; use SQLState
}

// Error returns the message with line and column.
func (e *Error) Error() string { return (*syntax.Error)(e).Error() }

// Unwrap returns the cause.
func (e *Error) Unwrap() error { return e.Err }

// SQLState returns the code that PostgreSQL has for such an error, such as "42P01" for an unknown
// table or "23505" for a repeated key.
func (e *Error) SQLState() string { return server.SQLState((*syntax.Error)(e)) }

// Detail returns the message, the position in the statement for a terminal of 80 columns, and the
// hint, without a line break at the end. It has no control characters.
func (e *Error) Detail() string { return (*syntax.Error)(e).Detail() }

// Stack returns the stack of the goroutine in which a function of the program has panicked, or ""
// if that is not the cause.
func (e *Error) Stack() string {
	if p := (*task.Panic)(nil); errors.As(e.Err, &p) {
		return string(p.Stack)
	}
	return ""
}

// Excerpt returns the statement's line, or the part of it around the position that fits into a
// terminal of width columns, and a caret below it. The Error must have a position.
func (e *Error) Excerpt(width int) string { return (*syntax.Error)(e).Excerpt(width) }

// asError returns err as an *Error.
func asError(err error) error {
	if err == nil || errors.As(err, new(*Error)) {
		return err
	}
	if e, ok := err.(*syntax.Error); ok {
		return (*Error)(e)
	}
	return &Error{Pos: -1, Msg: err.Error(), Err: err}
}
