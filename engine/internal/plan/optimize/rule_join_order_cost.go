package optimize

import (
	"math"
	"math/bits"
	"slices"

	"github.com/eau2db/eau2/engine/internal/plan"
)

// The cost of a join depends on whether it can look rows up by a condition, or must test all the
// pairs that its other conditions leave.
//
// A comparison of three or more relations, such as b.x = a.x + m.dx, is a hyperedge of the join
// graph. It connects each two of them, so the cross product of a and m is among the joins that are
// compared.

// isHyperedge reports whether c is such a comparison.
func (c regionCond) isHyperedge() bool {
	call, ok := c.Expr.(*plan.Call)
	return ok && bits.OnesCount64(uint64(c.uses)) > 2 && (call.Func.Equality || inequality(call) != nil)
}

// cut is a condition, and those of its relations that are on the left side of a join.
type cut struct {
	cond  int
	left  relations
	place condPlace
	// splits says that both sides can run several times, as they must for the alternatives of an OR.
	splits bool
}

// runsOnce reports whether the joins of a, or those of b, are not repeatable.
func (g *joinGraph) runsOnce(a, b relations) bool { return (a|b)&g.runOnce != 0 }

// candidates returns how many pairs of rows the join of a and b looks at to find its rows.
func (g *joinGraph) candidates(a, b relations, rows float64) float64 {
	for i := range g.conds {
		c := &g.conds[i]
		if !c.isFirstTestedBy(a, b) {
			continue
		}
		at := cut{i, c.uses & a, g.placeOf(c, a, b), !g.runsOnce(a, b)}
		if _, ok := g.surplus[at]; !ok {
			g.surplus[at] = g.surplusOf(at)
		}
		rows += g.surplus[at]
	}
	if slices.ContainsFunc(g.hyperedges, func(i int) bool { return g.lacksSmallPart(&g.conds[i], a, b) }) {
		rows += math.Log(smallRows)
	}
	return rows
}

// smallRows is the size of a table such as m, up to which a cross product with it is the safe plan.
// A join of a and b without it lacks its key, and takes quadratic time if the estimate of its other
// conditions is wrong. So that join is taken to be this many times larger.
const smallRows = 64

// lacksSmallPart reports whether the hyperedge c is an equality that a and b could have as their
// key, but for relations with at most smallRows, while they have more.
func (g *joinGraph) lacksSmallPart(c *regionCond, a, b relations) bool {
	missing := c.uses &^ (a | b)
	links := c.uses&a != 0 && c.uses&b != 0
	if !links || missing == 0 || !c.Expr.(*plan.Call).Func.Equality {
		return false
	}
	return g.estimate(missing) <= math.Log(smallRows) && math.Log(smallRows) < min(g.estimate(a), g.estimate(b))
}

// rangeSurplus stands for the time that a search of sorted rows takes, beside that of a hash table.
const rangeSurplus = 1

// surplusOf returns the logarithm of the number of candidates for each pair of rows that satisfies
// the condition of c.
func (g *joinGraph) surplusOf(c cut) float64 {
	all, width := -g.selectivities[c.cond], len(g.columns)
	cond := plan.Rewrite(g.conds[c.cond].Expr, func(e plan.Expr) plan.Expr {
		if x, ok := e.(*plan.Column); ok && c.left&(1<<g.owners[x.Index]) == 0 {
			return plan.Shift(x, width)
		}
		return e
	})
	if c.place == afterJoin || plan.SideOf(cond, width) != plan.BothSides {
		return all + testWeight(cond)
	}
	if c.place == asPrefilter {
		cond = prefilter(cond)
	}
	if _, isKey := plan.JoinKeyOf(cond, width); isKey {
		return 0
	}
	if !isSearchable(cond, width, c.splits) {
		return all + testWeight(cond)
	}
	if isEitherOfTwoKeys(cond, width) { // a pair is a candidate at most once for each key
		return min(math.Ln2, all/2)
	}
	return min(rangeSurplus, all/2)
}

func isEitherOfTwoKeys(cond plan.Expr, width int) bool {
	or, ok := cond.(*plan.Logic)
	if !ok || !or.Or || len(or.Args) != 2 {
		return false
	}
	_, first := plan.JoinKeyOf(or.Args[0], width)
	_, second := plan.JoinKeyOf(or.Args[1], width)
	return first && second
}

