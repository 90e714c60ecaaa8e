package fileset

import (
	"errors"
	"fmt"
	"io/fs"

	"github.com/eau2db/eau2/internal/system/errno"
)

// OpenError returns an error that names the path and what is wrong with it, without the system
// call.
func OpenError(path string, err error) error {
	switch {
	case errno.Is(err, fs.ErrNotExist):
		return &fileError{path, "open " + path + ": there is no such file", fs.ErrNotExist}
	case errors.Is(err, fs.ErrPermission):
		return &fileError{path, "open " + path + ": no permission to read it", fs.ErrPermission}
	}
	return fmt.Errorf("open: %w", err)
}

// Wrap returns err as the error of an operation on a file: "read a.csv: …".
func Wrap(op, path string, err error) error {
	return &fileError{path, op + " " + path + ": " + err.Error(), err}
}

// Named returns err with a path that its message has already, as after a trip over the network.
func Named(path string, err error) error { return &fileError{path, err.Error(), err} }

// PathOf returns the path that this package has last put into an error, or "".
func PathOf(err error) string {
	if e, ok := errors.AsType[*fileError](err); ok {
		return e.path
	}
	return ""
}

// fileError is an error whose message names a file.
type fileError struct {
	path  string
	text  string
	cause error
}

func (e *fileError) Error() string { return e.text }
func (e *fileError) Unwrap() error { return e.cause }
