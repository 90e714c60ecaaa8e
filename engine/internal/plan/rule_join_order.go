package plan

import (
	"math/bits"
	"slices"
)

// OrderJoins chooses the order of inner joins, so that few rows result from each. The order in
// which a query names its tables does not matter. Outer joins stay where they are, and so do the
// columns of the result.
func OrderJoins(n Node) Node { return newEstimator(nil).order(n) }

func (s *estimator) order(n Node) Node {
	if j, ok := n.(*Join); ok && (j.Kind == Semi || j.Kind == Anti) && s.rows(j) < s.rows(j.Left)/2 {
		n = pushSemiJoin(j)
	}
	switch n.(type) {
	case *Project, *Aggregate:
		if in, at := s.region(n.Inputs()[0]); at != nil {
			return MapExprs(n, func(e Expr) Expr { return remap(e, at) }).WithInputs([]Node{in})
		}
	}
	in, at := s.region(n)
	if at == nil {
		return MapInputs(n, s.order)
	}
	p := &Project{Input: in, Names: NamesOf(n)}
	for _, e := range ColumnsOf(n) {
		p.Exprs = append(p.Exprs, remap(e, at))
	}
	if trivial(p, true) {
		return in
	}
	return p
}

// pushSemiJoin moves a Semi or Anti join below the joins on its left, to the table that it looks
// at.
func pushSemiJoin(n *Join) Node {
	below, ok := n.Left.(*Join)
	if !ok || below.Kind != Inner {
		return n
	}
	left, width := WidthOf(below.Left), WidthOf(below)
	uses := noSide
	eachColumn(n.On, func(c *Column) {
		if c.Index < width {
			uses |= sideOf(c, left)
		}
	})
	j, b := *n, *below
	switch {
	case uses == leftSide && !below.KeepRight:
		j.Left, j.On = below.Left, Rewrite(n.On, func(e Expr) Expr {
			if c, ok := e.(*Column); ok && c.Index >= width {
				return shift(c, left-width)
			}
			return e
		})
		b.Left = pushSemiJoin(&j)
	case uses == rightSide && !below.KeepLeft:
		j.Left, j.On = below.Right, shift(n.On, -left)
		b.Right = pushSemiJoin(&j)
	default:
		return n
	}
	return &b
}

// region orders the joins of n and returns the new index of each column. It returns nil if n is no
// inner join.
func (s *estimator) region(n Node) (Node, []int) {
	if !reorders(n) {
		return nil, nil
	}
	r := &region{}
	at := r.add(n)
	if len(r.relations) > maxRelations {
		return nil, nil
	}
	for i, rel := range r.relations {
		r.relations[i] = MapInputs(rel, s.order)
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
func reorders(n Node) bool {
	j, ok := n.(*Join)
	return ok && j.Kind == Inner && !j.KeepLeft && !j.KeepRight && (j.On == nil || !VariesPerRow(j.On))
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
	relations []Node
	columns   []*Column
	owners    []int        // relation of each column
	conds     []regionCond // conditions of the joins, without equalities of columns
	classes   [][]int      // columns that must be equal
}

type regionCond struct {
	Expr
	uses relations
	done bool
}

// add flattens n, and returns the column of the region for each column of n.
func (r *region) add(n Node) []int {
	if p, ok := n.(*Project); ok && !slices.ContainsFunc(p.Exprs, func(e Expr) bool { _, is := e.(*Column); return !is }) {
		in := r.add(p.Input)
		at := make([]int, len(p.Exprs))
		for i, e := range p.Exprs {
			at[i] = in[e.(*Column).Index]
		}
		return at
	}
	if !reorders(n) {
		var at []int
		for _, c := range ColumnsOf(n) {
			at = append(at, len(r.columns))
			r.columns = append(r.columns, &Column{Index: len(r.columns), Name: c.String(), T: c.Type()})
			r.owners = append(r.owners, len(r.relations))
		}
		r.relations = append(r.relations, n)
		return at
	}
	j := n.(*Join)
	at := slices.Concat(r.add(j.Left), r.add(j.Right))
	for _, c := range Conjuncts(j.On) {
		r.conds = append(r.conds, regionCond{Expr: remap(c, at)})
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
		eachColumn(c.Expr, func(x *Column) { c.uses |= 1 << r.owners[x.Index] })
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
func (r *region) build(t *joinTree) (Node, []int) {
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
	var on []Expr
	for _, class := range r.classes {
		x, y := r.member(class, t.left.set), r.member(class, t.right.set)
		if x != nil && y != nil {
			on = append(on, remap(equal(x, y), at))
		}
	}
	for i, c := range r.conds {
		if !c.done && c.uses.in(t.set) {
			on = append(on, remap(c.Expr, at))
			r.conds[i].done = true
		}
	}
	return &Join{Left: left, Right: right, On: And(on...)}, order
}

// leaf returns a relation and its columns. If several of them belong to one class, it removes the
// rows in which they differ.
func (r *region) leaf(i int) (Node, []int) {
	first := slices.Index(r.owners, i)
	var order []int
	for c, owner := range r.owners {
		if owner == i {
			order = append(order, c)
		}
	}
	var conds []Expr
	for _, class := range r.classes {
		var x *Column
		for _, c := range class {
			if r.owners[c] != i {
				continue
			}
			if x != nil {
				conds = append(conds, shift(equal(x, r.columns[c]), -first))
			} else {
				x = r.columns[c]
			}
		}
	}
	if len(conds) == 0 {
		return r.relations[i], order
	}
	return PushFilters(&Filter{Input: r.relations[i], Cond: And(conds...)}), order
}

// member returns the first column of a class that belongs to a relation of s, or nil.
func (r *region) member(class []int, s relations) *Column {
	for _, c := range class {
		if s&(1<<r.owners[c]) != 0 {
			return r.columns[c]
		}
	}
	return nil
}

func equal(x, y *Column) Expr {
	e, err := NewCall("=", x, y)
	if err != nil {
		panic(err) // columns of one type always compare
	}
	return e
}
