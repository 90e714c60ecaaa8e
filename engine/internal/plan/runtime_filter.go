package plan

// PushRuntimeFilter finds the scans from which the values of column col of n come, and calls f for
// each with the index of the column among those that the scan reads. The caller may drop rows there
// if it would drop every row of n with such a value, and with NULL. PushRuntimeFilter finds no scan
// if that is not possible.
func PushRuntimeFilter(n Node, col int, f func(s *Scan, col int)) {
	s, passes := Origin(n, &Column{Index: col}), true
	switch n := n.(type) {
	case *Scan:
		f(n, col)
	case *Union:
		for _, in := range n.Ins {
			PushRuntimeFilter(in, col, f)
		}
	case *Limit, *Top, *Exchange:
		passes = false
	case *Project:
		passes = !OwnSideEffects(n)
	case *FlatMap:
		passes = n.Func == nil
	case *Sort:
		passes = n.Limit < 0 && n.Offset == 0
	case *Window:
		passes = n.byPartition(ColumnsOf(n)[col])
	case *Join: // a row that loses its match in an outer join gets NULLs, so it is dropped, too
		if passes = n.Kind == Inner || col < WidthOf(n.Left); passes && n.Kind != Single {
			n.pushToBuildSide(col, f)
		}
	}
	if passes && s.Column() >= 0 {
		PushRuntimeFilter(s.Input, s.Column(), f)
	}
}

// pushToBuildSide is PushRuntimeFilter for the build columns that must equal col, if that is a
// column of the probe side. Build rows with other values could match only rows that are dropped.
func (n *Join) pushToBuildSide(col int, f func(s *Scan, col int)) {
	keys, _ := n.Keys()
	for _, k := range keys {
		l, _ := k.Left.(*Column)
		r, _ := k.Right.(*Column)
		switch {
		case l == nil || r == nil:
		case n.BuildLeft && col == WidthOf(n.Left)+r.Index:
			PushRuntimeFilter(n.Left, l.Index, f)
		case !n.BuildLeft && col == l.Index:
			PushRuntimeFilter(n.Right, r.Index, f)
		}
	}
}

// Unshare returns n with copies of the operators that are in it more than once, as those of a WITH
// query that is used twice. So each operator can have metrics and runtime filters of its own.
func Unshare(n Node) Node {
	seen := map[Node]bool{}
	var copied func(n Node) Node
	copied = func(n Node) Node {
		again := seen[n]
		seen[n] = true
		n = MapInputs(n, copied)
		if s, ok := n.(*Scan); ok && again {
			c := *s
			return &c
		}
		return n
	}
	return copied(n)
}
