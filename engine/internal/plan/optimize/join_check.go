package optimize

import (
	"slices"

	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
)

// CheckJoins returns the error of a condition in the Joins of check, or of its Value, if that fails
// for a row that no other condition drops. A condition does not drop the rows for which it fails
// itself. hasRows runs an optimized plan to its end.
func CheckJoins(check *plan.JoinCheck, hasRows func(plan.Node) (bool, error)) error {
	c := &checker{region: newRegion(newEstimator(Options{})), run: hasRows}
	c.tableQueries = map[int]tableQuery{}
	c.add(withoutWarnings(check.Joins), maxRelations)
	for i := range c.relations {
		if c.isRepeatable(i) {
			c.repeatable |= 1 << i
			c.addTableConds(i)
		}
	}
	if check.Value > 0 {
		c.addValue(check.Relation, check.Value-1)
	}
	for at := range c.relations {
		if d := c.joins[at]; d != nil {
			for _, x := range d.checked {
				if err := c.checkPart(x, at); err != nil {
					return err
				}
			}
		}
	}
	for _, cond := range c.conds {
		for _, x := range cond.checked {
			if err := c.checkPart(x, len(c.relations)); err != nil {
				return err
			}
		}
	}
	return nil
}

// checker is the state of CheckJoins.
type checker struct {
	*region
	repeatable relations // the others are left out, so they drop no rows
	run        func(plan.Node) (bool, error)

	good, bad []plan.Expr // the results of hasBadValues
}

// addValue adds value k of the tableQuery i to the parts that are checked.
func (c *checker) addValue(i, k int) {
	x := c.tableQueries[i].values[k]
	if d := c.joins[i]; d != nil {
		d.checked = append(d.checked, x)
		return
	}
	c.conds = append(c.conds, regionCond{Expr: plan.BoolConst(true), uses: 1 << i, checked: []plan.Expr{x}})
}

// hasRows optimizes n, which has passed the rules before PushFilters, and runs it.
func (c *checker) hasRows(n plan.Node) (bool, error) {
	s := newEstimator(Options{})
	for _, r := range rules[slices.Index(RuleNames(), "push filters"):] {
		n = r.apply(s, n)
	}
	return c.run(PushToForeign(n))
}

// compute returns the error of x for a row of n, which has the columns in order.
func (c *checker) compute(x plan.Expr, n plan.Node, order []int) error {
	x = plan.Remap(x, c.positions(order))
	_, err := c.hasRows(&plan.Project{Input: n, Exprs: []plan.Expr{x}, Names: []string{"x"}})
	return err
}

// hasBadValues reports whether x fails for a row of its relation. It is true if that takes a join
// to find out.
func (c *checker) hasBadValues(x plan.Expr) bool {
	switch s := c.usedBy(x); {
	case s&(s-1) != 0, s&c.dependent != 0, containsExpr(c.bad, x):
		return true
	case containsExpr(c.good, x):
		return false
	}
	if rel, order := c.leaf(c.usedBy(x).first()); c.compute(x, rel, order) != nil {
		c.bad = append(c.bad, x)
		return true
	}
	c.good = append(c.good, x)
	return false
}

// checkPart returns the error of x for a row that nothing else drops. x is a checked part of the
// join of the dependent relation at, or of another condition if at is no relation.
func (c *checker) checkPart(x plan.Expr, at int) error {
	if !c.hasBadValues(x) {
		return nil
	}
	others, all := c.others(x, at)
	// Relations that only x links are not joined: it is enough that each group of them has a row.
	own := others.linked(c.usedBy(x), all)
	joined := func(s relations) (plan.Node, []int) {
		rows, order := others.joined(s)
		if d := c.joins[at]; d != nil && d.uses.in(s) && c.mayStopBefore(x, at) {
			rows = c.unmatched(rows, order, at)
		}
		return rows, order
	}
	rows, order := joined(own)
	rows = filter(rows, []plan.Expr{plan.Remap(c.mayFail(x), c.positions(order))})
	failure := c.compute(x, rows, order)
	for rest := all &^ own; rest != 0 && failure != nil; {
		s := others.linked(rest&-rest, all)
		rows, _ := joined(s)
		if some, err := c.hasRows(&plan.Limit{Input: rows, Limit: 1}); !some {
			return err
		}
		rest &^= s
	}
	return failure
}

// mayStopBefore reports whether the join of the dependent relation at needs only one match, which
// may come before the row for which x fails. It computes its keys for all rows.
func (c *checker) mayStopBefore(x plan.Expr, at int) bool {
	d := c.joins[at]
	isKey := func(e plan.Expr) bool { return c.isKeyOf(e, 1<<at) && containsExpr(partsOf(e), x) }
	needsAll := d.written.Kind == plan.Inner || d.written.Kind == plan.Single
	return !needsAll && c.usedBy(x)&(1<<at) != 0 && !slices.ContainsFunc(plan.Conjuncts(d.on), isKey)
}

