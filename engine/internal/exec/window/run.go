package window

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/radix"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
)

// runRows is the minimum number of rows that a worker takes at a time.
var runRows = 1 << 13

// rowBytes is about the memory that a worker needs for each row.
const rowBytes = 64

// run is a worker with a section. An index is the position of a row among its entries.
type run struct {
	*Window
	section
	ctx     context.Context
	numbers []int32 // each row's number in the input
	ends    []int32 // the end index of each partition
	peers   []int32 // the start of each peer group, and then the end; empty until needed

	call    *plan.WindowCall
	carry   *carry // that of the call; zero if it needs none
	none    carry
	summing bool    // this is the first pass, which only sets carry
	lo, hi  []int32 // the frames, before any exclusion
	out     vector.Vec
	from    []int32
	picking bool          // the results go to from, and not to out
	vecs    []*vector.Vec // memory for values
	used    int
	counts  []int32
	sorter  radix.Sorter
	byValue []entry // memory for sortedBy
	err     error
}

// compute computes the calls of a section. With summing, it sets only their totals.
func (r *run) compute(ctx context.Context, w *Window, s section, summing bool) error {
	entries := s.entries
	if err := w.grow(rowBytes * len(entries)); err != nil {
		return err
	}
	defer w.shrink(rowBytes * len(entries))
	r.Window, r.ctx, r.section, r.ends, r.peers = w, ctx, s, r.ends[:0], r.peers[:0]
	r.breakTies(entries)
	r.numbers = r.sized(r.numbers)
	for i, e := range entries {
		r.numbers[i] = e.Row
		if i+1 == len(entries) || entries[i+1].Partition != e.Partition {
			r.ends = append(r.ends, int32(i+1))
		}
	}
	r.summing = summing
	for _, k := range s.calls {
		r.call, r.used, r.carry = &w.node.Calls[k], 0, &r.none
		if s.isNeeded(r.call) && s.carries != nil {
			r.carry = &s.carries[k]
		}
		switch {
		case !summing:
			r.computeCall(w.results[k])
		case r.carry == &r.none:
		case r.call.Func == aggregate.DenseRank:
			r.carry.before.count = r.firstGroups() + int32(countSteps(entries))
		default:
			r.picking = r.call.Func.Picks()
			r.aggregate()
		}
		if r.err != nil || ctx.Err() != nil {
			return cmp.Or(ctx.Err(), r.call.Label.Wrap(fmt.Errorf("%s: %w", r.call.Agg, r.err)))
		}
	}
	return nil
}

// computeCall computes the current call, and writes its results to the positions of their rows.
func (r *run) computeCall(to *result) {
	if r.call.Framed() {
		r.frames()
	}
	if to.lists != nil {
		r.collect(to.lists)
		return
	}
	r.picking = to.from != nil
	if r.picking {
		r.from = r.sized(r.from)
		fill(r.from, -1)
	} else {
		r.out.Reset(r.call.T, len(r.entries))
	}
	switch {
	case !r.call.Func.WindowOnly():
		r.aggregate()
	case r.picking:
		r.pick()
	default:
		r.rank()
	}
	if r.picking {
		scatter(r, to.from, r.from)
	} else {
		r.store(to)
	}
}

// setNull makes the result at an index NULL, which those in from are at first.
func (r *run) setNull(i int32) {
	if !r.picking {
		r.out.SetNull(int(i))
	}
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
			if i+1 == len(r.entries) || e.Before(r.entries[i+1]) {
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
func (r *run) store(all *result) {
	to := all.values
	switch to.Type {
	case column.Bool:
		scatter(r, to.Bool, r.out.Bool)
	case column.Int:
		scatter(r, to.Int, r.out.Int)
	case column.Float:
		scatter(r, to.Float, r.out.Float)
	default:
		scatter(r, to.Str, r.out.Str)
	}
	for i, null := range r.out.Null {
		if null && int(r.own.lo) <= i && i < int(r.own.hi) {
			all.nulls()[r.numbers[i]] = true
		}
	}
}

func scatter[T any](r *run, dst, src []T) {
	src = src[r.own.lo:r.own.hi]
	for i, row := range r.numbers[r.own.lo:r.own.hi] {
		dst[row] = src[i]
	}
}
