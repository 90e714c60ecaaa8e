//go:build !unix

package vfs

import (
	"errors"
	"io"
	"os"
	"path/filepath"
	"time"
)

// Changed returns the present time. Not all file systems of such a system can tell.
func (osFS) Changed(string) (time.Time, error) { return time.Now(), nil }

// Lock removes the file and makes it again. That fails while another process has the file open.
func (osFS) Lock(name, note string) (io.Closer, error) {
	if err := os.Remove(name); err != nil && !os.IsNotExist(err) {
		return nil, &os.PathError{Op: "lock", Path: name, Err: ErrLocked}
	}
	f, err := os.OpenFile(name, os.O_RDWR|os.O_CREATE|os.O_EXCL, fileMode(name))
	if os.IsExist(err) { // another process was faster
		return nil, &os.PathError{Op: "lock", Path: name, Err: ErrLocked}
	}
	if err != nil {
		return nil, err
	}
	if err := recoverNames(filepath.Dir(name)); err != nil {
		return nil, errors.Join(err, f.Close())
	}
	_, _ = f.WriteString(note) // only people read the note
	return f, nil
}
