package diskhealth

import (
	"cmp"

	"golang.org/x/sys/unix"
)

// blockSize returns the unit of the counts of blocks. Bsize is only the best size of a transfer,
// which some network file systems make far larger.
func blockSize(s *unix.Statfs_t) int64 { return cmp.Or(int64(s.Frsize), int64(s.Bsize)) }
