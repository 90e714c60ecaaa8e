package optimize

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/plan"
)

// PruneColumns removes the columns that no operator above uses, so that scans do not read them. The
// result keeps all its columns, and expressions with side effects stay.
func PruneColumns(n plan.Node) plan.Node {
	fields := n.Fields()
	need := make([]bool, len(fields))
	for i := range need {
		need[i] = true
	}
	return pruneExactly(n, need)
}

// pruneExactly returns n with only the needed columns, in their order.
func pruneExactly(n plan.Node, need []bool) plan.Node {
	pruned, at := pruneColumns(n, need)
	same, width := true, 0
	for i, ok := range need {
		if ok {
			same = same && at[i] == width
			width++
		}
	}
	if same && plan.WidthOf(pruned) == width {
		return pruned
	}
	p := &plan.Project{Input: pruned}
	for i, f := range n.Fields() {
		if need[i] {
			p.Exprs, p.Names = append(p.Exprs, &plan.Column{Index: at[i], Name: f.Name, T: f.Type}), append(p.Names, f.Name)
		}
	}
	return p
}

// pruneColumns returns n with at least the needed columns, and the new index of each of them.
func pruneColumns(n plan.Node, need []bool) (plan.Node, []int) {
	switch n := n.(type) {
	case *plan.Scan:
		return pruneScan(n, need)
	case *plan.Read:
		sample, at := pruneScan(n.Sample, need)
		return readOf(n, sample), at
	case *plan.Filter:
		in, at := pruneInput(n.Input, need, []plan.Expr{n.Cond})
		return &plan.Filter{Input: in, Cond: plan.Remap(n.Cond, at)}, at
	case *plan.Project:
		return pruneProject(n, need)
	case *plan.Aggregate:
		return pruneAggregate(n, need)
	case *plan.Sort:
		in, at := pruneInput(n.Input, need, plan.Exprs(n))
		s := plan.MapExprs(n, func(e plan.Expr) plan.Expr { return plan.Remap(e, at) })
		return s.WithInputs([]plan.Node{in}), at
	case *plan.Limit:
		in, at := pruneColumns(n.Input, need)
		return n.WithInputs([]plan.Node{in}), at
	case *plan.Union:
		return pruneUnion(n, need)
	case *plan.Join:
		return pruneJoin(n, need)
	case *plan.Window:
		return pruneWindow(n, need)
	case *plan.FlatMap:
		if n.Func == nil {
			return pruneUnnest(n, need)
		}
	}
	return plan.MapInputs(n, PruneColumns), plan.Identity(len(need)) // n may use any column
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

// pruneInput prunes n to the needed columns and those that exprs use.
func pruneInput(n plan.Node, need []bool, exprs []plan.Expr) (plan.Node, []int) {
	all := append([]bool(nil), need...)
	for _, e := range exprs {
		plan.EachColumn(e, func(c *plan.Column) { all[c.Index] = true })
	}
	return pruneColumns(n, all)
}

func pruneScan(n *plan.Scan, need []bool) (plan.Node, []int) {
	all := append([]bool(nil), need...)
	if n.Filter != nil {
		plan.EachColumn(n.Filter, func(c *plan.Column) { all[c.Index] = true })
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
		s.Filter = plan.Remap(n.Filter, at)
	}
	return &s, at
}

func pruneProject(n *plan.Project, need []bool) (plan.Node, []int) {
	p := &plan.Project{}
	at := make([]int, len(n.Exprs))
	var kept []plan.Expr
	for i, e := range n.Exprs {
		at[i] = len(kept)
		if need[i] || plan.HasSideEffects(e) {
			kept, p.Names = append(kept, e), append(p.Names, n.Names[i])
		}
	}
	in, inAt := pruneInput(n.Input, make([]bool, plan.WidthOf(n.Input)), kept)
	if len(kept) == 0 {
		return in, at // only the number of rows counts
	}
	p.Input = in
	for _, e := range kept {
		p.Exprs = append(p.Exprs, plan.Remap(e, inAt))
	}
	return p, at
}

func pruneAggregate(n *plan.Aggregate, need []bool) (plan.Node, []int) {
	a := &plan.Aggregate{Keys: n.Keys, Names: append([]string(nil), n.Names[:len(n.Keys)]...)}
	at := plan.Identity(len(need))
	for i, g := range n.Aggs {
		col := len(n.Keys) + i
		at[col] = len(a.Keys) + len(a.Aggs)
		// LARGEST and SMALLEST change the number of rows.
		if need[col] || g.Func.Param == aggregate.RowLimit || slices.ContainsFunc(g.Args, plan.HasSideEffects) {
			a.Aggs, a.Names = append(a.Aggs, g), append(a.Names, n.Names[col])
		}
	}
	if len(a.Keys)+len(a.Aggs) == 0 {
		if plan.AnySideEffects(n) {
			return plan.MapInputs(n, PruneColumns), plan.Identity(len(need))
		}
		return &plan.Values{Rows: [][]column.Value{{}}}, at // one row, but none of its columns
	}
	in, inAt := pruneInput(n.Input, make([]bool, plan.WidthOf(n.Input)), plan.Exprs(a))
	a.Input = in
	return plan.MapExprs(a, func(e plan.Expr) plan.Expr { return plan.Remap(e, inAt) }), at
}

// pruneJoin prunes both sides to what the operators above and the conditions of n use.
func pruneJoin(n *plan.Join, need []bool) (plan.Node, []int) {
	left, right := plan.WidthOf(n.Left), plan.WidthOf(n.Right)
	all := make([]bool, left+right)
	switch n.Kind {
	case plan.Inner, plan.Single:
		copy(all, need)
	default:
		copy(all[:left], need)
	}
	for _, e := range plan.Exprs(n) {
		plan.EachColumn(e, func(c *plan.Column) { all[c.Index] = true })
	}
	at := append(prunedIndexes(all), 0)
	j := plan.MapExprs(n, func(e plan.Expr) plan.Expr { return plan.Remap(e, at) })
	j = j.WithInputs([]plan.Node{pruneExactly(n.Left, all[:left]), pruneExactly(n.Right, all[left:])})
	if n.Kind == plan.Mark {
		at[left] = plan.WidthOf(j) - 1
	}
	return j, at[:len(need)]
}

// pruneUnion prunes all inputs to the same columns.
func pruneUnion(n *plan.Union, need []bool) (plan.Node, []int) {
	need = append([]bool(nil), need...)
	any := false
	for _, b := range need {
		any = any || b
	}
	if !any && len(need) > 0 {
		need[0] = true
	}
	u := &plan.Union{Ins: make([]plan.Node, len(n.Ins))}
	for i, in := range n.Ins {
		u.Ins[i] = pruneExactly(in, need)
	}
	return u, prunedIndexes(need)
}

// pruneUnnest drops unused parts. It also drops the columns that only the lists need, because an
// operator above would keep a copy of them for each element.
func pruneUnnest(n *plan.FlatMap, need []bool) (plan.Node, []int) {
	width := plan.WidthOf(n.Input)
	if n.Aligned {
		n = withUsedLists(n, need[width:])
	}
	in, at := pruneInput(n.Input, need[:width], plan.Exprs(n))
	m := plan.MapExprs(n, func(e plan.Expr) plan.Expr { return plan.Remap(e, at) }).WithInputs([]plan.Node{in}).(*plan.FlatMap)
	m.Parts = nil
	p := &plan.Project{Input: m}
	for i, f := range n.Fields() {
		switch {
		case !need[i]:
			continue
		case i < width:
			p.Exprs = append(p.Exprs, &plan.Column{Index: at[i], Name: f.Name, T: f.Type})
		default:
			p.Exprs = append(p.Exprs, m.AddPart(n.Parts[i-width]))
		}
		p.Names = append(p.Names, f.Name)
	}
	return p, prunedIndexes(need)
}

// readOf returns n with the columns of another Scan of its sample.
func readOf(n *plan.Read, sample plan.Node) *plan.Read {
	return &plan.Read{File: n.File, Sample: sample.(*plan.Scan), Estimate: n.Estimate}
}
