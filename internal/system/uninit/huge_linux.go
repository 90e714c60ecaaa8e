package uninit

import (
	"unsafe"

	"golang.org/x/sys/unix"
)

// AdviseHuge asks for huge pages for size bytes of the heap. The first and the last page are shared
// with other objects of the heap, whose arenas consist of whole huge pages.
func AdviseHuge(first unsafe.Pointer, size int) {
	at := uintptr(first)
	from, to := at&^(HugePage-1), (at+uintptr(size)+HugePage-1)&^(HugePage-1)
	_, _, _ = unix.Syscall(unix.SYS_MADVISE, from, to-from, unix.MADV_HUGEPAGE)
}
