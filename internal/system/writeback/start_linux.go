package writeback

import (
	"os"

	"golang.org/x/sys/unix"
)

// Start asks the system to write a part of f to the disk, and does not wait for that.
func Start(f *os.File, offset, n int64) {
	_ = unix.SyncFileRange(int(f.Fd()), offset, n, unix.SYNC_FILE_RANGE_WRITE) // a hint
}

// Reserve asks the system for the blocks of a part of f that will be written, and keeps its size. A
// truncation frees the rest. That spares ext4 a third of the time of the writes. Other file systems
// are not asked, since some would no longer compress the file.
func Reserve(f *os.File, offset, n int64) {
	var fs unix.Statfs_t
	if fd := int(f.Fd()); unix.Fstatfs(fd, &fs) == nil && fs.Type == unix.EXT4_SUPER_MAGIC {
		_ = unix.Fallocate(fd, unix.FALLOC_FL_KEEP_SIZE, offset, n) // a hint
	}
}
