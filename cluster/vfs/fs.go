package vfs

import (
	"errors"
	"io"
	"time"
	"unsafe"
)

// FS is a file system. Names are paths as package path/filepath makes them. Errors are
// *fs.PathError or similar, and match fs.ErrNotExist, fs.ErrExist, fs.ErrPermission and syscall
// errors where these apply. Any number of goroutines may use an FS.
type FS interface {
	// Mkdir makes a directory. Its parent must exist, and the name must be free.
	Mkdir(name string) error
	// List returns the sorted names of the files in a directory.
	List(dir string) ([]string, error)
	// Changed returns the time when a file was last made, renamed or removed in a directory. A file
	// system that cannot tell returns the present time.
	Changed(dir string) (time.Time, error)
	// Create makes a new file. If a file has the name already, the new one replaces it.
	Create(name string) (File, error)
	// ReadFile returns the content of a file.
	ReadFile(name string) ([]byte, error)
	// Map makes the content of a file readable as memory.
	Map(name string) (Mapping, error)
	// Rename gives a file another name. If another file has that name, Rename replaces it
	// atomically.
	Rename(from, to string) error
	// Remove removes a file. Mappings of it stay valid.
	Remove(name string) error
	// SyncDir makes the names in a directory durable. It does nothing if the file system cannot.
	SyncDir(dir string) error
	// Lock locks a file for this process, until the Closer is closed or the process ends. It makes
	// the file if there is none, and writes note to it. It returns ErrLocked if the file is locked
	// already.
	Lock(name, note string) (io.Closer, error)
}

// Reopener is an FS that can write to a file again. With it, a directory with a commit log opens
// and drops tables on a full disk.
type Reopener interface {
	// Reopen opens an existing file for writing, and keeps its content.
	Reopen(name string) (File, error)
}

// File is a file being written.
type File interface {
	// WriteAt writes b at off. Several goroutines may call it for ranges that do not overlap.
	WriteAt(b []byte, off int64) (int, error)
	// StartWriteBack is a hint that the range will be synced, so that writing it to the disk may
	// begin.
	StartWriteBack(off, n int64)
	// Sync makes the content durable.
	Sync() error
	Close() error
}

// Mapping is the content of a file as read-only memory. Writing to the memory is a fault, and so is
// reading it if the disk fails or the file has become shorter.
type Mapping interface {
	// Bytes returns the content, which begins at an address that is a multiple of 64. It is valid
	// until Close.
	Bytes() []byte
	Close() error
}

// ErrLocked says that somebody else holds the lock.
var ErrLocked = errors.New("locked")

// ErrNotRegular says that a name belongs to a link, a pipe or a device. These are neither read nor
// written.
var ErrNotRegular = errors.New("not a regular file")

// InMemory returns a Mapping of a copy of b.
func InMemory(b []byte) Mapping {
	return &memory{append(aligned(len(b)), b...)}
}

// aligned returns an empty slice of capacity n that begins at a multiple of 64.
func aligned(n int) []byte {
	b := make([]byte, n+63)
	skip := -int(uintptr(unsafe.Pointer(unsafe.SliceData(b)))) & 63
	return b[skip : skip : skip+n]
}

type memory struct{ b []byte }

func (m *memory) Bytes() []byte { return m.b }
func (m *memory) Close() error  { m.b = nil; return nil }
