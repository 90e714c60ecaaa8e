package optimize

import (
	"math/bits"
	"slices"

	"github.com/eau2db/eau2/column"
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
// what they join: tables, aggregates, full joins, and the right sides of left, semi, anti, mark and
// single joins. Their columns are numbered one relation after the other.
type region struct {
	relations []plan.Node
	columns   []*plan.Column
	owners    []int        // relation of each column
	conds     []regionCond // conditions of inner joins and filters, without equalities of columns
	classes   [][]int      // columns that must be equal

	dependent relations              // the right sides of left, semi, anti, mark and single joins
	joins     map[int]*dependentJoin // the join of each of these
	adding    relations              // the dependent relations whose joins drop no rows

	lifted   map[relations][]plan.Node // the projections over some relations
	unlifted []plan.Node               // those that are to be relations instead

	estimator *estimator
}

func newRegion(s *estimator) *region {
	return &region{estimator: s, joins: map[int]*dependentJoin{}, lifted: map[relations][]plan.Node{}}
}

func (r *region) all() relations { return 1<<len(r.relations) - 1 }

// dependentJoin is a left, semi, anti, mark or single join. It commutes with the other joins of its
// region, as long as its left side has the relations that it needs.
type dependentJoin struct {
	written     *plan.Join
	on, test    plan.Expr    // over the columns of the region
	uses, needs relations    // as in regionCond, without the right side
	keys        []failingKey // those of the left side
	checked     []plan.Expr  // as in regionCond
}

// flattened is an operator that has become a part of a region.
type flattened struct {
	columns []plan.Expr // over those of the region
	all     relations
	left    relations // those of its left side, if it is an inner join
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

// isDependent reports whether n is a left, right, semi, anti, mark or single join that may move.
func isDependent(n plan.Node) bool {
	j, ok := n.(*plan.Join)
	if !ok || isPlainInner(j) || isFull(j) {
		return false
	}
	return !j.Pinned && !j.KeepsNearest() && !isFixed(j)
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

// add flattens n, after which r has at most limit relations. Joins that do not fit become one
// relation.
func (r *region) add(n plan.Node, limit int) flattened {
	p, isProject := n.(*plan.Project)
	if isProject && !slices.ContainsFunc(p.Exprs, isComputed) {
		in := r.add(p.Input, limit)
		return flattened{columns: substituteAll(p.Exprs, in.columns), all: in.all}
	}
	room := limit - len(r.relations)
	if room < 2 || !hasJoins(n) {
		return r.addRelation(n)
	}
	if isProject && !r.lifts(p) {
		return r.addRelation(n)
	}
	switch n := n.(type) {
	case *plan.Project: // its expressions are computed after all joins, for some of the same values
		in := r.add(n.Input, limit)
		r.lifted[in.all] = append(r.lifted[in.all], n)
		return flattened{columns: substituteAll(n.Exprs, in.columns), all: in.all}
	case *plan.Filter:
		in := r.add(n.Input, limit)
		r.addConds(n.Cond, n.Input, in)
		return in
	}
	j := n.(*plan.Join)
	if !isInner(j) {
		return r.addDependent(j, limit)
	}
	left := r.add(j.Left, limit-min(countRelations(j.Right), room/2))
	right := r.add(j.Right, limit)
	both := flattened{slices.Concat(left.columns, right.columns), left.all | right.all, left.all}
	r.addConds(j.On, &plan.Join{Left: j.Left, Right: j.Right}, both)
	return both
}

// countRelations returns how many relations a region has for n at most.
func countRelations(n plan.Node) int {
	if !hasJoins(n) {
		return 1
	}
	count := 0
	for _, in := range n.Inputs() {
		count += countRelations(in)
	}
	return count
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
			from := plan.OriginBelowJoins(n, c)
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
	f := flattened{all: 1 << len(r.relations)}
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

func (r *region) addDependent(j *plan.Join, limit int) flattened {
	kept, other := j.Left, j.Right
	if j.KeepRight {
		kept, other = other, kept
	}
	left := r.add(kept, limit-1)
	at, right := len(r.relations), r.addRelation(other)
	both := slices.Concat(left.columns, right.columns)
	if j.KeepRight {
		both = slices.Concat(right.columns, left.columns)
	}
	d := &dependentJoin{written: j, on: withColumns(j.On, both), test: withColumns(j.Test, both)}
	if j.Kind == plan.Single && !r.canFail(d.on) {
		d.on = r.overOneRelation(d.on, left.all)
	}
	d.uses = r.usedBy(d.on, d.test) & left.all
	if d.uses == 0 {
		d.uses = 1 << left.all.first()
	}
	out := flattened{columns: left.columns, all: left.all | right.all}
	switch j.Kind {
	case plan.Inner, plan.Single:
		out.columns = both
	case plan.Mark:
		out.columns = append(slices.Clip(left.columns), r.addColumn(plan.NewColumn(0, j.Name, plan.BoolType)))
	}
	r.guardDependent(d, left)
	r.joins[at] = d
	r.dependent |= right.all
	if keepsLeft(j) || j.KeepRight {
		r.adding |= right.all
	}
	return out
}

// overOneRelation returns cond with the columns of only one of the relations in s, if these are
// equal to those that it has. A subquery of such columns can then give the key for the others.
func (r *region) overOneRelation(cond plan.Expr, s relations) plan.Expr {
	uses := r.usedBy(cond) & s
	if uses&(uses-1) == 0 {
		return cond
	}
	same := newFacts()
	for _, c := range r.conds {
		if x, _, ok := sameColumns(c.Expr); ok && c.uses.in(s&^r.dependent) && x.T != column.Float { // 0 equals -0
			same.add(c.Expr)
		}
	}
	for rest := uses; rest != 0; rest &= rest - 1 {
		moved := plan.Rewrite(cond, func(e plan.Expr) plan.Expr {
			c, ok := e.(*plan.Column)
			if !ok || r.owners[c.Index] == rest.first() {
				return e
			}
			for _, equal := range same.columns {
				if r.owners[equal.Index] == rest.first() && same.class(equal.Index) == same.class(c.Index) {
					return equal
				}
			}
			return e
		})
		if r.usedBy(moved)&s == rest&-rest {
			return moved
		}
	}
	return cond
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

// overRelations returns e over the cross join of the relations that it uses, whose statistics say
// what values it sees.
func (r *region) overRelations(e plan.Expr) (plan.Node, plan.Expr) {
	all, order := r.crossJoin(r.usedBy(e))
	return all, plan.Remap(e, r.positions(order))
}

// crossJoin returns that of the relations in s, and its columns.
func (r *region) crossJoin(s relations) (plan.Node, []int) {
	var all plan.Node = &plan.Values{}
	var order []int
	for ; s != 0; s &= s - 1 {
		rel, first := r.relations[s.first()], slices.Index(r.owners, s.first())
		if d := r.joins[s.first()]; d != nil && d.written.Kind == plan.Mark { // the mark follows the columns of rel
			rel = &plan.Join{Kind: plan.Mark, Left: rel, Right: rel}
		}
		all = &plan.Join{Left: all, Right: rel}
		for col := range plan.WidthOf(rel) {
			order = append(order, first+col)
		}
	}
	return all, order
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
