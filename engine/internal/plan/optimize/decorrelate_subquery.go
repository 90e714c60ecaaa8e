package optimize

import (
	"errors"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
)

// Unnest replaces the correlated subqueries, and all of kind AnyRow, by joins. So no subquery runs
// once for each row, and the result has no Param. It returns an error for a subquery that it cannot
// replace.
func Unnest(n plan.Node) (plan.Node, error) { return UnnestWith(n, Options{}) }

// UnnestWith is Unnest with options.
func UnnestWith(n plan.Node, o Options) (plan.Node, error) {
	u := &unnester{options: o}
	return u.plan(n), u.err
}

// Lateral returns an inner or left join whose right side has Params for args, which are expressions
// over the left side. at adds the position in the SQL text to an error.
func Lateral(n *plan.Join, args []plan.Expr, at plan.Location) (plan.Node, error) {
	// LATERAL (SELECT x + 1) and LATERAL (VALUES …) are computed for each row of the left side.
	if v, exprs := overValues(n.Right); v != nil && n.Kind == plan.Inner && (!n.KeepLeft || len(v.Rows) > 0 && alwaysTrue(n.On)) {
		in := n.Left
		if len(v.Rows) != 1 || len(v.Columns) > 0 {
			in = &plan.Join{Left: in, Right: v}
		}
		return filter(&plan.Project{Input: in, Exprs: append(plan.ColumnsOf(n.Left), bindAll(exprs, args, plan.WidthOf(n.Left))...),
			Names: plan.NamesOf(n)}, plan.Conjuncts(n.On)), nil
	}
	if rows := lateralUnnest(n, args); rows != nil {
		return rows, nil
	}
	u := &unnester{}
	o := u.outer(n.Left)
	from := u.plan(n.Right)
	takesAllRows := u.err == nil && n.Kind == plan.Inner && alwaysTrue(n.On)
	if rows, values := withoutOuterResult(from, args, n.KeepLeft); takesAllRows && rows != from && isPulledUp(rows) {
		return lateralThenValues(n, rows, values, args, at)
	}
	right, conds := o.decorrelate(from, &plan.Subquery{Args: args, At: at})
	width := plan.WidthOf(n.Left)
	added := plan.WidthOf(o.rows) - width // see rowDomain
	j := *n.Widened(o.rows, right).(*plan.Join)
	j.On, j.Domain = plan.And(append(conds, j.On)...), o.used
	if j.Kind == plan.Inner {
		markAsOf(&j, from)
	}
	cols := plan.ColumnsOf(n)
	for i, c := range cols {
		cols[i] = plan.MakeRoom(c, width, added)
	}
	return &plan.Project{Input: &j, Exprs: cols, Names: plan.NamesOf(n)}, u.err
}

// lateralThenValues is Lateral for a right side that computes values of some rows. These may use
// the left row, so they are computed after the join.
func lateralThenValues(n *plan.Join, rows plan.Node, values, args []plan.Expr, at plan.Location) (plan.Node, error) {
	columns := append(plan.ColumnsOf(n.Left), bindAll(values, args, plan.WidthOf(n.Left))...)
	j, err := Lateral(&plan.Join{KeepLeft: n.KeepLeft, Left: n.Left, Right: rows}, args, at)
	if p, ok := j.(*plan.Project); ok && mergeable(p, columns) { // NarrowDomains looks below one projection
		j, columns = p.Input, substituteAll(columns, p.Exprs)
	}
	return &plan.Project{Input: j, Exprs: columns, Names: plan.NamesOf(n)}, err
}

// overValues returns the columns of n as expressions over a Values, or nil if n is more than that.
func overValues(n plan.Node) (*plan.Values, []plan.Expr) {
	exprs := plan.ColumnsOf(n)
	for {
		if v, ok := n.(*plan.Values); ok {
			return v, exprs
		}
		p, ok := n.(*plan.Project)
		if !ok || !mergeable(p, exprs) {
			return nil, nil
		}
		for i, e := range exprs {
			exprs[i] = substitute(e, p.Exprs)
		}
		n = p.Input
	}
}

func alwaysTrue(cond plan.Expr) bool { return cond == nil || plan.Equal(cond, plan.BoolConst(true)) }

type unnester struct {
	options Options
	err     error
	size    int // operators that were duplicated
}

// maxCopies limits the operators that are duplicated, since their number can double with each level
// of subqueries.
const maxCopies = 2000

