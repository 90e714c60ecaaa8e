package optimize

import (
	"slices"

	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
)

// CheckJoins returns the error of an expression at the site of check, if that fails for a row that
// may change the result. It follows the rows that fail through the operators above the site. These
// drop a row only by values that depend on no error. run runs an optimized plan to its end.
func CheckJoins(check *plan.JoinCheck, run func(plan.Node) error) error {
	c := &checker{run: run, site: check.Site, rows: map[plan.Node]uncertainRows{}, tested: map[plan.Node][]tested{}}
	n := plan.Transform(PruneColumns(markSites(check.Joins)), forCheck)
	return c.check(n, func(u uncertainRows) uncertainRows { return u })
}

// checker is the state of CheckJoins.
type checker struct {
	run  func(plan.Node) error
	site int

	rows   map[plan.Node]uncertainRows // the results of possible
	tested map[plan.Node][]tested      // those of hasBadValues
}

// tested says whether an expression fails for some row.
type tested struct {
	plan.Expr
	fails bool
}

// forCheck returns n in a form that leaves the checker fewer cases.
func forCheck(n plan.Node) plan.Node {
	switch n := n.(type) {
	case *plan.Scan:
		if n.Filter != nil {
			return &plan.Filter{Input: operandRows(n), Cond: n.Filter}
		}
	case *plan.Join:
		if n.Kind == plan.Single { // a second match is no error here
			j := *n
			j.Kind, j.GuardedKeys = plan.Inner, 0
			return &j
		}
	}
	return n
}

// check is CheckJoins for a site in n. toResult returns the rows of the result that some rows of n
// may change.
func (c *checker) check(n plan.Node, toResult func(uncertainRows) uncertainRows) error {
	isAtSite := func(e plan.Expr) bool { return markOf(e) != nil && markOf(e).Site == c.site }
	var done []plan.Expr
	for _, x := range failingPartsOf(n) {
		if !plan.AnySubexpr(x, isAtSite) || containsExpr(done, x) || !c.hasBadValues(operandRows(n), x) {
			continue
		}
		done = append(done, x)
		u := toResult(c.changedBy(n, x))
		args := make([]plan.Expr, plan.WidthOf(operandRows(n)))
		for i, col := range plan.ColumnsIn(x) {
			args[col] = u.args[i]
		}
		if err := c.compute(withColumns(x, args), u.rows); err != nil {
			return err
		}
	}
	for i, in := range n.Inputs() {
		if err := c.check(in, func(u uncertainRows) uncertainRows { return toResult(c.changed(n, i, u)) }); err != nil {
			return err
		}
	}
	return nil
}

// changedBy returns the rows of n that the errors of x, a part of its expressions, may change.
func (c *checker) changedBy(n plan.Node, x plan.Expr) uncertainRows {
	if j, ok := n.(*plan.Join); ok {
		return c.changedByPairs(j, pairsOf(c.possible(j.Left), c.possible(j.Right)).failingFor(x))
	}
	return c.changed(n, 0, c.possible(n.Inputs()[0]).failingFor(x))
}

// compute returns the error of x for a row of n.
func (c *checker) compute(x plan.Expr, n plan.Node) error {
	n = &plan.Project{Input: n, Exprs: []plan.Expr{x}, Names: []string{"x"}}
	n = plan.Transform(n, func(n plan.Node) plan.Node { // the query itself has warned
		return plan.MapExprs(n, func(e plan.Expr) plan.Expr { return plan.Silent(withMarks(e, nil)) })
	})
	s := newEstimator(Options{})
	for _, r := range rules[slices.Index(RuleNames(), "push filters"):] { // n has passed the others
		n = r.apply(s, n)
	}
	return c.run(PushToForeign(n))
}

