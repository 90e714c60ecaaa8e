package window

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sort"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
)

// runRows is the minimum number of rows that a worker takes at a time, and rowBytes about what it
// needs for each.
const runRows, rowBytes = 1 << 13, 64

// runsOf cuts sorted rows between partitions.
func runsOf(sorted []entry) (runs [][]entry) {
	for len(sorted) > 0 {
		last := sorted[min(runRows, len(sorted))-1].partition
		n := sort.Search(len(sorted), func(i int) bool { return sorted[i].partition > last })
		runs, sorted = append(runs, sorted[:n]), sorted[n:]
	}
	return runs
}

// run is a worker with some whole partitions. An index is the position of a row among their rows.
type run struct {
	*Window
	ctx     context.Context
	entries []entry
	numbers []int32 // of the rows in the input
	ends    []int32 // of the partitions
	peers   []int32 // where each group of peers begins, and then the end; empty until needed

	call   *plan.WindowCall
	lo, hi []int32 // the frames, before any exclusion
	out    vector.Vec
	from   []int32
	vecs   []*vector.Vec // memory for values
	used   int
	counts []int32
	err    error
}

// compute computes all calls for some rows.
func (r *run) compute(ctx context.Context, w *Window, entries []entry) error {
	if err := w.grow(rowBytes * len(entries)); err != nil {
		return err
	}
	defer w.shrink(rowBytes * len(entries))
	r.Window, r.ctx, r.entries, r.ends, r.peers = w, ctx, entries, r.ends[:0], r.peers[:0]
	r.breakTies(entries)
	r.numbers = r.sized(r.numbers)
	for i, e := range entries {
		r.numbers[i] = e.row
		if i+1 == len(entries) || entries[i+1].partition != e.partition {
			r.ends = append(r.ends, int32(i+1))
		}
	}
	for i, to := range w.results {
		r.call, r.used = &w.node.Calls[i], 0
		if r.call.Framed() {
			r.frames()
		}
		if to.from != nil {
			r.pick()
			scatter(to.from, r.from, r.numbers)
		} else {
			r.out.Reset(r.call.T, len(entries))
			if r.call.Func.WindowOnly() {
				r.rank()
			} else {
				r.aggregate()
			}
			r.store(to.values)
		}
		if r.err != nil || ctx.Err() != nil {
			return cmp.Or(ctx.Err(), fmt.Errorf("%s: %w", r.call.Agg, r.err))
		}
	}
	return nil
}

// sized returns a number for each row and room for one more, in the memory of s if possible.
func (r *run) sized(s []int32) []int32 {
	if n := len(r.entries); cap(s) <= n {
		s = column.MakeHuge[int32](n + min(n, runRows))
	}
	return s[:len(r.entries)]
}

// fail notes the first error. It reports whether there is one.
func (r *run) fail(err error) bool {
	if r.err == nil && err != nil {
		r.err = err
	}
	return r.err != nil
}

// stopped reports whether a long loop should end at its step i.
func (r *run) stopped(i int32) bool { return i&0xfff == 0 && r.fail(r.ctx.Err()) }

// values returns e for all rows. The result is valid until the next call is computed.
func (r *run) values(e plan.Expr) *vector.Vec {
	if r.used++; r.used > len(r.vecs) {
		r.vecs = append(r.vecs, &vector.Vec{})
	}
	r.load(r.vecs[r.used-1], e, r.numbers)
	return r.vecs[r.used-1]
}

// partitions yields the first index of each partition and that after its last.
func (r *run) partitions(yield func(lo, hi int32) bool) {
	for i, lo := 0, int32(0); i < len(r.ends) && yield(lo, r.ends[i]); i++ {
		lo = r.ends[i]
	}
}

// groups yields for each partition where its groups of peers begin, and then its end.
func (r *run) groups(yield func(starts []int32) bool) {
	if len(r.peers) == 0 {
		r.peers = append(r.sized(r.peers)[:0], 0)
		for i, e := range r.entries {
			if i+1 == len(r.entries) || e.before(r.entries[i+1]) {
				r.peers = append(r.peers, int32(i+1))
			}
		}
	}
	rest := r.peers
	for _, end := range r.ends {
		n := slices.Index(rest, end)
		if !yield(rest[:n+1]) {
			return
		}
		rest = rest[n:]
	}
}

// store writes out to the positions of its rows.
func (r *run) store(to *vector.Vec) {
	switch to.Type {
	case column.Bool:
		scatter(to.Bool, r.out.Bool, r.numbers)
	case column.Int:
		scatter(to.Int, r.out.Int, r.numbers)
	case column.Float:
		scatter(to.Float, r.out.Float, r.numbers)
	default:
		scatter(to.Str, r.out.Str, r.numbers)
	}
	for i, null := range r.out.Null {
		if null {
			to.Null[r.numbers[i]] = true
		}
	}
}

func scatter[T any](dst, src []T, rows []int32) {
	for i, row := range rows {
		dst[row] = src[i]
	}
}
