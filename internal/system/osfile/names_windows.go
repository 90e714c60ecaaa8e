package osfile

import (
	"cmp"
	"crypto/rand"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"

	"golang.org/x/sys/windows"
)

const syncDirFlags = os.O_WRONLY | windows.O_FILE_FLAG_BACKUP_SEMANTICS

// The hidden names of files begin with these.
const (
	removedPrefix  = ".eau2-removed-"  // the file waits for its last user
	replacedPrefix = ".eau2-replaced-" // its own name follows, which it is giving to another file
)

// Open is os.OpenFile. The file can be renamed, removed and replaced while it is open. O_TRUNC is
// not supported.
func Open(name string, flag int, _ fs.FileMode) (*os.File, error) {
	access := uint32(windows.GENERIC_READ)
	switch {
	case flag&os.O_APPEND != 0:
		access = windows.FILE_GENERIC_WRITE&^windows.FILE_WRITE_DATA | windows.FILE_READ_ATTRIBUTES
	case flag&os.O_WRONLY != 0:
		access = windows.GENERIC_WRITE | windows.FILE_READ_ATTRIBUTES
	case flag&os.O_RDWR != 0:
		access |= windows.GENERIC_WRITE
	}
	switch {
	case flag&os.O_EXCL != 0:
		return create(name, access, windows.CREATE_NEW, windows.FILE_FLAG_OPEN_REPARSE_POINT)
	case flag&os.O_CREATE != 0:
		return create(name, access, windows.OPEN_ALWAYS, windows.FILE_ATTRIBUTE_NORMAL)
	}
	return create(name, access, windows.OPEN_EXISTING, windows.FILE_FLAG_BACKUP_SEMANTICS) // for directories
}

func create(name string, access, disposition, flags uint32) (*os.File, error) {
	const share = windows.FILE_SHARE_READ | windows.FILE_SHARE_WRITE | windows.FILE_SHARE_DELETE
	path, err := windows.UTF16PtrFromString(name)
	if err != nil {
		return nil, &fs.PathError{Op: "open", Path: name, Err: err}
	}
	h, err := windows.CreateFile(path, access, share, nil, disposition, flags, 0)
	if err != nil {
		return nil, &fs.PathError{Op: "open", Path: name, Err: err}
	}
	return os.NewFile(uintptr(h), name), nil
}

// CreateUnnamed is os.CreateTemp for a file that disappears when it is neither open nor mapped any
// more, however the process ends. If the file system cannot do that, the caller must remove name.
func CreateUnnamed(dir, prefix string) (f *os.File, name string, err error) {
	const flags = windows.FILE_ATTRIBUTE_TEMPORARY | windows.FILE_FLAG_DELETE_ON_CLOSE
	path := filepath.Join(cmp.Or(dir, os.TempDir()), prefix+rand.Text())
	f, err = create(path, windows.GENERIC_READ|windows.GENERIC_WRITE, windows.CREATE_NEW, flags)
	return f, "", err
}

// Remove is os.Remove, also for a file that is mapped or that Open has opened.
func Remove(name string) error {
	if !isRegular(name) {
		return os.Remove(name)
	}
	hidden := filepath.Join(filepath.Dir(name), removedPrefix+rand.Text())
	if os.Rename(name, hidden) != nil { // a full disk may have no room for the name
		return os.Remove(name)
	}
	discard(hidden)
	return nil
}

// RemoveAll is os.RemoveAll. That and os.Root delete by a request that some file systems, and Wine,
// answer with "invalid function".
func RemoveAll(path string) error {
	if err := os.RemoveAll(path); !errors.Is(err, windows.ERROR_INVALID_FUNCTION) {
		return err
	}
	return removeEach(path)
}

func removeEach(path string) error {
	if info, err := os.Lstat(path); err == nil && info.IsDir() { // false for a link or a junction
		entries, _ := os.ReadDir(path) // removing the directory gives the error
		for _, e := range entries {
			if err := removeEach(filepath.Join(path, e.Name())); err != nil {
				return err
			}
		}
	}
	if err := os.Remove(path); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}

