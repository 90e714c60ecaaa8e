package exec

import (
	"math/bits"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/plan/optimize"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/kernel"
)

// keyRanges are partitions for the INTs from lo to lo+span, in their order. NULLs go to the first
// partition, and other INTs to any.
type keyRanges struct {
	lo    int64
	span  uint64
	parts int
}

// rangesOf returns the ranges for the values of a key, or nil if it is no INT with known bounds.
func (p *spiller) rangesOf(in plan.Node, key plan.Expr) *keyRanges {
	b := plan.BoundsOf(in, key)
	if !b.Min.Valid || b.Min.Type != column.Int {
		return nil
	}
	return &keyRanges{b.Min.Int, uint64(b.Max.Int - b.Min.Int), p.parts}
}

// denseRanges returns ranges if n is a join on dense INT keys, and otherwise nil. The partitions
// then need no hash tables.
func (p *spiller) denseRanges(n plan.Node) *keyRanges {
	j, ok := n.(*plan.Join)
	if !ok || p.depth(p.node) > 0 {
		return nil
	}
	keys := keysOf(j)[0]
	r := p.rangesOf(j.Left, keys[0])
	if r == nil || len(keys) > 1 || float64(r.span) > 4*optimize.Distinct(j.Left, keys[0]) {
		return nil
	}
	return r
}

// shift is the logarithm of the width of a range.
func (r *keyRanges) shift() int { return bits.Len64(r.span / uint64(r.parts)) }

// used returns the number of ranges that lo+span reaches.
func (r *keyRanges) used() int { return int(r.span>>r.shift()) + 1 }

// covers reports whether each value within b goes to the partition of its range.
func (r *keyRanges) covers(b plan.Bounds) bool {
	if !b.NonNull || !b.Min.Valid || b.Min.Type != column.Int {
		return false
	}
	return b.Min.Int >= r.lo && uint64(b.Max.Int-r.lo)>>r.shift() < uint64(r.parts)
}

// route is a router.
func (r *keyRanges) route(keys []*vector.Vec, parts []uint8) error {
	lo, shift, mask := r.lo, r.shift(), uint64(r.parts-1)
	for i, x := range keys[0].Int[:len(parts)] {
		parts[i] = uint8(uint64(x-lo) >> shift & mask)
	}
	if keys[0].Null != nil {
		kernel.Fill(parts, parts, keys[0].Null, 0)
	}
	return nil
}

// narrow lets the scan of in drop the rows whose key is outside the partitions from lo up to hi.
// r must cover the key.
func (r *keyRanges) narrow(q *query, in plan.Node, key plan.Expr, lo, hi int) {
	c, ok := key.(*plan.Column)
	if !ok {
		return
	}
	start := func(part int) column.Value { return column.IntValue(r.lo + int64(part)<<r.shift()) }
	share := min(float64(hi-lo)/float64(r.used()), 1)
	optimize.PushRuntimeFilter(in, c.Index, func(s *plan.Scan, col int) {
		c := plan.ColumnsOf(s)[col]
		if lo > 0 {
			q.narrowScan(s, compared(">=", c, start(lo)), share)
		}
		if hi < r.used() {
			q.narrowScan(s, compared("<", c, start(hi)), share)
		}
	})
}
