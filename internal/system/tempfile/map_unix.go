//go:build unix

package tempfile

import (
	"os"
	"syscall"
)

func init() {
	mmap = func(f *os.File, size int64, writable bool) ([]byte, func([]byte) error, error) {
		if size != int64(int(size)) {
			return nil, nil, os.NewSyscallError("mmap", syscall.EFBIG)
		}
		protection := syscall.PROT_READ
		if writable {
			protection |= syscall.PROT_WRITE
		}
		b, err := syscall.Mmap(int(f.Fd()), 0, int(size), protection, syscall.MAP_SHARED)
		return b, syscall.Munmap, os.NewSyscallError("mmap", err)
	}
}
