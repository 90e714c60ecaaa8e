package optimize

import (
	"math"
	"math/bits"

	"github.com/eau2db/eau2/engine/internal/plan"
)

// A comparison of three or more relations, such as b.x = a.x + m.dx, is a hyperedge of the join
// graph. It connects each two of them, so the cross product of a and m is among the joins that are
// compared. The cost of a join then depends on whether it can look rows up by the comparison, or
// must test all pairs.

// isHyperedge reports whether c is such a comparison.
func (c regionCond) isHyperedge() bool {
	call, ok := c.Expr.(*plan.Call)
	return ok && bits.OnesCount64(uint64(c.uses)) > 2 && (call.Func.Equality || inequality(call) != nil)
}

// cut is a hyperedge, and those of its relations that are on the left side of a join.
type cut struct {
	cond int
	left relations
}

// candidates returns how many pairs of rows the join of a and b looks at to find its rows.
func (g *joinGraph) candidates(a, b relations, rows float64) float64 {
	doubt := 0.0
	for _, i := range g.hyperedges {
		uses := g.conds[i].uses
		if uses&a == 0 || uses&b == 0 {
			continue
		}
		if missing := uses &^ (a | b); missing != 0 {
			if g.conds[i].Expr.(*plan.Call).Func.Equality && g.isSmallest(missing, a, b) {
				doubt = math.Log(smallRows)
			}
			continue
		}
		c := cut{i, uses & a}
		if _, ok := g.surplus[c]; !ok {
			g.surplus[c] = g.surplusOf(c)
		}
		rows += g.surplus[c]
	}
	return rows + doubt
}

// smallRows is the size of a table such as m, up to which a cross product with it is the safe plan.
// A join of a and b without it lacks its key, and takes quadratic time if the estimate of its other
// conditions is wrong. So that join is taken to be this many times larger.
const smallRows = 64

// isSmallest reports whether s has at most smallRows, and a and b have more.
func (g *joinGraph) isSmallest(s, a, b relations) bool {
	return g.estimate(s) <= math.Log(smallRows) && math.Log(smallRows) < min(g.estimate(a), g.estimate(b))
}

// rangeSurplus stands for the time that a search of sorted rows takes, beside that of a hash table.
const rangeSurplus = 1

// surplusOf returns the logarithm of the number of candidates for each pair of rows that satisfies
// the condition of c.
func (g *joinGraph) surplusOf(c cut) float64 {
	width := len(g.columns)
	cond := plan.Rewrite(g.conds[c.cond].Expr, func(e plan.Expr) plan.Expr {
		if x, ok := e.(*plan.Column); ok && c.left&(1<<g.owners[x.Index]) == 0 {
			return plan.Shift(x, width)
		}
		return e
	})
	if _, isKey := plan.JoinKeyOf(cond, width); isKey {
		return 0
	}
	all := -g.selectivities[c.cond]
	if bounds, _ := inequalitiesOf(cond, width); bounds != nil {
		return min(rangeSurplus, all/2)
	}
	return all
}
