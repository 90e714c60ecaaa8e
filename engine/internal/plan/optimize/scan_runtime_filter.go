package optimize

import "github.com/eau2db/eau2/engine/internal/plan"

// PushRuntimeFilter finds the scans from which the values of column col of n come, and calls f for
// each with the index of the column among those that the scan reads. The caller may drop rows there
// if it would drop every row of n with such a value, and with NULL. PushRuntimeFilter finds no scan
// if that is not possible.
func PushRuntimeFilter(n plan.Node, col int, f func(s *plan.Scan, col int)) {
	s, passes := plan.Origin(n, &plan.Column{Index: col}), true
	switch n := n.(type) {
	case *plan.Scan:
		f(n, col)
	case *plan.Union:
		for _, in := range n.Ins {
			PushRuntimeFilter(in, col, f)
		}
	case *plan.Limit, *plan.Top, *plan.Exchange:
		passes = false
	case *plan.Project:
		passes = !plan.OwnSideEffects(n)
	case *plan.FlatMap:
		passes = n.Func == nil
	case *plan.Sort:
		passes = n.Limit < 0 && n.Offset == 0
	case *plan.Window:
		passes = byPartition(n, plan.ColumnsOf(n)[col])
	case *plan.Join: // a row that loses its match in an outer join gets NULLs, so it is dropped, too
		if passes = n.Kind == plan.Inner || col < plan.WidthOf(n.Left); passes && n.Kind != plan.Single {
			pushToBuildSide(n, col, f)
		}
	}
	if passes && s.Column() >= 0 {
		PushRuntimeFilter(s.Input, s.Column(), f)
	}
}

// pushToBuildSide is PushRuntimeFilter for the build columns that must equal col, if that is a
// column of the probe side. Build rows with other values could match only rows that are dropped.
func pushToBuildSide(n *plan.Join, col int, f func(s *plan.Scan, col int)) {
	keys, _ := n.Keys()
	for _, k := range keys {
		l, _ := k.Left.(*plan.Column)
		r, _ := k.Right.(*plan.Column)
		switch {
		case l == nil || r == nil:
		case n.BuildLeft && col == plan.WidthOf(n.Left)+r.Index:
			PushRuntimeFilter(n.Left, l.Index, f)
		case !n.BuildLeft && col == l.Index:
			PushRuntimeFilter(n.Right, r.Index, f)
		}
	}
}

// Unshare returns n with copies of the operators that are in it more than once, as those of a WITH
// query that is used twice. So each operator can have metrics and runtime filters of its own.
func Unshare(n plan.Node) plan.Node {
	seen := map[plan.Node]bool{}
	var copied func(n plan.Node) plan.Node
	copied = func(n plan.Node) plan.Node {
		again := seen[n]
		seen[n] = true
		n = plan.MapInputs(n, copied)
		if s, ok := n.(*plan.Scan); ok && again {
			c := *s
			return &c
		}
		return n
	}
	return copied(n)
}
