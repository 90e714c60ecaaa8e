package optimize

import (
	"cmp"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
)

// An Inequality is a condition Left <= Right between the two sides of a Join, or a variant of it.
// Sorted rows can be searched by it.
type Inequality struct {
	Left, Right plan.Expr // both have one type, and each is over the columns of its own side
	Greater     bool      // >= in place of <=
	Strict      bool      // equal values do not match
	// OpenLeft and OpenRight say that a NULL on that side matches every row.
	OpenLeft, OpenRight bool
}

// Flipped returns the same condition with its sides exchanged.
func (q Inequality) Flipped() Inequality {
	return Inequality{q.Right, q.Left, !q.Greater, q.Strict, q.OpenRight, q.OpenLeft}
}

// sign returns the operator of q.
func (q Inequality) sign() string {
	sign := "<="
	if q.Greater {
		sign = ">="
	}
	if q.Strict {
		return sign[:1]
	}
	return sign
}

// Inequalities returns what follows from the conditions of On beside its Keys. The rest, which may
// be nil, has the conditions that these do not replace.
func Inequalities(n *plan.Join) (all []Inequality, rest plan.Expr) {
	_, residual := n.Keys()
	width := plan.WidthOf(n.Left)
	for _, c := range plan.Conjuncts(residual) {
		found, exact := inequalitiesOf(c, width)
		all = append(all, found...)
		if !exact {
			rest = plan.And(rest, c)
		}
	}
	return all, rest
}

// inequalitiesOf returns the inequalities that cond implies, and whether they imply it in turn.
func inequalitiesOf(cond plan.Expr, width int) (all []Inequality, exact bool) {
	switch s := plan.SideOf(cond, width); {
	case plan.Volatile(cond):
		return nil, false
	case s == plan.LeftSide: // an outer join keeps such conditions
		return []Inequality{{Left: cond, Right: plan.BoolConst(true), Greater: true}}, true
	case s == plan.RightSide:
		return []Inequality{{Left: plan.BoolConst(true), Right: plan.Shift(cond, -width)}}, true
	}
	if original := prefiltered(cond); original != nil {
		all, _ = inequalitiesOf(original, width)
		return all, false
	}
	if q, ok := plainInequality(cond, width); ok {
		return []Inequality{q}, true
	}
	if q, ok := openInequality(cond, width); ok {
		return []Inequality{q}, false
	}
	c, ok := cond.(*plan.Call)
	if !ok || inequality(c) == nil && c.Func.Name != "=" {
		return nil, false
	}
	e, limit, sign := c.Args[0], c.Args[1], c.Func.Name[0]
	if plan.SideOf(limit, width) == plan.BothSides {
		e, limit, sign = limit, e, c.Func.Flipped[0]
	}
	if sign == '=' { // such as b.x - a.x = 1
		return append(solve(e, limit, false, width), solve(e, limit, true, width)...), false
	}
	return solve(e, limit, sign == '>', width), false
}

// plainInequality recognizes a comparison with an argument from each side.
func plainInequality(cond plan.Expr, width int) (Inequality, bool) {
	c := inequality(cond)
	if c == nil || c.Args[0].Type() != c.Args[1].Type() {
		return Inequality{}, false
	}
	q := Inequality{Left: c.Args[0], Right: c.Args[1], Greater: c.Func.Name[0] == '>', Strict: len(c.Func.Name) == 1}
	return q.bySides(width)
}

// bySides takes an inequality over the columns of a join, and returns it over those of the sides.
func (q Inequality) bySides(width int) (Inequality, bool) {
	if plan.SideOf(q.Left, width) == plan.RightSide {
		q = q.Flipped()
	}
	ok := plan.SideOf(q.Left, width) == plan.LeftSide && plan.SideOf(q.Right, width) == plan.RightSide
	q.Right = plan.Shift(q.Right, -width)
	return q, ok
}

// openInequality recognizes x < until OR until IS NULL.
func openInequality(cond plan.Expr, width int) (Inequality, bool) {
	or, ok := cond.(*plan.Logic)
	if !ok || !or.Or || len(or.Args) != 2 {
		return Inequality{}, false
	}
	for i, x := range or.Args {
		q, compares := plainInequality(x, width)
		if null, ok := or.Args[1-i].(*plan.IsNull); ok && compares && !null.Negate {
			q.OpenLeft, q.OpenRight = nullWith(q.Left, null.X), nullWith(plan.Shift(q.Right, width), null.X)
			return q, q.OpenLeft != q.OpenRight
		}
	}
	return Inequality{}, false
}

// nullWith reports whether e is NULL wherever x is.
func nullWith(e, x plan.Expr) bool {
	if plan.Equal(e, x) {
		return true
	}
	switch e := e.(type) {
	case *plan.Cast:
		return nullWith(e.X, x)
	case *plan.Call:
		onlyChecks := e.Func.Name == "COALESCE" && len(e.Args) == 1
		return (onlyChecks || !e.Overload.NullSafe) && slices.ContainsFunc(e.Args, func(a plan.Expr) bool { return nullWith(a, x) })
	}
	return false
}

