package destination

import (
	"os"

	"golang.org/x/sys/unix"
)

// startFlush asks the system to write a part of f to the disk, and does not wait for that.
func startFlush(f *os.File, offset, n int64) {
	_ = unix.SyncFileRange(int(f.Fd()), offset, n, unix.SYNC_FILE_RANGE_WRITE) // a hint
}
