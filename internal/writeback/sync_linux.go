package writeback

import (
	"os"
	"syscall"
	_ "unsafe" // for linkname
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
		err = conn.Control(func(fd uintptr) { errno = blockingSync(fd) })
	}
	switch {
	case err != nil:
		return &os.PathError{Op: "sync", Path: f.Name(), Err: os.ErrClosed}
	case errno != 0:
		return &os.PathError{Op: "sync", Path: f.Name(), Err: errno}
	}
	return nil
}

// blockingSync must neither grow its stack nor call into the runtime during the system call.
//
//go:nosplit
//go:norace
//go:noinline
func blockingSync(fd uintptr) syscall.Errno {
	entersyscallblock()
	_, _, errno := syscall.RawSyscall(syscall.SYS_FSYNC, fd, 0, 0)
	exitsyscall()
	return errno
}

// The runtime keeps these two for other packages: see go.dev/issue/67401.

//go:linkname entersyscallblock runtime.entersyscallblock
func entersyscallblock()

//go:linkname exitsyscall runtime.exitsyscall
func exitsyscall()