func (u *unnester) plan(n plan.Node) plan.Node { return plan.Transform(n, u.node) }

// node unnests the subqueries in the expressions of n itself.
func (u *unnester) node(n plan.Node) plan.Node {
	if u.err != nil || !slices.ContainsFunc(plan.Exprs(n), hasCorrelated) {
		return n
	}
	switch n := n.(type) {
	case *plan.Filter:
		return u.filter(n)
	case *plan.Join:
		return u.join(n)
	}
	in := n.Inputs()[0]
	width, keepsOrder := plan.WidthOf(in), readsInOrder(n) && followsSort(in)
	o := u.outer(in)
	if keepsOrder { // the joins lose it
		numbered := plan.Numbered(in)
		numbered.RestoresOrder = true
		o.rows = numbered
	}
	o.shared = sharedSubqueries(plan.Exprs(n))
	n = plan.MapExprs(n, o.replace)
	if keepsOrder {
		o.rows = &plan.Sort{Input: o.rows, Keys: []plan.SortKey{{Expr: plan.ColumnsOf(o.rows)[width]}}, Limit: -1}
	}
	if w, ok := n.(*plan.Window); ok {
		return firstColumns(windowWithin(w, o.rows, nil), plan.WidthOf(w))
	}
	if f, ok := n.(*plan.FlatMap); ok {
		return flatMapOver(f, o.rows, nil)
	}
	n = n.WithInputs([]plan.Node{o.rows})
	if _, ok := n.(*plan.Sort); ok {
		return firstColumns(n, width)
	}
	return n
}

// readsInOrder reports whether n is a window, or has an aggregate such as FIRST.
func readsInOrder(n plan.Node) bool {
	switch n := n.(type) {
	case *plan.Window:
		return true
	case *plan.Aggregate:
		return ordered(n)
	}
	return false
}

// followsSort reports whether a sort has given rows of n their order.
func followsSort(n plan.Node) bool {
	switch n.(type) {
	case *plan.Sort:
		return true
	case *plan.Filter, *plan.Project, *plan.Limit, *plan.Window, *plan.FlatMap, *plan.Union:
		return slices.ContainsFunc(n.Inputs(), followsSort)
	}
	return false
}

func hasCorrelated(e plan.Expr) bool {
	return plan.AnySubexpr(e, func(e plan.Expr) bool { s, ok := e.(*plan.Subquery); return ok && s.Nested() })
}

// firstColumns returns the first width columns of n.
func firstColumns(n plan.Node, width int) plan.Node {
	cols := plan.ColumnsOf(n)
	if len(cols) == width {
		return n
	}
	return &plan.Project{Input: n, Exprs: cols[:width], Names: plan.NamesOf(n)[:width]}
}

// filter turns conditions such as EXISTS and NOT IN into Semi and Anti joins. It applies conditions
// without subqueries first.
func (u *unnester) filter(n *plan.Filter) plan.Node {
	if first, last := splitSideEffects(plan.Conjuncts(n.Cond)); first != nil && last != nil {
		return u.node(filter(u.node(filter(n.Input, first)), last))
	}
	var plain, rest, conds []plan.Expr
	for _, c := range plan.Conjuncts(Simplify(n.Cond)) {
		if hasCorrelated(c) {
			rest = append(rest, c)
		} else {
			plain = append(plain, c)
		}
	}
	o := u.outer(filter(n.Input, plain))
	for len(rest) > 0 {
		if kind, s := asSemiJoin(rest[0]); s != nil {
			o.shared, rest = nil, rest[1:]
			o.semiJoin(kind, s)
			continue
		}
		// No join is shared across a semi join, which may drop the rows for which it would fail.
		end := slices.IndexFunc(rest, func(c plan.Expr) bool { _, s := asSemiJoin(c); return s != nil })
		if end < 0 {
			end = len(rest)
		}
		o.shared = sharedSubqueries(rest[:end])
		for _, c := range rest[:end] {
			conds = append(conds, o.replace(c))
		}
		rest = rest[end:]
	}
	return firstColumns(filter(o.rows, conds), plan.WidthOf(n))
}

