package set

import (
	"math/bits"
	"slices"
	"sync"

	"github.com/RoaringBitmap/roaring/v2/roaring64"
)

// Collector gathers numbers into a set. It is fastest if it knows the bounds of most of them. Only
// one goroutine may use it at a time.
type Collector struct {
	dense   bitset
	rest    *roaring64.Bitmap // numbers outside of the bitset
	pending []uint64          // numbers to be added to rest
	bytes   int64             // the size of rest
	flushAt int               // length at which pending is added
}

// minFlush is how many numbers are added to rest at a time, or more if rest is large.
const minFlush = 1 << 12

// maxBitsetBytes is the greatest size of a Collector's bitset.
const maxBitsetBytes = 256 << 20

// NewCollector returns a Collector for numbers that mostly lie from lo to hi. If lo is greater than
// hi, nothing is known about the numbers.
func NewCollector(lo, hi int64) *Collector {
	c := &Collector{}
	if lo <= hi && (uint64(hi)-uint64(lo))/8 <= maxBitsetBytes {
		c.dense = newBitset(lo, hi)
	}
	return c
}

// integer is a type of the numbers in a column.
type integer interface {
	int8 | int16 | int32 | int64
}

// Collect adds the numbers xs.
func Collect[T integer](c *Collector, xs []T) {
	base, words := uint64(c.dense.base), c.dense.words
	for _, x := range xs {
		at := uint64(int64(x)) - base
		if at>>6 < uint64(len(words)) {
			words[at>>6] |= 1 << (at & 63)
			continue
		}
		c.addSparse(uint64(int64(x)))
	}
}

// CollectRows adds the numbers xs[r] for each r in rows.
func CollectRows[T integer](c *Collector, xs []T, rows []int32) {
	base, words := uint64(c.dense.base), c.dense.words
	for _, r := range rows {
		x := xs[r]
		at := uint64(int64(x)) - base
		if at>>6 < uint64(len(words)) {
			words[at>>6] |= 1 << (at & 63)
			continue
		}
		c.addSparse(uint64(int64(x)))
	}
}

func (c *Collector) addSparse(x uint64) {
	if c.pending = append(c.pending, x); len(c.pending) >= max(c.flushAt, minFlush) {
		c.flush()
	}
}

// flush adds pending to rest. Inserting a number between others would copy all larger ones, so the
// two are merged, and pending may grow as long as rest.
func (c *Collector) flush() {
	if len(c.pending) == 0 {
		return
	}
	more := roaring64.New()
	more.AddMany(sortedDistinct(c.pending))
	if c.rest == nil {
		c.rest = more
	} else {
		c.rest = roaring64.Or(c.rest, more)
	}
	c.pending, c.flushAt = c.pending[:0], int(c.rest.GetCardinality())
	c.bytes = int64(c.rest.GetSizeInBytes() + containerBytes*c.rest.Stats().Containers)
}

// sortedDistinct sorts xs in place, and removes repeats. Dense numbers need no comparisons.
func sortedDistinct(xs []uint64) []uint64 {
	lo := slices.Min(xs)
	span := slices.Max(xs) - lo
	if span/64 > 2*uint64(len(xs)) {
		slices.Sort(xs)
		return slices.Compact(xs)
	}
	words := make([]uint64, span/64+1)
	for _, x := range xs {
		words[(x-lo)/64] |= 1 << ((x - lo) % 64)
	}
	xs = xs[:0]
	for i, w := range words {
		for ; w != 0; w &= w - 1 {
			xs = append(xs, lo+uint64(64*i+bits.TrailingZeros64(w)))
		}
	}
	return xs
}

// containerBytes is about the memory of a container of a bitmap, without its numbers.
const containerBytes = 100

// Bytes returns about the memory that c needs for the numbers outside of its bounds. That includes
// the copy that it makes to add some more.
func (c *Collector) Bytes() int64 { return 8*int64(cap(c.pending)) + 3*c.bytes }

// Set is Union for c alone, but keeps the dense form however few numbers lie within the bounds.
func (c *Collector) Set() *Set {
	if c.pending == nil {
		return &Set{dense: c.dense}
	}
	return Union(c)
}

// Union returns the set of the numbers in all Collectors, which must have been made with the same
// bounds. The Collectors cannot be used afterwards.
func Union(cs ...*Collector) *Set {
	all := &Set{}
	for _, c := range cs {
		c.flush()
		switch d := &all.dense; {
		case d.words == nil:
			*d = c.dense
		case d.base == c.dense.base && len(d.words) == len(c.dense.words):
			for i, w := range c.dense.words {
				d.words[i] |= w
			}
			recycle(c.dense.words)
		default:
			all.Or(&Set{dense: c.dense})
		}
	}
	words := all.dense.words
	all.chooseForm()
	if all.sparse != nil {
		recycle(words)
	}
	for _, c := range cs {
		if c.rest != nil {
			all.Or(&Set{sparse: c.rest})
		}
	}
	return all
}

// bitsetPool retains the bitsets of Collectors whose sets became sparse, for reuse: new pages from
// the system would cost more than filling them.
var bitsetPool sync.Pool

// recycled is the smallest number of words that is worth keeping.
const recycled = 1 << 13

func recycle(words []uint64) {
	if len(words) >= recycled {
		clear(words)
		bitsetPool.Put(&words)
	}
}

// newWords returns n words, all 0.
func newWords(n uint64) []uint64 {
	if n >= recycled {
		if w, ok := bitsetPool.Get().(*[]uint64); ok && uint64(cap(*w)) >= n {
			return (*w)[:n]
		}
	}
	return make([]uint64, n)
}
