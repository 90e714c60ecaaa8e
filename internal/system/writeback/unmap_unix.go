//go:build unix && !linux

package writeback

import (
	"unsafe"

	"golang.org/x/sys/unix"
)

// Unmap ends a mapping of unix.MmapPtr.
func Unmap(b []byte) error { return unix.MunmapPtr(unsafe.Pointer(&b[0]), uintptr(len(b))) }
