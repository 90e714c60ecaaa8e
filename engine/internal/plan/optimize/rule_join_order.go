package optimize

import (
	"slices"

	"github.com/eau2db/eau2/engine/internal/plan"
)

// OrderJoins chooses the order of joins, so that few rows result from each. The order in which a
// query names its tables does not matter, nor how it divides them into views. Full joins stay
// where they are, and so do the columns of the result.
func OrderJoins(n plan.Node) plan.Node { return newEstimator(Options{}).orderJoins(n) }

func (s *estimator) orderJoins(n plan.Node) plan.Node {
	return s.order(connectLargeJoins(markSites(n)))
}

func (s *estimator) order(n plan.Node) plan.Node {
	switch n.(type) {
	case *plan.Project, *plan.Aggregate:
		p := s.orderRegion(n.Inputs()[0])
		switch {
		case p == nil:
		case slices.ContainsFunc(p.Exprs, isComputed):
			return n.WithInputs([]plan.Node{p})
		default: // n can take the columns from their new places
			return plan.MapExprs(n, func(e plan.Expr) plan.Expr { return withColumns(e, p.Exprs) }).WithInputs(p.Inputs())
		}
	}
	switch p := s.orderRegion(n); {
	case p == nil:
		return plan.MapInputs(n, s.order)
	case trivial(p, true):
		return p.Input
	default:
		return p
	}
}

// orderRegion returns the columns of n over its joins in the best order. It returns nil if n is not
// the top of a region.
func (s *estimator) orderRegion(n plan.Node) *plan.Project {
	if _, isProject := n.(*plan.Project); isProject || !hasJoins(n) {
		return nil
	}
	r := newRegion(s)
	columns, tree := s.chooseOrder(r, n)
	if views := r.costlyViews(tree, tree.rows); views != nil {
		r = newRegion(s)
		r.unlifted = views
		columns, tree = s.chooseOrder(r, n)
	}
	top, order := r.build(tree)
	at := r.positions(order)
	for i, e := range columns {
		columns[i] = plan.Remap(e, at)
	}
	return &plan.Project{Input: top, Exprs: columns, Names: plan.NamesOf(n)}
}

// chooseOrder flattens n into r. It returns the columns of n and the best joins.
func (s *estimator) chooseOrder(r *region, n plan.Node) ([]plan.Expr, *joinTree) {
	columns := r.add(n, maxRelations).columns
	for i, rel := range r.relations {
		if s.ordered[rel] == nil {
			s.ordered[rel] = s.order(rel)
		}
		r.relations[i] = s.ordered[rel]
	}
	r.connect()
	g := newJoinGraph(r, s)
	return columns, g.greedy(g.exact())
}

// costlyViews returns the lifted projections with costly expressions that had better stay: t joins
// their relations first in any case, and these have fewer rows than all joins.
func (r *region) costlyViews(t *joinTree, rows float64) (views []plan.Node) {
	if t.left == nil {
		return nil
	}
	for _, p := range r.lifted[t.set] {
		if t.rows < rows && slices.ContainsFunc(plan.Exprs(p), isCostly) {
			views = append(views, p)
		}
	}
	views = append(views, r.costlyViews(t.left, rows)...)
	return append(views, r.costlyViews(t.right, rows)...)
}

// joinTree says which relations are joined first. A leaf has one relation.
type joinTree struct {
	set         relations
	rows        float64 // logarithm of their number
	cost        float64
	left, right *joinTree // a dependent relation is on the right
}

// build returns the joins of t, and the columns of the region in the order of the result.
func (r *region) build(t *joinTree) (plan.Node, []int) {
	if t.left == nil {
		return r.leaf(t.set.first())
	}
	left, a := r.build(t.left)
	right, b := r.build(t.right)
	order := slices.Concat(a, b)
	at := r.positions(order)
	j := &plan.Join{Left: left, Right: right}
	on, after := r.takeConds(t)
	if d := r.joinOf(t.right.set); d == nil {
		j.On = plan.Remap(plan.And(append(r.equalities(t), on...)...), at)
	} else {
		w := d.written
		j.Kind, j.KeepLeft, j.Name, j.AsOf, j.GuardedKeys = w.Kind, w.KeepLeft || w.KeepRight, w.Name, w.AsOf, w.GuardedKeys
		checked := d.checked
		if len(r.relations) == 2 { // no other join here can drop its rows
			checked = nil
		}
		j.On, j.Test = plan.Remap(r.withChecks(d.on, checked), at), plan.Remap(r.withChecks(d.test, checked), at)
	}
	switch j.Kind {
	case plan.Semi, plan.Anti:
		order = a
	case plan.Mark:
		order = append(a, slices.Index(r.owners, t.right.set.first())+len(b))
	}
	if cond := plan.And(after...); cond != nil {
		return &plan.Filter{Input: j, Cond: plan.Remap(cond, r.positions(order))}, order
	}
	return j, order
}

// positions returns the index in order of each column of the region that it has.
func (r *region) positions(order []int) []int {
	at := make([]int, len(r.columns))
	for i, c := range order {
		at[c] = i
	}
	return at
}

// equalities returns one for each class that both sides of t have.
func (r *region) equalities(t *joinTree) (on []plan.Expr) {
	for _, class := range r.classes {
		x, y := r.member(class, t.left.set), r.member(class, t.right.set)
		if x != nil && y != nil {
			on = append(on, plan.Operator("=", x, y))
		}
	}
	return on
}

// leaf returns a relation and its columns. If several of them belong to one class, it removes the
// rows in which they differ.
func (r *region) leaf(i int) (plan.Node, []int) {
	first, order := slices.Index(r.owners, i), plan.Identity(plan.WidthOf(r.relations[i]))
	for k := range order {
		order[k] += first
	}
	var conds []plan.Expr
	for _, class := range r.classes {
		x := r.member(class, 1<<i)
		for _, c := range class {
			if r.owners[c] == i && c != x.Index {
				conds = append(conds, plan.Shift(plan.Operator("=", x, r.columns[c]), -first))
			}
		}
	}
	if len(conds) == 0 {
		return r.relations[i], order
	}
	return filterOrdered(r.relations[i], plan.And(conds...)), order
}

// member returns the first column of a class that belongs to a relation of s, or nil.
func (r *region) member(class []int, s relations) *plan.Column {
	for _, c := range class {
		if s&(1<<r.owners[c]) != 0 {
			return r.columns[c]
		}
	}
	return nil
}
