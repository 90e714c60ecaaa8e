package optimize

import (
	"math/bits"
	"slices"

	"github.com/eau2db/eau2/engine/internal/plan"
)

// OrderJoins chooses the order of inner joins, so that few rows result from each. The order in
// which a query names its tables does not matter. Outer joins stay where they are, and so do the
// columns of the result.
func OrderJoins(n plan.Node) plan.Node { return newEstimator(nil).order(n) }

func (s *estimator) order(n plan.Node) plan.Node {
	if j, ok := n.(*plan.Join); ok && (j.Kind == plan.Semi || j.Kind == plan.Anti) && s.rows(j) < s.rows(j.Left)/2 {
		n = pushSemiJoin(j)
	}
	switch n.(type) {
	case *plan.Project, *plan.Aggregate:
		if in, at := s.region(n.Inputs()[0]); at != nil {
			return plan.MapExprs(n, func(e plan.Expr) plan.Expr { return plan.Remap(e, at) }).WithInputs([]plan.Node{in})
		}
	}
	in, at := s.region(n)
	if at == nil {
		return plan.MapInputs(n, s.order)
	}
	p := &plan.Project{Input: in, Names: plan.NamesOf(n)}
	for _, e := range plan.ColumnsOf(n) {
		p.Exprs = append(p.Exprs, plan.Remap(e, at))
	}
	if trivial(p, true) {
		return in
	}
	return p
}

// pushSemiJoin moves a Semi or Anti join below the joins on its left, to the table that it looks
// at.
func pushSemiJoin(n *plan.Join) plan.Node {
	below, ok := n.Left.(*plan.Join)
	if !ok || below.Kind != plan.Inner {
		return n
	}
	left, width := plan.WidthOf(below.Left), plan.WidthOf(below)
	uses := plan.NoSide
	plan.EachColumn(n.On, func(c *plan.Column) {
		if c.Index < width {
			uses |= plan.SideOf(c, left)
		}
	})
	j, b := *n, *below
	switch {
	case uses == plan.LeftSide && !below.KeepRight:
		j.Left, j.On = below.Left, plan.Rewrite(n.On, func(e plan.Expr) plan.Expr {
			if c, ok := e.(*plan.Column); ok && c.Index >= width {
				return plan.Shift(c, left-width)
			}
			return e
		})
		b.Left = pushSemiJoin(&j)
	case uses == plan.RightSide && !below.KeepLeft:
		j.Left, j.On = below.Right, plan.Shift(n.On, -left)
		b.Right = pushSemiJoin(&j)
	default:
		return n
	}
	return &b
}

// region orders the joins of n and returns the new index of each column. It returns nil if n is no
// inner join.
func (s *estimator) region(n plan.Node) (plan.Node, []int) {
	if !reorders(n) {
		return nil, nil
	}
	r := &region{}
	at := r.add(n)
	if len(r.relations) > maxRelations {
		return nil, nil
	}
	for i, rel := range r.relations {
		r.relations[i] = plan.MapInputs(rel, s.order)
	}
	r.connect()
	g := newJoinGraph(r, s)
	top, order := r.build(g.greedy(g.exact()))
	position := slices.Repeat([]int{-1}, len(r.columns)) // the first in order
	for i, c := range slices.Backward(order) {
		position[c] = i
	}
	for i, c := range at {
		at[i] = position[c]
	}
	return top, at
}

// reorders reports whether n is a join whose sides may go to other joins.
func reorders(n plan.Node) bool {
	j, ok := n.(*plan.Join)
	return ok && j.Kind == plan.Inner && !j.KeepLeft && !j.KeepRight && (j.On == nil || !plan.VariesPerRow(j.On))
}

// maxRelations is the largest number of relations of a region, since a set of them is one 64-bit
// word.
const maxRelations = 64

// relations is a set of relations.
type relations uint64

func (s relations) in(t relations) bool { return s&^t == 0 }

// region is a flattened tree of inner joins. Its relations are what they join: tables, outer joins,
// aggregates. Their columns are numbered one relation after the other.
type region struct {
	relations []plan.Node
	columns   []*plan.Column
	owners    []int        // relation of each column
	conds     []regionCond // conditions of the joins, without equalities of columns
	classes   [][]int      // columns that must be equal
}

type regionCond struct {
	plan.Expr
	uses relations
	done bool
}

