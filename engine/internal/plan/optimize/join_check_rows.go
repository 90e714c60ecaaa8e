package optimize

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
)

// uncertainRows stands for rows of an operator, of which not all is known: a value may depend on an
// error, or on what cannot be computed again. All expressions but failing are over rows. A
// condition that is NULL counts as false.
type uncertainRows struct {
	rows     plan.Node
	values   []plan.Expr  // for each column of the operator
	unknown  []plan.Expr  // for each value, true where it may be another
	doubtful plan.Expr    // true where the operator may not have the row
	sides    [2]plan.Expr // only for the result of pairsOf: doubtful of each side

	// These are for rows that an error may change.
	args    []plan.Expr // the columns for which the expression has failed
	failing plan.Expr   // that expression, as long as values are those of its operands
}

// always and never are the conditions of uncertainRows that need no column.
var always, never plan.Expr = plan.BoolConst(true), plan.BoolConst(false)

// anyOf is plan.Or, but gives always or never where it can.
func anyOf(conds ...plan.Expr) plan.Expr {
	conds = slices.DeleteFunc(slices.Clone(conds), func(e plan.Expr) bool { return e == never })
	switch {
	case len(conds) == 0:
		return never
	case slices.Contains(conds, always):
		return always
	}
	return plan.Or(conds...)
}

// allOf is plan.And, but gives always or never where it can.
func allOf(conds ...plan.Expr) plan.Expr {
	conds = slices.DeleteFunc(slices.Clone(conds), func(e plan.Expr) bool { return e == always })
	switch {
	case len(conds) == 0:
		return always
	case slices.Contains(conds, never):
		return never
	}
	return plan.And(conds...)
}

func isNot(cond plan.Expr) plan.Expr { return &plan.Not{X: orFalse(cond)} }

func nullFor(e plan.Expr) plan.Expr {
	return &plan.Const{Value: column.Null(e.Type()), Kind: plan.TypeOf(e).Kind}
}

// certain returns the rows that n has if its errors give NULL.
func certain(n plan.Node) uncertainRows {
	n = plan.Transform(n, func(n plan.Node) plan.Node { return plan.MapExprs(n, tried) })
	unknown := slices.Repeat([]plan.Expr{never}, plan.WidthOf(n))
	return uncertainRows{rows: n, values: plan.ColumnsOf(n), unknown: unknown, doubtful: never}
}

// withUnknownValues returns a row of n for each of u, of which nothing is known.
func (u uncertainRows) withUnknownValues(n plan.Node) uncertainRows {
	out := uncertainRows{rows: u.rows, doubtful: always, args: u.args}
	for _, c := range plan.ColumnsOf(n) {
		out.values, out.unknown = append(out.values, nullFor(c)), append(out.unknown, always)
	}
	return out
}

// isUncertain returns a condition that is true unless all is known of a row.
func (u uncertainRows) isUncertain() plan.Expr { return anyOf(anyOf(u.unknown...), u.doubtful) }

func (u uncertainRows) where(cond plan.Expr) uncertainRows {
	u.rows = filter(u.rows, []plan.Expr{cond})
	return u
}

// failingFor returns the rows for which x fails, and a few others.
func (u uncertainRows) failingFor(x plan.Expr) uncertainRows {
	u.failing = x
	for _, col := range plan.ColumnsIn(x) {
		u.args = append(u.args, u.values[col])
	}
	return u.where(withColumns(mayFail(x), u.values))
}

// mapped returns u with f applied to its expressions, except for always and never.
func (u uncertainRows) mapped(f func(plan.Expr) plan.Expr) uncertainRows {
	each := func(es ...plan.Expr) []plan.Expr {
		es = slices.Clone(es)
		for i, e := range es {
			if e != always && e != never {
				es[i] = f(e)
			}
		}
		return es
	}
	u.values, u.unknown, u.doubtful, u.args = each(u.values...), each(u.unknown...), each(u.doubtful)[0], each(u.args...)
	return u
}

// projected returns u over rows that have TRUE, and then a column for each of its expressions.
func (u uncertainRows) projected() uncertainRows {
	p := &plan.Project{Input: u.rows, Exprs: []plan.Expr{always}, Names: []string{"x"}}
	u = u.mapped(func(e plan.Expr) plan.Expr {
		p.Exprs, p.Names = append(p.Exprs, e), append(p.Names, "x")
		return plan.ColumnFor(e, len(p.Exprs)-1, "x")
	})
	u.rows, u.failing = p, nil
	return u
}

