package writeback

import (
	"os"

	"golang.org/x/sys/unix"
)

// Start asks the system to write a part of f to the disk, and does not wait for that.
func Start(f *os.File, offset, n int64) {
	_ = unix.SyncFileRange(int(f.Fd()), offset, n, unix.SYNC_FILE_RANGE_WRITE) // a hint
}
