package vfs

import (
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"

	"github.com/eau2db/eau2/internal/system/osfile"
	"github.com/eau2db/eau2/internal/system/writeback"
)

// OS is the operating system's file system.
var OS FS = osFS{}

type osFS struct{}

func (osFS) Mkdir(name string) error { return os.Mkdir(name, 0o700) }

func (osFS) List(dir string) ([]string, error) {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil, err
	}
	names := make([]string, len(entries))
	for i, e := range entries {
		names[i] = e.Name()
	}
	return visible(names), nil
}

// Create removes a file that has the name: if it is a link, the writes must not go to another file.
func (osFS) Create(name string) (File, error) {
	const flag = os.O_WRONLY | os.O_CREATE | os.O_EXCL
	mode := fileMode(name)
	f, err := osfile.Open(name, flag, mode)
	if errors.Is(err, fs.ErrExist) {
		if err := osfile.Remove(name); err != nil {
			return nil, err
		}
		f, err = osfile.Open(name, flag, mode)
	}
	if err != nil {
		return nil, err
	}
	return osFile{f}, nil
}

func (osFS) Reopen(name string) (File, error) {
	f, err := openRegular(name, os.O_WRONLY)
	if err != nil {
		return nil, err
	}
	return osFile{f}, nil
}

func (osFS) ReadFile(name string) ([]byte, error) {
	f, err := openRegular(name, os.O_RDONLY)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	return io.ReadAll(f)
}

// openRegular opens a file. It neither follows a link nor waits for the other end of a pipe.
func openRegular(name string, flag int) (*os.File, error) {
	var mode os.FileMode
	if flag&os.O_CREATE != 0 {
		mode = fileMode(name)
	}
	f, err := openFile(name, flag, mode)
	if errors.Is(err, syscall.ELOOP) {
		return nil, &os.PathError{Op: "open", Path: name, Err: ErrNotRegular}
	}
	if err != nil {
		return nil, err
	}
	info, err := f.Stat()
	if err == nil && !info.Mode().IsRegular() {
		err = &os.PathError{Op: "open", Path: name, Err: ErrNotRegular}
	}
	if err != nil {
		return nil, errors.Join(err, f.Close())
	}
	return f, nil
}

// fileMode returns the permissions of a new file. Only the owner may use it, unless the group may
// write to the directory: then the group may use the file, too.
func fileMode(name string) os.FileMode {
	if dir, err := os.Stat(filepath.Dir(name)); err == nil && dir.Mode()&0o020 != 0 {
		return 0o660
	}
	return 0o600
}

func (osFS) Rename(from, to string) error { return osfile.Rename(from, to) }

func (osFS) Remove(name string) error { return osfile.Remove(name) }

func (osFS) SyncDir(dir string) error { return osfile.SyncDir(dir, (*os.File).Sync) }

type osFile struct{ *os.File }

func (f osFile) StartWriteBack(off, n int64) { writeback.Start(f.File, off, n) }

func (f osFile) Sync() error { return writeback.Sync(f.File) }
