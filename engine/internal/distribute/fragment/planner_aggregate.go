package fragment

import (
	"slices"
	"strings"

	"github.com/eau2db/eau2/engine/internal/exec/group"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/plan/optimize"
)

// minReduction is the number of rows for each group on a node from which it is cheaper to send
// groups than rows.
const minReduction = 2

// groupsOf estimates how many values some keys have in n. It takes them for independent.
func groupsOf(n plan.Node, keys []plan.Expr) float64 {
	groups := 1.0
	for _, k := range keys {
		groups *= optimize.Distinct(n, k)
	}
	return groups
}

// aggregate runs n where its groups are if each is on one node. Otherwise the nodes send dense
// arrays to the coordinator, or exchange the states of their groups, or the rows if these are
// hardly more.
func (p *planner) aggregate(n *plan.Aggregate) pending {
	e, want := group.EstimateOf(n), need{}
	var domains []plan.KeyDomain
	if e.Grows {
		domains = p.distinctDomains(n, e)
	}
	if e.Order {
		want.order = required
	} else if e.Grows && domains == nil && p.splitsDistinct(n, e) {
		return p.aggregate(optimize.Unshare(optimize.SplitAggregate(n)).(*plan.Aggregate))
	}
	in := p.place(n.Input, want)
	if !in.spread || !portable(n) || p.opt.Frugal && (len(n.Keys) > 0 || e.Grows) && !p.canPartition(n.Keys) {
		return onCoordinator(p.gather(in, want).with(n).node)
	}
	if e.Groups < 2*p.nodes && p.selectsQuantiles(n, in) {
		return p.withHotQuantiles(n, in)
	}
	if domains != nil && !p.canPartition(n.Keys) {
		return p.mergeArrays(n, in, domains, e.Groups)
	}
	if !p.canPartition(n.Keys) {
		return p.merge(n, in, false)
	}
	rows := p.flow(in)
	groups := min(e.Groups, rows)
	reduces := !e.Grows && (groups*minReduction < rows/p.nodes || groupsStayTogether(in.node, n.Keys, rows))
	few := rows < minExchangeRows || groups < 2*p.nodes || !e.Grows && groups*p.nodes < minExchangeRows
	alone := !few && p.onOneNode(in)
	inPlace := func() bool { return alone || in.by.within(n.Keys) }
	for i := 0; i < len(n.Keys) && !inPlace() && p.prefer(!few); i++ {
		c := p.clustered(in, n.Keys[i])
		if cost, ok := p.colocateCost(in, c, e.Order); ok && p.prefer(cost < costPerStage+groups*costPerRow/p.nodes) {
			in = p.colocate(in, n.Keys[i], c)
		}
	}
	if !inPlace() {
		if !e.Grows && (!few || p.random != nil) {
			domains = p.arrayDomains(in.with(n).node.(*plan.Aggregate), e, in)
		}
		if domains != nil {
			return p.mergeArrays(n, in, domains, groups)
		}
	}
	count := notFew
	if reduces {
		count = fewGroups
	} else if !inPlace() && !p.prefer(few) && !p.opt.Frugal && !e.Grows {
		count = p.countGroups(n, in, rows)
	}
	switch {
	case inPlace():
	case p.prefer(few) && !p.opt.Frugal: // an estimate that may be far too low, as beside a hot key
		return p.merge(n, in, plan.MaxRows(in.node) >= 8*minExchangeRows && groupsOf(n.Input, n.Keys) >= 64*p.nodes)
	case !p.opt.Frugal && p.prefer(count == fewGroups):
		return p.merge(n, in, true)
	default:
		narrow, columns := withoutUnused(n)
		in = p.partitionBy(in.with(columns), narrow.Keys, want)
		n, groups = narrow, min(e.Groups, in.rows())
		if !e.Grows && !e.Order && !p.opt.Frugal && p.skewed(in) { // a key is hot
			return p.merge(n, unrouted(in), true)
		}
		if p.selectsQuantiles(n, in) && p.skewed(in) {
			return p.withHotQuantiles(n, unrouted(in))
		}
	}
	f := in.with(n)
	f.by, f.ordered, f.driver, f.rows = in.by.through(n.Keys), optimize.Unnests(n), nil, known(groups)
	if count == asEstimated {
		p.confirmed = f.node
	}
	return f
}

// groupsStayTogether reports whether the keys with many values all come from one small, partitioned
// side of a join. Each of its rows then has its few groups on one node.
func groupsStayTogether(n plan.Node, keys []plan.Expr, rows float64) bool {
	isPartition := func(n plan.Node) bool {
		_, colocated := n.(*plan.Colocated)
		return colocated || plan.IsPartition(n)
	}
	var side plan.Node
	for _, k := range keys {
		if optimize.Distinct(n, k) <= 256 {
			continue
		}
		from := plan.Source{Input: n, Expr: k}
		for from.Column() >= 0 && len(from.Input.Inputs()) > 0 && !isPartition(from.Input) {
			from = plan.Origin(from.Input, from.Expr.(*plan.Column))
		}
		if !isPartition(from.Input) || side != nil && from.Input != side {
			return false
		}
		side = from.Input
	}
	return side != nil && float64(plan.MaxRows(side))*2*minReduction < rows
}

