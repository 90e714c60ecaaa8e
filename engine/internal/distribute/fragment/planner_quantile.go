package fragment

import (
	"maps"
	"math"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/plan/optimize"
	"github.com/eau2db/eau2/internal/sorting"
)

// The values of a hot key do not travel for its quantiles. The coordinator takes pivots around the
// wanted ranks from a sample, the nodes count their values below each pivot, and the search goes on
// among the few between two of them. This is the selection of Floyd and Rivest (CACM 18, 1975).

const (
	minSelectedRows = 1 << 18 // the smallest group whose quantiles pay for the stages of a selection
	maxSortedRows   = 1 << 14 // the most rows that the coordinator sorts to end a selection
)

// onlyQuantilesGrow reports whether n has quantiles, and small states for all other aggregates.
func onlyQuantilesGrow(n *plan.Aggregate) bool {
	other := func(g plan.Agg) bool {
		return g.Distinct || g.Func.Ordered || g.K > 0 || g.Func.Grows && !isQuantile(g)
	}
	return slices.ContainsFunc(n.Aggs, isQuantile) && !slices.ContainsFunc(n.Aggs, other)
}

func isQuantile(g plan.Agg) bool { return g.Func == aggregate.Quantile }

// selectsQuantiles reports whether hot keys of n could be left on the nodes of in.
func (p *planner) selectsQuantiles(n *plan.Aggregate, in pending) bool {
	return p.opt.Cluster != nil && p.opt.Read != nil && !p.opt.Frugal && onlyQuantilesGrow(n) && p.prefer(p.flow(in) >= minSelectedRows)
}

// withHotQuantiles places n, for which selectsQuantiles is true. It finds the quantiles of its hot
// keys by selection, and partitions the other rows.
func (p *planner) withHotQuantiles(n *plan.Aggregate, in pending) pending {
	over, columns := plan.OverColumns(n, nil)
	n, in = over.(*plan.Aggregate), p.materializeColumns(in, columns, need{})
	var hot [][]column.Value
	var quantiles [][]column.Value // indexed by hot key and aggregate
	for _, key := range p.hotKeys(in, n.Keys) {
		if values, ok := p.quantilesOf(n, in, key); ok {
			hot, quantiles = append(hot, key), append(quantiles, values)
		}
	}
	if hot == nil {
		return p.partitionedAggregate(n, in)
	}
	index := optimize.IndexAmong(n.Keys, hot)
	others, cols := &plan.Aggregate{Input: n.Input, Keys: n.Keys, Names: n.Names, Aggs: slices.Clone(n.Aggs)}, plan.ColumnsOf(n)
	for i, g := range n.Aggs {
		if isQuantile(g) {
			value := &plan.Case{Else: &plan.Const{Value: column.Null(g.T)}, T: g.T}
			for k, key := range hot {
				value.Whens = append(value.Whens, plan.When{Cond: optimize.HasValues(cols[:len(n.Keys)], key), Then: &plan.Const{Value: quantiles[k][i]}})
			}
			others.Aggs[i], cols[len(n.Keys)+i] = plan.Agg{Func: aggregate.Count, T: column.Int}, value
		}
	}
	result := &plan.Project{Exprs: cols, Names: n.Names}
	if len(n.Keys) == 0 {
		return p.merge(others, in, false).with(result)
	}
	groups := p.merge(others, again(in).with(&plan.Filter{Cond: &plan.IsNull{X: index, Negate: true}}), false).with(result)
	return p.unite(&plan.Union{}, []pending{groups, p.partitionedAggregate(n, in.with(&plan.Filter{Cond: &plan.IsNull{X: index}}))}, need{})
}

// partitionedAggregate brings the rows of each group of n to one node.
func (p *planner) partitionedAggregate(n *plan.Aggregate, in pending) pending {
	if !p.canPartition(n.Keys) {
		return p.merge(n, in, false)
	}
	in = p.partitionBy(in, n.Keys, need{})
	return pending{node: in.with(n).node, spread: true, rows: known(min(groupsOf(n.Input, n.Keys), in.rows()))}
}

// hotKeys returns the values of keys that have more rows of f than a node should get. f is
// materialized.
func (p *planner) hotKeys(f pending, keys []plan.Expr) (hot [][]column.Value) {
	if largest(f) == 0 { // no stage has run
		return nil
	} else if len(keys) == 0 {
		return [][]column.Value{nil}
	}
	sample := p.sample(f, plan.Ascending(keys))
	compare := func(a, b []column.Value) int { return slices.CompareFunc(a, b, column.Value.Compare) }
	sorting.Sort(sample, compare)
	for lo, hi := 0, 1; lo < len(sample); hi++ {
		if hi < len(sample) && compare(sample[lo], sample[hi]) == 0 {
			continue
		}
		share := float64(hi-lo) / float64(len(sample))
		if share*p.nodes > 1 && p.prefer(share*p.nodes > maxSkew && share*f.rows() >= minSelectedRows) {
			hot = append(hot, sample[lo])
		}
		lo = hi
	}
	return hot
}

