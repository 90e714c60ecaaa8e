package vfs

import (
	"errors"
	"io/fs"
	"os"

	"github.com/eau2db/eau2/internal/system/osfile"
)

// Windows may need two steps to replace a file that is in use. These functions hide the state
// between them from readers, and end it when the directory is locked after a crash.

func openFile(name string, flag int, mode os.FileMode) (f *os.File, err error) {
	for _, path := range []string{name, osfile.Replaced(name), name} { // the second step may come meanwhile
		if f, err = osfile.Open(path, flag, mode); !errors.Is(err, fs.ErrNotExist) {
			break
		}
	}
	return f, err
}

func visible(names []string) []string { return osfile.Visible(names) }

func recoverNames(dir string) error { return osfile.Recover(dir) }
