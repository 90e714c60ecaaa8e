package exec

import (
	"errors"
	"fmt"

	"github.com/eau2db/eau2/internal/optionerr"
	"github.com/eau2db/eau2/internal/system/machine"
	"github.com/eau2db/eau2/internal/system/tempfile"
)

// errors.Is finds ErrOutOfMemory in every *ErrMemory.
var ErrOutOfMemory = errors.New("out of memory")

// Is reports whether target is ErrOutOfMemory.
func (e *ErrMemory) Is(target error) bool { return target == ErrOutOfMemory }

// ErrMemory is the error of a query that needs more memory than the budget has left.
type ErrMemory struct {
	What        string
	Want, Limit int64
	Disk        string `json:",omitempty"` // why the rows could not be spilled, or ""
	TempIsFull  bool   `json:",omitempty"` // that reason is tempfile.ErrFull
	OfUser      bool   `json:",omitempty"` // the limit is that of a Quota
	OfSession   bool   `json:",omitempty"` // the limit is that of Caps
}

// Unwrap returns the options that raise the limits, if there are any.
func (e *ErrMemory) Unwrap() error {
	var options []error
	if !e.OfUser && !e.OfSession {
		options = append(options, optionerr.Option("Memory"))
	}
	if e.TempIsFull {
		options = append(options, optionerr.Option("TempLimit"))
	}
	if len(options) == 1 {
		return options[0]
	}
	return errors.Join(options...)
}

// Error returns a message that names the operator. Want is only its next step, not all it lacks.
func (e *ErrMemory) Error() string {
	budget := "the budget of " + machine.FormatLimit(e.Limit)
	if e.OfUser {
		budget = "the user's max_user_memory"
	} else if e.OfSession {
		budget = "the session's memory_limit"
	}
	if e.Disk != "" {
		return fmt.Sprintf("out of memory: %s does not fit in %s, nor on disk: %s", e.What, budget, e.Disk)
	}
	return fmt.Sprintf("out of memory: %s needs more than %s leaves", e.What, budget)
}

// withDisk returns e for rows that could not be spilled because of err. It returns nil for nil.
func (e *ErrMemory) withDisk(err error) error {
	if err == nil {
		return nil
	}
	failed := *e
	failed.Disk, failed.TempIsFull = err.Error(), errors.Is(err, tempfile.ErrFull)
	return &failed
}

func (m *Memory) refusal(n int64, what string) *ErrMemory {
	return &ErrMemory{What: what, Want: n, Limit: m.limit, OfUser: m.limit > 0 && m.Quota().Bytes == m.limit,
		OfSession: m.limit > 0 && m.Caps().Bytes == m.limit}
}
