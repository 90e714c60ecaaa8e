//go:build unix

package filepool

import (
	"errors"
	"os"
	"syscall"
)

func init() {
	changes["a pipe"] = func(path string) error { return errors.Join(os.Remove(path), syscall.Mkfifo(path, 0o600)) }
}
