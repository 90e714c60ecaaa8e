package kernel

import (
	"cmp"
	"math"
	"math/bits"
	"slices"
)

// Between copies the values from lo to hi to the start of dst, in their order. dst must be as long
// as v, and may be v. It returns the number of these values, and the number of values below lo.
func Between(dst, v []float64, lo, hi float64) (kept, below int) {
	dst = dst[:len(v)]
	if n := blocks(len(v)); n > 0 {
		kept, below = betweenBlocks(width, n, start(dst), start(v), start(pairs[:]), math.Float64bits(lo), math.Float64bits(hi))
		more, less := Between(dst[kept:], v[n:], lo, hi)
		return kept + more, below + less
	}
	for _, x := range v {
		dst[kept] = x
		in, less := 0, 0
		if x >= lo {
			in = 1
		}
		if x > hi {
			in = 0
		}
		if x < lo {
			less = 1
		}
		kept, below = kept+in, below+less
	}
	return kept, below
}

// ScatterAdd adds v[i] to p[off[i]] for every i of off.
func ScatterAdd(p []uint64, off []uint32, v []uint64) {
	v = v[:len(off)]
	for len(off) >= 4 && len(v) >= 4 {
		a, b, c, d := off[0], off[1], off[2], off[3]
		p[a] += v[0]
		p[b] += v[1]
		p[c] += v[2]
		p[d] += v[3]
		off, v = off[4:], v[4:]
	}
	for i, o := range off {
		p[o] += v[i]
	}
}

// SortFunc is slices.SortFunc with an early end: soon after stop returns an error, SortFunc returns
// this error. The order of s is then undefined.
func SortFunc[T any](s []T, stop func() error, cmp func(a, b T) int) error {
	var err error
	compared := 0
	slices.SortFunc(s, func(a, b T) int {
		if compared++; compared%4096 == 0 && err == nil {
			err = stop()
		}
		if err != nil {
			return 0 // the sort ends quickly if all values are equal
		}
		return cmp(a, b)
	})
	return err
}

// InsertTop inserts x into q, which is in descending order, and drops the last word.
func InsertTop(q []uint64, x uint64) {
	last := len(q) - 1
	if x <= q[last] {
		return
	}
	for last > 0 && q[last-1] < x {
		q[last] = q[last-1]
		last--
	}
	q[last] = x
}

// SelectNth returns the value that would be at k if v were sorted. It moves smaller values before k
// and larger ones after it (Hoare's quickselect, with the median of three as the pivot).
func SelectNth[T cmp.Ordered](v []T, k int) T {
	lo, hi := 0, len(v)-1
	for rounds := 4 * bits.Len(uint(len(v))); hi > lo; rounds-- {
		if rounds == 0 { // the pivots are bad
			slices.Sort(v[lo : hi+1])
			break
		}
		a, b, c := v[lo], v[lo+(hi-lo)/2], v[hi]
		pivot := max(min(a, b), min(max(a, b), c))
		i, j := lo, hi
		for i <= j {
			for v[i] < pivot {
				i++
			}
			for v[j] > pivot {
				j--
			}
			if i <= j {
				v[i], v[j] = v[j], v[i]
				i, j = i+1, j-1
			}
		}
		switch {
		case k <= j:
			hi = j
		case k >= i:
			lo = i
		default:
			return v[k]
		}
	}
	return v[k]
}

// Doubled returns s with room for one more value. Unlike append, it also doubles the capacity of a
// long slice, and so copies less.
func Doubled[T any](s []T) []T {
	if len(s) < cap(s) {
		return s
	}
	return append(make([]T, 0, max(8, 2*len(s))), s...)
}
