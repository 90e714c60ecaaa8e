package fragment

import (
	"math"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/join"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/plan/optimize"
	"github.com/eau2db/eau2/internal/tables/contract"
)

// joiner places one join, whose build side runs first, unless each node can run all of it.
type joiner struct {
	*planner
	node                 *plan.Join
	build, probe         pending
	replicated           bool
	buildKeys, probeKeys []plan.Expr
	nullSafe             []bool
	buildNeed, probeNeed need
	inPlace              bool // the probe rows must stay on their nodes, to keep their order
}

// join runs the build side of n, and then chooses which rows should move.
func (p *planner) join(n *plan.Join, want need) pending {
	build, probe := join.Sides(n)
	j := &joiner{planner: p, node: n, probeNeed: want}
	if want.order == required && (n.Kind == plan.Inner || n.BuildLeft) {
		j.buildNeed.order = required
	}
	if n.BuildLeft && n.Kind != plan.Inner {
		j.probeNeed = need{}
	}
	keys, _ := n.Keys()
	for _, k := range keys {
		if n.BuildLeft {
			k.Left, k.Right = k.Right, k.Left
		}
		j.buildKeys, j.probeKeys, j.nullSafe = append(j.buildKeys, k.Right), append(j.probeKeys, k.Left), append(j.nullSafe, k.NullSafe)
	}
	switch {
	case !p.readsRemote(probe):
		j.build, j.probe = p.place(build, j.buildNeed), onCoordinator(probe)
		return j.onCoordinator()
	case p.replicable(build) && !n.EmitsBuild() && p.prefer(true):
		j.build, j.replicated = p.replicate(build), true
	default:
		j.build = p.place(build, j.buildNeed)
		if !j.mayRouteAtOnce(probe) {
			j.measureBuild()
		}
	}
	filters := j.addKeyFilters(probe)
	j.probe = p.place(probe, j.probeNeed)
	j.inPlace = want.order == required && (j.probe.ordered && j.probeNeed.order == required || n.EmitsBuild() && j.build.ordered)
	rows := j.estimate(build, probe, filters)
	var f pending
	switch {
	case j.probeNeed.streams && (want.limited || rows > column.ChunkRows) && (j.build.rows() <= maxStreamRows || len(keys) == 0):
		f = j.onCoordinator()
	case j.looksUp() && p.prefer(true):
		j.probeNeed.streams = true
		f = j.onCoordinator()
	default:
		f = j.choose(filters).run()
		rows = j.estimate(build, probe, filters) // the sides that have moved were counted
	}
	for _, k := range filters {
		p.filters[k.scan] = slices.DeleteFunc(p.filters[k.scan], func(o *keyFilter) bool { return o == k })
	}
	// The matches of a group have an order, although groups have none.
	f.rows, f.ordered = known(rows), f.ordered || want.order == required && n.Kind == plan.Inner
	return f
}

// minRoutedRows is the estimate below which a build side may well need only a few nodes.
const minRoutedRows = 1 << 10

// mayRouteAtOnce reports whether the choice of a strategy can do without the exact size of the
// build side. Its rows may then be routed as they are computed, without a copy.
func (j *joiner) mayRouteAtOnce(probe plan.Node) bool {
	return j.build.spread && !j.probeNeed.streams && (j.knowsBuild() || j.streams(probe) && j.prefer(j.flow(j.build) >= minRoutedRows))
}

// knowsBuild reports whether the number of build rows is more than an estimate.
func (j *joiner) knowsBuild() bool {
	return j.replicated || knowsRows(j.build.node) && j.flow(j.build) == j.build.rows()
}

// buildOrder returns what the stage of the build side must keep. Rows that come in the order of
// their key need no hash table, so that order is worth keeping.
func (j *joiner) buildOrder() need {
	want := j.buildNeed
	if !j.opt.Frugal && len(j.buildKeys) == 1 && plan.Ranges(j.build.node, j.buildKeys[0]) != nil {
		want.order = max(want.order, wanted)
	}
	return want
}

// measureBuild runs the build side, unless it has run. Its rows stay on their nodes.
func (j *joiner) measureBuild() {
	if !j.replicated {
		j.build = j.materialize(j.build, j.buildOrder())
	}
}

// choose returns the best strategy. One that only routes the build rows is good for any number of
// them. For the others it first measures that number.
func (j *joiner) choose(filters []*keyFilter) strategy {
	best := j.cheapest(filters)
	if best.onlyRoutesBuild || j.knowsBuild() {
		return best
	}
	j.measureBuild()
	for _, k := range filters {
		k.estimate()
	}
	return j.cheapest(filters)
}