// hasBadValues reports whether x fails for a row of n. It is true if that takes a join to find out.
func (c *checker) hasBadValues(n plan.Node, x plan.Expr) bool {
	if !canFailIn(n, x) {
		return false
	}
	switch n := n.(type) {
	case *plan.Join:
		width := plan.WidthOf(n.Left)
		switch side := plan.SideOf(x, width); {
		case side == plan.LeftSide && !n.KeepRight:
			return c.hasBadValues(n.Left, x)
		case side == plan.RightSide && !n.KeepLeft && n.Kind == plan.Inner:
			return c.hasBadValues(n.Right, plan.Shift(x, -width))
		}
		return true
	case *plan.Filter:
		if plan.Has[*plan.Join](n) {
			return c.hasBadValues(n.Input, x)
		}
	case *plan.Sort, *plan.Window: // joins of unknown values may have far more rows than the query
		in := n.Inputs()[0]
		isAdded := func(col int) bool { return col >= plan.WidthOf(in) }
		if plan.Has[*plan.Join](n) && !refersTo(x, isAdded) && c.possible(n).isUncertain() != never {
			return c.hasBadValues(in, x)
		}
	case *plan.Project:
		if !refersTo(x, func(i int) bool { return isComputed(n.Exprs[i]) }) {
			return c.hasBadValues(n.Input, withColumns(x, n.Exprs))
		}
	}
	at := slices.IndexFunc(c.tested[n], func(t tested) bool { return plan.Equal(t.Expr, x) })
	if at >= 0 {
		return c.tested[n][at].fails
	}
	u := c.possible(n)
	fails := c.compute(withColumns(x, u.values), u.rows) != nil
	c.tested[n] = append(c.tested[n], tested{x, fails})
	return fails
}

// value returns e, which is over n, for u, which stands for rows of n. It gives NULL for an error.
// It also returns the condition under which that value is unknown. parts are those of e that can
// fail by themselves.
func (c *checker) value(n plan.Node, u uncertainRows, e plan.Expr, parts ...plan.Expr) (value, unknown plan.Expr) {
	if !canComputeAgain(e) {
		return nullFor(e), always
	}
	var reasons []plan.Expr
	for _, col := range plan.ColumnsIn(e) {
		reasons = append(reasons, u.unknown[col])
	}
	for _, x := range parts {
		if u.failing != nil && plan.Equal(x, u.failing) {
			reasons = append(reasons, always)
		} else if c.hasBadValues(n, x) {
			reasons = append(reasons, withColumns(plan.And(mayFail(x), failsFor(x)), u.values))
		}
	}
	return withColumns(tried(e), u.values), anyOf(reasons...)
}

// condition is value for a condition, which may be nil. mayHold is true where that is true or
// unknown.
func (c *checker) condition(n plan.Node, u uncertainRows, cond plan.Expr) (mayHold, unknown plan.Expr) {
	mayHold, unknown = always, never
	for _, e := range plan.Conjuncts(cond) {
		value, isUnknown := c.value(n, u, withoutRecheck(e), partsOf(e)...)
		mayHold, unknown = plan.And(mayHold, anyOf(value, isUnknown)), anyOf(unknown, isUnknown)
	}
	return Simplify(mayHold), unknown
}

// tried returns e with function.Try around the outermost calls that can fail.
func tried(e plan.Expr) plan.Expr {
	switch {
	case !canFail(e):
		return e
	case isRecheck(e):
		return tried(withoutRecheck(e))
	case plan.CanFail(e):
		return try(e)
	}
	return mapChildren(e, tried)
}

// failsFor returns a condition that is true just where x fails.
func failsFor(x plan.Expr) plan.Expr { return &plan.IsNull{X: try(&plan.IsNull{X: x})} }

// mayFail returns a condition that is true where an error of x may change its value, and for few
// other rows. It takes less time than failsFor.
func mayFail(x plan.Expr) plan.Expr {
	var nulls []plan.Expr
	plan.Walk(tried(x), func(e plan.Expr) bool {
		isTried := plan.CallOf(function.Try, e) != nil
		if isTried {
			nulls = append(nulls, &plan.IsNull{X: e})
		}
		return !isTried
	})
	cond := plan.Or(nulls...)
	plan.EachColumn(x, func(c *plan.Column) {
		if rejectsNulls(&plan.Not{X: &plan.IsNull{X: x}}, func(col int) bool { return col == c.Index }) {
			cond = plan.And(&plan.Not{X: &plan.IsNull{X: c}}, cond)
		}
	})
	return cond
}
