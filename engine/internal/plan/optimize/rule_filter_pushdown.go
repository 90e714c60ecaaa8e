package optimize

import (
	"cmp"
	"slices"

	"github.com/eau2db/eau2/engine/internal/plan"
)

// PushFilters is predicate pushdown. It moves conditions down as far as possible: into scans,
// through projections and sorts without a limit, and into all inputs of a union. It moves them
// below an aggregate if they use only its keys. Conditions over one side of a join go to that side,
// and those over both become part of the join.
func PushFilters(n plan.Node) plan.Node {
	p := &pusher{budget: maxPushed, root: n}
	return p.push(n, nil)
}

// filterOrdered returns n with a further condition, after OrderJoins. Conditions that can fail stay
// above the joins for which they wait.
func filterOrdered(n plan.Node, cond plan.Expr) plan.Node {
	n = &plan.Filter{Input: n, Cond: cond}
	p := &pusher{budget: maxPushed, root: n, isOrdered: true}
	return p.push(n, nil)
}

// maxPushed limits the total size of all moved conditions. Their size can double at each
// projection, as for a condition on x, where x is y+y, and y is z+z. Each input of a union needs a
// copy.
const maxPushed = 100_000

type pusher struct {
	isOrdered bool // see filterOrdered

	budget  int
	root    plan.Node
	numbers sortNumbers // those of root; nil until they are needed
}

// push returns n with the conditions conds applied to it or below it. They refer to the columns of
// n.
func (p *pusher) push(n plan.Node, conds []plan.Expr) plan.Node {
	switch n := n.(type) {
	case *plan.Filter:
		first, last := splitSideEffects(slices.Concat(plan.Conjuncts(n.Cond), conds))
		return filter(p.push(n.Input, first), last)
	case *plan.Scan:
		if len(conds) == 0 {
			return n
		}
		return unmarkRechecks(Narrow(n, conds...))
	case *plan.Project:
		varies := varying(n.Exprs, conds)
		through, stay := p.splitForInput(n, conds, func(e plan.Expr) bool {
			return !refersTo(e, func(i int) bool { return varies[i] }) && p.charge(e, n.Exprs, 1)
		})
		for i, e := range through {
			through[i] = Simplify(substitute(e, n.Exprs))
		}
		return filter(&plan.Project{Input: p.push(n.Input, through), Exprs: n.Exprs, Names: n.Names}, stay)
	case *plan.Aggregate:
		if len(n.Keys) == 0 {
			break
		}
		varies := varying(n.Keys, conds)
		through, stay := p.splitForInput(n, conds, func(e plan.Expr) bool {
			return !refersTo(e, func(i int) bool { return i >= len(n.Keys) || varies[i] }) && p.charge(e, n.Keys, 1)
		})
		through, perGroup := splitPerGroup(n, through)
		for i, e := range through {
			through[i] = Simplify(substitute(e, n.Keys))
		}
		a := *n
		a.Input = p.push(n.Input, through)
		return filter(&a, append(perGroup, stay...))
	case *plan.Sort:
		if n.Limit < 0 && n.Offset == 0 {
			s := *n
			s.Input = p.push(n.Input, conds)
			return &s
		}
	case *plan.Union:
		through, stay := p.splitForInput(n, conds, func(e plan.Expr) bool { return p.charge(e, nil, len(n.Ins)-1) })
		u := &plan.Union{Ins: make([]plan.Node, len(n.Ins))}
		for i, in := range n.Ins {
			u.Ins[i] = p.push(in, through)
		}
		return filter(u, stay)
	case *plan.FlatMap:
		if n.Func == nil {
			width := plan.WidthOf(n.Input)
			through, stay := p.splitForInput(n, conds, func(e plan.Expr) bool { return !refersTo(e, func(i int) bool { return i >= width }) })
			return filter(n.WithInputs([]plan.Node{p.push(n.Input, through)}), stay)
		}
	case *plan.Window:
		return p.pushWindow(n, conds)
	case *plan.Join:
		return p.pushJoin(n, conds)
	}
	return filter(plan.MapInputs(n, func(in plan.Node) plan.Node { return p.push(in, nil) }), conds)
}

