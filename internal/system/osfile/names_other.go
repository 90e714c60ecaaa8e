//go:build !windows

package osfile

import (
	"io/fs"
	"os"
)

const syncDirFlags = os.O_RDONLY

// Open is os.OpenFile. The file can be renamed, removed and replaced while it is open.
func Open(name string, flag int, mode fs.FileMode) (*os.File, error) {
	return os.OpenFile(name, flag, mode)
}

// Remove is os.Remove, also for a file that is mapped or that Open has opened.
func Remove(name string) error { return os.Remove(name) }

// RemoveAll is os.RemoveAll.
func RemoveAll(path string) error { return os.RemoveAll(path) }

// RemoveIn is root.Remove.
func RemoveIn(root *os.Root, name string) error { return root.Remove(name) }

// Rename is os.Rename, also if a file at the new name is mapped or Open has opened it.
func Rename(from, to string) error { return os.Rename(from, to) }

// CreateUnnamed is os.CreateTemp for a file that disappears when it is neither open nor mapped any
// more, however the process ends. If the file system cannot do that, the caller must remove name.
func CreateUnnamed(dir, prefix string) (f *os.File, name string, err error) {
	f, err = os.CreateTemp(dir, prefix)
	if err == nil && os.Remove(f.Name()) != nil {
		name = f.Name()
	}
	return f, name, err
}
