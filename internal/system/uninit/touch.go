package uninit

import (
	"context"
	"unsafe"

	"github.com/eau2db/eau2/internal/system/task"
)

// MakeTouched is Make for values that workers will write in no order. It first has each page
// touched by one of them: workers that fault on the same huge page would each clear one.
func MakeTouched[T any](ctx context.Context, workers, n int) ([]T, error) {
	s := Make[T](n)
	bytes := unsafe.Slice((*byte)(unsafe.Pointer(unsafe.SliceData(s))), n*int(unsafe.Sizeof(s[0])))
	return s, touch(ctx, workers, bytes)
}

func touch(ctx context.Context, workers int, b []byte) error {
	if workers == 1 || len(b) < HugePage {
		return nil
	}
	const smallPage = 4096
	before := int(uintptr(unsafe.Pointer(&b[0])) % HugePage)
	return task.ForRanges(ctx, workers, before+len(b), HugePage, func(_, lo, hi int) {
		for at := max(lo-before, 0); at < hi-before; at += smallPage {
			b[at] = 0
		}
	})
}