// withoutUnused returns n over a projection that has only its keys and the columns that its
// aggregates read.
func withoutUnused(n *plan.Aggregate) (*plan.Aggregate, *plan.Project) {
	columns := &plan.Project{Input: n.Input, Exprs: slices.Clone(n.Keys), Names: slices.Clone(n.Names[:len(n.Keys)])}
	all, at := plan.ColumnsOf(n.Input), make([]int, len(n.Input.Fields()))
	args := &plan.Aggregate{Input: n.Input, Names: n.Names, Aggs: n.Aggs}
	for _, c := range plan.ColumnsIn(plan.Exprs(args)...) {
		if at[c] = slices.IndexFunc(n.Keys, func(k plan.Expr) bool { return isOneOf(k, []int{c}) }); at[c] < 0 {
			at[c], columns.Exprs, columns.Names = len(columns.Exprs), append(columns.Exprs, all[c]), append(columns.Names, all[c].String())
		}
	}
	narrow := plan.Renumber(args, columns, at).(*plan.Aggregate)
	narrow.Keys = plan.ColumnsOf(columns)[:len(n.Keys)]
	return narrow, columns
}

// merge runs the partial half of n on the nodes of in. The states of the groups are merged on the
// coordinator, or on all nodes if they may be many, and turn out to be.
func (p *planner) merge(n *plan.Aggregate, in pending, many bool) pending {
	n = in.with(n).node.(*plan.Aggregate)
	partial, err := group.PartialOf(n)
	if err != nil {
		p.fail(err)
		return onCoordinator(n)
	}
	if p.opt.Cluster == nil {
		return onCoordinator(&plan.Merge{Aggregate: n, Input: &plan.Remote{Fragment: partial}})
	}
	e := group.EstimateOf(n)
	groups := min(e.Groups, in.rows())
	in.node, in.rows = partial, known(min(groups*p.nodes, in.rows()))
	var keys []plan.Expr
	for i, c := range plan.ColumnsOf(partial) {
		if many && strings.HasPrefix(partial.Schema[i].Name, "key ") {
			keys = append(keys, c)
		}
	}
	var states pending
	s := &Stage{Ordered: e.Order && in.ordered, Deliver: keys == nil} // positions need the global Seq
	if keys == nil {
		states = p.run(in, s, need{}, "")
	} else {
		states = p.routeStates(n, in, s, keys)
	}
	if keys == nil || p.prefer(states.rows() < minExchangeRows) {
		states = p.gather(states, need{})
	}
	f := pending{node: &plan.Merge{Aggregate: n, Input: states.node}, spread: states.spread, ordered: !states.spread ||
		optimize.Unnests(n), rows: known(min(max(groups, states.rows()/p.nodes), states.rows()))}
	if areKeysOf(n, keys) {
		f.by = states.by.through(keys)
	}
	return f
}

// areKeysOf reports whether the keys of the states of n have the values of its own.
func areKeysOf(n *plan.Aggregate, keys []plan.Expr) bool {
	return slices.EqualFunc(n.Keys, keys, func(a, b plan.Expr) bool { return a.Type() == b.Type() })
}

// routeStates runs the partial half of n as the stage s, and partitions its states by their keys.
func (p *planner) routeStates(n *plan.Aggregate, partial pending, s *Stage, keys []plan.Expr) pending {
	some, to := keys, ByRanges{}
	if areKeysOf(n, keys) {
		at := p.spreadingKeys(n.Input, n.Keys)
		some, to.Placement = pick(keys, at), p.denseRanges(n.Input, pick(n.Keys, at))
	}
	return p.balanceBy(p.route(partial, s, some, to, need{}), some, keys, need{})
}

// splitsDistinct reports whether the DISTINCT aggregates of n should be aggregations of their own,
// by the keys and their arguments. Those spread over the nodes, however few groups n has.
func (p *planner) splitsDistinct(n *plan.Aggregate, e group.Estimate) bool {
	if p.opt.Cluster == nil || !optimize.CanSplitAggregate(n) || plan.Reporters(plan.Exprs(n)...) > 0 {
		return false
	}
	tuples, once := 0.0, true
	for _, a := range n.Aggs {
		if a.Func.Grows || a.Func.User {
			return false
		}
		if a.Distinct {
			tuples += min(e.Groups*groupsOf(n.Input, a.Args), e.Rows)
		}
		once = once && a.Distinct && slices.EqualFunc(a.Args, n.Aggs[0].Args, plan.Equal)
	}
	return (once || plan.Rescannable(n.Input) && !mayLose(n.Input)) && p.prefer(e.Groups < 16*p.nodes && tuples >= minExchangeRows)
}

// mayLose reports whether n or one of its inputs may report values that it cannot convert.
func mayLose(n plan.Node) bool {
	return plan.Reporters(plan.Exprs(n)...) > 0 || slices.ContainsFunc(n.Inputs(), mayLose)
}
