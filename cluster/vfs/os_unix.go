//go:build unix

package vfs

import (
	"errors"
	"io"
	"os"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"

	"github.com/eau2db/eau2/internal/system/writeback"
)

// openFlags are the flags for opening files that must be regular.
const openFlags = unix.O_NOFOLLOW | unix.O_NONBLOCK

func (osFS) SyncDir(dir string) error {
	d, err := os.Open(dir)
	if err != nil {
		return err
	}
	err = d.Sync()
	return errors.Join(err, d.Close())
}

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

func (osFS) Map(name string) (Mapping, error) {
	f, err := openRegular(name, os.O_RDONLY)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	st, err := f.Stat()
	if err != nil {
		return nil, err
	}
	if st.Size() == 0 {
		return &mapping{name: name, info: st}, nil
	}
	if st.Size() != int64(int(st.Size())) {
		return nil, &os.PathError{Op: "mmap", Path: name, Err: unix.EFBIG}
	}
	start, err := unix.MmapPtr(int(f.Fd()), 0, nil, uintptr(st.Size()), unix.PROT_READ, unix.MAP_SHARED)
	if err != nil {
		return nil, &os.PathError{Op: "mmap", Path: name, Err: err}
	}
	return &mapping{unsafe.Slice((*byte)(start), st.Size()), name, st}, nil
}

type mapping struct {
	b    []byte
	name string
	info os.FileInfo // the file's state when it was mapped
}

func (m *mapping) Bytes() []byte { return m.b }

// Release takes the pages out of the memory of the process. The next read maps them again.
func (m *mapping) Release() { _ = unix.Madvise(m.b, unix.MADV_DONTNEED) }

func (m *mapping) Close() error {
	if m.b == nil {
		return nil
	}
	b := m.b
	m.b = nil
	return writeback.Unmap(b)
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
