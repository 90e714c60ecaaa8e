package eval

import (
	"math/bits"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/engine/internal/vector/set"
	"github.com/eau2db/eau2/internal/kernel"
)

// intSet is column IN a set of INTs.
type intSet struct {
	membership
	table *set.Table
}

func (s *intSet) ready(*vector.Batch) bool { return true }

func (s *intSet) narrow(b *vector.Batch, m bitmap) {
	s.begin(m)
	a, lo, n, ok := contiguous(b, s.col)
	table := s.table
	if ok && table.Words == nil && a.Stats.Min.Valid && a.Stats.Max.Valid {
		if words, base := table.WordsBetween(a.Stats.Min.Int, a.Stats.Max.Int); words != nil {
			table = &set.Table{Words: words, Base: base}
		}
	}
	switch {
	case !ok:
		lookupSet(m, b.Col(s.col).Int, table)
	case a.Layout == column.Int8:
		lookupSet(m, a.I8[lo:lo+n], table)
	case a.Layout == column.Int16:
		lookupSet(m, a.I16[lo:lo+n], table)
	case a.Layout == column.Int32:
		lookupSet(m, a.I32[lo:lo+n], table)
	default:
		lookupSet(m, a.I64[lo:lo+n], table)
	}
	s.end(b, m)
}

// lookupSet clears the bits of the values that are not in the table.
func lookupSet[T int8 | int16 | int32 | int64](m bitmap, vals []T, t *set.Table) {
	switch {
	case t.Words != nil:
		kernel.Member(m, vals, t.Words, t.Base)
	case t.Filter != nil:
		lookupSparse(m, vals, t)
	default:
		set.LookUpPieces(t, m, vals)
	}
}

// lookupSparse is lookupSet for a table without Words. The filter leaves few values to look up.
func lookupSparse[T int8 | int16 | int32 | int64](m bitmap, vals []T, t *set.Table) {
	filter, shift := t.Filter, t.Shift&63
	for i, w := range m {
		if w == 0 {
			continue
		}
		block := vals[64*i : min(64*i+64, len(vals))]
		var maybe, keep uint64
		for k, x := range block { // few pass, so a branch is faster than none
			at := uint64(int64(x)) * set.Factor >> shift
			if filter[at>>6]&(1<<(at&63)) != 0 {
				maybe |= 1 << (k & 63)
			}
		}
		for rest := w & maybe; rest != 0; rest &= rest - 1 {
			k := bits.TrailingZeros64(rest)
			keep |= bit64(t.Has(int64(block[k]))) << k
		}
		m[i] = keep
	}
}
