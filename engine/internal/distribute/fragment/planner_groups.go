package fragment

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/plan/optimize"
)

// minMeasuredRows is the number of rows from which it pays to measure their groups.
const minMeasuredRows = 1 << 20

// groupCount is what small queries have found out about the groups of an aggregate.
type groupCount uint8

const (
	notFew      groupCount = iota // many groups, or an unknown number
	fewGroups                     // each node has far fewer groups than rows
	asEstimated                   // the keys seem to be independent
)

// minRepeats is the number of rows with a known key from which a trial tells the number of groups.
const minRepeats = 8

// countGroups measures the groups of n, whose input is in.
func (p *planner) countGroups(n *plan.Aggregate, in pending, rows float64) groupCount {
	found, tried := p.groupFirstRows(n, in, rows)
	repeats, expected := tried-found, tried*trialRows/2/groupsOf(n.Input, n.Keys) // the birthday problem
	switch {
	case found*minReduction < tried:
		return fewGroups
	case p.prefer(repeats >= minRepeats && expected/2 < repeats && repeats < 2*expected):
		return asEstimated
	case p.measuresFew(n, in, rows):
		return fewGroups
	}
	return notFew
}

// measuresFew reports whether n has far fewer groups than rows on each node, although its keys
// could make more: statistics do not tell how keys are correlated.
func (p *planner) measuresFew(n *plan.Aggregate, in pending, rows float64) bool {
	if len(n.Keys) < 2 || p.opt.Read == nil || rows < minMeasuredRows || !p.streams(in.node) || 8*rows < float64(in.driver.Rows()) {
		return false
	}
	if slices.ContainsFunc(n.Keys, func(k plan.Expr) bool { return optimize.Distinct(n.Input, k)*minReduction >= rows/p.nodes }) {
		return false
	}
	_, high, ok := optimize.MeasureGroups(n, p.opt.Read)
	return ok && high*float64(in.driver.Rows())*minReduction < rows/p.nodes
}

// trialRows is the number of its first rows that each node groups on trial.
const trialRows = 1 << 13

// groupFirstRows returns the number of groups in the first rows of the nodes, and that of these
// rows. That finds equal keys that come in runs, and correlated keys after joins with small tables.
func (p *planner) groupFirstRows(n *plan.Aggregate, in pending, rows float64) (found, tried float64) {
	groups := &plan.Aggregate{
		Input: &plan.Limit{Input: in.node, Limit: trialRows}, Keys: n.Keys,
		Aggs: []plan.Agg{{Func: aggregate.Count, T: column.Int}}, Names: append(slices.Clip(n.Names[:len(n.Keys)]), "rows"),
	}
	if p.opt.Read == nil || !startsQuickly(in.node) || !isRepeatable(groups) || !p.prefer(rows >= minMeasuredRows/2) {
		return 0, 0
	}
	in.node = &plan.Aggregate{Input: groups, Names: []string{"groups", "rows"}, Aggs: []plan.Agg{
		{Func: aggregate.Count, T: column.Int}, {Func: aggregate.Sum, Args: plan.ColumnsOf(groups)[len(n.Keys):], T: column.Int},
	}}
	for _, row := range p.read(in) {
		found, tried = found+float64(row[0].Int), tried+float64(row[1].Int)
	}
	return found, tried
}

// startsQuickly reports whether n has its first rows without a long computation.
func startsQuickly(n plan.Node) bool {
	switch n.(type) {
	case *plan.Scan, *plan.Filter, *plan.Project, *plan.Join: // a large build side is an Exchange
		return !slices.ContainsFunc(n.Inputs(), func(in plan.Node) bool { return !startsQuickly(in) })
	}
	return false
}
