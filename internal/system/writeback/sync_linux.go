package writeback

import (
	"os"
	"syscall"
	"unsafe"
)

// Sync is f.Sync, but lets another goroutine have the core at once. After a plain system call, Go's
// scheduler takes up to 20 ms to notice that it waits, which is longer than most syncs.
func Sync(f *os.File) error {
	conn, err := f.SyscallConn()
	if err != nil {
		return err
	}
	errno := syscall.EINTR
	for errno == syscall.EINTR && err == nil {
		err = conn.Control(func(fd uintptr) { errno = blocking(syscall.SYS_FSYNC, fd, 0) })
	}
	switch {
	case err != nil:
		return &os.PathError{Op: "sync", Path: f.Name(), Err: os.ErrClosed}
	case errno != 0:
		return &os.PathError{Op: "sync", Path: f.Name(), Err: errno}
	}
	return nil
}

// Unmap ends a mapping of unix.MmapPtr, and gives up its core as Sync does. If the file is deleted,
// the system frees its blocks now, which may wait for the disk.
func Unmap(b []byte) error {
	if errno := blocking(syscall.SYS_MUNMAP, uintptr(unsafe.Pointer(&b[0])), uintptr(len(b))); errno != 0 {
		return errno
	}
	return nil
}

// blocking must neither grow its stack nor call into the runtime during the system call.
//
//go:nosplit
//go:norace
//go:noinline
func blocking(call, a, b uintptr) syscall.Errno {
	entersyscallblock()
	_, _, errno := syscall.RawSyscall(call, a, b, 0)
	exitsyscall()
	return errno
}

// The runtime keeps these two for other packages: see go.dev/issue/67401.

//go:linkname entersyscallblock runtime.entersyscallblock
func entersyscallblock()

//go:linkname exitsyscall runtime.exitsyscall
func exitsyscall()