// RemoveIn is root.Remove, also where it fails as os.RemoveAll may.
func RemoveIn(root *os.Root, name string) error {
	if err := root.Remove(name); !errors.Is(err, windows.ERROR_INVALID_FUNCTION) {
		return err
	}
	f, err := root.OpenFile(name, os.O_RDONLY|windows.O_FILE_FLAG_DELETE_ON_CLOSE|windows.O_FILE_FLAG_OPEN_REPARSE_POINT, 0)
	if err != nil {
		return err
	}
	return f.Close()
}

// discard removes a file when its last user has closed it. If that fails, it is left to Recover.
func discard(name string) {
	if os.Remove(name) == nil {
		return
	}
	// Unlike DeleteFile, this is not refused for a mapped file.
	if f, err := create(name, windows.DELETE, windows.OPEN_EXISTING, windows.FILE_FLAG_DELETE_ON_CLOSE); err == nil {
		f.Close()
	}
}

func isRegular(name string) bool {
	info, err := os.Lstat(name)
	return err == nil && info.Mode().IsRegular()
}

// Rename is os.Rename, also if a file at the new name is mapped or Open has opened it. Where that
// takes two steps, the old file is at Replaced(to) between them, and after a crash there.
func Rename(from, to string) error {
	err := os.Rename(from, to)
	isInUse := errors.Is(err, syscall.ERROR_ACCESS_DENIED) || errors.Is(err, windows.ERROR_SHARING_VIOLATION)
	if !isInUse || !isRegular(from) {
		return err
	}
	if renameInRoot(from, to) {
		return nil
	}
	replacing.Lock()
	defer replacing.Unlock()
	old := Replaced(to)
	if !isRegular(to) || os.Rename(to, old) != nil {
		return err
	}
	if err := os.Rename(from, to); err != nil {
		return errors.Join(err, os.Rename(old, to))
	}
	_ = Remove(old) // otherwise Recover does it
	return nil
}

// replacing is held while a file is at its Replaced name.
var replacing sync.Mutex

// renameInRoot reports whether it has renamed a file within its directory. Unlike os.Rename, an
// os.Root replaces an open file in one step on NTFS.
func renameInRoot(from, to string) bool {
	if filepath.Dir(from) != filepath.Dir(to) {
		return false
	}
	root, err := os.OpenRoot(filepath.Dir(to))
	if err != nil {
		return false
	}
	defer root.Close()
	return root.Rename(filepath.Base(from), filepath.Base(to)) == nil
}

// Replaced returns the path that a file may have while Rename replaces it.
func Replaced(name string) string {
	return filepath.Join(filepath.Dir(name), replacedPrefix+filepath.Base(name))
}

// Visible returns the sorted names of a directory as if Remove and Rename took one step.
func Visible(names []string) []string {
	names = slices.DeleteFunc(names, func(name string) bool { return strings.HasPrefix(name, removedPrefix) })
	for i, name := range names {
		names[i] = strings.TrimPrefix(name, replacedPrefix)
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// Recover clears up what a crash in Remove or Rename has left in a directory. Nobody else may
// change the directory meanwhile.
func Recover(dir string) error {
	entries, err := os.ReadDir(dir)
	for _, e := range entries {
		path := filepath.Join(dir, e.Name())
		name, wasReplaced := strings.CutPrefix(e.Name(), replacedPrefix)
		switch {
		case strings.HasPrefix(name, removedPrefix):
			discard(path)
		case !wasReplaced:
		case slices.ContainsFunc(entries, func(e fs.DirEntry) bool { return e.Name() == name }):
			err = errors.Join(err, Remove(path))
		default:
			err = errors.Join(err, os.Rename(path, filepath.Join(dir, name)))
		}
	}
	return err
}
