package fragment

import (
	"math"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/group"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/plan/optimize"
)

// These costs are in the nanoseconds of costPerStage.
const (
	costPerSlot  = 1  // clearing and scanning a word of a dense array
	costPerWord  = 2  // unpacking a word of state, and merging it
	costPerState = 60 // decoding, routing and finding the key of a row of state
	costPerGroup = 30 // computing the results of a group, and passing them on
)

// maxGatheredGroups limits the rows that arrays may leave to the coordinator alone.
const maxGatheredGroups = 1 << 17

// maxDomainValues is more than any dense layout has.
const maxDomainValues = 1 << 24

// arrayDomains returns the domains of the keys of n if its state should travel as arrays, and
// otherwise nil. in is the input of n.
func (p *planner) arrayDomains(n *plan.Aggregate, e group.Estimate, in pending) []plan.KeyDomain {
	if p.opt.Dict == nil || p.opt.Cluster == nil || p.opt.Frugal {
		return nil
	}
	needsRows := slices.ContainsFunc(n.Aggs, func(a plan.Agg) bool { return a.Func.Grows || a.Func.Ordered })
	needsPartitions := !p.mayGather && e.Groups*p.nodes >= minExchangeRows
	needsWorkers := e.Groups > maxGatheredGroups
	if needsRows || needsPartitions || needsWorkers && !p.workersMayMerge(n) {
		return nil
	}
	rows := p.flow(in)
	if rows < minExchangeRows && p.random == nil {
		return nil
	}
	var domains []plan.KeyDomain
	for _, k := range group.KeysOf(n) {
		d, ok := p.domainOf(n.Input, k, in.driver)
		if !ok {
			return nil
		}
		domains = append(domains, d)
	}
	sizes := group.ArraySizes(n, domains)
	if sizes == nil {
		return nil
	}
	pays := p.arraysPay(sizes, rows)
	if needsWorkers {
		pays = p.spreadArraysPay(sizes[0], rows)
	}
	if !p.prefer(pays) {
		return nil
	}
	return domains
}

// workersMayMerge reports whether each worker can merge a range of the arrays of n.
func (p *planner) workersMayMerge(n *plan.Aggregate) bool {
	hasDistinct := len(group.KeysOf(n)) > len(n.Keys) // the values of a group would be in several ranges
	return p.nodes >= 2 && !hasDistinct
}

// spreadArraysPay reports whether arrays that the workers merge cost each of them less than an
// exchange of the rows or of their groups. Both stages make an array of all slots.
func (p *planner) spreadArraysPay(s group.ArraySize, rows float64) bool {
	own, workers := min(s.Groups, rows/p.nodes), p.nodes-1
	results := min(s.Groups, rows) * costPerGroup
	arrays := 2*s.Slots*max(1, s.Words)*costPerSlot + (p.nodes*own*mergeCost(s)+results)/workers
	exchange := min(rows/p.nodes*(costPerRoute+costPerBuild), own*(mergeCost(s)+costPerState)) + results/p.nodes
	return workers > 1 && arrays < exchange
}

// domainOf returns the domain of a key in n. A STRING has one if it comes from the scan driver.
func (p *planner) domainOf(n plan.Node, key plan.Expr, driver *plan.Scan) (d plan.KeyDomain, ok bool) {
	b := plan.BoundsOf(n, key)
	d.Nullable = !b.NonNull
	switch key.Type() {
	case column.Bool:
		d.Values = 2
	case column.Int:
		if b.Min.Valid && uint64(b.Max.Int-b.Min.Int) < maxDomainValues {
			d.Min, d.Values = b.Min.Int, int(b.Max.Int-b.Min.Int)+1
		}
	case column.String:
		if scan, col := plan.ScanOf(n, key); scan != nil && scan == driver {
			d.Dict = p.opt.Dict(scan, col)
		}
		if d.Dict != nil && optimize.Distinct(n, key) <= 2*float64(d.Dict.Len()) {
			d.Values = d.Dict.Len()
		}
	}
	return d, d.Values > 0
}

// arraysPay reports whether the arrays for a number of rows cost the coordinator less than an
// exchange of their groups, in which each node talks to each other.
func (p *planner) arraysPay(sizes []group.ArraySize, rows float64) bool {
	exchange, states := p.nodes*costPerStage, 0.0
	for _, s := range sizes {
		own := min(s.Groups, rows/p.nodes)
		states += p.nodes * own
		exchange += own * (mergeCost(s) + costPerState)
	}
	return states >= minExchangeRows && p.gatherCost(sizes, rows) < exchange
}

// mergeCost returns the cost of receiving and merging the state of one group.
func mergeCost(s group.ArraySize) float64 { return s.Bytes*costPerByte + s.Words*costPerWord }

