package key

import (
	"math/bits"

	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/kernel"
)

// Ranges finds in which of some ranges INTs are. NULL is in the first. Any number of goroutines may
// use it.
type Ranges struct {
	from  []int64
	shift int
	first []uint32 // for equal parts of the values from from[0] on: the range in which each begins
}

// NewRanges returns the ranges that begin at from, which must ascend, and one before these.
func NewRanges(from []int64) *Ranges {
	r := &Ranges{from: from}
	if len(from) == 0 {
		return r
	}
	span := uint64(from[len(from)-1] - from[0])
	r.shift = max(bits.Len64(span)-bits.Len(uint(max(8*len(from), 256))), 0)
	r.first = make([]uint32, span>>r.shift+2)
	i := 0
	for part := range r.first {
		for i < len(from) && (part == len(r.first)-1 || uint64(from[i]-from[0]) <= uint64(part)<<r.shift) {
			i++
		}
		r.first[part] = uint32(i)
	}
	return r
}

func (r *Ranges) index(x int64) uint32 {
	if len(r.from) == 0 || x < r.from[0] {
		return 0
	}
	part := min(uint64(x-r.from[0])>>r.shift, uint64(len(r.first)-2))
	lo, hi := r.first[part], r.first[part+1]
	for lo < hi {
		if mid := (lo + hi) / 2; r.from[mid] <= x {
			lo = mid + 1
		} else {
			hi = mid
		}
	}
	return lo
}

// Same returns the range of all values of v, or false if they may be in several.
func (r *Ranges) Same(v *vector.Vec) (uint32, bool) {
	if len(v.Int) == 0 || v.Null != nil {
		return 0, false
	}
	lo, hi := kernel.MinMax(v.Int)
	i := r.index(lo)
	return i, i == r.index(hi)
}

// Find returns the range of each value of v. It uses the memory of buf.
func (r *Ranges) Find(buf []uint32, v *vector.Vec) []uint32 {
	buf = Resize(buf, len(v.Int))
	for i, x := range v.Int {
		buf[i] = r.index(x)
	}
	if v.Null != nil {
		kernel.Fill(buf, buf, v.Null, 0)
	}
	return buf
}
