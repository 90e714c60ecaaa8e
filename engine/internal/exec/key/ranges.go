package key

import (
	"math"
	"math/bits"
	"slices"

	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/kernel"
)

// Ranges finds in which of some ranges INTs are. NULL is in the first. Any number of goroutines may
// use it.
type Ranges struct {
	from  []int64
	lo    int64 // the values from lo to hi are cut into equal parts; all others are in the outer ranges
	hi    int64
	shift uint
	parts []rangePart
}

// rangePart has the first and the last range of the values of a part. Mostly they are the same.
type rangePart struct{ first, last uint32 }

// NewRanges returns the ranges that begin at from, which must ascend, and one before these.
func NewRanges(from []int64) *Ranges {
	r := &Ranges{from: from}
	if len(from) > 0 {
		r.lo, r.hi = max(from[0], math.MinInt64+1)-1, from[len(from)-1]
	}
	span := uint64(r.hi - r.lo)
	r.shift = uint(max(bits.Len64(span)-bits.Len(uint(max(8*len(from), 1024))), 0))
	r.parts = make([]rangePart, span>>r.shift+1)
	i := 0
	upTo := func(offset uint64) uint32 {
		for i < len(from) && uint64(from[i]-r.lo) <= offset {
			i++
		}
		return uint32(i)
	}
	for part := range r.parts {
		first := uint64(part) << r.shift
		r.parts[part] = rangePart{upTo(first), upTo(first | (1<<r.shift - 1))}
	}
	// The values outside get parts of their own, because they are usually many.
	if width := int64(1) << r.shift; r.lo-width < r.lo && r.hi+width > r.hi {
		before, after := rangePart{}, rangePart{uint32(len(from)), uint32(len(from))}
		r.lo, r.hi, r.parts = r.lo-width, r.hi+width, slices.Concat([]rangePart{before}, r.parts, []rangePart{after})
	}
	return r
}

// Of returns the range of x.
func (r *Ranges) Of(x int64) uint32 {
	return r.search(r.parts[uint64(min(max(x, r.lo), r.hi)-r.lo)>>r.shift], x)
}

func (r *Ranges) search(p rangePart, x int64) uint32 {
	for p.first < p.last {
		if mid := (p.first + p.last) / 2; r.from[mid] <= x {
			p.first = mid + 1
		} else {
			p.last = mid
		}
	}
	return p.first
}

// Same returns the range of all values of v, or false if they may be in several.
func (r *Ranges) Same(v *vector.Vec) (uint32, bool) {
	if len(v.Int) == 0 || v.Null != nil {
		return 0, false
	}
	lo, hi := kernel.MinMax(v.Int)
	i := r.Of(lo)
	return i, i == r.Of(hi)
}

// Find returns the range of each value of v. It uses the memory of buf.
func (r *Ranges) Find(buf []uint32, v *vector.Vec) []uint32 {
	buf = Resize(buf, len(v.Int))
	var clamped [vector.Size]int64 // clamping gets a separate loop without branches
	lo, hi, shift, parts := r.lo, r.hi, r.shift&63, r.parts
	for i, x := range v.Int {
		clamped[i] = min(max(x, lo), hi)
	}
	for i, x := range clamped[:len(v.Int)] {
		p := parts[uint64(x-lo)>>shift]
		buf[i] = p.first
		if p.first != p.last {
			buf[i] = r.search(p, x)
		}
	}
	if v.Null != nil {
		kernel.Fill(buf, buf, v.Null, 0)
	}
	return buf
}
