package fragment

import (
	"cmp"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/plan/optimize"
)

// Plans are compared by the nanoseconds of CPU time that they cost the busiest node.
const (
	costPerStage   = 1e6
	costPerByte    = 1.5      // encoding, sending and receiving a byte
	costPerRoute   = 10       // finding the partition of a row
	costPerBuild   = 10       // adding a row to a hash table
	costPerRow     = 20       // the operators that a row still passes
	costPerSpill   = 200      // writing a row to disk, and reading it back
	costPerKey     = 3        // a key in a runtime filter
	costPerStray   = 0.5      // checking whether a row of the scan is a stray
	maxCachedBytes = 16 << 20 // the largest broadcast side that fits the CPU's cache
	maxStreamRows  = 1 << 20  // the largest build side that the coordinator takes to stream the probe rows
)

// typeBytes has the usual size of a value.
var typeBytes = [...]float64{column.Bool: 1, column.Int: 4, column.Float: 8, column.String: 16}

// rowBytes returns the size of a row of n with its strings.
func rowBytes(n plan.Node) (bytes float64) {
	for _, f := range n.Fields() {
		bytes += typeBytes[f.Type]
	}
	return bytes
}

// moveCost returns the cost of sending a row of n.
func moveCost(n plan.Node) (cost float64) {
	for _, c := range plan.ColumnsOf(n) {
		bytes := typeBytes[c.Type()]
		if scan, _ := plan.ScanOf(n, c); scan != nil && c.Type() == column.String && optimize.Distinct(n, c) <= 1<<10 {
			bytes = 2 // a code
		}
		cost += costPerByte * bytes
	}
	return cost
}

// buildBytes returns roughly the memory of a row of n in a hash table.
func buildBytes(n plan.Node) float64 { return 16 + 3*rowBytes(n) }

// strategy is a way to bring the rows of a join together.
type strategy struct {
	cost            float64
	onlyRoutesBuild bool
	run             func() pending
}

// joinCosts are the parts of which the costs of the strategies consist.
type joinCosts struct {
	wholeBuild float64 // a node gets all build rows, and indexes them
	wholeProbe float64 // all probe rows pass such an index, and the operators above
	gather     float64 // the probe rows go to the coordinator
	routeBuild float64 // the build rows are partitioned
	routeProbe float64 // the probe rows are
	local      float64 // each node joins its partitions
}

// costs returns the costs of the join, whose build side has some key filters.
func (j *joiner) costs(filters []*keyFilter) (c joinCosts) {
	buildRows, probeRows := j.build.rows(), 2*j.flow(j.probe) // the estimate is more often too low than too high
	moveBuild, moveProbe := buildRows*moveCost(j.build.node), probeRows*moveCost(j.probe.node)
	c.wholeBuild, c.wholeProbe = buildRows*costPerBuild+moveBuild, probeRows*costPerRow
	c.local = (buildRows*costPerBuild + c.wholeProbe) / j.nodes
	c.routeBuild = (moveBuild + buildRows*costPerRoute) / j.nodes
	if _, done := j.build.node.(*plan.Exchange); done { // else it takes a stage in any case
		c.routeBuild += costPerStage
	}
	c.routeProbe = costPerStage + moveProbe + probeRows*costPerRoute
	if j.probe.spread {
		leaving := costPerStage // the cost for any stage that the probe rows leave before the join
		for _, k := range filters {
			if !k.applied {
				leaving += buildRows * (costPerKey + 4*costPerByte)
			}
		}
		c.routeProbe, c.gather = leaving+(moveProbe+probeRows*costPerRoute)/j.nodes, leaving+moveProbe
	}
	if len(j.probeKeys) > 0 && j.isSmallTable(j.probe, j.probeKeys) {
		c.routeProbe = costPerStage/4 + probeRows*costPerStray
	}
	if j.opt.Memory > 0 && buildRows*buildBytes(j.build.node) > float64(j.opt.Memory)/2 { // a node that has all rows would spill
		c.wholeBuild += (buildRows + probeRows) * costPerSpill
	}
	if bytes := rowBytes(j.build.node); buildRows*bytes > maxCachedBytes { // each column of a match misses the cache
		c.wholeProbe += probeRows * bytes / 2
	}
	return c
}

