//go:build !unix && !windows

package osfile

import (
	"errors"
	"os"
)

// CanMap says whether Map works on this system.
const CanMap = false

// Map fails on this system.
func Map(*os.File, int64, bool) ([]byte, error) { return nil, errors.ErrUnsupported }

// Unmap fails on this system.
func Unmap([]byte) error { return errors.ErrUnsupported }

// Release does nothing on this system.
func Release([]byte) {}
