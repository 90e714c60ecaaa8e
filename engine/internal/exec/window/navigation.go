package window

import (
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
)

// picks reports whether pick computes c.
func picks(c *plan.WindowCall) bool { return c.Func.WindowOnly() && c.Func.Picks() }

// pick sets from to the rows whose values LAG, FIRST_VALUE and the like return.
func (r *run) pick() {
	c, rows := r.call, r.numbers // the rows that may be picked
	var counts counter
	if c.Only != nil {
		counts, rows = r.counterOf(r.values(c.Only)), make([]int32, 0, len(rows))
		for i, row := range r.numbers {
			if counts.has(int32(i)) {
				rows = append(rows, row)
			}
		}
	}
	var n *vector.Vec
	if len(c.Args) == 2 {
		n = r.values(c.Args[1])
	}
	if len(c.OrderBy) > 0 {
		r.pickSorted(n, counts)
		return
	}
	if !c.Func.Framed() {
		r.pickNeighbours(n, counts, rows)
		return
	}
	for i, frame := range r.pieces {
		k := int64(1)
		if c.Func == aggregate.LastValue {
			k = int64(counts.in(frame))
		} else if n != nil && n.IsNull(int(i)) {
			continue
		} else if n != nil {
			k = n.Int[i]
		}
		for ; k > 0 && len(frame) > 0; frame = frame[1:] {
			has := int64(counts.in(frame[:1]))
			if k <= has {
				r.from[i] = rows[int64(counts.before(frame[0].lo))+k-1]
			}
			k -= has
		}
	}
}

// pickNeighbours is pick for LAG and LEAD.
func (r *run) pickNeighbours(n *vector.Vec, counts counter, rows []int32) {
	sign := int64(1)
	if r.call.Func == aggregate.Lag {
		sign = -1
	}
	for lo, hi := range r.partitions {
		first, end := int64(counts.before(lo)), int64(counts.before(hi))
		for i := lo; i < hi; i++ {
			by := sign * min(max(n.Int[i], -plan.Unbounded), plan.Unbounded)
			at := int64(counts.before(i)) + by
			if by > 0 {
				at = int64(counts.before(i+1)) + by - 1
			}
			switch {
			case n.IsNull(int(i)):
			case by == 0:
				r.from[i] = r.numbers[i]
			case first <= at && at < end:
				r.from[i] = rows[at]
			}
		}
	}
}

// pickSorted is pick for a call with an ORDER BY of its own, which sorts each frame. LAG and LEAD
// count from the place that the current row has, or would have, in that order.
func (r *run) pickSorted(n *vector.Vec, counts counter) {
	ranks, sorted := r.innerOrder()
	inFrame := make(rankSet, len(ranks)+1)
	for i, frame := range r.moving(counts, func(row, by int32) { inFrame.change(ranks[row], by) }) {
		rows, by := int64(counts.in(frame)), int64(1)
		if n != nil && n.IsNull(int(i)) {
			continue
		} else if n != nil {
			by = min(max(n.Int[i], -plan.Unbounded), plan.Unbounded)
		}
		k := by - 1 // rows before the one to take
		switch r.call.Func {
		case aggregate.LastValue:
			k = rows - 1
		case aggregate.Lag:
			by = -by
			fallthrough
		case aggregate.Lead:
			if by == 0 {
				r.from[i] = r.numbers[i]
				continue
			}
			k = inFrame.below(ranks[i]) + by
			if by > 0 {
				k = inFrame.below(ranks[i]+1) + by - 1
			}
		}
		if 0 <= k && k < rows {
			r.from[i] = r.numbers[sorted[inFrame.nth(int(k))].Row]
		}
	}
}
