//go:build linux || darwin || freebsd

package diskhealth

import "golang.org/x/sys/unix"

// FreeSpace returns the bytes that can still be written to a directory, or -1 if that is not known.
func FreeSpace(dir string) int64 {
	var s unix.Statfs_t
	if unix.Statfs(dir, &s) != nil {
		return -1
	}
	return int64(s.Bavail) * blockSize(&s)
}