// holders returns about the number of nodes that have rows of f.
func (p *planner) holders(f pending) float64 {
	if f.driver == nil {
		return p.nodes
	}
	return min(p.nodes, max(float64(len(f.driver.ChunkList())), 1))
}

// cheapest returns the best of the valid strategies.
func (j *joiner) cheapest(filters []*keyFilter) strategy {
	c := j.costs(filters)
	all := []strategy{{c.wholeBuild + c.gather + c.wholeProbe, false, j.onCoordinator}}
	if j.copiesBuild() {
		all = append(all, strategy{costPerStage/4 + c.wholeBuild + c.wholeProbe/j.holders(j.probe), false, j.broadcast})
	}
	if !j.replicated && j.canPartition(j.buildKeys) {
		all = slices.Concat(all, j.partitionedStrategies(c), j.clusteredStrategies(c))
	}
	if j.random != nil {
		return all[j.random.IntN(len(all))]
	}
	return slices.MinFunc(all, func(a, b strategy) int { return cmp.Compare(a.cost, b.cost) })
}

// copiesBuild reports whether the probe rows can stay on their nodes while a build row goes to
// several.
func (j *joiner) copiesBuild() bool {
	// A join whose rows keep their order cannot spill on a worker.
	return j.probe.spread && !j.node.EmitsBuild() && !(j.opt.Frugal && j.probe.ordered && j.probeNeed.order != anyOrder)
}

// placingBuild returns the cost of bringing the build rows to where a placement gives some keys.
func (j *joiner) placingBuild(c joinCosts, at []int, placement *plan.Placement) float64 {
	if j.isPartitioned(j.build, pick(j.buildKeys, at), placement) {
		return 0
	}
	return c.routeBuild
}

// partitionedStrategies returns the strategies in which one side follows the partitioning of the
// other, or both get a new one.
func (j *joiner) partitionedStrategies(c joinCosts) (all []strategy) {
	if at := j.probe.by.among(j.probeKeys); at != nil && (!j.inPlace || j.copiesBuild()) {
		placement, run := j.probe.by.placement, j.partitioned
		if j.inPlace {
			run = j.toProbe
		}
		all = append(all, strategy{j.placingBuild(c, at, placement) + c.local, true, func() pending { return run(at, placement) }})
	}
	if j.inPlace {
		return all
	}
	if at := j.build.by.among(j.buildKeys); at != nil {
		all = append(all, strategy{c.routeProbe + c.local, false, func() pending { return j.partitioned(at, j.build.by.placement) }})
	}
	return append(all, strategy{c.routeBuild + c.routeProbe + c.local, false, func() pending {
		at := j.spreadingKeys(j.probe.node, j.probeKeys)
		return j.partitioned(at, j.denseRanges(j.build.node, pick(j.buildKeys, at), plan.BoundsOf(j.probe.node, j.probeKeys[at[0]])))
	}})
}

// clusteredStrategies returns the strategies in which the build rows go to the chunks that the
// probe side scans.
func (j *joiner) clusteredStrategies(c joinCosts) (all []strategy) {
	for i, k := range j.probeKeys {
		by := j.clustered(j.probe, k)
		if by == nil || j.buildKeys[i].Type() != column.Int {
			continue
		}
		if cost, ok := j.colocateCost(j.probe, by, false); ok && !j.inPlace {
			all = append(all, strategy{cost + j.placingBuild(c, []int{i}, by.owners) + c.local, true, func() pending {
				j.probe = j.colocateEvenly(j.probe, k, by, j.flow(j.build))
				return j.partitioned([]int{i}, j.probe.by.placement)
			}})
		}
		if !j.copiesBuild() || j.nullSafe[i] || !by.strays && j.probeNeed.order == anyOrder {
			continue
		}
		if placement, copies := j.readers(j.probe.driver, by.column); placement != nil {
			all = append(all, strategy{c.routeBuild + c.local + (copies-1)*c.wholeBuild/j.nodes - 1,
				copies < 2, func() pending { return j.toProbe([]int{i}, placement) }})
		}
	}
	return all
}
