package uninit

import (
	"bytes"
	"runtime"
	"testing"
	"unsafe"
)

func TestBuffersAreAlignedAndSeparate(t *testing.T) {
	var all [][]byte
	for n := 0; n < 1<<20; n += 1 + n/8 {
		b := Buffer(n)
		if len(b) != 0 || cap(b) != n || n > 0 && uintptr(unsafe.Pointer(unsafe.SliceData(b)))%alignment != 0 {
			t.Fatalf("Buffer(%d) has %d of %d bytes at %p", n, len(b), cap(b), b)
		}
		all = append(all, append(b, bytes.Repeat([]byte{byte(len(all))}, n)...))
		runtime.GC()
	}
	for i, b := range all {
		if bytes.Count(b, []byte{byte(i)}) != len(b) {
			t.Errorf("the buffer of %d bytes was overwritten", len(b))
		}
	}
}