// testWeight returns the logarithm of the number of candidates that one test of cond counts as. A
// long condition should wait for the joins that leave few pairs.
func testWeight(cond plan.Expr) float64 {
	const usualSize, largest = 50, 1 << 14
	return math.Log(max(1, float64(plan.ExprSize(cond, nil, largest))/usualSize))
}

// isSearchable reports whether a join finds the rows for which cond is true by a key, by sorting,
// or, if it splits, by a join for each alternative. Its left side has width columns.
func isSearchable(cond plan.Expr, width int, splits bool) bool {
	if _, isKey := plan.JoinKeyOf(cond, width); isKey {
		return true
	}
	if bounds, _ := inequalitiesOf(cond, width); bounds != nil {
		return plan.SideOf(cond, width) == plan.BothSides
	}
	l, ok := cond.(*plan.Logic)
	switch {
	case !ok, !splits:
		return false
	case !l.Or:
		return slices.ContainsFunc(l.Args, func(e plan.Expr) bool { return isSearchable(e, width, splits) })
	case mayGuardWarning(l):
		return false
	case plan.Equal(cond, notFalse(l.Args[0])):
		return isSearchable(l.Args[0], width, splits)
	}
	isSlow := func(e plan.Expr) bool {
		return plan.SideOf(e, width) == plan.BothSides && !isSearchable(e, width, splits)
	}
	return len(l.Args) <= maxAlternatives && !slices.ContainsFunc(l.Args, isSlow)
}

// testedPairs estimates on how many pairs of rows n tests the conditions that are not searchable.
// It returns 0 if there are none.
func (s *estimator) testedPairs(n *plan.Join, splits bool) float64 {
	width := plan.WidthOf(n.Left)
	conds := plan.Conjuncts(plan.And(n.On, n.Test))
	searched, others := split(conds, func(e plan.Expr) bool { return isSearchable(e, width, splits) })
	if !slices.ContainsFunc(others, func(e plan.Expr) bool { return plan.SideOf(e, width) == plan.BothSides }) {
		return 0
	}
	return s.rows(&plan.Join{Left: n.Left, Right: n.Right, On: plan.And(searched...)})
}

// pairTests describes the testedPairs of a dependent join, in logarithms.
type pairTests struct {
	split, whole float64 // their number for each left row, if the join is split at its ORs and if not
	values       float64 // its leftValues
}

func (s *estimator) pairTests(n *plan.Join, left plan.Node) pairTests {
	whole := s.testedPairs(n, false)
	if whole == 0 {
		return pairTests{math.Inf(-1), math.Inf(-1), math.Inf(1)}
	}
	rows := s.rows(left)
	return pairTests{math.Log(s.testedPairs(n, true) / rows), math.Log(whole / rows), math.Log(s.leftValues(n))}
}

// cost returns the cost of the tests for a left side. runsOnce says that a side is not repeatable.
func (t pairTests) cost(left *joinTree, runsOnce bool) float64 {
	if runsOnce {
		return math.Exp(left.rows + t.whole)
	}
	cost := math.Exp(left.rows + t.split)
	if left.left == nil || t.whole < math.Log(minTestsPerRow) || t.values+math.Log(minRowsPerValue) > left.rows {
		return cost
	}
	const passes = 4 // to find the values, and to join with them
	return min(cost, math.Exp(t.values+t.whole)+left.cost+float64(passes*math.Exp(left.rows)))
}

// testsPairs reports whether the join of a dependent relation in s has testedPairs.
func (g *joinGraph) testsPairs(s relations) bool {
	for s &= g.dependent; s != 0; s &= s - 1 {
		if !math.IsInf(g.tested[s.first()].whole, -1) {
			return true
		}
	}
	return false
}

// conditionCost returns what the conditions of the join of a and b cost beyond its candidates: the
// pairs that a dependent join tests, and the checks of keys.
func (g *joinGraph) conditionCost(a, b *joinTree) (cost float64) {
	if d := g.joinOf(b.set); d != nil {
		return g.tested[b.set.first()].cost(a, g.runsOnce(a.set, b.set)) + earlyCost(d.keys, a.set, b.set)
	}
	for i := range g.conds {
		if c := &g.conds[i]; c.keys != nil && c.isFirstTestedBy(a.set, b.set) {
			cost += earlyCost(c.keys, a.set, b.set)
		}
	}
	return cost
}