// solve returns inequalities that follow from e <= limit, or from e >= limit, where e uses both
// sides: it moves terms to the limit until e uses only one. They may overflow where e does not.
func solve(e, limit plan.Expr, greater bool, width int) []Inequality {
	if plan.SideOf(limit, width) == plan.BothSides || e.Type() != limit.Type() || e.Type() != column.Int && e.Type() != column.Float {
		return nil
	}
	if q, ok := (Inequality{Left: e, Right: limit, Greater: greater}).bySides(width); ok {
		return []Inequality{q}
	}
	if args := plan.CallOf(function.Try, e); args != nil {
		return solve(args[0], limit, greater, width)
	}
	if c, ok := e.(*plan.Cast); ok && c.X.Type() == column.Int && c.To == column.Float {
		return solve(c.X, &plan.Cast{X: withMargin(limit, greater, limit), To: column.Int}, greater, width)
	}
	c, ok := e.(*plan.Call)
	if ok && c.Func == function.OfUnits {
		return solve(plan.Operator("/", &plan.Cast{X: c.Args[0], To: column.Float}, c.Args[1]), limit, greater, width)
	}
	if !ok || c.Func.IsUser() || slices.ContainsFunc(c.Args, func(x plan.Expr) bool { return x.Type() != e.Type() }) ||
		plan.ExprSize(limit, nil, maxSolvedSize) >= maxSolvedSize {
		return nil
	}
	moved := func(x plan.Expr, sign string, a, b plan.Expr, greater bool) []Inequality {
		return solve(x, withMargin(plan.Operator(sign, a, b), greater, a, b), greater, width)
	}
	var all []Inequality
	switch name := c.Func.Name; {
	case !greater && isDistance(c):
		all = solveDistance(c, limit, width)
	case len(c.Args) != 2:
	case name == "+":
		if all = moved(c.Args[0], "-", limit, c.Args[1], greater); all == nil {
			all = moved(c.Args[1], "-", limit, c.Args[0], greater)
		}
	case name == "-":
		if all = moved(c.Args[0], "+", limit, c.Args[1], greater); all == nil {
			all = moved(c.Args[1], "-", c.Args[0], limit, !greater)
		}
	case name == "/" && plan.ConstAt(c, 1).Float > 0:
		product := plan.Operator("*", limit, c.Args[1])
		all = solve(c.Args[0], withMargin(product, greater, product, c.Args[1]), greater, width)
	case name == "*" && plan.ConstAt(c, 1).Int > 0: // the quotient lies between its floor and its ceiling
		all = solve(c.Args[0], plan.Operator("DIV", limit, c.Args[1]), greater, width)
	}
	return all
}

// isDistance reports whether e is never negative because it is an absolute value, a square or a
// square root, or the sum or the greatest of such.
func isDistance(e plan.Expr) bool {
	c, ok := e.(*plan.Call)
	if !ok || c.Func.IsUser() {
		return false
	}
	switch cmp.Or(c.Func.Lenient, c.Func).Name {
	case "ABS", "SQRT":
		return true
	case "POW":
		return plan.ConstAt(c, 1).Float == 2
	case "*":
		return plan.Equal(c.Args[0], c.Args[1])
	case "+", "GREATEST", function.Try.Name:
		return !slices.ContainsFunc(c.Args, func(x plan.Expr) bool { return !isDistance(x) })
	}
	return false
}

// solveDistance is solve for c <= limit, if c isDistance. For a circle or a diamond, it returns
// the square around it.
func solveDistance(c *plan.Call, limit plan.Expr, width int) (all []Inequality) {
	const underflow = 1e-150 // the square of a smaller number may be rounded to 0
	x := c.Args[0]
	switch cmp.Or(c.Func.Lenient, c.Func).Name {
	case "+", "GREATEST":
		for _, term := range c.Args {
			all = append(all, solve(term, limit, false, width)...)
		}
		return all
	case "SQRT":
		limit = padded(limit, underflow)
		return solve(x, plan.Operator("*", limit, limit), false, width)
	case "POW", "*":
		root := plan.MustCall(plan.LookupFunc("SQRT"), plan.MustCall(plan.LookupFunc("ABS"), plan.Convert(limit, column.Float)))
		x, limit = plan.Convert(x, column.Float), padded(root, underflow)
	}
	negated := plan.Operator("-", plan.Convert(plan.IntConst(0), limit.Type()), limit)
	return append(solve(x, limit, false, width), solve(x, negated, true, width)...)
}

// padded returns more than the FLOAT x, by some rounding errors and by a constant.
func padded(x plan.Expr, more float64) plan.Expr {
	x = plan.Operator("*", x, &plan.Const{Value: column.FloatValue(1 + 1e-14)})
	return plan.Operator("+", x, &plan.Const{Value: column.FloatValue(more)})
}

// maxSolvedSize limits the expressions that solve makes, which double with each FLOAT that it
// moves.
const maxSolvedSize = 200

// withMargin widens a limit by more than the rounding errors of a calculation with some FLOATs.
func withMargin(limit plan.Expr, lower bool, operands ...plan.Expr) plan.Expr {
	if limit.Type() != column.Float {
		return limit
	}
	abs, _ := function.Lookup("ABS")
	margin := 1e-14
	if lower {
		margin = -margin
	}
	for _, x := range operands {
		limit = plan.Operator("+", limit, plan.Operator("*", plan.MustCall(abs, x), &plan.Const{Value: column.FloatValue(margin)}))
	}
	return limit
}
