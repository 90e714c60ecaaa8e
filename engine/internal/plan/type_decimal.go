package plan

import (
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/internal/collate"
	"github.com/eau2db/eau2/internal/decimal"
)

// ToDecimal returns x, a number or a string, as a value of the DECIMAL type t. It rounds half away
// from zero, as the digits are written.
func ToDecimal(x Expr, t collate.Type) Expr {
	switch from := TypeOf(x); {
	case from.Of == column.Decimal && (t.AnyScale || !from.AnyScale && from.Scale <= t.Scale):
		return WithKind(x, t.Kind)
	case t.AnyScale && from.Storage == column.String && from.Of != column.Amount && !from.Days:
		return OfDigits(x, t)
	case t.AnyScale:
		return &Cast{X: Convert(x, column.Float), To: column.Float, Kind: t.Kind}
	}
	args := []Expr{Convert(x, column.Float), integer(int64(t.Scale))}
	if x.Type() == column.String {
		args = append(args, x)
	}
	return TypedCall(function.AsDecimal, t, args...)
}

// Numeric returns the INT x as a DECIMAL.
func Numeric(x Expr) Expr { return ofUnits(Convert(x, column.Float), decimalType(maxScale, 0)) }

// WholeOf returns the INT that Numeric has made x of, with all its digits, or nil.
func WholeOf(x Expr) Expr {
	if args := callOf(function.OfUnits, x); args != nil && constAt(x.(*Call), 1).Float == 1 {
		if c, ok := args[0].(*Cast); ok && c.X.Type() == column.Int {
			return c.X
		}
	}
	return nil
}

// Inexact returns the FLOAT x as one that is neither a DECIMAL nor a literal.
func Inexact(x Expr) Expr {
	if _, ok := decimalOf(x, TypeOf(x)); ok {
		return &Cast{X: x, To: column.Float}
	}
	return x
}

// decimalOf returns the type that e, of type t, has next to a DECIMAL. ok is false unless its
// values are exact: those of a DECIMAL, whole numbers, LONG_DIGITS and literals.
func decimalOf(e Expr, t collate.Type) (_ collate.Type, ok bool) {
	switch c, _ := e.(*Case); {
	case t.Of == column.Decimal:
		return t, true
	case FitsAnyType(e):
		return collate.Decimal(1, 0), true
	case t.Of == column.LongDigits && t.Precision > 0:
		return collate.Decimal(int(t.Precision), int(t.Scale)), true
	case t.Of == column.LongDigits:
		return collate.Numeric, true
	case t.Storage == column.String:
		return collate.Decimal(19, 0), t.Of == column.Digits
	case t.Storage == column.Float && computedLiterals(e).Of == column.Decimal:
		return computedLiterals(e).Type(), true
	case c != nil && t.Storage == column.Float:
		results := []Expr{c.Else}
		for _, w := range c.Whens {
			results = append(results, w.Then)
		}
		if !slices.ContainsFunc(results, func(x Expr) bool { _, ok := x.(*Const); return !ok }) {
			return commonDecimal(results, nil)
		}
	}
	if c, ok := e.(*Const); ok {
		digits := strconv.FormatFloat(c.Value.Float+float64(c.Value.Int), 'f', -1, 64)
		if c.Value.Str != "" {
			digits = c.Value.Str
		}
		whole, fraction, _ := strings.Cut(strings.TrimLeft(digits, "-0"), ".")
		n := len(whole) + len(fraction)
		return collate.Decimal(max(1, n), len(fraction)), n <= 15 && !math.IsInf(c.Value.Float, 0) || t.Storage != column.Float || c.Value.Str != "" && n <= 2*maxScale
	}
	return collate.Decimal(19, 0), t.Storage != column.Float
}

// computedLiterals returns the DECIMAL of a FLOAT that is no constant, but has only literals.
func computedLiterals(e Expr) collate.Kind {
	switch e := e.(type) {
	case *Column:
		return e.Literals
	case *Subquery:
		return LiteralsOf(e.Plan, 0)
	case *Call:
		if e.Func == function.OfUnits {
			return decimalType(maxScale, scaleOfUnits(e)).Kind
		}
	}
	return collate.Kind{}
}

// Literals returns the DECIMAL that es are next to one, if they are FLOATs that were written as
// literals, or whole numbers. Otherwise it returns the zero Kind.
func Literals(es ...Expr) collate.Kind {
	t, _ := commonDecimal(es, nil)
	return t.Kind
}

