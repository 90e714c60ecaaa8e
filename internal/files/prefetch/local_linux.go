package prefetch

import (
	"errors"

	"golang.org/x/sys/unix"
)

// wouldWait reports whether reading the byte at an offset would wait for a disk.
func wouldWait(fd int, at int64) bool {
	_, err := unix.Preadv2(fd, [][]byte{make([]byte, 1)}, at, unix.RWF_NOWAIT)
	return errors.Is(err, unix.EAGAIN)
}

// willNeed has n bytes read into the page cache.
func willNeed(fd int, at, n int64) {
	_ = unix.Fadvise(fd, at, n, unix.FADV_WILLNEED) // it is only advice
}
