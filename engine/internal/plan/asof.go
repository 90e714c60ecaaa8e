package plan

import (
	"errors"
	"math"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
)

// AsOf returns the rows of a join in which each left row has at most one match: of the right rows
// for which the condition is true, the nearest by an inequality in it. Of several that are as near,
// it is the last.
func AsOf(n *Join) (Node, error) {
	c, err := asOfCondition(n)
	if err != nil {
		return nil, err
	}
	if !n.KeepRight && c.across == nil {
		return c.merge(n), nil
	}
	// The right rows get numbers, nearer ones greater. Each left row finds the number of its match,
	// and an ordinary join does the rest.
	numbered := Numbered(n.Right)
	numbered.Order = []SortKey{{Expr: c.by.Right, Desc: c.sign[0] == '<'}}
	width, own := widthOf(n.Left), widthOf(n)
	pairs := &Join{KeepLeft: n.KeepLeft, Left: n.Left, Right: numbered, On: n.On}
	var nearest Node
	var limits []Expr
	if slices.ContainsFunc(c.across, func(e Expr) bool { return !c.limitsDistance(e, width) }) {
		nearest = searchAll(pairs)
	} else {
		nearest, limits = c.merge(pairs), c.across
	}
	cols := ColumnsOf(nearest)
	j := &Join{KeepLeft: n.KeepLeft, KeepRight: n.KeepRight, Left: selectColumns(nearest, cols[:width], cols[len(cols)-1:]), Right: numbered}
	cols = ColumnsOf(j)
	j.On = And(operator("=", cols[width], cols[own+1]), makeRoom(And(append(limits, boolean(true))...), width, 1))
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
	width := widthOf(n.Left)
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
	left, width := Numbered(n.Left), widthOf(n.Left)
	pairs := (&Join{Left: n.Left, Right: n.Right, On: n.On}).Widened(left, n.Right)
	cols := ColumnsOf(pairs)
	best := &Aggregate{Input: pairs, Keys: cols[width : width+1], Names: []string{"row", "match"},
		Aggs: []Agg{{Func: function.Max, Args: cols[len(cols)-1:], T: column.Int}}}
	return &Join{KeepLeft: n.KeepLeft, Left: left, Right: best, On: operator("=", cols[width], shift(ColumnsOf(best)[0], width+1))}
}

// merge returns the rows of n, an inner or left join, without regard to c.across. The rows of both
// sides are sorted together, and a left row takes the last right row before it.
func (c asOf) merge(n *Join) Node {
	width, onRight := widthOf(n.Left), c.onRight

	// Both sides get the columns of the join, the keys, and whether they are the right side.
	left, right := slices.Concat(ColumnsOf(n.Left), nulls(n.Right)), slices.Concat(nulls(n.Left), ColumnsOf(n.Right))
	all := len(left)
	for _, k := range append(c.equal, c.by) {
		left, right = append(left, k.Left), append(right, k.Right)
		if !k.NullSafe {
			onRight = append(onRight, &IsNull{X: k.Right, Negate: true})
		}
	}
	both := &Union{Ins: []Node{
		selectColumns(n.Left, left, []Expr{&Const{Value: column.Null(column.Bool)}}),
		selectColumns(filter(n.Right, onRight), right, []Expr{boolean(true)}),
	}}
	cols := ColumnsOf(both)
	time, isRight := cols[len(cols)-2], cols[len(cols)-1]
	w := &Window{Input: both, Partition: cols[all : len(cols)-2], Order: []SortKey{{Expr: time, Desc: c.sign[0] == '<'}, {Expr: isRight, Desc: len(c.sign) == 2}}}
	last := func(x Expr) Expr {
		return w.Add(WindowCall{Agg{Func: function.LastValue, Args: []Expr{x}, T: x.Type()}, Frame{Unit: ByRows, From: DefaultFrame.From}, isRight}, w.Result)
	}
	matches := And(append(c.onLeft, &IsNull{X: time, Negate: true})...)
	out := &Project{Exprs: slices.Clone(cols[:all]), Names: NamesOf(n)}
	for i, x := range cols[width:all] {
		out.Exprs[width+i] = last(x)
		if n.KeepLeft {
			out.Exprs[width+i] = &Case{Whens: []When{{matches, last(x)}}, Else: left[width+i], T: x.Type()}
		}
	}
	wanted := Expr(&IsNull{X: isRight})
	if !n.KeepLeft {
		wanted = And(wanted, matches, last(isRight))
	}
	out.Input = &Filter{Input: w, Cond: wanted}
	return out
}
