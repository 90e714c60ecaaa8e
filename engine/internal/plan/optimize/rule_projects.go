package optimize

import "github.com/eau2db/eau2/engine/internal/plan"

// MergeProjects merges a projection with the projection or aggregate above it if no expression
// would then be computed twice, and none has side effects.
// It also removes projections that change nothing.
func MergeProjects(n plan.Node) plan.Node { return mergeProjects(n, true) }

// mergeProjects merges the projections in n. It keeps the names of n's columns if names is set,
// because they are the names of the result.
func mergeProjects(n plan.Node, names bool) plan.Node {
	switch n := n.(type) {
	case *plan.Project:
		p := &plan.Project{Input: mergeProjects(n.Input, false), Exprs: n.Exprs, Names: n.Names}
		in, ok := p.Input.(*plan.Project)
		if ok && mergeable(in, p.Exprs) && !plan.OwnSideEffects(in) && !deeperThan(maxMergedDepth, in.Exprs) {
			exprs := make([]plan.Expr, len(p.Exprs))
			for i, e := range p.Exprs {
				exprs[i] = Simplify(substitute(e, in.Exprs))
			}
			p = &plan.Project{Input: in.Input, Exprs: exprs, Names: p.Names}
		}
		if trivial(p, names) {
			return p.Input
		}
		return p
	case *plan.Aggregate:
		a := *n
		a.Input = mergeProjects(n.Input, false)
		if in, ok := a.Input.(*plan.Project); ok && mergeable(in, plan.Exprs(&a)) && !plan.OwnSideEffects(in) {
			over := a
			over.Input = in.Input
			return plan.MapExprs(&over, func(e plan.Expr) plan.Expr { return Simplify(substitute(e, in.Exprs)) })
		}
		return &a
	case *plan.Union:
		u := &plan.Union{Ins: make([]plan.Node, len(n.Ins)), Tied: n.Tied}
		for i, in := range n.Ins {
			u.Ins[i] = mergeProjects(in, names && i == 0)
		}
		return u
	}
	return plan.MapInputs(n, func(in plan.Node) plan.Node { return mergeProjects(in, names) })
}

// maxMergedDepth is the depth from which the expressions of a projection grow no further. Each
// merge copies them, so a long pipeline would take quadratic time.
const maxMergedDepth = 64

func deeperThan(depth int, exprs []plan.Expr) bool {
	for _, e := range exprs {
		if depth == 0 || deeperThan(depth-1, plan.Children(e)) {
			return true
		}
	}
	return false
}

// mergeable reports whether the expressions of p can replace the columns in exprs. Each must be a
// column or a constant, or be used at most once.
func mergeable(p *plan.Project, exprs []plan.Expr) bool {
	uses := make([]int, len(p.Exprs))
	for _, e := range exprs {
		plan.EachColumn(e, func(c *plan.Column) { uses[c.Index]++ })
	}
	for i, e := range p.Exprs {
		switch e.(type) {
		case *plan.Column, *plan.Const:
		default:
			if uses[i] > 1 {
				return false
			}
		}
	}
	return true
}

// trivial reports whether p returns all columns of its input in the same order and, if names is
// set, under the same names.
func trivial(p *plan.Project, names bool) bool {
	in := p.Input.Fields()
	if len(in) != len(p.Exprs) {
		return false
	}
	for i, e := range p.Exprs {
		c, ok := e.(*plan.Column)
		if !ok || c.Index != i || names && in[i].Name != p.Names[i] {
			return false
		}
	}
	return true
}
