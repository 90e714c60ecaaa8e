package column

import (
	"unsafe"

	"github.com/eau2db/eau2/internal/system/uninit"
)

// MakeHuge returns n zeros. Many zeros lie in huge pages if the system allows it, which makes
// access faster.
func MakeHuge[T any](n int) []T { return makeHuge[T](n, uninit.HugePage) }

// makeHuge is MakeHuge with huge pages from least bytes on.
func makeHuge[T any](n, least int) []T {
	s := make([]T, n)
	if size := n * int(unsafe.Sizeof(*new(T))); size >= least {
		uninit.AdviseHuge(unsafe.Pointer(unsafe.SliceData(s)), size)
	}
	return s
}
