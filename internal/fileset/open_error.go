package fileset

import (
	"errors"
	"fmt"
	"io/fs"
)

// OpenError returns an error that names the path and what is wrong with it, without the system
// call.
func OpenError(path string, err error) error {
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return &unreadable{"open " + path + ": there is no such file", fs.ErrNotExist}
	case errors.Is(err, fs.ErrPermission):
		return &unreadable{"open " + path + ": no permission to read it", fs.ErrPermission}
	}
	return fmt.Errorf("open: %w", err)
}

// unreadable is an error whose message does not repeat its cause.
type unreadable struct {
	text  string
	cause error
}

func (e *unreadable) Error() string { return e.text }
func (e *unreadable) Unwrap() error { return e.cause }
