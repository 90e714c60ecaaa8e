package plan

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
)

// PruneColumns removes the columns that no operator above uses, so that scans do not read them. The
// result keeps all its columns, and expressions with side effects stay.
func PruneColumns(n Node) Node {
	fields := n.Fields()
	need := make([]bool, len(fields))
	for i := range need {
		need[i] = true
	}
	return pruneExactly(n, need)
}

// pruneExactly returns n with only the needed columns, in their order.
func pruneExactly(n Node, need []bool) Node {
	fields := n.Fields()
	p, at := pruneColumns(n, need)
	var exprs []Expr
	var names []string
	same := true
	for i, ok := range need {
		if ok {
			same = same && at[i] == len(exprs)
			exprs = append(exprs, &Column{Index: at[i], Name: fields[i].Name, T: fields[i].Type})
			names = append(names, fields[i].Name)
		}
	}
	if same && WidthOf(p) == len(exprs) {
		return p
	}
	return &Project{Input: p, Exprs: exprs, Names: names}
}

// pruneColumns returns n with at least the needed columns, and the new index of each of them.
func pruneColumns(n Node, need []bool) (Node, []int) {
	switch n := n.(type) {
	case *Scan:
		return pruneScan(n, need)
	case *Read:
		sample, at := pruneScan(n.Sample, need)
		return n.with(sample), at
	case *Filter:
		in, at := pruneInput(n.Input, need, []Expr{n.Cond})
		return &Filter{Input: in, Cond: remap(n.Cond, at)}, at
	case *Project:
		return pruneProject(n, need)
	case *Aggregate:
		return pruneAggregate(n, need)
	case *Sort:
		in, at := pruneInput(n.Input, need, Exprs(n))
		s := MapExprs(n, func(e Expr) Expr { return remap(e, at) })
		return s.WithInputs([]Node{in}), at
	case *Limit:
		in, at := pruneColumns(n.Input, need)
		return n.WithInputs([]Node{in}), at
	case *Union:
		return pruneUnion(n, need)
	case *Join:
		return pruneJoin(n, need)
	case *Window:
		return pruneWindow(n, need)
	case *FlatMap:
		if n.Func == nil {
			return pruneUnnest(n, need)
		}
	}
	return MapInputs(n, PruneColumns), Identity(len(need)) // n may use any column
}

// prunedIndexes returns the index of each needed column among all needed ones.
func prunedIndexes(need []bool) []int {
	at, next := make([]int, len(need)), 0
	for i, b := range need {
		at[i] = next
		if b {
			next++
		}
	}
	return at
}

// Identity returns the indexes below n, in ascending order.
func Identity(n int) []int {
	at := make([]int, n)
	for i := range at {
		at[i] = i
	}
	return at
}

// pruneInput prunes n to the needed columns and those that exprs use.
func pruneInput(n Node, need []bool, exprs []Expr) (Node, []int) {
	all := append([]bool(nil), need...)
	for _, e := range exprs {
		eachColumn(e, func(c *Column) { all[c.Index] = true })
	}
	return pruneColumns(n, all)
}

func pruneScan(n *Scan, need []bool) (Node, []int) {
	all := append([]bool(nil), need...)
	if n.Filter != nil {
		eachColumn(n.Filter, func(c *Column) { all[c.Index] = true })
	}
	s := *n
	s.Cols, s.Views = make([]int, 0, len(n.Cols)), nil
	at := make([]int, len(n.Cols))
	for i, c := range n.Cols {
		at[i] = len(s.Cols)
		if all[i] {
			s.Cols = append(s.Cols, c)
			if n.Views != nil {
				s.Views = append(s.Views, n.Views[i])
			}
		}
	}
	if n.Filter != nil {
		s.Filter = remap(n.Filter, at)
	}
	return &s, at
}

func pruneProject(n *Project, need []bool) (Node, []int) {
	p := &Project{}
	at := make([]int, len(n.Exprs))
	var kept []Expr
	for i, e := range n.Exprs {
		at[i] = len(kept)
		if need[i] || HasSideEffects(e) {
			kept, p.Names = append(kept, e), append(p.Names, n.Names[i])
		}
	}
	in, inAt := pruneInput(n.Input, make([]bool, WidthOf(n.Input)), kept)
	if len(kept) == 0 {
		return in, at // only the number of rows counts
	}
	p.Input = in
	for _, e := range kept {
		p.Exprs = append(p.Exprs, remap(e, inAt))
	}
	return p, at
}

