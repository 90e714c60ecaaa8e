package server

import (
	"context"
	"errors"
	"io/fs"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/distribute"
	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/statement"
	"github.com/eau2db/eau2/internal/tables/access"
)

// Errors of Admit. Package remote exports and explains them.
var (
	ErrTooMany  = errors.New("too many statements")
	ErrStarting = errors.New("the node is starting, and has not met the other nodes yet")
	ErrEnding   = errors.New("the node is ending; connect to another one")
)

// Class is a kind of error that clients tell apart. Each protocol has a code for it.
type Class uint8

// The classes of errors.
const (
	Invalid     Class = iota // the statement is wrong, or failed on its data
	Canceled                 // the client or KILL has ended the statement
	Timeout                  // the statement's deadline has passed
	Exhausted                // memory, or the limit of statements
	Denied                   // the client lacks the right
	Unavailable              // another node, or a later attempt, may succeed
	Corrupt                  // stored data is damaged
	NotFound                 // a table or file
	Exists                   // a table
	Conflict                 // another transaction interfered; a new attempt may succeed
	Constraint               // a row violates one
	Unknown                  // whether a commit has taken effect
	NoMajority               // too few voters are up; the connection is sound, and nothing has changed
)

// ClassOf returns the class of an error.
func ClassOf(err error) Class {
	switch {
	case errors.Is(err, cluster.ErrUnknownOutcome): // whatever its cause
		return Unknown
	case errors.Is(err, cluster.ErrNoMajority):
		return NoMajority
	case errors.Is(err, cluster.ErrConflict):
		return Conflict
	case errors.Is(err, cluster.ErrConstraint):
		return Constraint
	case errors.Is(err, context.Canceled), errors.Is(err, statement.ErrKilled):
		return Canceled
	case errors.Is(err, context.DeadlineExceeded):
		return Timeout
	case errors.Is(err, ErrTooMany), errors.As(err, new(*exec.ErrMemory)):
		return Exhausted
	case errors.Is(err, access.ErrDenied):
		return Denied
	case errors.Is(err, distribute.ErrClosed), errors.Is(err, cluster.ErrClosed), errors.Is(err, cluster.ErrUnavailable),
		errors.Is(err, ErrStarting), errors.Is(err, ErrEnding):
		return Unavailable
	case errors.Is(err, cluster.ErrCorrupt):
		return Corrupt
	case errors.Is(err, cluster.ErrNoTable), errors.Is(err, fs.ErrNotExist):
		return NotFound
	case errors.Is(err, cluster.ErrTableExists):
		return Exists
	}
	return Invalid
}
