package optimize

import (
	"math/bits"
	"slices"

	"github.com/eau2db/eau2/engine/internal/plan"
)

// maxRelations is the largest number of relations of a region, since a set of them is one 64-bit
// word.
const maxRelations = 64

// relations is a set of relations.
type relations uint64

func (s relations) in(t relations) bool { return s&^t == 0 }

func (s relations) first() int { return bits.TrailingZeros64(uint64(s)) }

// region is the flattened joins of a query block, with those of the views in it. Its relations are
// what they join: tables, aggregates, full joins, and the right sides of left, semi, anti and mark
// joins. Their columns are numbered one relation after the other.
type region struct {
	relations []plan.Node
	columns   []*plan.Column
	owners    []int        // relation of each column
	conds     []regionCond // conditions of inner joins and filters, without equalities of columns
	classes   [][]int      // columns that must be equal

	dependent relations              // the right sides of left, semi, anti and mark joins
	joins     map[int]*dependentJoin // the join of each of these
	adding    relations              // the dependent relations whose joins drop no rows

	lifted   map[relations][]plan.Node // the projections over some relations
	unlifted []plan.Node               // those that are to be relations instead
}

// regionCond is a condition over the columns of a region.
type regionCond struct {
	plan.Expr
	uses  relations // those with its columns
	needs relations // those that must be joined before it is tested
	// blocks are the parts of needs that must each be on one side, if it is to be a key of the
	// join.
	blocks []relations
	done   bool
}

// dependentJoin is a left, semi, anti or mark join. It commutes with the other joins of its region,
// as long as its left side has the relations that it needs.
type dependentJoin struct {
	written     *plan.Join
	on, test    plan.Expr // over the columns of the region
	uses, needs relations // as in regionCond, without the right side
}

// flattened is an operator that has become a part of a region.
type flattened struct {
	columns []plan.Expr // over those of the region
	// blocks divides its relations. The query joins those of a block before any other, and drops
	// the rows that they exclude. So a condition that can fail must wait for the whole block.
	blocks []relations
}

func (f flattened) all() (s relations) {
	for _, b := range f.blocks {
		s |= b
	}
	return s
}

// isInner reports whether n is an inner join whose sides may go to other joins.
func isInner(n plan.Node) bool {
	j, ok := n.(*plan.Join)
	return ok && isPlainInner(j) && !plan.VariesPerRow(j.On)
}

func isPlainInner(n *plan.Join) bool { return n.Kind == plan.Inner && !n.KeepLeft && !n.KeepRight }

func isFull(n *plan.Join) bool { return n.KeepLeft && n.KeepRight }

// isMovableJoin reports whether rules may give n other inputs with the same matches.
func isMovableJoin(n *plan.Join) bool { return !n.AsOf && !n.KeepsNearest() && !isFixed(n) }

// isDependent reports whether n is a left, right, semi, anti or mark join that may move.
func isDependent(n plan.Node) bool {
	j, ok := n.(*plan.Join)
	if !ok || j.Kind == plan.Single || !isMovableJoin(j) {
		return false
	}
	return !isPlainInner(j) && !isFull(j)
}

// isFixed reports whether the expressions of n must be computed for just the rows that it gets.
func isFixed(n plan.Node) bool {
	return slices.ContainsFunc(plan.Exprs(n), func(e plan.Expr) bool { return plan.Volatile(e) || plan.HasSubquery(e) })
}

// maxViewDepth is the number of filters and projections through which a region reaches.
const maxViewDepth = 16

// hasJoins reports whether n is a join of a region, perhaps below filters and projections.
func hasJoins(n plan.Node) bool { return hasJoinsWithin(n, maxViewDepth) }

func hasJoinsWithin(n plan.Node, depth int) bool {
	switch n := n.(type) {
	case *plan.Filter:
		return depth > 0 && hasJoinsWithin(n.Input, depth-1) && !isFixed(n)
	case *plan.Project:
		return depth > 0 && hasJoinsWithin(n.Input, depth-1) && !isFixed(n)
	}
	return isInner(n) || isDependent(n)
}

