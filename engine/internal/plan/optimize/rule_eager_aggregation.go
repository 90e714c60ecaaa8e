package optimize

import (
	"slices"

	"github.com/eau2db/eau2/engine/internal/plan"
)

const (
	// minEagerRows is the size of a join below which it costs less than a further aggregate.
	minEagerRows = 1 << 10
	// minEagerGain is the factor by which a plan with further aggregates must seem cheaper.
	minEagerGain = 1.2
	// minGainPerRow is the cost that it must save for each row of the scans, which costs leave out.
	minGainPerRow = 0.5
	// maxCostPerRow is about what a plan costs for each scanned row if no join multiplies rows.
	maxCostPerRow = 60
	// maxEagerSteps limits the plans that are tried for one aggregate of the query, and
	// maxEagerWork the sum of their aggregates times their columns.
	maxEagerSteps, maxEagerWork = 200, 1 << 17
)

// aggregateEagerly is eager aggregation (Yan and Larson, 1995): it groups one or both sides of a
// join by what the join and the aggregate above it need. The join then gets groups instead of rows,
// and their counts weigh the values of the other side. The new aggregates may move on in turn, so
// each child of a parent is aggregated before it meets its siblings. Costs decide.
func (s *estimator) aggregateEagerly(n plan.Node) plan.Node {
	a, ok := n.(*plan.Aggregate)
	if !ok {
		return n
	}
	p := &placer{estimator: s, tried: map[plan.Node][]placement{}}
	return p.place(a)
}

// placer looks for the cheapest places for an aggregate.
type placer struct {
	*estimator
	tried map[plan.Node][]placement // by the input of the aggregate

	steps, work int
}

// placement is the best plan for an aggregate.
type placement struct {
	of   *plan.Aggregate
	best plan.Node
}

// place returns the cheapest plan with the rows of a.
func (p *placer) place(a *plan.Aggregate) plan.Node {
	for _, t := range p.tried[a.Input] {
		if plan.EqualAll(t.of.Keys, a.Keys) && slices.EqualFunc(t.of.Aggs, a.Aggs, plan.EqualAgg) {
			return t.best
		}
	}
	best := p.cheapest(p.withoutNeedlessDistinct(a))
	p.tried[a.Input] = append(p.tried[a.Input], placement{a, best})
	return best
}

func (p *placer) cheapest(a *plan.Aggregate) plan.Node {
	written := overJoin(a)
	if written == nil || p.rows(written.join) < minEagerRows {
		return a
	}
	best, least := plan.Node(a), min(p.cost(a)/minEagerGain, p.cost(a)-minGainPerRow*scannedRows(a))
	for _, e := range append([]*aggregatedJoin{written}, written.rotations()...) {
		for _, sides := range [][2]bool{{true, true}, {false, true}, {true, false}} {
			p.steps, p.work = p.steps+1, p.work+(1+len(e.top.Aggs))*plan.WidthOf(e.join)
			if p.steps > maxEagerSteps || p.work > maxEagerWork && p.steps > 1 {
				return best
			}
			if n := p.groupSides(e, sides, least); n != nil && p.cost(n) < least {
				best, least = n, p.cost(n)
			}
		}
	}
	// Two aggregates read the input twice, which pays only if the best plan still makes many rows.
	if p.multipliesRows(written.join) && least > maxCostPerRow*scannedRows(a) {
		if n := p.splitDistinct(a); n != nil && p.cost(n) < least {
			return n
		}
	}
	return best
}

// aggregatedJoin is an aggregate over a join, perhaps with a filter between them. The expressions
// of all three are over the columns of both sides.
type aggregatedJoin struct {
	top    *plan.Aggregate // its Input does not count
	filter plan.Expr       // may be nil
	join   *plan.Join
}

// overJoin returns a as an aggregatedJoin, or nil if it cannot move below a join.
func overJoin(a *plan.Aggregate) *aggregatedJoin {
	if Unnests(a) || slices.ContainsFunc(plan.Exprs(a), plan.VariesPerRow) {
		return nil
	}
	e := &aggregatedJoin{top: a}
	in := e.lift(a.Input)
	if f, ok := in.(*plan.Filter); ok && !isFixed(f) {
		e.filter = f.Cond
		in = e.lift(f.Input)
	}
	j, ok := in.(*plan.Join)
	if !ok || j.Kind == plan.Single || j.Kind == plan.Mark {
		return nil
	}
	if j.KeepsNearest() || plan.VariesPerRow(j.On) {
		return nil
	}
	e.join = j
	return e
}

