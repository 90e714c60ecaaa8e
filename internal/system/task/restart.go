package task

import (
	"errors"
	"fmt"
	"time"
)

// A loop gives up when it has exceeded both limits. The count alone would end a fast loop that only
// waits for another commit, and the time alone would deny a slow statement its second restart.
const (
	maxRestarts    = 100
	maxRestartTime = 30 * time.Second
)

var errTooManyRestarts = fmt.Errorf("the statement has restarted more than %d times", maxRestarts)

// RestartLimit bounds a loop that restarts a statement or a part of it. The zero value is ready.
type RestartLimit struct {
	count int
	first time.Time
}

// Check counts a restart. If the loop must end instead, it returns an error that wraps the cause.
// That error also ends all outer loops.
func (l *RestartLimit) Check(cause error) error {
	if errors.Is(cause, errTooManyRestarts) {
		return cause
	}
	if l.count == 0 {
		l.first = time.Now()
	}
	l.count++
	if l.count > maxRestarts && time.Since(l.first) > maxRestartTime {
		return fmt.Errorf("%w: %w", errTooManyRestarts, cause)
	}
	return nil
}
