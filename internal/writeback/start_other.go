//go:build !linux

package writeback

import "os"

// Start does nothing, except on Linux.
func Start(*os.File, int64, int64) {}
