//go:build !unix

package sor

import (
	"context"
	"io"
	"os"
)

// ReadFlags are what a file should be opened with, so that opening a pipe does not wait for a
// writer, where the system has such a flag.
const ReadFlags = os.O_RDONLY

func stat(path string) (Stamp, error) {
	info, err := os.Stdin.Stat()
	if path != "-" {
		info, err = os.Stat(path)
	}
	if err != nil {
		return Stamp{}, err
	}
	at := info.ModTime().UnixNano()
	return Stamp{Regular: info.Mode().IsRegular(), size: info.Size(), modified: at, changed: at}, nil
}

// interruptible returns f. On this system, a read that waits cannot be interrupted.
func interruptible(_ context.Context, f *os.File) io.Reader { return f }
