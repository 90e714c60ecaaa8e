package optimize

import (
	"slices"

	"github.com/eau2db/eau2/engine/internal/plan"
)

// reducer says that a row of an operator counts only if it has a match in rows.
type reducer struct {
	rows  plan.Node
	links []link // if there are none, any row is a match
}

// link is a comparison of an expression over an operator with a column of a reducer.
type link struct {
	comparison *plan.Call
	at         int // the argument that own replaces; column replaces the other
	own        plan.Expr
	column     int
}

// linksOf returns the comparisons between the inputs of j as links of input i. keys has their
// columns, over the other input.
func linksOf(j *plan.Join, i int, keysMayFail bool) (links []link, keys []plan.Expr) {
	width := plan.WidthOf(j.Left)
	for _, cond := range plan.Conjuncts(j.On) {
		c, ok := cond.(*plan.Call)
		if !ok || !c.Func.IsComparison() || c.CanFail() {
			continue
		}
		for at, own := range c.Args {
			key := c.Args[1-at]
			if plan.SideOf(own, width) != sideAt(i) || plan.SideOf(key, width) != sideAt(1-i) {
				continue
			}
			own, key = plan.Shift(own, -i*width), plan.Shift(key, (i-1)*width)
			if canComputeAgain(own, key) && (keysMayFail || !canFailOrWarn(key)) {
				links, keys = append(links, link{c, at, own, len(keys)}), append(keys, key)
			}
		}
	}
	return links, keys
}

// reducersOfInput returns by, the reducers of n, for its input i. They lose the links that cannot
// be tested there.
func reducersOfInput(n plan.Node, i int, by []reducer) (below []reducer) {
	for _, b := range by {
		var links []link
		for _, l := range b.links {
			if l.own = overInput(n, i, l); l.own != nil {
				links = append(links, l)
			}
		}
		if len(links) < len(b.links) {
			links = quickLinks(links)
		}
		below = append(below, reducer{b.rows, links})
	}
	return below
}

// quickLinks returns those of links by which a semi join tests few pairs.
func quickLinks(links []link) []link {
	isOther := func(l link) bool { return !l.comparison.Func.Equality }
	if equalities := slices.DeleteFunc(slices.Clone(links), isOther); len(equalities) > 0 {
		return equalities
	}
	for _, l := range links {
		if l.comparison.Func.Name != "<>" {
			return []link{l}
		}
	}
	return nil
}

// overInput returns the expression of l over input i of n. It returns nil unless the rows of that
// input without a match change only rows of n without one.
func overInput(n plan.Node, i int, l link) plan.Expr {
	if _, ok := n.(*plan.Union); ok {
		return l.own
	}
	columns := plan.ColumnsOf(n)
	for _, col := range plan.ColumnsIn(l.own) {
		c := columns[col].(*plan.Column)
		if j, ok := n.(*plan.Join); ok {
			if c = columnOfSide(j, c, sideAt(i)); c == nil {
				return nil
			}
		}
		from := plan.Origin(n, c)
		if from.Input == nil || !passesFilter(n, c.Index) {
			return nil
		}
		if from.Padded && !rejectsNulls(l.over(len(columns)), func(null int) bool { return null == col }) {
			return nil
		}
		columns[col] = from.Expr
	}
	if own := withColumns(l.own, columns); canComputeAgain(own) {
		return own
	}
	return nil
}

// columnOfSide returns a column of j from side that is c, or equals it in all rows, or else nil.
func columnOfSide(j *plan.Join, c *plan.Column, side plan.Side) *plan.Column {
	width := plan.WidthOf(j.Left)
	if plan.SideOf(c, width) == side {
		return c
	}
	keys, _ := j.Keys()
	for _, k := range keys {
		own, other := k.Left, plan.Shift(k.Right, width)
		if side == plan.RightSide {
			own, other = other, own
		}
		if isPlainInner(j) && plan.IsColumn(own) && plan.Equal(other, c) {
			return own.(*plan.Column)
		}
	}
	return nil
}

// over returns the comparison as a condition of a join whose left side has width columns.
func (l link) over(width int) plan.Expr {
	c := *l.comparison
	c.Args = slices.Clone(c.Args)
	c.Args[l.at], c.Args[1-l.at] = l.own, plan.ColumnFor(c.Args[1-l.at], width+l.column, "key")
	return &c
}

func (r *joinReduction) withSemiJoins(n plan.Node, by []reducer) plan.Node {
	r.hasReduced = r.hasReduced || len(by) > 0
	return semiJoins(n, by)
}

// reductionName is the Name of the joins of semiJoins.
const reductionName = "reduction"

// IsReduction reports whether n is a semi join that ReduceBeforeErrors has added.
func IsReduction(n plan.Node) bool {
	j, ok := n.(*plan.Join)
	return ok && j.Kind == plan.Semi && j.Name == reductionName
}

// semiJoins returns the rows of n that may have a match in each of by, in their order.
func semiJoins(n plan.Node, by []reducer) plan.Node {
	for _, b := range by {
		semi := &plan.Join{Kind: plan.Semi, Right: b.rows, Name: reductionName}
		for _, l := range b.links {
			l.own = plan.Silent(l.own)
			if !canFailIn(n, l.own) {
				semi.On = plan.And(semi.On, l.over(plan.WidthOf(n)))
			} else if l.comparison.Func.Equality {
				n = matchingOrFailing(n, b.rows, l)
			}
		}
		if semi.On == nil {
			semi.Right = &plan.Limit{Input: b.rows, Limit: 1}
		}
		semi.Left, n = n, semi
	}
	return n
}

// matchingOrFailing returns the rows of n that l links with some of rows, or for which it fails.
func matchingOrFailing(n, rows plan.Node, l link) plan.Node {
	width, fails := plan.WidthOf(n), failsFor(l.own)
	l.own = try(l.own)
	marked := &plan.Join{Kind: plan.Mark, Left: n, Right: rows, On: l.over(width), Name: "match"}
	return firstColumns(&plan.Filter{Input: marked, Cond: plan.Or(plan.ColumnsOf(marked)[width], fails)}, width)
}
