//go:build unix

package vfs

import (
	"io"
	"os"
	"time"

	"golang.org/x/sys/unix"
)

func openFile(name string, flag int, mode os.FileMode) (*os.File, error) {
	return os.OpenFile(name, flag|unix.O_NOFOLLOW|unix.O_NONBLOCK, mode)
}

func visible(names []string) []string { return names }

// Changed opens the directory, because a network file system then revalidates its attributes.
func (osFS) Changed(dir string) (time.Time, error) {
	d, err := os.Open(dir)
	if err != nil {
		return time.Time{}, err
	}
	defer d.Close()
	info, err := d.Stat()
	if err != nil {
		return time.Time{}, err
	}
	return info.ModTime(), nil
}

func (osFS) Lock(name, note string) (io.Closer, error) {
	f, err := openRegular(name, os.O_RDWR|os.O_CREATE)
	if err != nil {
		return nil, err
	}
	err = unix.Flock(int(f.Fd()), unix.LOCK_EX|unix.LOCK_NB)
	if err == unix.EWOULDBLOCK {
		f.Close()
		return nil, &os.PathError{Op: "lock", Path: name, Err: ErrLocked}
	}
	if err != nil {
		f.Close()
		return nil, &os.PathError{Op: "lock", Path: name, Err: err}
	}
	// The note is for people. A full disk must not prevent the lock.
	if f.Truncate(0) == nil {
		_, _ = f.WriteAt([]byte(note), 0)
	}
	return f, nil
}
