package exec

import (
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/plan/optimize"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/engine/internal/vector/set"
)

// bitsPerRow is the number of bits that a Collector may have for each row.
const bitsPerRow = 64

// IntBounds returns the smallest and the largest number that the only column of n is likely to
// have. It returns lo > hi if they are not known, or too sparse for the number of rows.
func IntBounds(n plan.Node) (lo, hi int64) {
	b := plan.BoundsOf(n, &plan.Column{})
	if from, to := optimize.LikelyBounds(n, plan.ColumnsOf(n)[0]); !b.Min.Valid && max(-from, to) < 1<<53 && to-from <= bitsPerRow*optimize.Rows(n) {
		return int64(from), int64(to)
	}
	if lo, hi = b.Min.Int, b.Max.Int; !b.Min.Valid || (uint64(hi)-uint64(lo))/bitsPerRow > uint64(plan.MaxRows(n)) {
		return 1, 0
	}
	return lo, hi
}

// CollectInts adds the values of column i of b. It ignores NULLs.
func CollectInts(c *set.Collector, b *vector.Batch, i int) {
	a, lo, rows, ok := b.Array(i)
	if !ok || a.Valid != nil {
		v := b.Col(i)
		if v.Null == nil {
			set.Collect(c, v.Int)
			return
		}
		for k, null := range v.Null {
			if !null {
				set.Collect(c, v.Int[k:k+1])
			}
		}
		return
	}
	hi := lo + b.Len()
	if rows != nil {
		hi = a.N
	}
	switch a.Layout {
	case column.Int8:
		collectNumbers(c, a.I8[lo:hi], rows)
	case column.Int16:
		collectNumbers(c, a.I16[lo:hi], rows)
	case column.Int32:
		collectNumbers(c, a.I32[lo:hi], rows)
	default:
		collectNumbers(c, a.I64[lo:hi], rows)
	}
}

func collectNumbers[T int8 | int16 | int32 | int64](c *set.Collector, xs []T, rows []int32) {
	if rows == nil {
		set.Collect(c, xs)
	} else {
		set.CollectRows(c, xs, rows)
	}
}
