package plan

import (
	"errors"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
)

// AsOf returns the rows of an inner or left join in which each left row has at most one match: the
// nearest by the one inequality in the condition. The rows of both sides are sorted together, and a
// left row takes the last right row before it.
func AsOf(n *Join) (Node, error) {
	equal, rest := n.Keys()
	width := widthOf(n.Left)
	var near *Call
	var onLeft, onRight []Expr // what a row needs to have a match
	for _, c := range Conjuncts(rest) {
		switch call, _ := c.(*Call); {
		case sideOf(c, width)&rightSide == 0:
			onLeft = append(onLeft, c)
		case sideOf(c, width) == rightSide:
			onRight = append(onRight, shift(c, -width))
		case near != nil || call == nil || !slices.Contains([]string{"<", "<=", ">", ">="}, call.Func.Name) ||
			sideOf(call.Args[0], width)&sideOf(call.Args[1], width) != 0:
			return nil, errAsOf
		default:
			near = call
		}
	}
	if near == nil {
		return nil, errAsOf
	}
	sign, by := near.Func.Name, JoinKey{Left: near.Args[0], Right: near.Args[1]}
	if sideOf(by.Left, width) == rightSide {
		sign, by = flipped[sign], JoinKey{Left: by.Right, Right: by.Left}
	}
	by.Right = shift(by.Right, -width)

	// Both sides get the columns of the join, the keys, and whether they are the right side.
	left, right := slices.Concat(ColumnsOf(n.Left), nulls(n.Right)), slices.Concat(nulls(n.Left), ColumnsOf(n.Right))
	all := len(left)
	for _, k := range append(equal, by) {
		if left, right = append(left, k.Left), append(right, k.Right); !k.NullSafe {
			onRight = append(onRight, &IsNull{X: k.Right, Negate: true})
		}
	}
	both := &Union{Ins: []Node{
		choose(n.Left, left, []Expr{&Const{Value: column.Null(column.Bool)}}),
		choose(filter(n.Right, onRight), right, []Expr{boolean(true)}),
	}}
	cols := ColumnsOf(both)
	time, isRight := cols[len(cols)-2], cols[len(cols)-1]
	w := &Window{Input: both, Partition: cols[all : len(cols)-2], Order: []SortKey{{time, sign[0] == '<'}, {isRight, len(sign) == 2}}}
	last := func(x Expr) Expr {
		return w.Add(WindowCall{Agg{Func: function.LastValue, Args: []Expr{x}, T: x.Type()}, Frame{Unit: ByRows, From: UpToPeers.From}, isRight}, w.Result)
	}
	matches := And(append(onLeft, &IsNull{X: time, Negate: true})...)
	out := &Project{Exprs: slices.Clone(cols[:all]), Names: NamesOf(n)}
	for i, x := range cols[width:all] {
		if out.Exprs[width+i] = last(x); n.KeepLeft {
			out.Exprs[width+i] = &Case{Whens: []When{{matches, last(x)}}, Else: left[width+i], T: x.Type()}
		}
	}
	wanted := Expr(&IsNull{X: isRight})
	if !n.KeepLeft {
		wanted = And(wanted, matches, last(isRight))
	}
	out.Input = &Filter{Input: w, Cond: wanted}
	return out, nil
}

var errAsOf = errors.New("ASOF JOIN needs exactly one of <, <=, > and >= between its sides, and any number of =")