// LiteralsOf is Literals for a FLOAT column of a bound plan.
func LiteralsOf(n Node, col int) collate.Kind {
	switch n := n.(type) {
	case *Values:
		return n.Literals.At(col)
	case *Union:
		common := collate.Decimal(0, 0)
		for _, in := range n.Ins {
			common = common.With(collate.NewType(column.Float, LiteralsOf(in, col)))
		}
		return common.Kind
	}
	from := Origin(n, &Column{Index: col, T: column.Float})
	c, isColumn := from.Expr.(*Column)
	switch {
	case from.Input == nil:
		return collate.Kind{}
	case isColumn && c.Literals.Of != column.Decimal:
		return LiteralsOf(from.Input, c.Index)
	}
	if cast, ok := from.Expr.(*Cast); ok && cast.X.Type() == column.Int { // as a side of a UNION
		if c, ok := cast.X.(*Column); !ok || !isConst(Origin(from.Input, c).Expr) {
			return collate.Kind{}
		}
	}
	return Literals(from.Expr)
}

// commonDecimal returns the DECIMAL that holds the values of all es, if there is one. types has
// their types, unless it is nil.
func commonDecimal(es []Expr, types []collate.Type) (common collate.Type, ok bool) {
	common = collate.Decimal(0, 0)
	for i, e := range es {
		t := collate.Type{Storage: e.Type()}
		if args := callOf(function.SameID, e); args != nil {
			e = args[1]
		}
		if c, ok := e.(*Cast); ok && c.X.Type() < column.Float && c.To == column.Float {
			t.Storage = column.Int // beside the others, it has been converted
		}
		if types != nil && types[i].Of != column.NoKind {
			t = types[i]
		}
		if t, ok = decimalOf(e, t); !ok {
			return collate.Type{Storage: column.Float}, false
		}
		common = common.With(t)
	}
	return common, true
}

// asDecimals replaces the LONG_DIGITS among es whose kind is chosen by their DECIMALs, if all of es
// are exact.
func asDecimals(es []Expr, chosen func(collate.Kind) bool) {
	isChosen := func(e Expr) bool { return KindOf(e).Of == column.LongDigits && chosen(KindOf(e)) }
	isInexact := func(e Expr) bool {
		_, ok := decimalOf(e, TypeOf(e))
		return !ok
	}
	if !slices.ContainsFunc(es, isChosen) || slices.ContainsFunc(es, isInexact) {
		return
	}
	for i, e := range es {
		if isChosen(e) {
			t, _ := decimalOf(e, TypeOf(e))
			es[i] = OfDigits(e, t)
		}
	}
}

// maxScale is the largest fixed scale of a result. Beyond it, each value has its own.
const maxScale = 38

// decimalType returns the type with a number of digits before and after the point.
func decimalType(whole, scale int) collate.Type {
	return collate.Decimal(max(1, scale, min(whole+scale, maxScale)), scale)
}

// applyDecimal is Apply for a function that must know the scales of its arguments, or gives its
// result one. It returns nil for all others. Arithmetic on literals alone is exact, too, but its
// result is a literal again.
func applyDecimal(f *function.Func, args []Expr) Expr {
	computes := f.Class == "operator" || f.Class == "numeric"
	isLong := func(x Expr) bool { return computes && KindOf(x).Of == column.LongDigits }
	if f.IsUser() || f.IsComparison() || !slices.ContainsFunc(args, func(x Expr) bool { return x.Type() == column.Float || isLong(x) }) {
		return nil
	}
	types, literals, constants, some := make([]collate.Type, len(args)), true, true, false
	for i, x := range args {
		c, _ := x.(*Const)
		constant := c != nil && c.Value.Valid
		types[i] = TypeOf(x)
		some, constants = some || types[i].Of == column.Decimal || isLong(x), constants && constant
		literals = literals && (constant || x.Type() == column.Float && computedLiterals(x).Of == column.Decimal)
	}
	if !some && !literals {
		return nil
	}
	plain, err := NewCallOf(f, asNumbers(f, args)...)
	if err != nil || plain.(*Call).Args[0].Type() != column.Float && f.Name != "IF" {
		return nil
	}
	a, aExact := decimalOf(args[0], types[0])
	b, bExact := decimalOf(args[len(args)-1], types[len(args)-1])
	xs, whole, scale := plain.(*Call).Args, int(max(a.Precision-a.Scale, b.Precision-b.Scale)), int(max(a.Scale, b.Scale))
	switch name := f.Name; {
	case f.Class == "conditional" && some:
		if name == "IF" {
			args, types = args[1:], types[1:]
		}
		t, _ := commonDecimal(args, types)
		return WithKind(plain, t.Kind)
	case !aExact || !bExact:
		return nil
	case name == "*":
		whole, scale = int(a.Precision-a.Scale)+int(b.Precision-b.Scale), int(a.Scale)+int(b.Scale)
	}
	switch {
	case !some && constants:
		return foldLiterals(f.Name, xs, scale)
	case !some && (len(args) != 2 || wideOperators[f.Name] == nil || f.Name == "DIV" || scale > 15):
		return nil
	case !some:
		return WithKind(fixedScale(f, plain, a, decimalType(whole, scale)), collate.Kind{})
	case a.AnyScale || b.AnyScale || scale > maxScale:
		return anyScale(f, plain)
	}
	return fixedScale(f, plain, a, decimalType(whole, scale))
}