// isRepeatable reports whether n may run several times: it has the same rows each time, and neither
// warnings nor functions of the user notice.
func isRepeatable(n plan.Node) bool {
	exprs := plan.Exprs(n)
	return plan.Reporters(exprs...) == 0 && !slices.ContainsFunc(exprs, plan.VariesPerRow) && !slices.ContainsFunc(exprs, plan.CallsUser) &&
		!slices.ContainsFunc(n.Inputs(), func(in plan.Node) bool { return !isRepeatable(in) })
}

// replicable reports whether each node should run all of n: its tables are so small that the nodes
// cache them, and it has the same rows each time.
func (p *planner) replicable(n plan.Node) bool {
	if slices.ContainsFunc(n.Inputs(), func(in plan.Node) bool { return !p.replicable(in) }) {
		return false // before the estimates, which cost more
	}
	switch n := n.(type) {
	case *plan.Scan:
		if n.Table.Rows() > column.ChunkRows || !p.readsRemote(n) || p.isTooWideToFetch(n) {
			return false
		}
	case *plan.Join:
		if keys, _ := n.Keys(); len(keys) == 0 && plan.MaxRows(n) > minExchangeRows || optimize.Rows(n) > column.ChunkRows {
			return false
		}
	case *plan.Filter, *plan.Project:
	default:
		return false
	}
	return portable(n) && isRepeatable(n)
}

// isTooWideToFetch reports whether a node lacks the memory for the columns of a scan, although
// they have few rows. It would fetch each chunk as a whole. Only the chunks of this node tell.
func (p *planner) isTooWideToFetch(n *plan.Scan) bool {
	const harmlessBytes = 16 << 20
	t, ok := n.Table.(contract.RangeTable)
	if !ok || p.opt.Memory == 0 {
		return false
	}
	bytes := int64(0)
	for _, chunk := range n.ChunkList() {
		for _, col := range n.Cols {
			bytes += t.CursorSize(chunk, col)
		}
	}
	return bytes > max(p.opt.Memory/8, harmlessBytes)
}

// replicate returns a copy of n that each node runs over all chunks.
func (p *planner) replicate(n plan.Node) pending {
	return pending{ordered: true, rows: known(optimize.Rows(n)), node: plan.Transform(n, func(n plan.Node) plan.Node {
		if s, ok := n.(*plan.Scan); ok {
			c := *s
			p.whole[&c] = true
			return &c
		}
		return n
	})}
}

// estimate returns the rows of the join.
func (j *joiner) estimate(build, probe plan.Node, filters []*keyFilter) float64 {
	n, rows, matches := j.node, j.probe.rows(), j.build.rows()
	if len(j.buildKeys) > 0 {
		values := min(groupsOf(build, j.buildKeys), float64(plan.MaxRows(build)))
		if len(j.buildKeys) > 1 { // several keys are usually those of one table, and not independent
			values = min(values, max(largestTable(build), matches))
		}
		if b := plan.BoundsOf(probe, j.probeKeys[0]); len(j.buildKeys) == 1 && b.Min.Valid && b.Min.Type == column.Int {
			// Conditions usually choose among the keys that can match, as the years of a calendar.
			values = min(values, max(float64(b.Max.Int)-float64(b.Min.Int)+1, matches))
		}
		matches /= max(min(max(groupsOf(probe, j.probeKeys[:1]), values), j.domain(build, probe)), 1)
	}
	for _, k := range filters {
		if k.applied { // the rows that it drops are gone already
			matches /= k.selectivity
		}
	}
	switch {
	case n.BuildLeft && n.Kind != plan.Inner:
		return j.build.rows()
	case n.Kind == plan.Semi:
		return rows * min(matches, 1)
	case n.Kind != plan.Inner:
		return rows
	case n.PreservesProbe():
		matches = max(matches, 1)
	}
	if n.EmitsBuild() {
		return max(rows*matches, j.build.rows())
	}
	return rows * matches
}

// domain returns about the most values that the key of the join has in its tables. The distinct
// values of a sorted column are overestimated if they come in runs. But if two sorted columns span
// the same range, the one of the larger table probably refers to the other.
func (j *joiner) domain(build, probe plan.Node) float64 {
	if len(j.buildKeys) > 1 || plan.Ranges(build, j.buildKeys[0]) == nil || plan.Ranges(probe, j.probeKeys[0]) == nil {
		return math.Inf(1)
	}
	if ratio := spanOf(plan.BoundsOf(build, j.buildKeys[0])) / spanOf(plan.BoundsOf(probe, j.probeKeys[0])); math.Abs(ratio-1) > 0.1 {
		return math.Inf(1)
	}
	a, _ := plan.ScanOf(build, j.buildKeys[0])
	b, _ := plan.ScanOf(probe, j.probeKeys[0])
	return float64(min(a.Rows(), b.Rows()))
}

