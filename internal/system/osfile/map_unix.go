//go:build unix

package osfile

import (
	"os"
	"unsafe"

	"golang.org/x/sys/unix"

	"github.com/eau2db/eau2/internal/system/writeback"
)

// CanMap says whether Map works on this system.
const CanMap = true

// Map returns the first size bytes of a file as memory, which is valid until Unmap, even if the
// file is closed. size must be positive.
func Map(f *os.File, size int64, writable bool) ([]byte, error) {
	if size != int64(int(size)) {
		return nil, &os.PathError{Op: "mmap", Path: f.Name(), Err: unix.EFBIG}
	}
	protection := unix.PROT_READ
	if writable {
		protection |= unix.PROT_WRITE
	}
	start, err := unix.MmapPtr(int(f.Fd()), 0, nil, uintptr(size), protection, unix.MAP_SHARED)
	if err != nil {
		return nil, &os.PathError{Op: "mmap", Path: f.Name(), Err: err}
	}
	return unsafe.Slice((*byte)(start), size), nil
}

// Unmap ends a mapping.
func Unmap(b []byte) error { return writeback.Unmap(b) }

// Release takes the pages of a mapping out of the memory of the process, until they are read again.
func Release(b []byte) { _ = unix.Madvise(b, unix.MADV_DONTNEED) }