// fixedScale returns plain, a call of f on FLOATs, for DECIMALs, or nil if its result is none.
// first is the type of the first argument, and t that of a product, or else the common one.
func fixedScale(f *function.Func, plain Expr, first, t collate.Type) Expr {
	xs, whole, scale := plain.(*Call).Args, int(t.Precision-t.Scale), int(t.Scale)
	switch f.Name {
	case "*":
		return Try(ofUnits(inUnits(plain, scale), t), inUnits(plain, scale))
	case "%": // no remainder is -0
		return ofUnits(inUnits(mustCall(f, inUnits(xs[0], scale), inUnits(xs[1], scale)), 0), t)
	case "+", "-":
		return ofUnits(mustCall(f, inUnits(xs[0], scale), inUnits(xs[1], scale)), decimalType(whole+1, scale))
	case "DIV":
		return mustCall(f, inUnits(xs[0], scale), inUnits(xs[1], scale))
	case "NEG", "ABS":
		return WithKind(plain, first.Kind)
	case "ROUND", "TRUNCATE", "FLOOR", "CEIL":
		if digits, ok := roundedScale(xs); ok {
			scale = min(scale, digits)
		}
		return WithKind(plain, decimalType(int(first.Precision-first.Scale)+1, scale).Kind)
	}
	return nil
}

// anyScale is fixedScale for DECIMALs without one. Only UseWideDecimals makes their arithmetic
// exact.
func anyScale(f *function.Func, plain Expr) Expr {
	switch f.Name {
	case "+", "-", "*", "%", "NEG", "ABS":
		return WithKind(plain, collate.Numeric.Kind)
	case "ROUND", "TRUNCATE", "FLOOR", "CEIL":
		if digits, ok := roundedScale(plain.(*Call).Args); ok && digits < maxScale {
			return WithKind(plain, decimalType(maxScale, digits).Kind)
		}
		return WithKind(plain, collate.Numeric.Kind)
	}
	return nil
}

// roundedScale returns the digits after the point that ROUND or the like leaves, if it is known.
func roundedScale(args []Expr) (_ int, ok bool) {
	if len(args) == 1 {
		return 0, true
	}
	if digits, ok := args[1].(*Const); ok {
		return int(max(0, min(digits.Value.Int, maxScale))), true
	}
	return 0, false
}

// foldLiterals returns the exact result of an operator, which has a scale, or nil.
func foldLiterals(op string, xs []Expr, scale int) Expr {
	if len(xs) != 2 || scale == 0 {
		return nil
	}
	a, b := function.NumberOf(xs[0].(*Const).Value), function.NumberOf(xs[1].(*Const).Value)
	var r decimal.Number
	exact := false
	switch {
	case op == "+":
		r, exact = a.Add(b)
	case op == "-":
		r, exact = a.Sub(b)
	case op == "*":
		r, exact = a.Mul(b)
	case op == "%" && b.Sign() != 0:
		_, r = a.QuoRem(b)
		exact = true
	}
	if !exact {
		return nil
	}
	return &Const{Value: LiteralValue(r)}
}

// LiteralValue returns n as the value of a literal: a FLOAT, with its digits if they are over 15.
func LiteralValue(n decimal.Number) column.Value {
	v := column.FloatValue(n.Nearest())
	if max(0, n.Magnitude())+n.Scale() > 15 {
		v.Str = n.String()
	}
	return v
}

func inUnits(x Expr, scale int) Expr { return mustCall(function.Units, x, integer(int64(scale))) }

func ofUnits(x Expr, t collate.Type) Expr {
	return TypedCall(function.OfUnits, t, x, &Const{Value: column.FloatValue(math.Pow10(int(t.Scale)))})
}