// charge reports whether copies of e still fit the limit, and counts their size. If exprs is not
// nil, it measures e with its columns replaced by exprs, the expressions of a Project.
func (p *pusher) charge(e plan.Expr, exprs []plan.Expr, copies int) bool {
	p.budget = max(0, p.budget-copies*plan.ExprSize(e, exprs, p.budget))
	return p.budget > 0
}

// filter returns n with a Filter above it, or n itself if there are no conditions.
func filter(n plan.Node, conds []plan.Expr) plan.Node {
	cond := plan.And(conds...)
	if cond == nil {
		return n
	}
	cond = Simplify(cond)
	if c, ok := cond.(*plan.Const); ok {
		if c.Value.Valid && c.Value.Bool() {
			return n
		}
		return empty(n)
	}
	return &plan.Filter{Input: n, Cond: cond}
}

// split separates the conditions that may pass from those that must stay. A condition with a
// function such as RAND always stays.
func split(conds []plan.Expr, pass func(plan.Expr) bool) (through, stay []plan.Expr) {
	for _, c := range conds {
		if pass(c) && !plan.VariesPerRow(c) {
			through = append(through, c)
		} else {
			stay = append(stay, c)
		}
	}
	return through, stay
}

// splitForInput is split for the conditions that go below n. One that can fail does not overtake
// another, which may exclude its bad values.
func (p *pusher) splitForInput(n plan.Node, conds []plan.Expr, pass func(plan.Expr) bool) (through, stay []plan.Expr) {
	passing, stay := split(conds, pass)
	if len(stay) == 0 {
		return passing, nil
	}
	for _, c := range passing {
		if rejectsValuesOf(n, c) {
			var written plan.Expr
			written, c = p.postpone(n, c)
			stay = append(stay, written)
		}
		if c != nil {
			through = append(through, c)
		}
	}
	return through, stay
}

// postpone returns what stays above n of a condition that can fail, and its prefilter, which may be
// nil. A condition between the relations of a region stays as it is, for OrderJoins to place.
func (p *pusher) postpone(n plan.Node, cond plan.Expr) (written, early plan.Expr) {
	isPlaced := p.isOrdered || isRecheck(cond)
	if isPlaced || plan.Volatile(cond) || spansRelations(n, cond) {
		return cond, nil
	}
	return recheck(cond), prefilter(cond)
}

// varying reports which of exprs have a function such as RAND. It returns nil if there are no
// conditions.
func varying(exprs, conds []plan.Expr) []bool {
	if len(conds) == 0 {
		return nil
	}
	varies := make([]bool, len(exprs))
	for i, e := range exprs {
		varies[i] = plan.VariesPerRow(e)
	}
	return varies
}

// refersTo reports whether e uses a column for whose index the function is returns true.
func refersTo(e plan.Expr, is func(i int) bool) bool {
	found := false
	plan.EachColumn(e, func(c *plan.Column) { found = found || is(c.Index) })
	return found
}

// Narrow returns n with more conditions. Cheap ones come first.
func Narrow(n *plan.Scan, conds ...plan.Expr) *plan.Scan {
	s := *n
	all := slices.Concat(plan.Conjuncts(n.Filter), conds)
	slices.SortStableFunc(all, func(a, b plan.Expr) int { return cmp.Compare(plan.FilterCost(a), plan.FilterCost(b)) })
	s.Filter = Simplify(plan.And(all...))
	return &s
}

// splitSideEffects separates the conditions that must see only the rows that pass all others. Those
// that may observe the effects, as CURRVAL does, keep their places among them.
func splitSideEffects(conds []plan.Expr) (first, last []plan.Expr) {
	if !slices.ContainsFunc(conds, plan.HasSideEffects) {
		return conds, nil
	}
	return split(conds, func(e plan.Expr) bool { return !plan.HasSideEffects(e) })
}
