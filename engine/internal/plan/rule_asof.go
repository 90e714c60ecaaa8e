package plan

import (
	"slices"

	"github.com/eau2db/eau2/engine/internal/function"
)

// nearestRows is the Name of a join that KeepsNearest.
const nearestRows = "nearest"

// KeepsNearest reports whether n is a Semi on keys and one inequality that may also drop a left row
// if all its matches have a nearer one.
func (n *Join) KeepsNearest() bool { return n.Kind == Semi && n.Name == nearestRows && !n.BuildLeft }

// asOfFactor is how many right rows an ASOF join must have for each left one to drop some early.
const asOfFactor = 4

// pruneAsOf lets an ASOF join with few left rows sort only the right rows that may be nearest to
// one of them. It reads the left side twice.
func (s *estimator) pruneAsOf(n Node) Node {
	j, ok := n.(*Join)
	if !ok || !j.AsOf || asOfFactor*s.rows(j.Left) > s.rows(j.Right) || !repeatable(j.Left) || Reporters(Conjuncts(j.On)...) > 0 {
		return n
	}
	c := *j
	c.Right = pruneIntervals(j, j.Right, ColumnsOf(j.Right))
	return &c
}

// pruneIntervals returns n, an operator of the right side of j, with the join below its window.
// cols are the columns of that side as expressions over n.
func pruneIntervals(j *Join, n Node, cols []Expr) Node {
	switch n := n.(type) {
	case *Project:
		for i, c := range cols {
			cols[i] = substitute(c, n.Exprs)
		}
		return n.WithInputs([]Node{pruneIntervals(j, n.Input, cols)})
	case *Filter:
		return n.WithInputs([]Node{pruneIntervals(j, n.Input, cols)})
	case *Window:
		if on := nearestCondition(j, n, cols); on != nil {
			return n.WithInputs([]Node{&Join{Kind: Semi, Name: nearestRows, Left: n.Input, Right: j.Left, On: on}})
		}
	}
	return n
}

// nearestCondition returns the keys and the first inequality of j for a join of the input of w with
// the left side. It returns nil if other rules have changed them, so that they no longer fit w.
func nearestCondition(j *Join, w *Window, cols []Expr) (on Expr) {
	keys, _ := j.Keys()
	ranges, _ := j.Inequalities()
	if len(keys) != len(w.Partition) || len(ranges) < 2 || !ranges[1].OpenRight || len(w.Order) != 1 || ranges[0].Greater == w.Order[0].Desc {
		return nil
	}
	width := WidthOf(w.Input)
	for _, k := range keys {
		on = And(on, JoinKey{substitute(k.Right, cols), k.Left, k.NullSafe}.over(width))
	}
	sign := ">="
	if ranges[0].Greater {
		sign = "<="
	}
	if ranges[0].Strict {
		sign = sign[:1]
	}
	value := substitute(ranges[0].Right, cols)
	if !hasColumn(value) || !hasColumn(ranges[0].Left) {
		return nil
	}
	return And(on, Operator(sign, value, shift(ranges[0].Left, width)))
}

// repeatable reports whether n can run several times, with the same rows and no further warnings.
func repeatable(n Node) bool {
	return !anyNode(n, func(n Node) bool {
		switch n := n.(type) {
		case *Read, *Recursion:
			return true
		case *FlatMap:
			if n.Func != nil && n.Func != function.Series && n.Func != function.Dates {
				return true
			}
		case *Limit:
			return !Rescannable(n.Input)
		}
		return nondeterministic(n) || Reporters(Exprs(n)...) > 0 || slices.ContainsFunc(Exprs(n), volatile)
	})
}
