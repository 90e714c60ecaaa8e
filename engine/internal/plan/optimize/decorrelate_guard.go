package optimize

import (
	"slices"

	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
)

// guard has the conditions of the CASEs, ANDs and ORs around a subquery. A row for which one of
// them is not true takes another branch, so the subquery must not fail for it.
type guard []plan.Expr

// with returns g with a further condition, unless a second evaluation of that could be noticed.
func (g guard) with(cond plan.Expr) guard {
	if plan.VariesPerRow(cond) || plan.CallsUser(cond) {
		return g
	}
	return append(slices.Clip(g), cond)
}

// covers reports whether all rows that pass inner also pass g.
func (g guard) covers(inner guard) bool {
	return len(g) <= len(inner) && slices.Equal(g, inner[:len(g)])
}

// passes returns a condition that is true at least for the rows that reach the subquery, or nil for
// all rows. It never fails, because it also sees rows that do not reach the CASE.
func (g guard) passes() plan.Expr {
	if len(g) == 0 {
		return nil
	}
	reaches := plan.And(g...)
	if plan.IsSafeArithmetic(reaches) {
		return reaches
	}
	return prefilter(reaches)
}

// orFalse returns cond with false in place of NULL.
func orFalse(cond plan.Expr) plan.Expr {
	if _, ok := cond.(*plan.IsNull); ok {
		return cond
	}
	return plan.Operator("COALESCE", cond, plan.BoolConst(false))
}

// subqueryMapper returns the replacement of a correlated subquery, which only the rows that pass g
// need.
type subqueryMapper func(s *plan.Subquery, g guard) plan.Expr

// apply replaces the correlated subqueries in e, which only the rows that pass g need.
func (m subqueryMapper) apply(e plan.Expr, g guard) plan.Expr {
	if c, ok := e.(*plan.Case); ok {
		if !hasCorrelated(c) {
			return c
		}
		return m.applyToCase(c, g)
	}
	if l, ok := e.(*plan.Logic); ok && hasCorrelated(l) {
		return m.applyToLogic(l, g)
	}
	e, _ = plan.MapChildren(e, func(x plan.Expr) (plan.Expr, error) { return m.apply(x, g), nil })
	if s, ok := e.(*plan.Subquery); ok && s.Nested() {
		return m(s, g)
	}
	return e
}

func (m subqueryMapper) applyToCase(e *plan.Case, g guard) plan.Expr {
	c := *e
	c.Whens = make([]plan.When, len(e.Whens))
	for i, w := range e.Whens {
		cond := m.apply(w.Cond, g)
		c.Whens[i] = plan.When{Cond: cond, Then: m.apply(w.Then, g.with(cond))}
		g = g.with(&plan.Not{X: orFalse(cond)})
	}
	c.Else = m.apply(e.Else, g)
	return &c
}

func (m subqueryMapper) applyToLogic(e *plan.Logic, g guard) plan.Expr {
	l := &plan.Logic{Or: e.Or, Args: make([]plan.Expr, len(e.Args))}
	for i, x := range e.Args {
		l.Args[i] = m.apply(x, g)
		decides := l.Args[i]
		if !e.Or {
			decides = &plan.Not{X: decides}
		}
		if len(g) < maxGuards {
			g = g.with(&plan.Not{X: orFalse(decides)})
		}
	}
	return l
}

// maxGuards limits the operands of a long AND or OR that guard a subquery.
const maxGuards = 16

// withGuardedArgs returns s with NULLs as the arguments of the rows that g excludes, if it may
// reject their values. Otherwise it returns s.
func (o *outer) withGuardedArgs(s *plan.Subquery, g guard) *plan.Subquery {
	if len(g) == 0 || !failsForParams(s.Plan) {
		return s
	}
	if plan.AnyNode(s.Plan, mayRejectNullParams) {
		return s
	}
	passes, width := g.passes(), plan.WidthOf(o.first)
	if plan.Varies(o.first) || refersTo(passes, func(i int) bool { return i >= width }) {
		return s // a domain would have to compute these columns again
	}
	guarded := *s
	guarded.Args = make([]plan.Expr, len(s.Args))
	for i, x := range s.Args {
		guarded.Args[i] = plan.OnlyWhere(passes, x)
	}
	return &guarded
}

// failsForParams reports whether n has an expression that can fail, in an operator whose rows
// depend on the outer query.
func failsForParams(n plan.Node) bool {
	return anyCorrelatedFailure(n, func(plan.Expr) bool { return true })
}

// anyCorrelatedFailure reports whether is returns true for such an expression.
func anyCorrelatedFailure(n plan.Node, is func(plan.Expr) bool) bool {
	if !plan.HasParams(n) {
		return false
	}
	var in plan.Node = &plan.Values{}
	for _, x := range n.Inputs() {
		if anyCorrelatedFailure(x, is) {
			return true
		}
		in = &plan.Join{Left: in, Right: x}
	}
	return slices.ContainsFunc(plan.Exprs(n), func(e plan.Expr) bool {
		return slices.ContainsFunc(plan.Conjuncts(e), func(c plan.Expr) bool { return rejectsValuesOf(in, c) && is(c) })
	})
}

