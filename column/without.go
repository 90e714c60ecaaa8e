package column

import (
	"math/bits"

	"github.com/eau2db/eau2/internal/kernel"
)

// minRun is the mean length from which runs of rows are faster to copy than single rows.
const minRun = 12

// run is the rows from lo up to hi.
type run struct{ lo, hi int32 }

// Without is Gather for the rows whose bit in deleted is not set. Rows beyond the bitmap stay.
func (a *Array) Without(deleted []uint64) *Array {
	live := make([]uint64, (a.N+63)/64)
	copy(live, deleted)
	n, edges, last := 0, 0, uint64(0)
	for i, w := range live {
		w = ^w & (1<<min(64, a.N-64*i) - 1)
		n, edges = n+bits.OnesCount64(w), edges+bits.OnesCount64(w^(w<<1|last))
		live[i], last = w, w>>63
	}
	if n <= minRun*edges/2 {
		rows := make([]int32, 64*len(live)+kernel.RowsSlack)
		return a.Gather(rows[:kernel.Rows(rows, live)])
	}
	runs := findRuns(live, edges/2+1)
	r := &Array{Type: a.Type, Layout: a.Layout, N: n, Dict: a.Dict, Transient: true}
	r.Valid, r.Bits = copyBitRuns(a.Valid, runs, n), copyBitRuns(a.Bits, runs, n)
	r.I8, r.I16, r.I32, r.I64 = copyRuns(a.I8, runs, n), copyRuns(a.I16, runs, n), copyRuns(a.I32, runs, n), copyRuns(a.I64, runs, n)
	r.C8, r.C16, r.C32 = copyRuns(a.C8, runs, n), copyRuns(a.C16, runs, n), copyRuns(a.C32, runs, n)
	r.F64, r.Forms = copyRuns(a.F64, runs, n), copyRuns(a.Forms, runs, n)
	if a.Layout == Plain {
		r.Off = make([]int32, n+1)
		rest, size := r.Off[1:], int32(0)
		for i, x := range runs {
			lo, hi := a.Off[x.lo], a.Off[x.hi]
			for k, end := range a.Off[x.lo+1 : x.hi+1] {
				rest[k] = end - lo + size
			}
			rest, size, runs[i] = rest[x.hi-x.lo:], size+hi-lo, run{lo, hi}
		}
		if r.Data = copyRuns(a.Data, runs, int(size)); r.Data == nil {
			r.Data = []byte{}
		}
	}
	if r.Stats = r.sliceStats(a.Stats); r.Stats.Nulls == 0 {
		r.Valid = nil
	}
	return r
}

// findRuns returns the runs of set bits, of which there are at most count.
func findRuns(set []uint64, count int) []run {
	runs, last := make([]run, 0, count), uint64(0)
	for i, w := range set {
		for edges := w ^ (w<<1 | last); edges != 0; edges &= edges - 1 {
			if at := int32(64*i + bits.TrailingZeros64(edges)); w&edges&-edges != 0 {
				runs = append(runs, run{at, int32(64 * len(set))})
			} else {
				runs[len(runs)-1].hi = at
			}
		}
		last = w >> 63
	}
	return runs
}

// copyRuns returns the n values of s that are in the runs, or nil if s has none.
func copyRuns[T any](s []T, runs []run, n int) []T {
	if len(s) == 0 {
		return nil
	}
	r := make([]T, 0, n)
	for _, x := range runs {
		r = append(r, s[x.lo:x.hi]...)
	}
	return r
}

// copyBitRuns is copyRuns for a bitmap.
func copyBitRuns(b []byte, runs []run, n int) []byte {
	if len(b) == 0 {
		return nil
	}
	r, at := make([]byte, (n+7)/8+1), int32(0)
	for _, x := range runs {
		for x.lo < x.hi {
			count := min(x.hi-x.lo, 8-x.lo&7)
			w := uint(b[x.lo>>3]) >> (x.lo & 7) & (1<<count - 1) << (at & 7)
			r[at>>3] |= byte(w)
			r[at>>3+1] = byte(w >> 8)
			at, x.lo = at+count, x.lo+count
		}
	}
	return r[:len(r)-1]
}
