package window

import (
	"cmp"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/kernel"
)

// span has the indexes from lo up to, but not including, hi. It may be empty, but lo <= hi.
type span struct{ lo, hi int32 }

// frames sets lo and hi for the frame of the call.
func (r *run) frames() {
	r.lo, r.hi = r.sized(r.lo), r.sized(r.hi)
	r.findBounds(r.lo, r.call.Frame.From, 0)
	r.findBounds(r.hi, r.call.Frame.To, 1)
	for i, lo := range r.lo {
		r.hi[i] = max(lo, r.hi[i])
	}
	// The rows of the margins need no results, and their incomplete frames must not cause errors.
	copy(r.hi[:r.own.lo], r.lo)
	copy(r.hi[r.own.hi:], r.lo[r.own.hi:])
}

// findBounds sets dst to the first index at a bound, or if after is 1, to the first one after it.
func (r *run) findBounds(dst []int32, b plan.Bound, after int64) {
	by := b.Offset + after
	switch {
	case b.Value != nil:
		k := r.node.Order[len(r.node.Order)-1]
		keys, limits := r.values(k.Expr), r.values(b.Value)
		for lo, hi := range r.partitions {
			switch keys.Type {
			case column.Int:
				search(dst, span{lo, hi}, keys.Int, limits.Int, keys, limits, b.Offset, k.Desc, after == 1)
			case column.Float:
				search(dst, span{lo, hi}, keys.Float, limits.Float, keys, limits, b.Offset, k.Desc, after == 1)
			default:
				search(dst, span{lo, hi}, keys.Strings(), limits.Strings(), keys, limits, b.Offset, k.Desc, after == 1)
			}
		}
	case r.call.Frame.Unit == plan.ByRows || b.Offset == plan.Unbounded || b.Offset == -plan.Unbounded:
		for lo, hi := range r.partitions {
			for i := lo; i < hi; i++ {
				dst[i] = int32(min(max(int64(i)+by, int64(lo)), int64(hi)))
			}
		}
	default:
		for starts := range r.groups {
			for g, end := range starts[1:] {
				fill(dst[starts[g]:end], starts[min(max(int64(g)+by, 0), int64(len(starts)-1))])
			}
		}
	}
}

// search is findBounds for a RANGE in one partition. k and l have the NULLs of keys and limits.
// side is the Offset of the bound.
func search[T cmp.Ordered](dst []int32, all span, keys, limits []T, k, l *vector.Vec, side int64, desc, after bool) {
	edge := func(s span) int32 {
		if after {
			return s.hi
		}
		return s.lo
	}
	s := all // the rows with values
	for s.lo < s.hi && k.IsNull(int(s.lo)) {
		s.lo++
	}
	for s.lo < s.hi && k.IsNull(int(s.hi-1)) {
		s.hi--
	}
	for _, nulls := range []span{{all.lo, s.lo}, {s.hi, all.hi}} {
		fill(dst[nulls.lo:nulls.hi], edge(nulls))
	}
	beyond := s.lo // the bound for a NULL limit
	if side > 0 {
		beyond = s.hi
	}
	passed := func(x, limit T) bool { return x == limit && after || x != limit && x < limit != desc }
	for i, at := s.lo, s.lo; i < s.hi; i++ {
		if l.IsNull(int(i)) {
			dst[i] = beyond
			continue
		}
		for at < s.hi && passed(keys[at], limits[i]) {
			at++
		}
		for at > s.lo && !passed(keys[at-1], limits[i]) { // March 30 and 31 have the same day a month before
			at--
		}
		dst[i] = at
	}
}

func fill[T any](s []T, x T) {
	for i := range s {
		s[i] = x
	}
}

// pieces yields each own index with its frame: one span, or three if the frame has an exclusion.
// Each of them moves forward from row to row, with the exception in search.
func (r *run) pieces(yield func(i int32, frame []span) bool) {
	exclude, peers := r.call.Frame.Exclude, span{}
	var frame [3]span
	for i := range int32(len(r.entries)) {
		lo, hi, n := r.lo[i], r.hi[i], 1
		frame[0] = (span{lo, hi})
		if exclude != plan.NoOthers {
			if i == peers.hi {
				peers = span{i, i + 1}
				for exclude != plan.ExcludeRow && int(peers.hi) < len(r.entries) && !r.entries[i].Before(r.entries[peers.hi]) {
					peers.hi++
				}
			}
			frame, n = [3]span{{lo, min(max(peers.lo, lo), hi)}, {i, i}, {min(max(peers.hi, lo), hi), hi}}, 3
			if exclude == plan.ExcludeTies && lo <= i && i < hi {
				frame[1].hi++
			}
		}
		if r.stopped(i) || i == r.own.hi {
			return
		}
		if i >= r.own.lo && !yield(i, frame[:n]) {
			return
		}
	}
}

// counter counts the rows that are not NULL. It has their number before each index, or is nil if
// all rows count.
type counter []int32

// counterOf returns the counter for the rows in which none of vs is NULL.
func (r *run) counterOf(vs ...*vector.Vec) counter {
	var null []bool
	for _, v := range vs {
		if null == nil {
			null = v.Null
		} else if v.Null != nil {
			kernel.Fill(vector.BoolBytes(null), vector.BoolBytes(null), v.Null, 1)
		}
	}
	if null == nil {
		return nil
	}
	r.counts = append(r.sized(r.counts), 0)
	n := int32(0)
	for i, is := range vector.BoolBytes(null) {
		n += int32(is ^ 1)
		r.counts[i+1] = n
	}
	return r.counts
}

func (c counter) before(i int32) int32 {
	if c == nil {
		return i
	}
	return c[i]
}

func (c counter) has(i int32) bool { return c == nil || c[i] < c[i+1] }

func (c counter) in(frame []span) (n int32) {
	for _, s := range frame {
		n += c.before(s.hi) - c.before(s.lo)
	}
	return n
}
