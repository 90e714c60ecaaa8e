package plan

import (
	"cmp"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
)

// An Inequality is a condition Left <= Right between the two sides of a Join, or a variant of it.
// Sorted rows can be searched by it.
type Inequality struct {
	Left, Right Expr // both have one type, and each is over the columns of its own side
	Greater     bool // >= in place of <=
	Strict      bool // equal values do not match
	// OpenLeft and OpenRight say that a NULL on that side matches every row.
	OpenLeft, OpenRight bool
}

// Flipped returns the same condition with its sides exchanged.
func (q Inequality) Flipped() Inequality {
	return Inequality{q.Right, q.Left, !q.Greater, q.Strict, q.OpenRight, q.OpenLeft}
}

// Inequalities returns what follows from the conditions of On beside its Keys. The rest, which may
// be nil, has the conditions that these do not replace.
func (n *Join) Inequalities() (all []Inequality, rest Expr) {
	_, residual := n.Keys()
	width := WidthOf(n.Left)
	for _, c := range Conjuncts(residual) {
		found, exact := inequalitiesOf(c, width)
		all = append(all, found...)
		if !exact {
			rest = And(rest, c)
		}
	}
	return all, rest
}

// inequalitiesOf returns the inequalities that cond implies, and whether they imply it in turn.
func inequalitiesOf(cond Expr, width int) (all []Inequality, exact bool) {
	switch s := sideOf(cond, width); {
	case volatile(cond):
		return nil, false
	case s == leftSide: // an outer join keeps such conditions
		return []Inequality{{Left: cond, Right: boolean(true), Greater: true}}, true
	case s == rightSide:
		return []Inequality{{Left: boolean(true), Right: shift(cond, -width)}}, true
	}
	if q, ok := plainInequality(cond, width); ok {
		return []Inequality{q}, true
	}
	if q, ok := openInequality(cond, width); ok {
		return []Inequality{q}, false
	}
	c, ok := cond.(*Call)
	if !ok || inequality(c) == nil && c.Func.Name != "=" {
		return nil, false
	}
	e, limit, sign := c.Args[0], c.Args[1], c.Func.Name[0]
	if sideOf(limit, width) == bothSides {
		e, limit, sign = limit, e, c.Func.Flipped[0]
	}
	if sign == '=' { // such as b.x - a.x = 1
		return append(solve(e, limit, false, width), solve(e, limit, true, width)...), false
	}
	return solve(e, limit, sign == '>', width), false
}

// plainInequality recognizes a comparison with an argument from each side.
func plainInequality(cond Expr, width int) (Inequality, bool) {
	c := inequality(cond)
	if c == nil || c.Args[0].Type() != c.Args[1].Type() {
		return Inequality{}, false
	}
	q := Inequality{Left: c.Args[0], Right: c.Args[1], Greater: c.Func.Name[0] == '>', Strict: len(c.Func.Name) == 1}
	return q.bySides(width)
}

// bySides takes an inequality over the columns of a join, and returns it over those of the sides.
func (q Inequality) bySides(width int) (Inequality, bool) {
	if sideOf(q.Left, width) == rightSide {
		q = q.Flipped()
	}
	ok := sideOf(q.Left, width) == leftSide && sideOf(q.Right, width) == rightSide
	q.Right = shift(q.Right, -width)
	return q, ok
}

// openInequality recognizes x < until OR until IS NULL.
func openInequality(cond Expr, width int) (Inequality, bool) {
	or, ok := cond.(*Logic)
	if !ok || !or.Or || len(or.Args) != 2 {
		return Inequality{}, false
	}
	for i, x := range or.Args {
		q, compares := plainInequality(x, width)
		if null, ok := or.Args[1-i].(*IsNull); ok && compares && !null.Negate {
			q.OpenLeft, q.OpenRight = nullWith(q.Left, null.X), nullWith(shift(q.Right, width), null.X)
			return q, q.OpenLeft != q.OpenRight
		}
	}
	return Inequality{}, false
}

// nullWith reports whether e is NULL wherever x is.
func nullWith(e, x Expr) bool {
	if Equal(e, x) {
		return true
	}
	switch e := e.(type) {
	case *Cast:
		return nullWith(e.X, x)
	case *Call:
		onlyChecks := e.Func.Name == "COALESCE" && len(e.Args) == 1
		return (onlyChecks || !e.Overload.NullSafe) && slices.ContainsFunc(e.Args, func(a Expr) bool { return nullWith(a, x) })
	}
	return false
}