// unionOf returns the rows of all parts, which have no args.
func unionOf(parts ...uncertainRows) uncertainRows {
	// A condition becomes a column of all parts unless it is never in each.
	align := func(cond func(*uncertainRows) *plan.Expr) {
		if !slices.ContainsFunc(parts, func(u uncertainRows) bool { return *cond(&u) != never }) {
			return
		}
		for i := range parts {
			*cond(&parts[i]) = orFalse(*cond(&parts[i]))
		}
	}
	for i := range parts {
		parts[i].unknown = slices.Clone(parts[i].unknown)
	}
	for col := range parts[0].unknown {
		align(func(u *uncertainRows) *plan.Expr { return &u.unknown[col] })
	}
	align(func(u *uncertainRows) *plan.Expr { return &u.doubtful })
	all, union := parts[0].projected(), &plan.Union{}
	for _, u := range parts {
		union.Ins = append(union.Ins, u.projected().rows)
	}
	all.rows = union
	return all
}

// possible returns all rows that n may have, whatever stands in place of its errors.
func (c *checker) possible(n plan.Node) uncertainRows {
	u, ok := c.rows[n]
	if !ok {
		u = c.findPossible(n)
		c.rows[n] = u
	}
	return u
}

func (c *checker) findPossible(n plan.Node) uncertainRows {
	if canRunAgain(n) && !c.hasErrors(n) {
		return certain(n)
	}
	switch n := n.(type) {
	case *plan.Filter, *plan.Project:
		return c.changed(n, 0, c.possible(n.Inputs()[0]))
	case *plan.Join:
		return c.joined(n, c.possible(n.Left), c.possible(n.Right), plan.NoSide)
	case *plan.Union:
		var parts []uncertainRows
		for _, in := range n.Ins {
			parts = append(parts, c.possible(in))
		}
		return unionOf(parts...)
	}
	if canRunAgain(n) {
		return c.withAlternatives(n)
	}
	_, isLimit := n.(*plan.Limit) // its input may have no end
	if a, ok := n.(*plan.Aggregate); isLimit || len(n.Inputs()) != 1 || ok && len(a.Keys) == 0 {
		return certain(plan.NewValues(nil, nil)).withUnknownValues(n)
	}
	return c.passed(n, c.possible(n.Inputs()[0]))
}

// hasErrors reports whether an expression in n or below it may have bad values.
func (c *checker) hasErrors(n plan.Node) bool {
	return slices.ContainsFunc(n.Inputs(), c.hasErrors) ||
		slices.ContainsFunc(plan.Exprs(n), func(e plan.Expr) bool { return c.failsIn(n, e) })
}

// failsIn reports whether e, an expression of n, may have bad values.
func (c *checker) failsIn(n plan.Node, e plan.Expr) bool {
	if !canFail(e) {
		return false
	}
	parts := []plan.Expr{e}
	if conditionsOf(n) != nil {
		parts = partsOfAll(e)
	}
	return slices.ContainsFunc(parts, func(x plan.Expr) bool { return c.hasBadValues(operandRows(n), x) })
}

// withAlternatives is possible for an operator with one input that can run again: the rows that it
// has if errors give NULL, and those that the errors may change.
func (c *checker) withAlternatives(n plan.Node) uncertainRows {
	in := n.Inputs()[0]
	u := c.possible(in)
	reasons := []plan.Expr{u.isUncertain()}
	for _, e := range plan.Exprs(n) {
		_, unknown := c.value(in, u, e, e)
		reasons = append(reasons, unknown)
	}
	withNulls := certain(n)
	withNulls.doubtful = always
	return unionOf(withNulls, c.changed(n, 0, u.where(anyOf(reasons...))))
}

// changed returns the rows of n that u, which stands for some rows of its input i, may change.
func (c *checker) changed(n plan.Node, i int, u uncertainRows) uncertainRows {
	switch n := n.(type) {
	case *plan.Union:
		return u
	case *plan.Join:
		if i == 0 {
			return c.joined(n, u, c.possible(n.Right), plan.LeftSide)
		}
		return c.joined(n, c.possible(n.Left), u, plan.RightSide)
	case *plan.Filter:
		mayHold, unknown := c.condition(n.Input, u, n.Cond)
		u.doubtful = anyOf(u.doubtful, unknown)
		return u.where(mayHold).projected()
	case *plan.Project:
		out := c.passed(n, u)
		out.doubtful = u.doubtful
		return out.projected()
	case *plan.Window: // the rest of the partition may change
		out := c.passed(n, u)
		for col, e := range plan.ColumnsOf(n) {
			if !contains(n.Partition, e) {
				out.unknown[col] = always
			}
		}
		return out
	case *plan.Sort:
		if n.Limit < 0 && n.Offset == 0 {
			return c.passed(n, u)
		}
	case *plan.Aggregate, *plan.FlatMap:
		return c.passed(n, u)
	}
	return u.withUnknownValues(n)
}

// passed returns a row of n for each of u, which stands for rows of its input. Only the values are
// known that n takes from that one row.
func (c *checker) passed(n plan.Node, u uncertainRows) uncertainRows {
	out := u.withUnknownValues(n)
	for col, e := range plan.ColumnsOf(n) {
		if from := plan.Origin(n, e.(*plan.Column)); from.Input != nil {
			out.values[col], out.unknown[col] = c.value(from.Input, u, from.Expr, from.Expr)
		}
	}
	return out
}