// gatherCost returns the cost of merging the arrays for a number of rows on one node.
func (p *planner) gatherCost(sizes []group.ArraySize, rows float64) (cost float64) {
	for _, s := range sizes {
		own := min(s.Groups, rows/p.nodes)
		cost += p.nodes*(own*mergeCost(s)+s.Slots/8*costPerByte) + s.Slots*max(1, s.Words)*costPerSlot
		if s.Slots == 0 {
			cost += p.nodes * own * costPerState
		}
		if !s.Counted {
			cost += min(s.Groups, rows) * costPerGroup
		}
	}
	return cost
}

// distinctDomains is arrayDomains before the input of n is placed, when n can still be split.
func (p *planner) distinctDomains(n *plan.Aggregate, e group.Estimate) []plan.KeyDomain {
	in := onCoordinator(n.Input)
	if p.streams(n.Input) {
		in.driver = plan.Leaves[*plan.Scan](n.Input)[0]
	}
	return p.arrayDomains(n, e, in)
}

// mergeArrays runs the partial half of n on the nodes of in, and merges their arrays: on the
// coordinator, or a range of them on each worker if that pays for a further stage.
func (p *planner) mergeArrays(n *plan.Aggregate, in pending, domains []plan.KeyDomain, groups float64) pending {
	n = in.with(n).node.(*plan.Aggregate)
	partial, err := group.PartialOf(n)
	if err != nil {
		p.fail(err)
		return onCoordinator(n)
	}
	owners := p.slotOwners(n, domains, p.flow(in))
	in.node, in.rows = withDomains(partial, domains), known(groups)
	var states *plan.Exchange
	if owners == nil {
		states = readAll(p.run(in, &Stage{Deliver: true}, need{}, ""), "Gather arrays")
	} else {
		to := ByRanges{Keys: []int{len(in.node.Fields()) - 1}, Placement: owners}
		routed := p.run(in, &Stage{Routing: to}, need{}, "Exchange arrays")
		states = routed.node.(*plan.Exchange)
		if states.Parts != nil && states.Parts[p.opt.Self] > 0 { // some groups are in arrays, too
			states = readAll(routed, "Gather arrays")
		}
	}
	states.Most = max(states.Most, int64(groups)) // estimates take a row of state for a group
	merge := &plan.Merge{Aggregate: n, Input: states, Domains: domains}
	return pending{node: merge, spread: !states.All, ordered: states.All || optimize.Unnests(n), rows: known(groups)}
}

// slotOwners returns the worker that should merge each range of the slots of n, or nil if the
// coordinator should merge all. The coordinator gets the groups that travel as rows.
func (p *planner) slotOwners(n *plan.Aggregate, domains []plan.KeyDomain, rows float64) *plan.Placement {
	if !p.workersMayMerge(n) {
		return nil
	}
	sizes := group.ArraySizes(n, domains)
	if len(sizes) != 1 || sizes[0].Slots <= 1 {
		return nil
	}
	ranges := int(math.Ceil(sizes[0].Slots / group.RangeSlots))
	workers := min(ranges, int(p.nodes)-1)
	saved := p.gatherCost(sizes, rows) * (1 - 1/float64(workers))
	if !p.prefer(saved > costPerStage*(1+p.nodes/4)) {
		return nil
	}
	owners := &plan.Placement{}
	owners.Add(0, p.opt.Self)
	for i := range workers {
		owners.Add(int64(i*ranges/workers*group.RangeSlots), (p.opt.Self+1+i)%int(p.nodes))
	}
	return owners
}

func withDomains(n *plan.Partial, domains []plan.KeyDomain) *plan.Partial {
	return &plan.Partial{Aggregate: n.Aggregate, Schema: append(n.Schema, group.ArraysField), Domains: domains}
}

func (e *encoder) partial(n *plan.Partial) {
	if n.Domains == nil {
		e.byte(nodePartial)
	} else {
		e.byte(nodeArrayPartial)
	}
	e.aggregate(n.Aggregate)
	e.domains(n.Domains)
}

func (e *encoder) merge(n *plan.Merge) {
	if n.Domains == nil {
		e.byte(nodeMerge)
	} else {
		e.byte(nodeArrayMerge)
	}
	e.node(n.Input)
	e.aggregate(n.Aggregate)
	e.domains(n.Domains)
}

func (e *encoder) domains(domains []plan.KeyDomain) {
	for _, d := range domains {
		e.number(d.Min)
		e.count(d.Values)
		e.flag(d.Nullable)
	}
}

func (d planDecoder) arrayPartial() plan.Node {
	n, ok := d.partial().(*plan.Partial)
	if !ok {
		return invalidNode
	}
	domains := []plan.KeyDomain{}
	for range group.KeysOf(n.Aggregate) {
		k := plan.KeyDomain{Min: d.Varint(), Values: d.Count(maxDomainValues), Nullable: d.Flag()}
		if k.Values == 0 || k.Min > math.MaxInt64-int64(k.Values-1) {
			d.Failf("a key with %d values from %d on", k.Values, k.Min)
		}
		domains = append(domains, k)
	}
	return withDomains(n, domains)
}
