package plan

import (
	"errors"
	"math"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
)

// AsOf returns the rows of a join in which each left row has at most one match: of the right rows
// for which the condition is true, the nearest by an inequality in it. Of several that are as near,
// it is the last.
func AsOf(n *Join) (Node, error) {
	c, err := asOfCondition(n)
	if err != nil {
		return nil, err
	}
	width, own := WidthOf(n.Left), WidthOf(n)
	if !slices.ContainsFunc(c.across, func(e Expr) bool { return !c.limitsDistance(e, width) }) {
		return c.byIntervals(n), nil
	}
	// The right rows get numbers, nearer ones greater. Each left row finds the number of its match,
	// and an ordinary join does the rest.
	numbered := Numbered(n.Right)
	numbered.Order = []SortKey{{Expr: c.by.Right, Desc: c.sign[0] == '<'}}
	nearest := searchAll(&Join{KeepLeft: n.KeepLeft, Left: n.Left, Right: numbered, On: n.On})
	cols := ColumnsOf(nearest)
	j := &Join{KeepLeft: n.KeepLeft, KeepRight: n.KeepRight, Left: selectColumns(nearest, cols[:width], cols[len(cols)-1:]), Right: numbered}
	cols = ColumnsOf(j)
	j.On = Operator("=", cols[width], cols[own+1])
	return &Project{Input: j, Exprs: slices.Concat(cols[:width], cols[width+1:own+1]), Names: NamesOf(n)}, nil
}

// asOf is the condition of an ASOF join.
type asOf struct {
	equal           []JoinKey
	by              JoinKey // the sides of the inequality
	sign            string  // between them
	onLeft, onRight []Expr  // what a row needs to have a match, over its side
	across          []Expr  // the other conditions
}

var errAsOf = errors.New("ASOF JOIN needs one of <, <=, > and >= between its sides")

// asOfCondition takes the condition of n apart. The first inequality between the sides says what is
// near, unless a simpler one has the same columns, as in a.t - 5 <= b.t AND a.t >= b.t.
func asOfCondition(n *Join) (c asOf, err error) {
	equal, rest := n.Keys()
	width := WidthOf(n.Left)
	var near *Call
	for _, e := range Conjuncts(rest) {
		switch call := inequality(e); {
		case sideOf(e, width)&rightSide == 0:
			c.onLeft = append(c.onLeft, e)
		case sideOf(e, width) == rightSide:
			c.onRight = append(c.onRight, shift(e, -width))
		case call == nil || sideOf(call.Args[0], width) == bothSides || sideOf(call.Args[1], width) == bothSides:
			c.across = append(c.across, e)
		case near == nil:
			near = call
		default:
			other := func(i int) bool { return !refersTo(near, func(k int) bool { return k == i }) }
			if !refersTo(call, other) && size(call, nil, math.MaxInt32) < size(near, nil, math.MaxInt32) {
				near, call = call, near
			}
			c.across = append(c.across, call)
		}
	}
	if near == nil {
		return c, errAsOf
	}
	c.equal, c.sign, c.by = equal, near.Func.Name, JoinKey{Left: near.Args[0], Right: near.Args[1]}
	if sideOf(c.by.Left, width) == rightSide {
		c.sign, c.by = near.Func.Flipped, JoinKey{Left: c.by.Right, Right: c.by.Left}
	}
	c.by.Right = shift(c.by.Right, -width)
	return c, nil
}

// inequality returns e if it is a call of <, <=, > or >=, and else nil.
func inequality(e Expr) *Call {
	if c, ok := e.(*Call); ok && c.Func.IsComparison() && c.Func.Orders {
		return c
	}
	return nil
}

// searchAll returns the left rows of n, and last the greatest of the numbers in the last column of
// their matches. It looks at all matches.
func searchAll(n *Join) Node {
	left, width := Numbered(n.Left), WidthOf(n.Left)
	pairs := (&Join{Left: n.Left, Right: n.Right, On: n.On}).Widened(left, n.Right)
	cols := ColumnsOf(pairs)
	best := &Aggregate{Input: pairs, Keys: cols[width : width+1], Names: []string{"row", "match"},
		Aggs: []Agg{{Func: aggregate.Max, Args: cols[len(cols)-1:], T: column.Int}}}
	return &Join{KeepLeft: n.KeepLeft, Left: left, Right: best, On: Operator("=", cols[width], shift(ColumnsOf(best)[0], width+1))}
}

// byIntervals returns the rows of n, without regard to other rows if c.across rejects the nearest.
// A right row is the nearest from its own value up to the next one, so this is a range join.
func (c asOf) byIntervals(n *Join) Node {
	width := WidthOf(n.Left)
	eligible := append(c.onRight, &IsNull{X: c.by.Right, Negate: true})
	w := &Window{Input: filter(n.Right, eligible), Order: []SortKey{{Expr: c.by.Right, Desc: c.sign[0] == '<'}}}
	j := &Join{Kind: Single, KeepLeft: n.KeepLeft, KeepRight: n.KeepRight, Left: n.Left, Right: w, AsOf: !n.KeepRight} // a Single keeps the order of its left side
	on := []Expr{Operator(c.sign, c.by.Left, shift(c.by.Right, width))}
	for _, k := range c.equal {
		w.Partition = append(w.Partition, k.Right)
		on = append(on, k.over(width))
	}
	if n.KeepRight {
		j.Kind, w.Input = Inner, n.Right
		w.Partition = append(w.Partition, And(eligible...))
		on = append(on, shift(And(eligible...), width))
	}
	// The key of a string is taken after LEAD, so that times stay numbers.
	value, keyOf := c.by.Right, func(e Expr) Expr { return e }
	if args := CallOf(function.Key, value); args != nil {
		value = args[0]
		keyOf = func(e Expr) Expr { return withChildren(c.by.Right, append([]Expr{e}, args[1:]...)) }
	}
	w.Calls = []WindowCall{{Agg: Agg{Func: aggregate.Lead, Args: []Expr{value, IntConst(1)}, T: value.Type()}, Frame: DefaultFrame}}
	next := shift(w.Result(0), width)
	before := map[string]string{"<": ">=", "<=": ">", ">": "<=", ">=": "<"}[c.sign]
	on = append(on, Or(Operator(before, c.by.Left, keyOf(next)), &IsNull{X: next}))
	j.On = And(slices.Concat(on, c.onLeft, c.across)...)
	return firstColumns(j, WidthOf(n))
}
