//go:build unix

package destination

import (
	"fmt"
	"io/fs"
	"os"
	"syscall"
)

// noWait makes opening a pipe that has no reader fail with noReader.
const noWait = syscall.O_NONBLOCK

// syncFlag opens a file that is only to be synced.
const syncFlag = os.O_RDONLY

const noReader = syscall.ENXIO

// duplicate returns another File for an open file. Both write at the same offset.
func duplicate(fd int) (*os.File, error) {
	syscall.ForkLock.RLock()
	defer syscall.ForkLock.RUnlock()
	n, err := syscall.Dup(fd)
	if err != nil {
		return nil, os.NewSyscallError("dup", err)
	}
	syscall.CloseOnExec(n)
	return os.NewFile(uintptr(n), fmt.Sprintf("/dev/fd/%d", fd)), nil
}

// copyPermissions gives f the owner and the permissions of the file that it replaces.
func copyPermissions(f *os.File, old fs.FileInfo) error {
	if s, ok := old.Sys().(*syscall.Stat_t); ok {
		_ = f.Chown(int(s.Uid), int(s.Gid)) // only root may give files away
	}
	return f.Chmod(old.Mode().Perm())
}

// replace renames a file. Freeing the blocks of a large old one can take as long as writing them.
// That happens when it is last closed, for which nobody needs to wait.
func replace(from, to string) error {
	if info, err := os.Stat(to); err == nil && info.Size() >= flushBytes {
		if old, err := os.OpenFile(to, os.O_RDONLY|noWait, 0); err == nil {
			defer func() { go old.Close() }()
		}
	}
	return os.Rename(from, to)
}
