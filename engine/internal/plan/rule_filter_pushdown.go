package plan

import (
	"cmp"
	"math"
	"slices"

	"github.com/eau2db/eau2/column"
)

// PushFilters is predicate pushdown. It moves conditions down as far as possible: into scans,
// through projections and sorts without a limit, and into all inputs of a union. It moves them
// below an aggregate if they use only its keys. Conditions over one side of a join go to that side,
// and those over both become part of the join.
func PushFilters(n Node) Node {
	p := &pusher{budget: maxPushed, root: n}
	return p.push(n, nil)
}

// maxPushed limits the total size of all moved conditions. Their size can double at each
// projection, as for a condition on x, where x is y+y, and y is z+z. Each input of a union needs a
// copy.
const maxPushed = 100_000

type pusher struct {
	budget  int
	root    Node
	numbers sortNumbers // those of root; nil until they are needed
}

// push returns n with the conditions conds applied to it or below it. They refer to the columns of
// n.
func (p *pusher) push(n Node, conds []Expr) Node {
	switch n := n.(type) {
	case *Filter:
		first, last := splitSideEffects(slices.Concat(Conjuncts(n.Cond), conds))
		return filter(p.push(n.Input, first), last)
	case *Scan:
		if len(conds) == 0 {
			return n
		}
		return n.Narrow(conds...)
	case *Project:
		varies := varying(n.Exprs, conds)
		through, stay := split(conds, func(e Expr) bool {
			return !refersTo(e, func(i int) bool { return varies[i] }) && p.charge(e, n.Exprs, 1)
		})
		for i, e := range through {
			through[i] = Simplify(substitute(e, n.Exprs))
		}
		return filter(&Project{Input: p.push(n.Input, through), Exprs: n.Exprs, Names: n.Names}, stay)
	case *Aggregate:
		if len(n.Keys) == 0 {
			break
		}
		varies := varying(n.Keys, conds)
		through, stay := split(conds, func(e Expr) bool {
			return !refersTo(e, func(i int) bool { return i >= len(n.Keys) || varies[i] }) && p.charge(e, n.Keys, 1)
		})
		through, perGroup := splitPerGroup(n, through)
		for i, e := range through {
			through[i] = Simplify(substitute(e, n.Keys))
		}
		a := *n
		a.Input = p.push(n.Input, through)
		return filter(&a, append(perGroup, stay...))
	case *Sort:
		if n.Limit < 0 && n.Offset == 0 {
			s := *n
			s.Input = p.push(n.Input, conds)
			return &s
		}
	case *Union:
		through, stay := split(conds, func(e Expr) bool { return p.charge(e, nil, len(n.Ins)-1) })
		u := &Union{Ins: make([]Node, len(n.Ins))}
		for i, in := range n.Ins {
			u.Ins[i] = p.push(in, through)
		}
		return filter(u, stay)
	case *FlatMap:
		if n.Func == nil {
			width := WidthOf(n.Input)
			through, stay := split(conds, func(e Expr) bool { return !refersTo(e, func(i int) bool { return i >= width }) })
			return filter(n.WithInputs([]Node{p.push(n.Input, through)}), stay)
		}
	case *Window:
		return p.pushWindow(n, conds)
	case *Join:
		return p.pushJoin(n, conds)
	}
	return filter(MapInputs(n, func(in Node) Node { return p.push(in, nil) }), conds)
}

// charge reports whether copies of e still fit the limit, and counts their size. If exprs is not
// nil, it measures e with its columns replaced by exprs, the expressions of a Project.
func (p *pusher) charge(e Expr, exprs []Expr, copies int) bool {
	p.budget = max(0, p.budget-copies*size(e, exprs, p.budget))
	return p.budget > 0
}

// Size returns the number of columns and of subexpressions in a plan. A worker needs about as many
// vectors.
func Size(n Node) int {
	s := len(n.Fields())
	for _, e := range Exprs(n) {
		s += size(e, nil, math.MaxInt32)
	}
	for _, in := range n.Inputs() {
		s += Size(in)
	}
	return s
}