// largestTable returns the rows of the largest table that n reads.
func largestTable(n plan.Node) (rows float64) {
	for _, scan := range plan.Leaves[*plan.Scan](n) {
		rows = max(rows, float64(scan.Table.Rows()))
	}
	return rows
}

// looksUp reports whether the join needs a few rows from a few chunks, so that most nodes need not
// be asked.
func (j *joiner) looksUp() bool {
	return j.build.rows() < j.nodes && j.streams(j.probe.node) && j.flow(j.probe) < minExchangeRows &&
		slices.ContainsFunc(j.probeKeys, func(k plan.Expr) bool { return plan.Ranges(j.probe.node, k) != nil })
}

// over returns the join of two sides.
func (j *joiner) over(build, probe plan.Node) plan.Node {
	if j.node.BuildLeft {
		return j.node.WithInputs([]plan.Node{build, probe})
	}
	return j.node.WithInputs([]plan.Node{probe, build})
}

func (j *joiner) onCoordinator() pending {
	probe := j.gather(j.probe, j.probeNeed) // first, since its key filters read the build rows
	return onCoordinator(j.over(j.gather(j.build, j.buildNeed).node, probe.node))
}

// broadcast gives all build rows to each node.
func (j *joiner) broadcast() pending {
	if j.replicated {
		return j.besideProbe(j.build.node)
	}
	j.measureBuild()
	return j.besideProbe(readAll(j.build, "Broadcast"))
}

// toProbe sends each build row to the nodes where a placement of some keys has the probe rows.
// These keep their order.
func (j *joiner) toProbe(at []int, placement *plan.Placement) pending {
	j.placeBuild(at, placement)
	f := j.besideProbe(j.build.node)
	f.pinned = true
	return f
}

// placeBuild brings the build rows to where a placement gives some of their keys.
func (j *joiner) placeBuild(at []int, placement *plan.Placement) {
	if keys := pick(j.buildKeys, at); !j.isPartitioned(j.build, keys, placement) {
		j.build = j.partition(j.build, keys, placement, j.buildOrder())
	} else {
		j.measureBuild()
	}
}

// besideProbe returns the join on the nodes that have the probe rows.
func (j *joiner) besideProbe(build plan.Node) pending {
	f := j.probe
	f.node, f.by = j.over(build, f.node), j.partitioningOf(nil, f.by)
	return f
}

// isPartitioned reports whether the rows of f are where a placement gives their keys.
func (p *planner) isPartitioned(f pending, keys []plan.Expr, placement *plan.Placement) bool {
	return f.by != nil && f.by.placement.Equal(placement) && slices.EqualFunc(keys, f.by.keys, isOneOf)
}

// partitioned joins on each node the rows that a placement of some of the keys gives to it.
func (j *joiner) partitioned(at []int, placement *plan.Placement) pending {
	if keys := pick(j.probeKeys, at); !j.isPartitioned(j.probe, keys, placement) {
		j.probe = j.partition(j.probe, keys, placement, need{})
	}
	j.placeBuild(at, placement)
	j.balance(at)
	f := pending{node: j.over(j.build.node, j.probe.node), spread: true, by: j.partitioningOf(j.build.by, j.probe.by)}
	if !j.node.EmitsBuild() {
		f.driver, f.pinned = j.probe.driver, true
	}
	return f
}

// partitioningOf returns the partitioning of the join, from those of its sides. They may be nil. A
// side that an outer join pads with NULLs does not count.
func (j *joiner) partitioningOf(build, probe *partitioning) *partitioning {
	n, left, right := j.node, probe, build
	if n.BuildLeft {
		left, right = build, probe
	}
	width := len(n.Left.Fields())
	var by *partitioning
	switch {
	case left != nil && !n.KeepRight:
		by = &partitioning{slices.Clone(left.keys), left.placement}
	case right != nil && !n.KeepLeft && n.Kind == plan.Inner:
		by = &partitioning{make([][]int, len(right.keys)), right.placement}
		for i, cols := range right.keys {
			for _, c := range cols {
				by.keys[i] = append(by.keys[i], width+c)
			}
		}
	}
	if by == nil || n.Kind != plan.Inner || n.KeepLeft || n.KeepRight {
		return by
	}
	keys, _ := n.Keys()
	for _, k := range keys {
		l, _ := k.Left.(*plan.Column)
		r, _ := k.Right.(*plan.Column)
		for i, cols := range by.keys {
			if l != nil && r != nil && (slices.Contains(cols, l.Index) || slices.Contains(cols, width+r.Index)) {
				by.keys[i] = append(slices.Clip(cols), l.Index, width+r.Index)
			}
		}
	}
	return by
}
