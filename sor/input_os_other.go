//go:build !unix

package sor

import (
	"context"
	"io"
	"os"

	"github.com/eau2db/eau2/internal/system/osfile"
)

// ReadFlags are what a file should be opened with, so that opening a pipe does not wait for a
// writer, where the system has such a flag.
const ReadFlags = osfile.ReadFlags

// interruptible returns f. On this system, a read that waits cannot be interrupted.
func interruptible(_ context.Context, f *os.File) io.Reader { return f }