// size returns the number of subexpressions of e. If exprs is not nil, each column counts as its
// expression in exprs. size stops soon after it reaches limit.
func size(e Expr, exprs []Expr, limit int) int {
	n := 1
	switch e := e.(type) {
	case *Column:
		if exprs != nil {
			return size(exprs[e.Index], nil, limit)
		}
	case *In:
		n += len(e.List) / 8
	case *Call:
		if IsLet(e) {
			n += size(e.Body, nil, limit)
		}
	}
	for _, c := range Children(e) {
		if n > limit {
			break
		}
		n += size(c, exprs, limit-n)
	}
	return n
}

// filter returns n with a Filter above it, or n itself if there are no conditions.
func filter(n Node, conds []Expr) Node {
	cond := And(conds...)
	if cond == nil {
		return n
	}
	cond = Simplify(cond)
	if c, ok := cond.(*Const); ok {
		if c.Value.Valid && c.Value.Bool() {
			return n
		}
		return empty(n)
	}
	return &Filter{Input: n, Cond: cond}
}

// split separates the conditions that may pass from those that must stay. A condition with a
// function such as RAND always stays.
func split(conds []Expr, pass func(Expr) bool) (through, stay []Expr) {
	for _, c := range conds {
		if pass(c) && !VariesPerRow(c) {
			through = append(through, c)
		} else {
			stay = append(stay, c)
		}
	}
	return through, stay
}

// varying reports which of exprs have a function such as RAND. It returns nil if there are no
// conditions.
func varying(exprs, conds []Expr) []bool {
	if len(conds) == 0 {
		return nil
	}
	varies := make([]bool, len(exprs))
	for i, e := range exprs {
		varies[i] = VariesPerRow(e)
	}
	return varies
}

// refersTo reports whether e uses a column for whose index the function is returns true.
func refersTo(e Expr, is func(i int) bool) bool {
	found := false
	eachColumn(e, func(c *Column) { found = found || is(c.Index) })
	return found
}

// Narrow returns n with more conditions. Cheap ones come first.
func (n *Scan) Narrow(conds ...Expr) *Scan {
	s := *n
	all := slices.Concat(Conjuncts(n.Filter), conds)
	slices.SortStableFunc(all, func(a, b Expr) int { return cmp.Compare(cost(a), cost(b)) })
	s.Filter = Simplify(And(all...))
	return &s
}

// cost returns 0 for conditions that compare a column with constants, 1 for those that look it up
// in a set, 2 for those that compare two columns, and 3 for safe arithmetic. They are cheap,
// cannot fail, and come first.
func cost(e Expr) int {
	plain := func(e Expr) bool {
		switch e.(type) {
		case *Column, *Const:
			return true
		}
		return false
	}
	switch e := e.(type) {
	case *Column, *Const:
		return 0
	case *IsNull:
		if plain(e.X) {
			return 0
		}
	case *In:
		if plain(e.X) {
			if e.Set != nil {
				return 1
			}
			return 0
		}
	case *Call:
		if !e.Func.IsComparison() || !plain(e.Args[0]) || !plain(e.Args[1]) {
			break
		}
		if _, ok := e.Args[1].(*Column); ok {
			return 2
		}
		return 0
	}
	if isSafeArithmetic(e) {
		return 3
	}
	return mayFail
}

// mayFail is the cost of all other conditions.
const mayFail = 4

// isSafeArithmetic reports whether e uses no strings and fails for no row, so that no earlier
// condition can be its guard.
func isSafeArithmetic(e Expr) bool {
	return !AnySubexpr(e, func(e Expr) bool {
		switch e := e.(type) {
		case *Call:
			divides := (e.Func.Name == "%" || e.Func.Name == "DIV") && constAt(e, 1).Int > 0
			return !e.Func.IsComparison() && !divides
		case *Cast:
			return e.To != column.Float
		}
		return e.Type() == column.String
	})
}