// add flattens n.
func (r *region) add(n plan.Node) flattened {
	p, isProject := n.(*plan.Project)
	if isProject && !slices.ContainsFunc(p.Exprs, isComputed) {
		in := r.add(p.Input)
		return flattened{substituteAll(p.Exprs, in.columns), in.blocks}
	}
	if !hasJoins(n) || isProject && !r.lifts(p) {
		return r.addRelation(n)
	}
	switch n := n.(type) {
	case *plan.Project: // its expressions are computed after all joins, for some of the same values
		in := r.add(n.Input)
		r.lifted[in.all()] = append(r.lifted[in.all()], n)
		return flattened{substituteAll(n.Exprs, in.columns), []relations{in.all()}}
	case *plan.Filter:
		in := r.add(n.Input)
		r.addConds(n.Cond, in, []relations{in.all()})
		return flattened{in.columns, []relations{in.all()}}
	}
	j := n.(*plan.Join)
	if !isInner(j) {
		return r.addDependent(j)
	}
	left, right := r.add(j.Left), r.add(j.Right)
	both := flattened{slices.Concat(left.columns, right.columns), slices.Concat(left.blocks, right.blocks)}
	r.addConds(j.On, both, []relations{left.all(), right.all()})
	return both
}

func (r *region) lifts(p *plan.Project) bool {
	return isLiftable(p) && !slices.Contains(r.unlifted, plan.Node(p))
}

func isComputed(e plan.Expr) bool { return !plan.IsColumn(e) }

// maxLiftedSize limits the expressions that are lifted out of a region. Their size can double with
// each view.
const maxLiftedSize = 256

// isLiftable reports whether the expressions of p stay small when those of the projections below it
// replace their columns.
func isLiftable(p *plan.Project) bool {
	budget := maxLiftedSize
	var fits func(n plan.Node, e plan.Expr) bool
	fits = func(n plan.Node, e plan.Expr) bool {
		budget -= plan.ExprSize(e, nil, budget)
		return budget > 0 && !plan.AnySubexpr(e, func(e plan.Expr) bool {
			c, ok := e.(*plan.Column)
			if !ok || !hasJoins(n) {
				return false
			}
			from := plan.Origin(n, c)
			return from.Input != nil && !fits(from.Input, from.Expr)
		})
	}
	return !slices.ContainsFunc(p.Exprs, func(e plan.Expr) bool {
		budget = maxLiftedSize
		return isComputed(e) && !fits(p.Input, e)
	})
}

func substituteAll(exprs, columns []plan.Expr) []plan.Expr {
	all := make([]plan.Expr, len(exprs))
	for i, e := range exprs {
		all[i] = withColumns(e, columns)
	}
	return all
}

// withColumns is substitute, but a column that stays one keeps its name, which tells its table.
func withColumns(e plan.Expr, columns []plan.Expr) plan.Expr {
	return plan.Rewrite(e, func(e plan.Expr) plan.Expr {
		c, ok := e.(*plan.Column)
		if !ok {
			return e
		}
		if to, ok := columns[c.Index].(*plan.Column); ok {
			return plan.Shift(c, to.Index-c.Index)
		}
		return columns[c.Index]
	})
}

func (r *region) addRelation(n plan.Node) flattened {
	f := flattened{blocks: []relations{1 << len(r.relations)}}
	r.relations = append(r.relations, n)
	for _, c := range plan.ColumnsOf(n) {
		f.columns = append(f.columns, r.addColumn(c))
	}
	return f
}

// addColumn adds a column to the last relation.
func (r *region) addColumn(c plan.Expr) plan.Expr {
	added := &plan.Column{Index: len(r.columns), Name: c.String(), T: c.Type()}
	r.columns, r.owners = append(r.columns, added), append(r.owners, len(r.relations)-1)
	return added
}