// add flattens n, and returns the column of the region for each column of n.
func (r *region) add(n plan.Node) []int {
	if p, ok := n.(*plan.Project); ok && !slices.ContainsFunc(p.Exprs, func(e plan.Expr) bool { _, is := e.(*plan.Column); return !is }) {
		in := r.add(p.Input)
		at := make([]int, len(p.Exprs))
		for i, e := range p.Exprs {
			at[i] = in[e.(*plan.Column).Index]
		}
		return at
	}
	if !reorders(n) {
		var at []int
		for _, c := range plan.ColumnsOf(n) {
			at = append(at, len(r.columns))
			r.columns = append(r.columns, &plan.Column{Index: len(r.columns), Name: c.String(), T: c.Type()})
			r.owners = append(r.owners, len(r.relations))
		}
		r.relations = append(r.relations, n)
		return at
	}
	j := n.(*plan.Join)
	at := slices.Concat(r.add(j.Left), r.add(j.Right))
	for _, c := range plan.Conjuncts(j.On) {
		r.conds = append(r.conds, regionCond{Expr: plan.Remap(c, at)})
	}
	return at
}

// connect makes classes of the columns that conditions say are equal, and finds the relations of
// the other conditions.
func (r *region) connect() {
	same := newFacts()
	others := r.conds[:0]
	for _, c := range r.conds {
		if x, y, ok := sameColumns(c.Expr); ok && x.Index != y.Index { // x = x is x IS NOT NULL
			same.add(c.Expr)
			r.columns[x.Index], r.columns[y.Index] = x, y // the names tell the tables
			continue
		}
		plan.EachColumn(c.Expr, func(x *plan.Column) { c.uses |= 1 << r.owners[x.Index] })
		others = append(others, c)
	}
	r.conds = others
	at := map[int]int{}
	for i := range r.columns {
		if _, ok := same.same[i]; !ok {
			continue
		}
		class := same.class(i)
		if _, ok := at[class]; !ok {
			at[class], r.classes = len(r.classes), append(r.classes, nil)
		}
		r.classes[at[class]] = append(r.classes[at[class]], i)
	}
}

// joinTree says which relations are joined first. A leaf has one relation.
type joinTree struct {
	set         relations
	rows        float64 // logarithm of their number
	cost        float64
	left, right *joinTree
}

// build returns the joins of t, and the columns of the region in the order of the result.
func (r *region) build(t *joinTree) (plan.Node, []int) {
	if t.left == nil {
		return r.leaf(bits.TrailingZeros64(uint64(t.set)))
	}
	left, a := r.build(t.left)
	right, b := r.build(t.right)
	order := slices.Concat(a, b)
	at := make([]int, len(r.columns))
	for i, c := range order {
		at[c] = i
	}
	var on []plan.Expr
	for _, class := range r.classes {
		x, y := r.member(class, t.left.set), r.member(class, t.right.set)
		if x != nil && y != nil {
			on = append(on, plan.Remap(equal(x, y), at))
		}
	}
	for i, c := range r.conds {
		if !c.done && c.uses.in(t.set) {
			on = append(on, plan.Remap(c.Expr, at))
			r.conds[i].done = true
		}
	}
	return &plan.Join{Left: left, Right: right, On: plan.And(on...)}, order
}

// leaf returns a relation and its columns. If several of them belong to one class, it removes the
// rows in which they differ.
func (r *region) leaf(i int) (plan.Node, []int) {
	first := slices.Index(r.owners, i)
	var order []int
	for c, owner := range r.owners {
		if owner == i {
			order = append(order, c)
		}
	}
	var conds []plan.Expr
	for _, class := range r.classes {
		var x *plan.Column
		for _, c := range class {
			if r.owners[c] != i {
				continue
			}
			if x != nil {
				conds = append(conds, plan.Shift(equal(x, r.columns[c]), -first))
			} else {
				x = r.columns[c]
			}
		}
	}
	if len(conds) == 0 {
		return r.relations[i], order
	}
	return PushFilters(&plan.Filter{Input: r.relations[i], Cond: plan.And(conds...)}), order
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

func equal(x, y *plan.Column) plan.Expr {
	e, err := plan.NewCall("=", x, y)
	if err != nil {
		panic(err) // columns of one type always compare
	}
	return e
}
