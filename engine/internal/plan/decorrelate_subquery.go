package plan

import (
	"errors"
	"slices"

	"github.com/eau2db/eau2/column"
)

// Unnest replaces the correlated subqueries, and all of kind AnyRow, by joins. So no subquery runs
// once for each row, and the result has no Param. It returns an error for a subquery that it cannot
// replace.
func Unnest(n Node) (Node, error) {
	u := &unnester{}
	return u.plan(narrowDomains(n)), u.err
}

// Lateral returns an inner or left join whose right side has Params for args, which are expressions
// over the left side. at adds the position in the SQL text to an error.
func Lateral(n *Join, args []Expr, at Location) (Node, error) {
	// LATERAL (SELECT x + 1) and LATERAL (VALUES …) are computed for each row of the left side.
	if v, exprs := overValues(n.Right); v != nil && n.Kind == Inner && (!n.KeepLeft || len(v.Rows) > 0 && alwaysTrue(n.On)) {
		in := n.Left
		if len(v.Rows) != 1 || len(v.Columns) > 0 {
			in = &Join{Left: in, Right: v}
		}
		return filter(&Project{Input: in, Exprs: append(ColumnsOf(n.Left), bindAll(exprs, args, WidthOf(n.Left))...), Names: NamesOf(n)}, Conjuncts(n.On)), nil
	}
	if rows := lateralUnnest(n, args); rows != nil {
		return rows, nil
	}
	u := &unnester{}
	o := u.outer(n.Left)
	right, conds := o.decorrelate(u.plan(n.Right), &Subquery{Args: args, At: at})
	width := WidthOf(n.Left)
	added := WidthOf(o.rows) - width // see rowDomain
	j := *n.Widened(o.rows, right).(*Join)
	j.On, j.Domain = And(append(conds, j.On)...), o.used
	cols := ColumnsOf(n)
	for i, c := range cols {
		cols[i] = makeRoom(c, width, added)
	}
	return &Project{Input: &j, Exprs: cols, Names: NamesOf(n)}, u.err
}

// overValues returns the columns of n as expressions over a Values, or nil if n is more than that.
func overValues(n Node) (*Values, []Expr) {
	exprs := ColumnsOf(n)
	for {
		if v, ok := n.(*Values); ok {
			return v, exprs
		}
		p, ok := n.(*Project)
		if !ok || !mergeable(p, exprs) {
			return nil, nil
		}
		for i, e := range exprs {
			exprs[i] = substitute(e, p.Exprs)
		}
		n = p.Input
	}
}

func alwaysTrue(cond Expr) bool { return cond == nil || Equal(cond, boolean(true)) }

type unnester struct {
	err  error
	size int // operators that were duplicated
}

// maxCopies limits the operators that are duplicated, since their number can double with each level
// of subqueries.
const maxCopies = 2000

func (u *unnester) plan(n Node) Node { return Transform(n, u.node) }

// node unnests the subqueries in the expressions of n itself.
func (u *unnester) node(n Node) Node {
	if u.err != nil || !slices.ContainsFunc(Exprs(n), hasCorrelated) {
		return n
	}
	switch n := n.(type) {
	case *Filter:
		return u.filter(n)
	case *Join:
		return u.join(n)
	}
	in := n.Inputs()[0]
	width, keepsOrder := WidthOf(in), readsInOrder(n) && followsSort(in)
	o := u.outer(in)
	if keepsOrder { // the joins lose it
		numbered := Numbered(in)
		numbered.restoresOrder = true
		o.rows = numbered
	}
	n = MapExprs(n, o.replace)
	if keepsOrder {
		o.rows = &Sort{Input: o.rows, Keys: []SortKey{{Expr: ColumnsOf(o.rows)[width]}}, Limit: -1}
	}
	if w, ok := n.(*Window); ok {
		return firstColumns(w.within(o.rows, nil), WidthOf(w))
	}
	if f, ok := n.(*FlatMap); ok {
		return f.over(o.rows, nil)
	}
	n = n.WithInputs([]Node{o.rows})
	if _, ok := n.(*Sort); ok {
		return firstColumns(n, width)
	}
	return n
}

// readsInOrder reports whether n is a window, or has an aggregate such as FIRST.
func readsInOrder(n Node) bool {
	switch n := n.(type) {
	case *Window:
		return true
	case *Aggregate:
		return ordered(n)
	}
	return false
}

// followsSort reports whether a sort has given rows of n their order.
func followsSort(n Node) bool {
	switch n.(type) {
	case *Sort:
		return true
	case *Filter, *Project, *Limit, *Window, *FlatMap, *Union:
		return slices.ContainsFunc(n.Inputs(), followsSort)
	}
	return false
}

// Nested reports whether Unnest replaces the subquery: it is correlated, PerRound, or of kind
// AnyRow.
func (e *Subquery) Nested() bool { return len(e.Args) > 0 || e.PerRound || e.Kind == AnyRow }

func hasCorrelated(e Expr) bool {
	return AnySubexpr(e, func(e Expr) bool { s, ok := e.(*Subquery); return ok && s.Nested() })
}