// unmatched returns the rows of n that have no match in the dependent relation at. n has the
// columns in order.
func (c *checker) unmatched(n plan.Node, order []int, at int) plan.Node {
	right, columns := c.leaf(at)
	var matches []plan.Expr
	for _, e := range plan.Conjuncts(plan.And(c.joins[at].on, c.joins[at].test)) {
		matches = append(matches, c.tried(e))
		for _, x := range c.failingParts(e) { // COALESCE or IS NULL must not make a match of an error
			matches = append(matches, &plan.Not{X: failsFor(x)})
		}
	}
	on := plan.Remap(plan.And(matches...), c.positions(slices.Concat(order, columns)))
	return &plan.Join{Kind: plan.Anti, Left: n, Right: right, On: on}
}

// others returns a region with what may drop the rows for which x fails, and its relations. Its
// conditions cannot fail. x and at are as for checkPart.
func (c *checker) others(x plan.Expr, at int) (*region, relations) {
	r := *c.region
	r.conds, r.joins, r.dependent = nil, map[int]*dependentJoin{}, 0
	add := func(cond plan.Expr, within relations) {
		for _, e := range plan.Conjuncts(cond) {
			uses := c.usedBy(e)
			if uses.in(within) && canComputeAgain(e) && !containsExpr(partsOf(e), x) {
				r.conds = append(r.conds, regionCond{Expr: c.trueOrFailing(e), uses: uses})
			}
		}
	}
	// The result of a dependent join that fails is unknown, so what uses it drops no row. Later joins
	// that may fail are left out likewise. Earlier ones have passed their own checks.
	known := c.repeatable &^ (1 << at)
	for i := range c.relations {
		d := c.joins[i]
		if d == nil || known&(1<<i) == 0 {
			continue
		}
		isUnchecked := c.failingParts(plan.And(d.on, d.test)) != nil && !canRunAgain(d.written)
		mayFail := isUnchecked || i > at && slices.ContainsFunc(d.checked, c.hasBadValues)
		if mayFail || !d.uses.in(known) {
			known &^= 1 << i
			continue
		}
		written := *d.written
		if written.Kind == plan.Single { // a second match is no error here
			written.Kind, written.GuardedKeys = plan.Inner, 0
		}
		r.joins[i] = &dependentJoin{written: &written, on: c.tried(d.on), test: c.tried(d.test), uses: d.uses}
		r.dependent |= 1 << i
	}
	for _, cond := range c.conds {
		add(cond.Expr, known)
	}
	if d := c.joins[at]; d != nil {
		known |= c.repeatable & (1 << at)
		add(plan.And(d.on, trueOrNull(d.test)), known) // a test that is NULL changes the mark, too
	}
	return &r, known
}

// trueOrFailing returns a condition that is true where cond is true or fails.
func (c *checker) trueOrFailing(cond plan.Expr) plan.Expr {
	alternatives := []plan.Expr{c.tried(withoutRecheck(cond))}
	for _, x := range c.failingParts(cond) {
		if c.hasBadValues(x) {
			alternatives = append(alternatives, plan.And(c.mayFail(x), failsFor(x)))
		}
	}
	return plan.Or(alternatives...)
}

// failsFor returns a condition that is true just where x fails.
func failsFor(x plan.Expr) plan.Expr { return &plan.IsNull{X: try(&plan.IsNull{X: x})} }

// trueOrNull returns a condition that is true where test, which may be nil, is true or NULL.
func trueOrNull(test plan.Expr) plan.Expr {
	var conds []plan.Expr
	for _, e := range plan.Conjuncts(test) {
		alternatives := []plan.Expr{e}
		for _, x := range partsOf(e) {
			alternatives = append(alternatives, &plan.IsNull{X: x})
		}
		conds = append(conds, plan.Or(alternatives...))
	}
	return plan.And(conds...)
}

// mayFail returns a condition that is true where x fails, and where a call in it is NULL. It takes
// less time than an exact one.
func (c *checker) mayFail(x plan.Expr) plan.Expr {
	var nulls []plan.Expr
	plan.Walk(c.tried(x), func(e plan.Expr) bool {
		isTried := plan.CallOf(function.Try, e) != nil
		if isTried {
			nulls = append(nulls, &plan.IsNull{X: e})
		}
		return !isTried
	})
	return plan.Or(nulls...)
}

// joined returns the joins and conditions of the relations in s, and their columns. It tests all
// conditions after the joins, which are in the order of the query.
func (r *region) joined(s relations) (plan.Node, []int) {
	t := &joinTree{set: s & -s}
	for rest := s &^ t.set; rest != 0; rest &= rest - 1 {
		t = &joinTree{set: t.set | rest&-rest, left: t, right: &joinTree{set: rest & -rest}}
	}
	onlyJoins := *r
	onlyJoins.conds = nil
	n, order := onlyJoins.build(t)
	var conds []plan.Expr
	for _, c := range r.conds {
		if c.uses.in(s) {
			conds = append(conds, plan.Remap(c.Expr, r.positions(order)))
		}
	}
	return filter(n, conds), order
}

// withoutWarnings returns a plan with the rows of n that leaves the warnings to n.
func withoutWarnings(n plan.Node) plan.Node {
	return plan.Transform(n, func(n plan.Node) plan.Node { return plan.MapExprs(n, plan.Silent) })
}
