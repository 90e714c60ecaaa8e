package group

import (
	"math/bits"
	"sync"
	"unsafe"

	"github.com/eau2db/eau2/column"
)

// recycler pools arrays between workers and queries, by size. Their next user saves the page
// faults, which take longer than using the pages. The garbage collector frees the arrays that
// nobody uses for a while.
type recycler[T uint32 | uint64] [8 * recycledBits]sync.Pool

var (
	wordArrays  recycler[uint64]
	indexArrays recycler[uint32]
)

// Arrays of minRecycled to 2^recycledBits elements are pooled.
const minRecycled, recycledBits = 1 << 8, 20

// sizeClass rounds n up to one of eight sizes between two powers of two. ok is false if such
// arrays are not pooled.
func sizeClass(n int) (class, size int, ok bool) {
	if n < minRecycled || n > 1<<recycledBits {
		return 0, n, false
	}
	shift := bits.Len(uint(n-1)) - 4
	steps := (n-1)>>shift + 1
	return 8*shift + steps, steps << shift, true
}

// take returns n elements, whose values are undefined unless the array is fresh.
func (r *recycler[T]) take(n int) (array []T, fresh bool) {
	class, size, ok := sizeClass(n)
	if ok {
		if first, found := r[class].Get().(*T); found {
			return unsafe.Slice(first, n), false
		}
	}
	return column.MakeHuge[T](size)[:n:n], true
}

// zeros returns n zeros.
func (r *recycler[T]) zeros(n int) []T {
	array, fresh := r.take(n)
	if !fresh {
		clear(array)
	}
	return array
}

// put takes back an array that came from r, with its first element and its capacity. It may be nil.
func (r *recycler[T]) put(array []T) {
	if class, _, ok := sizeClass(cap(array)); ok {
		r[class].Put(unsafe.SliceData(array))
	}
}

// putOutgrown is put for an array that a larger one has replaced. A large one becomes garbage at
// once, because the budget no longer counts it while the query goes on.
func (r *recycler[T]) putOutgrown(array []T) {
	if cap(array) <= 1<<16 {
		r.put(array)
	}
}
