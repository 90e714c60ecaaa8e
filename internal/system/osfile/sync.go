package osfile

import (
	"errors"
	"io/fs"
	"os"
	"runtime"
	"syscall"

	"github.com/eau2db/eau2/internal/system/errno"
)

// SyncDir makes the names in a directory durable, by calling sync with the open directory. It does
// nothing where the file system cannot do that, as some that are shared with a virtual machine or
// over a network, or where the user may write the directory but not read it.
func SyncDir(dir string, sync func(*os.File) error) error {
	d, err := os.OpenFile(dir, syncDirFlags, 0)
	if err == nil {
		err = errors.Join(sync(d), d.Close())
	}
	switch {
	case runtime.GOOS == "windows" && !errors.Is(err, fs.ErrNotExist):
		return nil // it works on NTFS, but neither that nor the errors are documented
	case CannotSync(err), errors.Is(err, fs.ErrPermission), errors.Is(err, syscall.EBADF):
		return nil
	}
	return err
}

// CannotSync reports whether the error of a sync says that the file system has no such operation.
func CannotSync(err error) bool {
	return errno.Is(err, syscall.EINVAL) || errors.Is(err, errors.ErrUnsupported)
}