// addConds adds a condition over the columns of in. inputs are the relations of each input of its
// operator.
func (r *region) addConds(cond plan.Expr, in flattened, inputs []relations) {
	allUse := r.usedBy(withColumns(cond, in.columns))
	for _, e := range plan.Conjuncts(cond) {
		c := regionCond{Expr: withColumns(e, in.columns)}
		c.uses = r.usedBy(c.Expr)
		c.needs = c.uses
		switch {
		case oftenFails(c.Expr) && !c.linksRelations():
			c.blocks = slices.Clone(inputs)
			c.needs |= allUse // the other conjuncts may exclude bad values
		case canFail(c.Expr):
			c.blocks = slices.DeleteFunc(slices.Clone(in.blocks), func(b relations) bool { return b&c.uses == 0 })
		}
		for i, b := range c.blocks {
			c.blocks[i] = r.dropping(b) | b&c.uses
			c.needs |= c.blocks[i]
		}
		r.conds = append(r.conds, c)
	}
}

// linksRelations reports whether c may be the key of a join, without which that has all pairs.
func (c regionCond) linksRelations() bool {
	call, ok := c.Expr.(*plan.Call)
	return ok && call.Func.Equality && c.uses&(c.uses-1) != 0
}

func (r *region) addDependent(j *plan.Join) flattened {
	kept, other := j.Left, j.Right
	if j.KeepRight {
		kept, other = other, kept
	}
	left := r.add(kept)
	at, right := len(r.relations), r.addRelation(other)
	both := slices.Concat(left.columns, right.columns)
	if j.KeepRight {
		both = slices.Concat(right.columns, left.columns)
	}
	d := &dependentJoin{written: j, on: withColumns(j.On, both), test: withColumns(j.Test, both)}
	d.uses = r.usedBy(d.on, d.test) & left.all()
	if d.uses == 0 {
		d.uses = 1 << left.all().first()
	}
	d.needs = d.uses
	if canFail(d.on) || canFail(d.test) {
		d.needs |= r.dropping(left.all())
	}
	r.joins[at] = d
	r.dependent |= right.all()
	out := flattened{left.columns, []relations{left.all() | right.all()}}
	switch j.Kind {
	case plan.Inner:
		out.columns = both
		r.adding |= right.all()
	case plan.Mark:
		out.columns = append(slices.Clip(left.columns), r.addColumn(plan.NewColumn(0, j.Name, plan.BoolType)))
		r.adding |= right.all()
	}
	return out
}

// dropping returns those of the relations in s that may exclude rows of the others.
func (r *region) dropping(s relations) relations {
	dropping := s &^ r.adding
	for _, c := range r.conds {
		if c.uses.in(s) {
			dropping |= c.uses
		}
	}
	return dropping
}

// usedBy returns the relations that have the columns of es.
func (r *region) usedBy(es ...plan.Expr) (s relations) {
	for _, e := range es {
		plan.EachColumn(e, func(c *plan.Column) { s |= 1 << r.owners[c.Index] })
	}
	return s
}

// connect makes classes of the columns that conditions say are equal.
func (r *region) connect() {
	same := newFacts()
	r.conds = slices.DeleteFunc(r.conds, func(c regionCond) bool {
		x, y, ok := sameColumns(c.Expr)
		if !ok || x.Index == y.Index || c.uses&r.dependent != 0 { // x = x is x IS NOT NULL
			return false
		}
		same.add(c.Expr)
		r.columns[x.Index], r.columns[y.Index] = x, y // the names tell the tables
		return true
	})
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

// joinOf returns the join that adds s to others, or nil unless s is one dependent relation.
func (r *region) joinOf(s relations) *dependentJoin {
	if s&(s-1) != 0 || s&r.dependent == 0 {
		return nil
	}
	return r.joins[s.first()]
}

// canJoin reports whether the joins of a and b may be joined with each other.
func (r *region) canJoin(a, b relations) bool {
	if r.joinOf(a) != nil {
		a, b = b, a
	}
	d := r.joinOf(b)
	return d == nil || r.joinOf(a) == nil && d.needs.in(a)
}