// solve returns inequalities that follow from e <= limit, or from e >= limit, where e uses both
// sides: it moves terms to the limit until e uses only one. They may overflow where e does not.
func solve(e, limit Expr, greater bool, width int) []Inequality {
	if sideOf(limit, width) == bothSides || e.Type() != limit.Type() || e.Type() != column.Int && e.Type() != column.Float {
		return nil
	}
	if q, ok := (Inequality{Left: e, Right: limit, Greater: greater}).bySides(width); ok {
		return []Inequality{q}
	}
	if c, ok := e.(*Cast); ok && c.X.Type() == column.Int && c.To == column.Float {
		return solve(c.X, &Cast{X: withMargin(limit, greater, limit), To: column.Int}, greater, width)
	}
	c, ok := e.(*Call)
	if ok && c.Func == function.OfUnits {
		return solve(Operator("/", &Cast{X: c.Args[0], To: column.Float}, c.Args[1]), limit, greater, width)
	}
	if !ok || c.Func.IsUser() || slices.ContainsFunc(c.Args, func(x Expr) bool { return x.Type() != e.Type() }) || size(limit, nil, maxSolvedSize) >= maxSolvedSize {
		return nil
	}
	moved := func(x Expr, sign string, a, b Expr, greater bool) []Inequality {
		return solve(x, withMargin(Operator(sign, a, b), greater, a, b), greater, width)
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
	case name == "/" && constAt(c, 1).Float > 0:
		product := Operator("*", limit, c.Args[1])
		all = solve(c.Args[0], withMargin(product, greater, product, c.Args[1]), greater, width)
	case name == "*" && constAt(c, 1).Int > 0: // the quotient lies between its floor and its ceiling
		all = solve(c.Args[0], Operator("DIV", limit, c.Args[1]), greater, width)
	}
	return all
}

// isDistance reports whether e is never negative because it is an absolute value, a square or a
// square root, or the sum or the greatest of such.
func isDistance(e Expr) bool {
	c, ok := e.(*Call)
	if !ok || c.Func.IsUser() {
		return false
	}
	switch cmp.Or(c.Func.Lenient, c.Func).Name {
	case "ABS", "SQRT":
		return true
	case "POW":
		return constAt(c, 1).Float == 2
	case "*":
		return Equal(c.Args[0], c.Args[1])
	case "+", "GREATEST":
		return !slices.ContainsFunc(c.Args, func(x Expr) bool { return !isDistance(x) })
	}
	return false
}

// solveDistance is solve for c <= limit, if c isDistance. For a circle or a diamond, it returns
// the square around it.
func solveDistance(c *Call, limit Expr, width int) (all []Inequality) {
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
		return solve(x, Operator("*", limit, limit), false, width)
	case "POW", "*":
		root := MustCall(lookup("SQRT"), MustCall(lookup("ABS"), Convert(limit, column.Float)))
		x, limit = Convert(x, column.Float), padded(root, underflow)
	}
	negated := Operator("-", Convert(IntConst(0), limit.Type()), limit)
	return append(solve(x, limit, false, width), solve(x, negated, true, width)...)
}

// padded returns more than the FLOAT x, by some rounding errors and by a constant.
func padded(x Expr, more float64) Expr {
	x = Operator("*", x, &Const{Value: column.FloatValue(1 + 1e-14)})
	return Operator("+", x, &Const{Value: column.FloatValue(more)})
}

// maxSolvedSize limits the expressions that solve makes, which double with each FLOAT that it
// moves.
const maxSolvedSize = 200

// withMargin widens a limit by more than the rounding errors of a calculation with some FLOATs.
func withMargin(limit Expr, lower bool, operands ...Expr) Expr {
	if limit.Type() != column.Float {
		return limit
	}
	abs, _ := function.Lookup("ABS")
	margin := 1e-14
	if lower {
		margin = -margin
	}
	for _, x := range operands {
		limit = Operator("+", limit, Operator("*", MustCall(abs, x), &Const{Value: column.FloatValue(margin)}))
	}
	return limit
}