// asSemiJoin returns the subquery of a condition such as EXISTS or NOT IN, or nil.
func asSemiJoin(cond plan.Expr) (plan.JoinKind, *plan.Subquery) {
	kind := plan.Semi
	if not, ok := cond.(*plan.Not); ok {
		kind, cond = plan.Anti, not.X
	}
	if s, ok := cond.(*plan.Subquery); ok && s.Nested() && s.Kind != plan.Scalar {
		return kind, s
	}
	return kind, nil
}

// join unnests the subqueries in the condition of n. Unless the join is inner, the side that a
// subquery uses gets its value as a further column.
func (u *unnester) join(n *plan.Join) plan.Node {
	if n.Kind == plan.Inner && !n.KeepLeft && !n.KeepRight {
		return u.filter(&plan.Filter{Input: &plan.Join{Left: n.Left, Right: n.Right}, Cond: n.On})
	}
	var s *plan.Subquery // the first one; u.node handles the others
	plan.Rewrite(n.On, func(e plan.Expr) plan.Expr {
		if q, ok := e.(*plan.Subquery); ok && q.Nested() && s == nil {
			s = q
		}
		return e
	})
	j, width, added := *n, plan.WidthOf(n.Left), 0
	var value plan.Expr
	switch plan.SideOf(s, width) {
	case plan.BothSides:
		return u.joinBoth(n)
	case plan.RightSide:
		o := u.outer(n.Right)
		value = plan.Shift(o.replace(plan.Shift(s, -width)), width)
		j.Right = o.rows
	default:
		o := u.outer(n.Left)
		value = o.replace(s)
		j.Left = o.rows
		added = plan.WidthOf(j.Left) - width
	}
	j.On = plan.Rewrite(n.On, func(e plan.Expr) plan.Expr {
		if e == plan.Expr(s) {
			return value
		}
		if c, ok := e.(*plan.Column); ok {
			return plan.MakeRoom(c, width, added)
		}
		return e
	})
	cols := plan.ColumnsOf(&j)
	return selectColumns(u.node(&j), cols[:width], cols[width+added:][:plan.WidthOf(n)-width])
}

// joinBoth is join for a subquery that uses both sides of a join that is not inner. It compares the
// rows of each side with those of the inner join.
func (u *unnester) joinBoth(n *plan.Join) plan.Node {
	inner := u.join(&plan.Join{Left: n.Left, Right: n.Right, On: n.On})
	if !u.copies(inner) {
		return n
	}
	// rows returns the rows of in, whose columns are those of inner from index at on.
	rows := func(kind plan.JoinKind, in plan.Node, at int) *plan.Join {
		j := &plan.Join{Kind: kind, Left: in, Right: inner}
		cols := plan.ColumnsOf(in)
		for i, c := range cols {
			if refersTo(n.On, func(used int) bool { return used == at+i }) {
				j.On = plan.And(j.On, u.call("<=>", c, plan.Shift(c, len(cols)+at)))
			}
		}
		return j
	}
	if n.Kind != plan.Inner {
		return rows(n.Kind, n.Left, 0)
	}
	all := &plan.Union{Ins: []plan.Node{inner}}
	if n.KeepLeft {
		left := rows(plan.Anti, n.Left, 0)
		all.Ins = append(all.Ins, &plan.Project{Input: left, Exprs: slices.Concat(plan.ColumnsOf(left), nulls(n.Right)), Names: plan.NamesOf(n)})
	}
	if n.KeepRight {
		right := rows(plan.Anti, n.Right, plan.WidthOf(n.Left))
		all.Ins = append(all.Ins, &plan.Project{Input: right, Exprs: slices.Concat(nulls(n.Left), plan.ColumnsOf(right)), Names: plan.NamesOf(n)})
	}
	return all
}

// nulls returns a NULL for each column of n.
func nulls(n plan.Node) []plan.Expr {
	var es []plan.Expr
	for _, f := range n.Fields() {
		es = append(es, &plan.Const{Value: column.Null(f.Type)})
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
func (u *unnester) copies(n plan.Node) bool {
	if u.size++; u.size > maxCopies {
		u.fail("the query has too many subqueries that use the queries around them")
	}
	return u.err == nil && !slices.ContainsFunc(n.Inputs(), func(in plan.Node) bool { return !u.copies(in) })
}

// call is like NewCall for arguments whose types are right.
func (u *unnester) call(name string, args ...plan.Expr) plan.Expr {
	e, err := plan.NewCall(name, args...)
	if err != nil {
		u.fail(err.Error())
		return &plan.Const{Value: column.Null(column.Bool)}
	}
	return e
}
