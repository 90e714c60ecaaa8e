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
func MakeHuge[T any](n int) []T {
	s := make([]T, n)
	if size := n * int(unsafe.Sizeof(*new(T))); size >= hugePage {
		adviseHuge(unsafe.Pointer(unsafe.SliceData(s)), size)
	}
	return s
}

func adviseHuge(p unsafe.Pointer, size int) {
	lead := int(-uintptr(p) & (hugePage - 1))
	if size = (size - lead) &^ (hugePage - 1); size > 0 {
		_ = unix.Madvise(unsafe.Slice((*byte)(unsafe.Add(p, lead)), size), unix.MADV_HUGEPAGE)
	}
}
