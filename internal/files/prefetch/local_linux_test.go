package prefetch

import (
	"os"
	"path/filepath"
	"testing"
	"unsafe"

	"golang.org/x/sys/unix"
)

// cachedPages returns which pages of a file are in the page cache. Unlike a read, it loads none.
func cachedPages(t *testing.T, f *os.File, size int) []byte {
	mapped, err := unix.Mmap(int(f.Fd()), 0, size, unix.PROT_READ, unix.MAP_SHARED)
	if err != nil {
		t.Fatal(err)
	}
	defer unix.Munmap(mapped)
	pages := make([]byte, size/os.Getpagesize())
	_, _, errno := unix.Syscall(unix.SYS_MINCORE,
		uintptr(unsafe.Pointer(&mapped[0])), uintptr(size), uintptr(unsafe.Pointer(&pages[0])))
	if errno != 0 {
		t.Skip("the system does not tell: ", errno)
	}
	return pages
}

func TestAPlanHasTheKernelReadALocalFile(t *testing.T) {
	const size, step = 16 << 20, 2 << 20
	f, err := os.Create(filepath.Join(t.TempDir(), "cold"))
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	if _, err := f.Write(content()[:size]); err != nil || f.Sync() != nil {
		t.Fatal(err)
	}
	if IsCold([]Range{{f, 0, size}}) {
		t.Error("a file that was just written is cold")
	}
	_ = unix.Fadvise(int(f.Fd()), 0, 0, unix.FADV_DONTNEED)
	if cachedPages(t, f, size)[0] != 0 {
		t.Skip("the file system keeps the file in memory")
	}
	p := NewPlan(t.Context(), 4, func(n int) []Range { return []Range{{f, int64(n) * 2 * step, step}} }, Options{})
	defer p.Close()
	p.Begin(0)
	_ = p.workers.Wait()
	last := 7*step/os.Getpagesize() - 1
	for cachedPages(t, f, size)[last] == 0 { // the disk is at work; the test's timeout ends a failure
		unix.Syscall(unix.SYS_SCHED_YIELD, 0, 0, 0)
	}
	if cachedPages(t, f, size)[3*step/2/os.Getpagesize()] != 0 {
		t.Error("a gap was read")
	}
}
