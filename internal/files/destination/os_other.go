//go:build !unix

package destination

import (
	"errors"
	"io/fs"
	"os"

	"github.com/eau2db/eau2/internal/system/osfile"
)

const noWait = 0

// syncFlag opens a file that is only to be synced.
const syncFlag = os.O_WRONLY

var noReader = errors.New("no reader")

// duplicate returns another File for an open file. Both write at the same offset.
func duplicate(fd int) (*os.File, error) {
	if fd != 1 {
		return nil, fs.ErrInvalid
	}
	return os.Stdout, nil
}

// copyPermissions gives f the permissions of the file that it replaces.
func copyPermissions(f *os.File, old fs.FileInfo) error { return f.Chmod(old.Mode().Perm()) }

// replace renames a file.
func replace(from, to string) error { return osfile.Rename(from, to) }
