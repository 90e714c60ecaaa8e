package optimize

import (
	"errors"
	"math"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/plan"
)

// AsOf returns the rows of a join in which each left row has at most one match: of the right rows
// for which the condition is true, the nearest by an inequality in it. Of several that are as near,
// it is the last.
func AsOf(n *plan.Join) (plan.Node, error) {
	c, err := asOfCondition(n)
	if err != nil {
		return nil, err
	}
	width, own := plan.WidthOf(n.Left), plan.WidthOf(n)
	if !slices.ContainsFunc(c.across, func(e plan.Expr) bool { return !c.limitsDistance(e, width) }) {
		return c.byIntervals(n), nil
	}
	// The right rows get numbers, nearer ones greater. Each left row finds the number of its match,
	// and an ordinary join does the rest.
	numbered := plan.Numbered(n.Right)
	numbered.Order = []plan.SortKey{{Expr: c.by.Right, Desc: c.sign[0] == '<'}}
	nearest := searchAll(&plan.Join{KeepLeft: n.KeepLeft, Left: n.Left, Right: numbered, On: n.On})
	cols := plan.ColumnsOf(nearest)
	j := &plan.Join{KeepLeft: n.KeepLeft, KeepRight: n.KeepRight, Left: selectColumns(nearest, cols[:width], cols[len(cols)-1:]), Right: numbered}
	cols = plan.ColumnsOf(j)
	j.On = plan.Operator("=", cols[width], cols[own+1])
	return &plan.Project{Input: j, Exprs: slices.Concat(cols[:width], cols[width+1:own+1]), Names: plan.NamesOf(n)}, nil
}

// asOf is the condition of an ASOF join.
type asOf struct {
	equal           []plan.JoinKey
	by              plan.JoinKey // the sides of the inequality
	sign            string       // between them
	onLeft, onRight []plan.Expr  // what a row needs to have a match, over its side
	across          []plan.Expr  // the other conditions
}

var errAsOf = errors.New("ASOF JOIN needs one of <, <=, > and >= between its sides")

// asOfCondition takes the condition of n apart. The first inequality between the sides says what is
// near, unless a simpler one has the same columns, as in a.t - 5 <= b.t AND a.t >= b.t.
func asOfCondition(n *plan.Join) (c asOf, err error) {
	equal, rest := n.Keys()
	width := plan.WidthOf(n.Left)
	var near *plan.Call
	for _, e := range plan.Conjuncts(rest) {
		switch call := inequality(e); {
		case plan.SideOf(e, width)&plan.RightSide == 0:
			c.onLeft = append(c.onLeft, e)
		case plan.SideOf(e, width) == plan.RightSide:
			c.onRight = append(c.onRight, plan.Shift(e, -width))
		case call == nil || plan.SideOf(call.Args[0], width) == plan.BothSides || plan.SideOf(call.Args[1], width) == plan.BothSides:
			c.across = append(c.across, e)
		case near == nil:
			near = call
		default:
			other := func(i int) bool { return !refersTo(near, func(k int) bool { return k == i }) }
			if !refersTo(call, other) && plan.ExprSize(call, nil, math.MaxInt32) < plan.ExprSize(near, nil, math.MaxInt32) {
				near, call = call, near
			}
			c.across = append(c.across, call)
		}
	}
	if near == nil {
		return c, errAsOf
	}
	c.equal, c.sign, c.by = equal, near.Func.Name, plan.JoinKey{Left: near.Args[0], Right: near.Args[1]}
	if plan.SideOf(c.by.Left, width) == plan.RightSide {
		c.sign, c.by = near.Func.Flipped, plan.JoinKey{Left: c.by.Right, Right: c.by.Left}
	}
	c.by.Right = plan.Shift(c.by.Right, -width)
	return c, nil
}

// inequality returns e if it is a call of <, <=, > or >=, and else nil.
func inequality(e plan.Expr) *plan.Call {
	if c, ok := e.(*plan.Call); ok && c.Func.IsComparison() && c.Func.Orders {
		return c
	}
	return nil
}

// searchAll returns the left rows of n, and last the greatest of the numbers in the last column of
// their matches. It looks at all matches.
func searchAll(n *plan.Join) plan.Node {
	left, width := plan.Numbered(n.Left), plan.WidthOf(n.Left)
	pairs := (&plan.Join{Left: n.Left, Right: n.Right, On: n.On}).Widened(left, n.Right)
	cols := plan.ColumnsOf(pairs)
	best := &plan.Aggregate{Input: pairs, Keys: cols[width : width+1], Names: []string{"row", "match"},
		Aggs: []plan.Agg{{Func: aggregate.Max, Args: cols[len(cols)-1:], T: column.Int}}}
	return &plan.Join{KeepLeft: n.KeepLeft, Left: left, Right: best, On: plan.Operator("=", cols[width], plan.Shift(plan.ColumnsOf(best)[0], width+1))}
}

// byIntervals returns the rows of n, without regard to other rows if c.across rejects the nearest.
// A right row is the nearest from its own value up to the next one, so this is a range join.
func (c asOf) byIntervals(n *plan.Join) plan.Node {
	width := plan.WidthOf(n.Left)
	eligible := append(c.onRight, &plan.IsNull{X: c.by.Right, Negate: true})
	w := &plan.Window{Input: filter(n.Right, eligible), Order: []plan.SortKey{{Expr: c.by.Right, Desc: c.sign[0] == '<'}}}
	// A Single keeps the order of its left side.
	j := &plan.Join{Kind: plan.Single, KeepLeft: n.KeepLeft, KeepRight: n.KeepRight, Left: n.Left, Right: w, AsOf: !n.KeepRight}
	on := c.intervals(w, aggregate.Lead, width)
	if n.KeepRight {
		j.Kind, w.Input = plan.Inner, n.Right
		w.Partition = append(w.Partition, plan.And(eligible...))
		on = append(on, plan.Shift(plan.And(eligible...), width))
	}
	j.On = plan.And(slices.Concat(on, c.onLeft, c.across)...)
	return firstColumns(j, plan.WidthOf(n))
}

// intervals lets w, a window that orders the right side, find where each row ceases to be the
// nearest. neighbour is LEAD or LAG, whichever gives the next nearer row. It returns the conditions
// under which a left row, which has width columns, lies in the interval of a right row.
func (c asOf) intervals(w *plan.Window, neighbour *aggregate.Func, width int) []plan.Expr {
	on := []plan.Expr{plan.Operator(c.sign, c.by.Left, plan.Shift(c.by.Right, width))}
	for _, k := range c.equal {
		w.Partition = append(w.Partition, k.Right)
		on = append(on, k.Over(width))
	}
	// The key of a string is taken after the window, so that times stay numbers.
	value, keyOf := c.by.Right, func(e plan.Expr) plan.Expr { return e }
	if args := plan.CallOf(function.Key, value); args != nil {
		value = args[0]
		keyOf = func(e plan.Expr) plan.Expr { return plan.WithChildren(c.by.Right, append([]plan.Expr{e}, args[1:]...)) }
	}
	w.Calls = []plan.WindowCall{{Agg: plan.Agg{Func: neighbour, Args: []plan.Expr{value, plan.IntConst(1)}, T: value.Type()}, Frame: plan.DefaultFrame}}
	next := plan.Shift(w.Result(0), width)
	before := map[string]string{"<": ">=", "<=": ">", ">": "<=", ">=": "<"}[c.sign]
	return append(on, plan.Or(plan.Operator(before, c.by.Left, keyOf(next)), &plan.IsNull{X: next}))
}
