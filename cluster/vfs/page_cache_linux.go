package vfs

import (
	"os"
	"slices"
	"syscall"
	"unsafe"

	"golang.org/x/sys/unix"
)

// pagesOf returns the whole pages that begin a range of the mapping, up to its end.
func (m *mapping) pagesOf(off, n int64) []byte { return m.b[off&^int64(os.Getpagesize()-1) : off+n] }

var userID = uint32(os.Geteuid())

// Resident reports whether a range is known to be in the page cache.
func (m *mapping) Resident(off, n int64) bool {
	if stat, ok := m.info.Sys().(*syscall.Stat_t); !ok || userID != 0 && userID != stat.Uid {
		return false // mincore may call all pages of another user's file resident
	}
	var states [512]byte
	page := os.Getpagesize()
	for b := range slices.Chunk(m.pagesOf(off, n), len(states)*page) {
		_, _, errno := unix.Syscall(unix.SYS_MINCORE, uintptr(unsafe.Pointer(&b[0])), uintptr(len(b)), uintptr(unsafe.Pointer(&states)))
		if errno != 0 || slices.ContainsFunc(states[:(len(b)+page-1)/page], func(s byte) bool { return s&1 == 0 }) {
			return false
		}
	}
	return true
}

// ReadAhead begins to read a range into the page cache.
func (m *mapping) ReadAhead(off, n int64) {
	const step = 128 << 10 // Linux may read no more for one call
	for b := range slices.Chunk(m.pagesOf(off, n), step) {
		_ = unix.Madvise(b, unix.MADV_WILLNEED) // the call is a hint
	}
}

// Modified reports whether the file may have been written to since it was mapped.
func (m *mapping) Modified() bool {
	now, err := os.Stat(m.name)
	return err != nil || !os.SameFile(now, m.info) || !now.ModTime().Equal(m.info.ModTime()) || now.Size() != m.info.Size()
}
