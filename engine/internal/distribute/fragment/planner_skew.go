package fragment

import (
	"math"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/key"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
)

// Rows are partitioned again if that saves the busiest node minSkewRows, and if it has maxSkew
// times the rows that it would have then.
const minSkewRows, maxSkew = 1 << 14, 1.5

// largest returns the rows of the largest partition of f, or 0 unless f only reads an output.
func largest(f pending) float64 {
	if x, ok := f.node.(*plan.Exchange); ok && x.Parts != nil {
		return float64(slices.Max(x.Parts))
	}
	return 0
}

// improves reports whether it pays to move the rows of f so that the busiest node has a share of
// them.
func (p *planner) improves(f pending, share float64) bool {
	now, then := largest(f), share*f.rows()
	return now > 0 && p.nodes > 1 && p.prefer(now > maxSkew*then && now-then >= minSkewRows)
}

func (p *planner) skewed(f pending) bool {
	weights, total := p.weights()
	return len(weights) > 1 && p.improves(f, float64(slices.Max(weights))/total)
}

// unrouted returns the rows of f on the nodes that have made them, if f only reads an output.
func unrouted(f pending) pending {
	if x, ok := f.node.(*plan.Exchange); ok {
		own := *x
		own.Own, own.Title = true, "Skewed: "+x.Title
		f.node, f.by, f.ordered = &own, nil, x.Ordered
	}
	return f
}

// balance returns f, which has just been partitioned by keys, by sampled ranges if it is skewed.
func (p *planner) balance(f pending, keys []plan.Expr, want need) pending {
	if !p.skewed(f) {
		return f
	}
	ranges, share := p.cut(f, keys, false, false)
	if !p.improves(f, share) {
		return f
	}
	return p.partition(unrouted(f), keys, ranges, want)
}

// balanceBy is balance for rows that are partitioned by only some keys. If one of their values is
// hot, it takes all.
func (p *planner) balanceBy(f pending, some, all []plan.Expr, want need) pending {
	if f = p.balance(f, some, want); len(some) < len(all) && p.skewed(f) {
		return p.balance(p.partition(unrouted(f), all, nil, want), all, want)
	}
	return f
}

// balance partitions both sides of the join again if the larger one is skewed, and if that saves
// more than moving the other costs. Its rows with a hot key go to any node, and those of the other
// side to all, unless the join preserves these. Rows whose key is NULL go to any node if they
// cannot match.
func (j *joiner) balance(at []int) {
	probeKeys, buildKeys, probe, build := pick(j.probeKeys, at), pick(j.buildKeys, at), &ByRanges{}, &ByRanges{}
	side, rest, keys, other, copies := j.probe, j.build, probeKeys, build, !j.node.EmitsBuild()
	if largest(j.build) > max(largest(j.probe), j.probe.rows()/j.nodes) {
		side, rest, keys, other = j.build, j.probe, buildKeys, probe
		copies = j.buildNeed.order == anyOrder && !j.node.PreservesProbe() && (j.node.BuildLeft || j.node.Kind == plan.Inner)
	}
	if !j.skewed(side) {
		return
	}
	unmatched := isOneInt(keys) && !j.nullSafe[at[0]]
	ranges, share := j.cut(side, keys, copies, copies || unmatched)
	if len(at) < len(j.buildKeys) && j.prefer(share*j.nodes > maxSkew) { // the other keys may spread a hot value
		j.probe = j.partition(unrouted(j.probe), j.probeKeys, nil, need{})
		j.build = j.partition(unrouted(j.build), j.buildKeys, nil, j.buildNeed)
		return
	}
	saved := (largest(side) - share*side.rows()) * (moveCost(side.node) + costPerRow)
	if !j.improves(side, share) || !j.prefer(saved > rest.rows()*(moveCost(rest.node)+costPerRoute)/j.nodes) {
		return
	}
	probe.Placement, probe.AnyOne, build.Placement, build.AnyOne = ranges, true, ranges, true
	other.AnyOne = !copies
	if copies && unmatched && len(ranges.Nodes[0]) > 1 { // the other side's NULLs are not needed
		other.Placement = &plan.Placement{From: ranges.From, Nodes: append([][]int{nil}, ranges.Nodes[1:]...)}
	}
	j.probe = j.route(unrouted(j.probe), &Stage{}, probeKeys, *probe, need{})
	j.build = j.route(unrouted(j.build), &Stage{}, buildKeys, *build, j.buildNeed)
	if slices.ContainsFunc(ranges.Nodes, func(to []int) bool { return len(to) > 1 }) {
		j.probe.by, j.build.by = nil, nil
	}
}

func isOneInt(keys []plan.Expr) bool { return len(keys) == 1 && keys[0].Type() == column.Int }

// cut cuts a sample of the keys of f into a range for each node, and returns the share of the
// busiest node. A frequent value gets a range with all nodes if hot is set, and NULL does if
// hotNull is.
func (p *planner) cut(f pending, keys []plan.Expr, hot, hotNull bool) (*plan.Placement, float64) {
	values, nulls := p.sampleKeys(f, keys)
	total, all := float64(len(values)+nulls), plan.Identity(int(p.nodes))
	frequent := func(count int) bool { return float64(count)*2*p.nodes > total }
	counts, cold := map[int64]int{}, total // the rows that are on one node each
	for _, v := range values {
		counts[v]++
	}
	for _, count := range counts {
		if hot && frequent(count) {
			cold -= float64(count)
		}
	}
	ranges, loads, node, before := &plan.Placement{}, make([]float64, len(all)), 0, 0.0
	if hotNull && frequent(nulls) {
		ranges.Add(0, all...)
		cold -= float64(nulls)
	} else {
		ranges.Add(0, node)
		loads[node], before = float64(nulls), float64(nulls)
	}
	ranges.Add(math.MinInt64, node)
	slices.Sort(values)
	for _, v := range slices.Compact(values) {
		count := float64(counts[v])
		if !hot || !frequent(counts[v]) {
			node = int((before + count/2) * p.nodes / cold)
			loads[node], before = loads[node]+count, before+count
			ranges.Add(v, node)
		} else {
			ranges.Add(v, all...)
			if v < math.MaxInt64 {
				ranges.Add(v+1, node)
			}
		}
	}
	if total == 0 {
		return ranges, 1
	}
	return ranges, (slices.Max(loads) + (total-cold)/p.nodes) / total
}

// sampleKeys returns what a placement would look up for random rows of f: one INT, or else a hash.
func (p *planner) sampleKeys(f pending, keys []plan.Expr) (values []int64, nulls int) {
	hasher := key.NewHasher(nil, "")
	for rows := range slices.Chunk(p.sample(unrouted(f), plan.Ascending(keys)), vector.Size) {
		arrays, vecs := make([]*column.Array, len(keys)), make([]*vector.Vec, len(keys))
		for i, k := range keys {
			b := column.NewBuilder(k.Type(), nil)
			for _, row := range rows {
				b.Append(row[i])
			}
			arrays[i] = b.Finish()
		}
		var b vector.Batch
		b.SetWindow(arrays, 0, len(rows))
		for i := range vecs {
			vecs[i] = b.Col(i)
		}
		for i, h := range hasher.Of(vecs, len(rows)) {
			switch v := rows[i][0]; {
			case !isOneInt(keys):
				values = append(values, int64(h))
			case v.Valid:
				values = append(values, v.Int)
			default:
				nulls++
			}
		}
	}
	return values, nulls
}
