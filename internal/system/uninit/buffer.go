package uninit

import (
	"strings"
	"unsafe"
)

// alignment is what Arrow recommends for its buffers.
const alignment = 64

// Buffer returns an empty slice with a capacity of n bytes, at a multiple of 64.
func Buffer(n int) []byte {
	// A Builder is the standard library's only way to such memory. Its string is not changed: that
	// is one byte before the buffer.
	var b strings.Builder
	b.Grow(n + alignment)
	b.WriteByte(0)
	first := unsafe.StringData(b.String())
	at := alignment - int(uintptr(unsafe.Pointer(first))%alignment)
	return unsafe.Slice(first, b.Cap())[at : at : at+n]
}

// IsAligned reports whether b begins at a multiple of 64, as a Buffer does.
func IsAligned(b []byte) bool { return uintptr(unsafe.Pointer(unsafe.SliceData(b)))%alignment == 0 }

// HugePage is the size of the memory pages that big tables should lie in. With small pages, a
// random access into many megabytes misses the processor's TLB as well as its caches.
const HugePage = 2 << 20

// Make returns n undefined values of a type that must have no pointers. Many lie in huge pages.
// Make touches none of them, so workers that each fill a range also share the page faults.
func Make[T any](n int) []T {
	return unsafe.Slice((*T)(allocate(n*int(unsafe.Sizeof(*new(T))))), n)
}

func allocate(size int) unsafe.Pointer {
	first := unsafe.Pointer(unsafe.SliceData(Buffer(max(size, 1))))
	if size >= HugePage {
		AdviseHuge(first, size)
	}
	return first
}