// quantilesOf returns the results of the quantiles of n for one key, by aggregate. If ok is false,
// the next stage will find out why.
func (p *planner) quantilesOf(n *plan.Aggregate, in pending, key []column.Value) (results []column.Value, ok bool) {
	results = slices.Repeat([]column.Value{column.Null(column.Float)}, len(n.Aggs))
	for first, g := range n.Aggs {
		sameValues := func(o plan.Agg) bool { return isQuantile(g) && isQuantile(o) && plan.Equal(g.Args[0], o.Args[0]) }
		if slices.IndexFunc(n.Aggs, sameValues) != first {
			continue
		}
		rows := again(in).with(&plan.Filter{Cond: plan.And(optimize.HasValues(n.Keys, key), &plan.IsNull{X: g.Args[0], Negate: true})})
		values := p.materialize(rows.with(&plan.Project{Exprs: []plan.Expr{plan.Convert(g.Args[0], column.Float)}, Names: []string{"value"}}), need{})
		positions, byRank := map[int]float64{}, map[int64]float64{}
		for i, o := range n.Aggs {
			if sameValues(o) && values.rows() > 0 {
				at := float64(o.Param * (values.rows() - 1))
				positions[i], byRank[int64(at)], byRank[int64(math.Ceil(at))] = at, 0, 0
			}
		}
		if !p.selectRanks(values, 0, slices.Sorted(maps.Keys(byRank)), byRank) {
			return nil, false
		}
		for i, at := range positions {
			results[i] = column.FloatValue(aggregate.Interpolate(byRank[int64(at)], byRank[int64(math.Ceil(at))], at-math.Floor(at)))
		}
	}
	return results, true
}

// selectRanks sets the values with some ascending ranks in found. f is a materialized column of
// FLOATs, whose smallest has the rank first.
func (p *planner) selectRanks(f pending, first int64, ranks []int64, found map[int64]float64) (ok bool) {
	if p.prefer(f.rows() <= maxSortedRows) || ranks == nil {
		values := sortedFloats(p.read(f))
		if len(values) != int(f.rows()) {
			return false
		}
		for _, rank := range ranks {
			found[rank] = values[rank-first]
		}
		return true
	}
	x := plan.ColumnsOf(f.node)[0]
	// Condition 2i is x < pivot i, and the next one x <= pivot i. Each holds for more values.
	var conds []plan.Expr
	pivots := pivotsAround(ranks, first, f.rows(), sortedFloats(p.sample(f, plan.Ascending([]plan.Expr{x}))))
	for _, pivot := range pivots {
		conds = append(conds, p.call("<", x, plan.FloatConst(pivot)), p.call("<=", x, plan.FloatConst(pivot)))
	}
	ends := p.countEach(f, conds)
	if ends == nil {
		return false
	}
	conds, ends = append(conds, nil), append(ends, int64(f.rows()))
	var above plan.Expr
	for i, start := 0, first; len(ranks) > 0; i++ {
		within, _ := slices.BinarySearch(ranks, first+ends[i])
		if i%2 == 1 {
			for _, rank := range ranks[:within] {
				found[rank] = pivots[i/2]
			}
			above = p.call(">", x, plan.FloatConst(pivots[i/2]))
		} else if within > 0 {
			between := p.materialize(again(f).with(&plan.Filter{Cond: plan.And(above, conds[i])}), need{})
			if !p.selectRanks(between, start, ranks[:within], found) {
				return false
			}
		}
		ranks, start = ranks[within:], first+ends[i]
	}
	return true
}

func sortedFloats(rows [][]column.Value) []float64 {
	values := make([]float64, len(rows))
	for i, row := range rows {
		values[i] = row[0].Float
	}
	slices.Sort(values)
	return values
}

// pivotsAround returns ascending values of a sorted sample of n values, between which the ranks
// very probably lie.
func pivotsAround(ranks []int64, first int64, n float64, sample []float64) (pivots []float64) {
	size, end := float64(len(sample)), -1
	margin := 1.5 * math.Sqrt(size) // three standard deviations
	for i := 0; i < len(ranks) && size > 0; i++ {
		at := float64(ranks[i]-first) / n * size
		if lo := int(max(at-margin, 0)); lo > end {
			pivots = append(pivots, sample[lo], 0)
		}
		end = int(min(at+margin, size-1))
		pivots[len(pivots)-1] = sample[end]
	}
	return slices.Compact(pivots)
}

// countEach returns the number of rows of f that meet each condition, or nil if it fails.
func (p *planner) countEach(f pending, conds []plan.Expr) []int64 {
	if conds == nil {
		return nil
	}
	n := &plan.Aggregate{}
	for _, c := range conds {
		n.Aggs = append(n.Aggs, plan.Agg{Func: aggregate.Sum, Args: []plan.Expr{plan.Convert(c, column.Int)}, T: column.Int})
		n.Names = append(n.Names, c.String())
	}
	byNode := p.read(again(f).with(n))
	if byNode == nil {
		return nil
	}
	counts := make([]int64, len(conds))
	for _, row := range byNode {
		for i, v := range row {
			counts[i] += v.Int
		}
	}
	return counts
}
