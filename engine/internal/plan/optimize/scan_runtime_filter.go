package optimize

import "github.com/eau2db/eau2/engine/internal/plan"

// PushRuntimeFilter finds the scans from which the values of column col of n come, and calls f for
// each with the index of the column among those that the scan reads. The caller may drop rows there
// if it would drop every row of n with such a value, and with NULL. PushRuntimeFilter finds no scan
// if that is not possible.
func PushRuntimeFilter(n plan.Node, col int, f func(s *plan.Scan, col int)) {
	switch n := n.(type) {
	case *plan.Scan:
		f(n, col)
	case *plan.Union:
		for _, in := range n.Ins {
			PushRuntimeFilter(in, col, f)
		}
	case *plan.Join:
		if n.Kind != plan.Single && passesFilter(n, col) {
			pushToBuildSide(n, col, f)
		}
	}
	if s := plan.Origin(n, &plan.Column{Index: col}); s.Column() >= 0 && passesFilter(n, col) {
		PushRuntimeFilter(s.Input, s.Column(), f)
	}
}

// passesFilter reports whether a filter that drops NULLs and some values of column col of n may
// move to the plan.Origin of that column.
func passesFilter(n plan.Node, col int) bool {
	switch n := n.(type) {
	case *plan.Limit, *plan.Top, *plan.Exchange:
		return false
	case *plan.Project:
		return !plan.OwnSideEffects(n)
	case *plan.FlatMap:
		return n.Func == nil
	case *plan.Sort:
		return n.Limit < 0 && n.Offset == 0
	case *plan.Window:
		return byPartition(n, plan.ColumnsOf(n)[col])
	case *plan.Join: // a row that loses its match in an outer join gets NULLs, so it is dropped, too
		return n.Kind == plan.Inner || col < plan.WidthOf(n.Left)
	}
	return true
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
