package column

import (
	"unsafe"

	"golang.org/x/sys/unix"
)

// hugePage is the size of the memory pages that big tables should lie in. With small pages, a
// random access into many megabytes misses the processor's TLB as well as its caches.
const hugePage = 2 << 20

// MakeHuge returns n zeros. Many zeros lie in huge pages if the system allows it, which makes
// access faster.
func MakeHuge[T any](n int) []T { return makeHuge[T](n, hugePage) }

// makeHuge is MakeHuge with huge pages from least bytes on. The first and the last page are shared
// with other objects of the heap, whose arenas consist of whole huge pages.
func makeHuge[T any](n, least int) []T {
	s := make([]T, n)
	if size := uintptr(n) * unsafe.Sizeof(*new(T)); size >= uintptr(least) {
		at := uintptr(unsafe.Pointer(unsafe.SliceData(s)))
		from, to := at&^(hugePage-1), (at+size+hugePage-1)&^(hugePage-1)
		_, _, _ = unix.Syscall(unix.SYS_MADVISE, from, to-from, unix.MADV_HUGEPAGE)
	}
	return s
}
