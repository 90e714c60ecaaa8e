package osfile

import (
	"os"
	"syscall"
	"unsafe"

	"golang.org/x/sys/windows"
)

// CanMap says whether Map works on this system.
const CanMap = true

// Map returns the first size bytes of a file as memory, which is valid until Unmap, even if the
// file is closed. size must be positive.
func Map(f *os.File, size int64, writable bool) ([]byte, error) {
	if size != int64(int(size)) {
		return nil, &os.PathError{Op: "mmap", Path: f.Name(), Err: syscall.EFBIG}
	}
	protection, access := uint32(windows.PAGE_READONLY), uint32(windows.FILE_MAP_READ)
	if writable {
		protection, access = windows.PAGE_READWRITE, windows.FILE_MAP_WRITE
	}
	section, err := windows.CreateFileMapping(windows.Handle(f.Fd()), nil, protection, 0, 0, nil)
	if err != nil {
		return nil, &os.PathError{Op: "mmap", Path: f.Name(), Err: err}
	}
	defer windows.CloseHandle(section) // the view keeps it
	start, err := windows.MapViewOfFile(section, access, 0, 0, uintptr(size))
	if err != nil {
		return nil, &os.PathError{Op: "mmap", Path: f.Name(), Err: err}
	}
	return unsafe.Slice(*(**byte)(unsafe.Pointer(&start)), size), nil
}

// Unmap ends a mapping.
func Unmap(b []byte) error { return windows.UnmapViewOfFile(address(b)) }

// Release takes the pages of a mapping out of the memory of the process, until they are read again.
func Release(b []byte) {
	_ = windows.VirtualUnlock(address(b), uintptr(len(b))) // it does that for pages that are not locked
}

func address(b []byte) uintptr { return uintptr(unsafe.Pointer(unsafe.SliceData(b))) }
