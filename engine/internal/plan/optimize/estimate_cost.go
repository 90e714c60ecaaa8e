package optimize

import (
	"math"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/plan"
)

// The costs of joins and aggregates, in about nanoseconds. They only compare the places of
// aggregates.
const (
	buildCost, probeCost, pairCost = 12, 3, 3 // for each row of a join
	searchCost                     = 4        // for each step of a range join's binary search

	// For each row of an aggregate:
	rowCost, aggCost, distinctCost = 1.5, 1.5, 20
	numberKeyCost, stringKeyCost   = 1.5, 20
	computedKeyCost                = 50  // for a key that isCostlyKey
	stateCost                      = 20  // for an aggregate with a state type of its own
	listCost                       = 300 // for the MAX that passes on a list or a GROUP_CONCAT
	missCost                       = 10  // if the groups exceed cacheBytes, and thrice that if they exceed largeBytes

	groupCost = 4 // for each column of each group

	cacheBytes, largeBytes = 1 << 20, 12 << 20
	maxCodes               = 1 << 14 // the distinct values up to which strings probably have a dictionary
)

// cost estimates the work of the joins and aggregates in n.
func (s *estimator) cost(n plan.Node) float64 {
	cost, ok := s.costs[n]
	if ok {
		return cost
	}
	if j, ok := n.(*plan.Join); ok {
		cost = s.joinCost(j)
	} else {
		for _, in := range n.Inputs() {
			cost += s.cost(in)
		}
	}
	if a, ok := n.(*plan.Aggregate); ok {
		cost += s.aggregateCost(a)
	}
	s.costs[n] = cost
	return cost
}

// joinCost includes the inputs. A runtime filter spares the probe side most rows without a match.
func (s *estimator) joinCost(n *plan.Join) float64 {
	const leastPassing = 0.05
	m := s.matchesOf(n)
	build, probe, passing := n.Right, n.Left, m.left
	isKept := n.KeepLeft || n.Kind == plan.Anti || n.Kind == plan.Mark
	if s.rows(n.Left) < s.rows(n.Right) && n.Kind != plan.Mark && n.Kind != plan.Single {
		build, probe, passing, isKept = n.Left, n.Right, m.right, n.KeepRight
	}
	if isKept {
		passing = 1
	}
	perProbe := float64(probeCost)
	if isRangeJoin(n) {
		perProbe += searchCost * math.Log2(s.rows(build))
	}
	probing := max(passing, leastPassing) * (s.cost(probe) + perProbe*s.rows(probe))
	return s.cost(build) + buildCost*s.rows(build) + probing + pairCost*(s.rows(n)+s.testedPairs(n, false))
}

// isRangeJoin reports whether n has no keys, and searches sorted rows.
func isRangeJoin(n *plan.Join) bool {
	if keys, _ := n.Keys(); keys != nil {
		return false
	}
	ranges, _ := Inequalities(n)
	return ranges != nil
}

// aggregateCost excludes the input.
func (s *estimator) aggregateCost(a *plan.Aggregate) float64 {
	rows, groups := s.rows(a.Input), s.rows(a)
	if s.hasUniqueKeys(a) {
		return aggCost * rows
	}
	perRow, words := rowCost, 0.0
	for _, k := range a.Keys {
		cost := numberKeyCost
		if k.Type() == column.String && Distinct(a.Input, k) > maxCodes {
			cost = stringKeyCost
		}
		perRow, words = perRow+cost, words+1
	}
	for _, g := range a.Aggs {
		perRow, words = perRow+aggCost, words+1
		if g.T != column.Int { // such a sum has two words and a count
			words += 2
		}
		if g.Func.New != nil && g.Func.Idempotent {
			perRow += stateCost
		}
		if g.Func == aggregate.Max && isCollected(a.Input, g.Args[0]) {
			perRow += listCost
		}
		if g.Distinct && !s.hasUniqueValues(a, g) {
			perRow += distinctCost
		}
	}
	switch bytes := 8 * words * groups; {
	case bytes > largeBytes:
		perRow += 3 * missCost
	case bytes > cacheBytes:
		perRow += missCost
	}
	return perRow*rows + groupCost*groups*float64(1+plan.WidthOf(a))
}

// isCollected reports whether e is a column of n with the results of LIST or GROUP_CONCAT.
func isCollected(n plan.Node, e plan.Expr) bool {
	c, ok := e.(*plan.Column)
	if !ok || c.T != column.String {
		return false
	}
	if a, ok := n.(*plan.Aggregate); ok && c.Index >= len(a.Keys) {
		g := a.Aggs[c.Index-len(a.Keys)]
		return g.Func.Joins || g.Func == aggregate.Max && isCollected(a.Input, g.Args[0])
	}
	from := plan.Origin(n, c)
	return from.Input != nil && isCollected(from.Input, from.Expr)
}

// scannedRows returns the number of rows that the scans of n read.
func scannedRows(n plan.Node) (rows float64) {
	if s, ok := n.(*plan.Scan); ok {
		return float64(prunedScan(s).Rows())
	}
	for _, in := range n.Inputs() {
		rows += scannedRows(in)
	}
	return rows
}