// lift substitutes the expressions of n into those of e and returns the input of n, if n is a
// projection that canRepeat. Otherwise it returns n.
func (e *aggregatedJoin) lift(n plan.Node) plan.Node {
	p, ok := n.(*plan.Project)
	if !ok || !canRepeat(p) {
		return n
	}
	below := func(x plan.Expr) plan.Expr { return substitute(x, p.Exprs) }
	e.top, e.filter = plan.MapExprs(e.top, below).(*plan.Aggregate), below(e.filter)
	return p.Input
}

// canRepeat reports whether p is over a join, and its expressions may replace each use of its
// columns. hasJoins excludes volatile calls and subqueries.
func canRepeat(p *plan.Project) bool {
	return hasJoins(p) && isLiftable(p) && plan.Reporters(p.Exprs...) == 0
}

// rotations returns e with (A B) C joined as A (B C), if all keys of the groups come from A. The
// rows of B and C can then be grouped by their key to A. OrderJoins does not know that.
func (e *aggregatedJoin) rotations() (all []*aggregatedJoin) {
	if len(e.top.Keys) == 0 {
		return nil
	}
	for ab, outer := range e.join.Inputs() {
		lower, ok := outer.(*plan.Join)
		if !ok || !keepsSide(e.join, ab) {
			continue
		}
		for a := range lower.Inputs() {
			if r := e.rotate(ab, a); r != nil {
				all = append(all, r)
			}
		}
	}
	return all
}

// keepsSide reports whether n is an inner join, or a left join whose left input is side.
func keepsSide(n *plan.Join, side int) bool {
	return isPlainInner(n) || side == 0 && isLeftJoin(n)
}

func isLeftJoin(n *plan.Join) bool { return n.Kind == plan.Inner && n.KeepLeft && !n.KeepRight }

// rotate is one of the rotations, or nil. Input ab of the join is (A B), and its input a is A.
func (e *aggregatedJoin) rotate(ab, a int) *aggregatedJoin {
	upper := e.join
	lower := upper.Inputs()[ab].(*plan.Join)
	if !keepsSide(lower, a) {
		return nil
	}
	nodes := [3]plan.Node{lower.Inputs()[a], lower.Inputs()[1-a], upper.Inputs()[1-ab]}
	base := ab * plan.WidthOf(upper.Left)
	starts := [3]int{base + a*plan.WidthOf(lower.Left), base + (1-a)*plan.WidthOf(lower.Left), (1 - ab) * plan.WidthOf(upper.Left)}
	at, next := make([]int, plan.WidthOf(upper)), 0
	for i, n := range nodes {
		for col := range plan.WidthOf(n) {
			at[starts[i]+col], next = next, next+1
		}
	}
	widthA, widthB := plan.WidthOf(nodes[0]), plan.WidthOf(nodes[1])
	inA := func(col int) bool { return at[col] < widthA }
	inB := func(col int) bool { return !inA(col) && at[col] < widthA+widthB }
	usesOthers := func(k plan.Expr) bool { return refersTo(k, func(col int) bool { return !inA(col) }) }
	switch {
	case upper.On == nil, refersTo(upper.On, inA), slices.ContainsFunc(e.top.Keys, usesOthers):
		return nil
	case canFail(upper.On), canFail(lower.On):
		return nil
	case lower.KeepLeft && !(upper.KeepLeft && rejectsNulls(upper.On, inB)):
		return nil
	}
	moved := func(x plan.Expr) plan.Expr { return plan.Remap(x, at) }
	bc := &plan.Join{KeepLeft: upper.KeepLeft, Left: nodes[1], Right: nodes[2], On: plan.Shift(moved(upper.On), -widthA)}
	return &aggregatedJoin{
		top: plan.MapExprs(e.top, moved).(*plan.Aggregate), filter: moved(e.filter),
		join: &plan.Join{KeepLeft: lower.KeepLeft, Left: nodes[0], Right: bc, On: moved(plan.Shift(lower.On, base))},
	}
}
