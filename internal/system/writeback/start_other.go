//go:build !linux

package writeback

import "os"

// Start does nothing, except on Linux.
func Start(*os.File, int64, int64) {}

// Reserve does nothing, except on Linux.
func Reserve(*os.File, int64, int64) {}

// Sync is f.Sync.
func Sync(f *os.File) error { return f.Sync() }
