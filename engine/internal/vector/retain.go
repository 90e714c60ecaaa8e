package vector

import (
	"slices"

	"github.com/eau2db/eau2/column"
)

// Retain returns a batch of the same rows, as Detach does. But ranges of arrays stay where they
// are, so the caller must not keep the batch for longer than their table. Selected numbers and
// codes keep their narrow layout. Only arrays of these may be Reused.
func (b *Batch) Retain() *Batch {
	if b.fresh {
		return b.Detach()
	}
	k := &Batch{Seq: b.Seq, Losses: b.Losses, Place: b.Place, n: b.n, rows: make([]selection, 1)}
	k.arrays, k.vecs = make([]*column.Array, len(b.cols)), make([]*Vec, len(b.cols))
	ranges, copies := false, b.HasReused()
	for i := range b.cols {
		a, lo, sel, ok := b.AnyArray(i)
		if b.IsNested(i) && (!ok || sel != nil) && k.rows[0].lo == 0 && b.Nested(i).IsLight() {
			a, lo, sel = b.Nested(i).Compact(), 0, nil
			ok = a.Layout.IsNested()
		} else if ok && len(sel) > 0 && isGatheredFast(a) && k.rows[0].lo == 0 {
			a, lo, sel = a.Slice(lo, a.N-lo).Gather(sel), 0, nil
		} else if ok && sel == nil && copies { // all ranges must begin at the same row
			a, lo = a.Slice(lo, b.n).Owned(), 0
		}
		if !ok || sel != nil || ranges && lo != k.rows[0].lo {
			k.vecs[i] = b.Take(i)
			continue
		}
		k.arrays[i], k.rows[0].lo, ranges = a, lo, true
	}
	k.cols = k.vecs
	if ranges {
		k.unload(len(b.cols))
	}
	return k
}

// HasReused reports whether b refers to an array that is Reused.
func (b *Batch) HasReused() bool {
	return slices.ContainsFunc(b.arrays, func(a *column.Array) bool { return a != nil && a.Reused })
}

// isGatheredFast reports whether some rows of a cost less as an array than as a vector.
func isGatheredFast(a *column.Array) bool {
	hasWords := !a.Layout.IsNested() && a.Layout != column.Plain && a.Layout != column.Bits
	return hasWords && a.Valid == nil || a.Layout == column.UUIDs
}

// KeptBytes returns the memory that a reference to a range of n rows of a keeps from being freed.
func KeptBytes(a *column.Array, n int) int64 {
	if !a.Transient {
		return 0 // the table keeps the array alive anyway
	}
	return a.Size() * int64(n) / int64(a.N)
}
