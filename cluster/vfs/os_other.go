//go:build !unix

package vfs

import (
	"io"
	"os"
	"time"
)

const openFlags = 0 // this system has no such flags

// SyncDir does nothing. This system has no way to sync a directory.
func (osFS) SyncDir(string) error { return nil }

// Changed returns the present time. Not all file systems of such a system can tell.
func (osFS) Changed(string) (time.Time, error) { return time.Now(), nil }

// Map reads the file into memory.
func (fs osFS) Map(name string) (Mapping, error) {
	b, err := fs.ReadFile(name)
	if err != nil {
		return nil, err
	}
	return InMemory(b), nil
}

// Lock removes the file and makes it again. That fails while another process has the file open.
func (osFS) Lock(name, note string) (io.Closer, error) {
	if err := os.Remove(name); err != nil && !os.IsNotExist(err) {
		return nil, &os.PathError{Op: "lock", Path: name, Err: ErrLocked}
	}
	f, err := os.OpenFile(name, os.O_RDWR|os.O_CREATE|os.O_EXCL, fileMode(name))
	if err != nil {
		return nil, err
	}
	_, _ = f.WriteString(note) // only people read the note
	return f, nil
}
