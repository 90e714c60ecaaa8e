package fragment

import (
	"math"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/plan/optimize"
)

// minKeyValues is the number of values for each node from which one key spreads rows evenly, unless
// one of them is hot.
const minKeyValues = 1 << 10

// spreadingKeys returns the indexes of those keys by which the rows of n should be partitioned. Any
// of them keeps equal rows together. One is cheaper than all, and more operators above have it
// among their own keys. It is one that an earlier stage seems to have had, or else the first of
// those that have about the most values.
func (p *planner) spreadingKeys(n plan.Node, keys []plan.Expr) (at []int) {
	best, most := -1, 0.0
	for i, k := range keys {
		at = append(at, i)
		scan, _ := plan.ScanOf(n, k)
		if scan == nil || len(keys) == 1 {
			continue
		}
		values := min(optimize.Distinct(n, k), optimize.Rows(scan))
		if !p.prefer(values >= minKeyValues*p.nodes) {
			continue
		}
		if b := plan.BoundsOf(n, k); b.Min.Valid && k.Type() == column.Int && p.earlierRanges(b.Min.Int, spanOf(b)) != nil {
			return []int{i}
		}
		if values > 2*most {
			best, most = i, values
		}
	}
	if best < 0 {
		return at
	}
	return []int{best}
}

func pick(exprs []plan.Expr, at []int) (some []plan.Expr) {
	for _, i := range at {
		some = append(some, exprs[i])
	}
	return some
}

// denseRanges returns equal ranges if keys are one INT that has most values of its range in n, and
// otherwise nil. A hash would make the keys of each node sparse, so that it needs a hash table
// instead of an array. The ranges also cover the bounds of other rows, unless these are far wider.
func (p *planner) denseRanges(n plan.Node, keys []plan.Expr, others ...plan.Bounds) *plan.Placement {
	if len(keys) > 1 || keys[0].Type() != column.Int {
		return nil
	}
	b := plan.BoundsOf(n, keys[0])
	span := spanOf(b)
	if !b.Min.Valid || span > math.MaxInt64/2 || !p.prefer(span >= 2*p.nodes && span <= 4*optimize.Distinct(n, keys[0])) {
		return nil
	}
	for _, o := range others {
		lo, hi := min(b.Min.Int, o.Min.Int), max(b.Max.Int, o.Max.Int)
		if both := float64(hi) - float64(lo) + 1; o.Min.Valid && both < 1.5*span {
			b.Min.Int, span = lo, both
		}
	}
	return p.rangesOf(b.Min.Int, span)
}

// equalRanges is a placement that cuts span values from lo on into a range for each node.
type equalRanges struct {
	lo, span  float64
	placement *plan.Placement
}

// spanOf returns the number of INTs within bounds.
func spanOf(b plan.Bounds) float64 { return float64(b.Max.Int) - float64(b.Min.Int) + 1 }

// earlierRanges returns the equal ranges of an earlier stage if they have about span values from lo
// on, and otherwise nil. With them, the rows of both stages can meet without moving again.
func (p *planner) earlierRanges(lo int64, span float64) *plan.Placement {
	for _, r := range p.ranges {
		if math.Abs(r.lo-float64(lo))+math.Abs(r.span-span) <= span/p.nodes/32 {
			return r.placement
		}
	}
	return nil
}

// rangesOf returns ranges of about span values from lo on, which take the nodes equal times.
func (p *planner) rangesOf(lo int64, span float64) *plan.Placement {
	if earlier := p.earlierRanges(lo, span); earlier != nil {
		return earlier
	}
	weights, total := p.weights()
	all, before := &plan.Placement{}, 0
	for node, weight := range weights {
		all.Add(lo+int64((span-1)*float64(before)/total), node)
		before += weight
	}
	p.ranges = append(p.ranges, equalRanges{float64(lo), span, all})
	return all
}

// weights returns the relative shares of the nodes in an exchange, and their sum.
func (p *planner) weights() (weights []int, total float64) {
	if p.opt.Weights == nil {
		return slices.Repeat([]int{1}, int(p.nodes)), p.nodes
	}
	for _, w := range p.opt.Weights {
		total += float64(w)
	}
	return p.opt.Weights, total
}