func pruneAggregate(n *Aggregate, need []bool) (Node, []int) {
	a := &Aggregate{Keys: n.Keys, Names: append([]string(nil), n.Names[:len(n.Keys)]...)}
	at := Identity(len(need))
	for i, g := range n.Aggs {
		col := len(n.Keys) + i
		at[col] = len(a.Keys) + len(a.Aggs)
		// LARGEST and SMALLEST change the number of rows.
		if need[col] || g.Func.Param == aggregate.RowLimit || slices.ContainsFunc(g.Args, HasSideEffects) {
			a.Aggs, a.Names = append(a.Aggs, g), append(a.Names, n.Names[col])
		}
	}
	if len(a.Keys)+len(a.Aggs) == 0 {
		if AnySideEffects(n) {
			return MapInputs(n, PruneColumns), Identity(len(need))
		}
		return &Values{Rows: [][]column.Value{{}}}, at // one row, but none of its columns
	}
	in, inAt := pruneInput(n.Input, make([]bool, WidthOf(n.Input)), Exprs(a))
	a.Input = in
	return MapExprs(a, func(e Expr) Expr { return remap(e, inAt) }), at
}

// pruneJoin prunes both sides to what the operators above and the conditions of n use.
func pruneJoin(n *Join, need []bool) (Node, []int) {
	left, right := WidthOf(n.Left), WidthOf(n.Right)
	isUnread := n.keepsLeftRows() && !slices.Contains(need[left:], true)
	if isUnread && !OwnSideEffects(n) && !AnySideEffects(n.Right) {
		in, at := pruneColumns(n.Left, need[:left])
		return in, append(at, make([]int, len(need)-left)...)
	}
	all := make([]bool, left+right)
	switch n.Kind {
	case Inner, Single:
		copy(all, need)
	default:
		copy(all[:left], need)
	}
	for _, e := range Exprs(n) {
		eachColumn(e, func(c *Column) { all[c.Index] = true })
	}
	at := append(prunedIndexes(all), 0)
	j := MapExprs(n, func(e Expr) Expr { return remap(e, at) })
	j = j.WithInputs([]Node{pruneExactly(n.Left, all[:left]), pruneExactly(n.Right, all[left:])})
	if n.Kind == Mark {
		at[left] = WidthOf(j) - 1
	}
	return j, at[:len(need)]
}

// pruneUnion prunes all inputs to the same columns.
func pruneUnion(n *Union, need []bool) (Node, []int) {
	need = append([]bool(nil), need...)
	any := false
	for _, b := range need {
		any = any || b
	}
	if !any && len(need) > 0 {
		need[0] = true
	}
	u := &Union{Ins: make([]Node, len(n.Ins))}
	for i, in := range n.Ins {
		u.Ins[i] = pruneExactly(in, need)
	}
	return u, prunedIndexes(need)
}

// keepsLeftRows reports whether n is known to have exactly one row for each left row.
func (n *Join) keepsLeftRows() bool {
	if !n.KeepLeft || n.KeepRight {
		return n.Kind == Mark
	}
	var right []Expr
	keys, _ := n.Keys()
	for _, k := range keys {
		right = append(right, k.Right)
	}
	return n.AsOf || isUnique(n.Right, right)
}

// isUnique reports whether the rows of n are groups whose keys are all among es.
func isUnique(n Node, es []Expr) bool {
	switch n := n.(type) {
	case *Filter:
		return isUnique(n.Input, es)
	case *Project:
		below := slices.DeleteFunc(slices.Clone(es), func(e Expr) bool { return !isColumn(e) })
		for i, e := range below {
			below[i] = substitute(e, n.Exprs)
		}
		return isUnique(n.Input, below)
	case *Aggregate:
		return !n.Unnests() && !slices.ContainsFunc(ColumnsOf(n)[:len(n.Keys)], func(k Expr) bool { return !contains(es, k) })
	}
	return false
}
