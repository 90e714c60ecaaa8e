package optimize

import (
	"math"
	"slices"

	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/internal/types/shapes"
)

// A table or a file may have the numbers of a column of digits in units leaves. They are its
// words, so no function of wide numbers parses the digits.

func hasUnits(n *plan.Scan) bool {
	isOfColumn := func(l shapes.Leaf) bool { return l.IsUnits() && slices.Contains(n.Cols, l.Col) }
	return n.Views == nil && slices.ContainsFunc(plan.LeavesOf(n.Table), isOfColumn)
}

// withWords returns n with the units leaves of its columns.
func withWords(n *plan.Scan) wordColumns {
	r := withoutWords(n)
	if !hasUnits(n) {
		return r
	}
	s := *n
	s.Cols = slices.Clip(s.Cols)
	add := func(leaf int, name string) plan.Expr {
		s.Cols = append(s.Cols, leaf)
		return plan.NewColumn(len(s.Cols)-1, name, plan.IntType)
	}
	for i, f := range n.Fields() {
		u := n.UnitsOf(i)
		if u == nil {
			continue
		}
		w := &words{scale: u.Scale, most: u.Most * math.Pow10(u.Scale), form: asDigits}
		if !u.FitInt() {
			w.high = add(u.Leaves[0], plan.FieldOf(n.Table, u.Leaves[0]).Name)
		}
		w.low = add(u.Leaves[len(u.Leaves)-1], f.Name) // warnings show this name
		r.node, r.words[i] = &s, w
	}
	return r
}