// failsForOthers reports whether n, a part of s, might fail for rows that belong to no row of o if
// it became pulledUp, and o can run again to drop these.
func (o *outer) failsForOthers(n, pulledUp plan.Node, s *plan.Subquery) bool {
	if !anyCorrelatedFailure(n, func(e plan.Expr) bool { return !plan.HasParam(e) }) {
		return false
	}
	// A subquery that needs no domain for its answer must not be refused for having one.
	const maxTables = 32
	repeatsRows := func(n plan.Node) bool { f, ok := n.(*plan.FlatMap); return ok && f.Func == function.Repeat }
	isSmall := o.size < maxCopies/2 && len(plan.Leaves[*plan.Scan](o.rows)) <= maxTables
	isRandom := plan.Varies(o.rows) || slices.ContainsFunc(s.Args, plan.VariesPerRow)
	if !isSmall || isRandom || plan.AnyNode(n, repeatsRows) {
		return false
	}
	return !o.options.provesNoError(failingPart(pulledUp), o.work)
}

// failingPart returns n without the operators at its top that cannot fail, as far as these keep it
// from being repeatable. The window that ORDER BY … LIMIT has become is one, if it follows a join.
func failingPart(n plan.Node) plan.Node {
	for len(n.Inputs()) == 1 && !slices.ContainsFunc(plan.Exprs(n), canFail) && !repeatable(n) {
		n = n.Inputs()[0]
	}
	return n
}

// work estimates the rows that a second run of the outer query would handle.
func (o *outer) work() float64 {
	rows := scannedRows(o.first)
	if plan.HasParams(o.first) {
		return rows
	}
	return rows + newEstimator(Options{}).cost(PushFilters(o.first))/pairCost
}

// pullUpOwnRows is pullUp for the rows of n, a part of s, that belong to some row of o. It leaves n
// to a domain if its values come from a query further out, whose rows are not known yet.
func (o *outer) pullUpOwnRows(n plan.Node, s *plan.Subquery) (plan.Node, []plan.Expr, bool) {
	if slices.ContainsFunc(s.Args, plan.HasParam) {
		return nil, nil, false
	}
	return pullUp(o.withoutOthers(n, s))
}

// withoutOthers returns n, a part of s, with a semi join below each correlated predicate. These
// keep the rows that belong to some row of o.
func (o *outer) withoutOthers(n plan.Node, s *plan.Subquery) plan.Node {
	rows := o.domain(s).rows.Inputs()[0]
	if plan.WidthOf(rows) == plan.WidthOf(o.first) && hasOneOrder(o.first) {
		rows = o.first // its limits choose the same rows each time
	}
	rows, _, ok := pullUp(rows) // its Params would be taken for those of n
	if !ok {
		return n
	}
	values := distinctArgs(s, rows)
	if !plan.AnyNode(n, hasUnsearchableParams) { // repeated values then cost less than finding them
		values = &plan.Project{Input: rows, Exprs: s.Args, Names: plan.NamesOf(values)}
	}
	o.used = values
	return plan.Transform(n, func(n plan.Node) plan.Node {
		if j, ok := n.(*plan.Join); ok && isInner(j) && plan.HasParam(j.On) {
			n = &plan.Filter{Input: &plan.Join{Left: j.Left, Right: j.Right}, Cond: j.On}
		}
		f, ok := n.(*plan.Filter)
		if !ok {
			return n
		}
		correlated, _ := split(plan.Conjuncts(f.Cond), func(e plan.Expr) bool {
			return plan.HasParam(e) && !plan.Volatile(e) && !rejectsValuesOf(f.Input, e)
		})
		if correlated == nil || !o.copies(values) {
			return n
		}
		args := plan.ColumnsOf(&plan.Join{Left: f.Input, Right: values})[plan.WidthOf(f.Input):]
		on := bind(plan.And(correlated...), args, 0)
		return f.WithInputs([]plan.Node{&plan.Join{Kind: plan.Semi, Left: f.Input, Right: values, On: on}})
	})
}

// hasUnsearchableParams reports whether n has a correlated predicate that is no comparison.
func hasUnsearchableParams(n plan.Node) bool {
	return slices.ContainsFunc(plan.Conjuncts(plan.And(conditionsOf(n)...)), func(e plan.Expr) bool {
		c, ok := e.(*plan.Call)
		return plan.HasParam(e) && !(ok && c.Func.IsComparison())
	})
}

func conditionsOf(n plan.Node) []plan.Expr {
	switch n.(type) {
	case *plan.Scan, *plan.Filter, *plan.Join:
		return plan.Exprs(n)
	}
	return nil
}

// mayRejectNullParams reports whether n may fail just because its Params are NULL, as
// 1 / COALESCE(p, 0) and 1 / COUNT(p) do.
func mayRejectNullParams(n plan.Node) bool {
	computesWithParams := func(in plan.Node) bool {
		_, isFilter := in.(*plan.Filter)
		return in != n && !isFilter && slices.ContainsFunc(plan.Exprs(in), plan.HasParam)
	}
	return plan.AnyCall(n, func(c *plan.Call) bool {
		rejectsNull := c.CanFail() && !c.Func.IsUser() && !isNullWithParams(c)
		return rejectsNull && (plan.HasParam(c) || plan.AnyNode(n, computesWithParams))
	})
}

// isNullWithParams reports whether e is known to be NULL if its Params are.
func isNullWithParams(e plan.Expr) bool {
	unused := slices.Max(append(plan.ColumnsIn(e), 0)) + 1
	e = plan.Rewrite(e, func(e plan.Expr) plan.Expr {
		if _, ok := e.(*plan.Param); ok {
			return plan.ColumnFor(e, unused, "")
		}
		return e
	})
	return rejectsNulls(&plan.Not{X: &plan.IsNull{X: e}}, func(col int) bool { return col == unused })
}