// Exactly returns the result of g. add must compute an aggregate and return its result. DECIMALs
// are added as whole units, whose sums do not depend on the order of the rows.
func Exactly(g Agg, add func(Agg) (Expr, error)) (Expr, error) {
	if len(g.Args) != 1 || g.Func != function.Sum && g.Func != function.Avg && (g.Func != function.Quantile || g.Param != 0.5) {
		return add(g)
	}
	if x := g.Args[0]; g.Func == function.Sum && KindOf(x).Of == column.LongDigits {
		t, _ := decimalOf(x, TypeOf(x))
		g.Args = []Expr{OfDigits(x, t)}
	}
	t := TypeOf(g.Args[0])
	whole, scale := int(t.Precision-t.Scale), int(t.Scale)
	if t.Of != column.Decimal {
		return add(g)
	}
	if t.AnyScale {
		x, err := add(g)
		if err == nil && g.Func == function.Sum {
			x = WithKind(x, t.Kind)
		}
		return x, err
	}
	units := func(x Expr) Expr {
		c := inUnits(x, scale).(*Call)
		c.Try = g.Func == function.Avg // its result is a FLOAT
		return c
	}
	sum := g
	sum.Args = []Expr{units(g.Args[0])}
	if c, ok := g.Args[0].(*Case); ok && len(c.Whens) == 1 && isNull(c.Else) { // rules know this form of FILTER
		sum.Args[0] = &Case{Whens: []When{{c.Whens[0].Cond, units(c.Whens[0].Then)}}, Else: c.Else, T: c.T}
	}
	count := sum
	count.Func, count.T = function.Count, column.Int
	if g.Func == function.Avg {
		sum.Func = function.Sum
	}
	x, err := add(sum)
	switch {
	case err != nil:
		return nil, err
	case g.Func == function.Sum:
		return ofUnits(x, decimalType(maxScale, scale)), nil
	case g.Func == function.Quantile: // it may lie between two units
		return ofUnits(operator("*", x, integer(10)), decimalType(whole, scale+1)), nil
	}
	n, err := add(count)
	if err != nil {
		return nil, err
	}
	return operator("/", x, operator("*", n, &Const{Value: column.FloatValue(math.Pow10(scale))})), nil
}

// ExactAggregate returns a plan with the columns of a, in which Exactly computes the aggregates.
func ExactAggregate(a *Aggregate) Node {
	r := &Aggregate{Input: a.Input, Keys: a.Keys, Names: slices.Clone(a.Names[:len(a.Keys)])}
	p := &Project{Exprs: ColumnsOf(a), Names: a.Names}
	for i, g := range a.Aggs {
		name := a.Names[len(a.Keys)+i]
		p.Exprs[len(a.Keys)+i], _ = Exactly(g, func(g Agg) (Expr, error) {
			r.Aggs, r.Names = append(r.Aggs, g), append(r.Names, name)
			return NewColumn(len(r.Names)-1, name, collate.NewType(g.T, g.Kind())), nil
		})
	}
	p.Input = Grouped(r)
	if slices.EqualFunc(a.Aggs, r.Aggs, EqualAgg) {
		return p.Input
	}
	return p
}

// RoundOnce computes with DECIMALs as with FLOATs, and rounds only the result, where statistics
// show that the errors stay far below its last digit.
func RoundOnce(n Node) Node {
	return Transform(n, func(n Node) Node {
		ins := n.Inputs()
		if len(ins) != 1 {
			return n
		}
		return MapExprs(n, func(e Expr) Expr {
			return rewrite(e, func(e Expr) Expr {
				args := callOf(function.Units, e)
				if args == nil {
					return e
				}
				steps := 1
				x := unrounded(args[0], 1, &steps)
				if scale := int(constAt(e.(*Call), 1).Int); float64(steps)*magnitude(ins[0], x)*math.Pow10(scale) < function.MaxUnits {
					return Try(inUnits(x, scale), x)
				}
				return e
			})
		})
	})
}

// unrounded returns e / p without the conversions to and from units in its sums and products. It
// counts their operations in steps.
func unrounded(e Expr, p float64, steps *int) Expr {
	switch c := e.(type) {
	case *Const:
		return &Const{Value: column.Value{Type: column.Float, Valid: c.Value.Valid, Float: c.Value.Float / p}}
	case *Call:
		switch name := c.Func.Name; {
		case c.Func == function.Units && p > 1:
			return unrounded(c.Args[0], 1, steps)
		case name == "+", name == "-", name == "*" && p == 1:
			*steps++
			return withChildren(c, []Expr{unrounded(c.Args[0], p, steps), unrounded(c.Args[1], p, steps)})
		case c.Func == function.OfUnits:
			return unrounded(c.Args[0], constAt(c, 1).Float, steps)
		}
	}
	if p > 1 {
		return operator("/", e, &Const{Value: column.FloatValue(p)})
	}
	return e
}

// SmallUnits returns the column whose units e is, and how many of them make 1. It returns 0 unless
// the rows of n are so few and small that their precise sum can be rounded in place of each value.
func SmallUnits(n Node, e Expr) (x Expr, unit float64) {
	if args := callOf(function.Units, e); args != nil && isColumn(args[0]) {
		b := BoundsOf(n, e)
		if b.Min.Valid && max(-b.Min.Float, b.Max.Float)*float64(MaxRows(n)) < function.MaxUnits {
			return args[0], math.Pow10(int(constAt(e.(*Call), 1).Int))
		}
	}
	return nil, 0
}