// firstColumns returns the first width columns of n.
func firstColumns(n Node, width int) Node {
	cols := ColumnsOf(n)
	if len(cols) == width {
		return n
	}
	return &Project{Input: n, Exprs: cols[:width], Names: NamesOf(n)[:width]}
}

// filter turns conditions such as EXISTS and NOT IN into Semi and Anti joins. It applies conditions
// without subqueries first.
func (u *unnester) filter(n *Filter) Node {
	if first, last := splitSideEffects(Conjuncts(n.Cond)); first != nil && last != nil {
		return u.node(filter(u.node(filter(n.Input, first)), last))
	}
	var plain, rest, conds []Expr
	for _, c := range Conjuncts(Simplify(n.Cond)) {
		if hasCorrelated(c) {
			rest = append(rest, c)
		} else {
			plain = append(plain, c)
		}
	}
	o := u.outer(filter(n.Input, plain))
	for _, c := range rest {
		kind, x := Semi, c
		if not, ok := c.(*Not); ok {
			kind, x = Anti, not.X
		}
		if s, ok := x.(*Subquery); ok && s.Nested() && s.Kind != Scalar {
			o.semiJoin(kind, s)
		} else {
			conds = append(conds, o.replace(c))
		}
	}
	return firstColumns(filter(o.rows, conds), len(n.Fields()))
}

// join unnests the subqueries in the condition of n. Unless the join is inner, the side that a
// subquery uses gets its value as a further column.
func (u *unnester) join(n *Join) Node {
	if n.Kind == Inner && !n.KeepLeft && !n.KeepRight {
		return u.filter(&Filter{Input: &Join{Left: n.Left, Right: n.Right}, Cond: n.On})
	}
	var s *Subquery // the first one; u.node handles the others
	Rewrite(n.On, func(e Expr) Expr {
		if q, ok := e.(*Subquery); ok && q.Nested() && s == nil {
			s = q
		}
		return e
	})
	j, width, added := *n, len(n.Left.Fields()), 0
	var value Expr
	switch sideOf(s, width) {
	case bothSides:
		return u.joinBoth(n)
	case rightSide:
		o := u.outer(n.Right)
		value = shift(o.replace(shift(s, -width)), width)
		j.Right = o.rows
	default:
		o := u.outer(n.Left)
		value = o.replace(s)
		j.Left = o.rows
		added = len(j.Left.Fields()) - width
	}
	j.On = Rewrite(n.On, func(e Expr) Expr {
		if e == Expr(s) {
			return value
		}
		if c, ok := e.(*Column); ok {
			return makeRoom(c, width, added)
		}
		return e
	})
	cols := ColumnsOf(&j)
	return selectColumns(u.node(&j), cols[:width], cols[width+added:][:len(n.Fields())-width])
}

// joinBoth is join for a subquery that uses both sides of a join that is not inner. It compares the
// rows of each side with those of the inner join.
func (u *unnester) joinBoth(n *Join) Node {
	inner := u.join(&Join{Left: n.Left, Right: n.Right, On: n.On})
	if !u.copies(inner) {
		return n
	}
	// rows returns the rows of in, whose columns are those of inner from index at on.
	rows := func(kind JoinKind, in Node, at int) *Join {
		j := &Join{Kind: kind, Left: in, Right: inner}
		cols := ColumnsOf(in)
		for i, c := range cols {
			if refersTo(n.On, func(used int) bool { return used == at+i }) {
				j.On = And(j.On, u.call("<=>", c, shift(c, len(cols)+at)))
			}
		}
		return j
	}
	if n.Kind != Inner {
		return rows(n.Kind, n.Left, 0)
	}
	all := &Union{Ins: []Node{inner}}
	if n.KeepLeft {
		left := rows(Anti, n.Left, 0)
		all.Ins = append(all.Ins, &Project{Input: left, Exprs: slices.Concat(ColumnsOf(left), nulls(n.Right)), Names: NamesOf(n)})
	}
	if n.KeepRight {
		right := rows(Anti, n.Right, len(n.Left.Fields()))
		all.Ins = append(all.Ins, &Project{Input: right, Exprs: slices.Concat(nulls(n.Left), ColumnsOf(right)), Names: NamesOf(n)})
	}
	return all
}

// nulls returns a NULL for each column of n.
func nulls(n Node) []Expr {
	var es []Expr
	for _, f := range n.Fields() {
		es = append(es, &Const{Value: column.Null(f.Type)})
	}
	return es
}

func (u *unnester) fail(message string) {
	if u.err == nil {
		u.err = errors.New(message)
	}
}

// copies counts the operators of n, of which there will be a second copy. It reports whether that
// is possible.
func (u *unnester) copies(n Node) bool {
	if u.size++; u.size > maxCopies {
		u.fail("the query has too many subqueries that use the queries around them")
	}
	return u.err == nil && !slices.ContainsFunc(n.Inputs(), func(in Node) bool { return !u.copies(in) })
}

// call is like NewCall for arguments whose types are right.
func (u *unnester) call(name string, args ...Expr) Expr {
	e, err := NewCall(name, args...)
	if err != nil {
		u.fail(err.Error())
		return &Const{Value: column.Null(column.Bool)}
	}
	return e
}
