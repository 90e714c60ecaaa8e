package plan

import (
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/internal/types/decimal"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// ToDecimal returns x, a number or a string, as a value of the DECIMAL type t. It rounds half away
// from zero, as the digits are written.
func ToDecimal(x Expr, t sqltype.Type) Expr {
	switch from := TypeOf(x); {
	case from.Of == column.Decimal && (t.AnyScale || !from.AnyScale && from.Scale <= t.Scale):
		return WithKind(x, t.Kind)
	case t.AnyScale && from.Storage == column.String && from.Of != column.Amount && !from.Days:
		return OfDigits(x, t)
	case t.AnyScale:
		return &Cast{X: Convert(x, column.Float), To: column.Float, Kind: t.Kind}
	}
	args := []Expr{Convert(x, column.Float), IntConst(int64(t.Scale))}
	if x.Type() == column.String {
		args = append(args, x)
	}
	return TypedCall(function.AsDecimal, t, args...)
}

// Numeric returns the INT x as a DECIMAL.
func Numeric(x Expr) Expr { return &Cast{X: x, To: column.Float, Kind: decimalType(maxScale, 0).Kind} }

// WholeOf returns the INT that Numeric has made x of, with all its digits, or nil.
func WholeOf(x Expr) Expr {
	if c, ok := x.(*Cast); ok && c.X.Type() == column.Int && DeclaredKind(c).Of == column.Decimal {
		return c.X
	}
	return nil
}

// ExactType returns the type that e has next to a DECIMAL. ok is false unless its values are exact.
func ExactType(e Expr) (_ sqltype.Type, ok bool) { return decimalOf(e, TypeOf(e)) }

// isArithmetic reports whether the function with a name is an operator that is exact for DECIMALs.
func isArithmetic(name string) bool { return slices.Contains([]string{"+", "-", "*", "%"}, name) }

// Operator returns the name of the function of e, or of the one whose strict variant that is.
func (e *Call) Operator() string { return strings.TrimPrefix(e.Func.Name, "STRICT ") }

// IsExact reports whether e is arithmetic whose type says with which scale it is computed.
func (e *Call) IsExact() bool {
	return (e.Kind.Of == column.Decimal || e.Kind.Domain == sqltype.Literal) && isArithmetic(e.Operator())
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
func decimalOf(e Expr, t sqltype.Type) (_ sqltype.Type, ok bool) {
	switch c, _ := e.(*Case); {
	case t.Of == column.Decimal:
		return t, true
	case FitsAnyType(e):
		return sqltype.Decimal(1, 0), true
	case t.Of == column.LongDigits && t.Precision > 0:
		return sqltype.Decimal(int(t.Precision), int(t.Scale)), true
	case t.Of == column.LongDigits:
		return sqltype.Numeric, true
	case t.Storage == column.String:
		return sqltype.Decimal(19, 0), t.Of == column.Digits
	case t.Storage == column.Float && c == nil && DeclaredKind(e).Domain == sqltype.Literal:
		return TypeOf(e).AsDecimal(), true
	case t.Domain == sqltype.Literal:
		return t.AsDecimal(), true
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
		return sqltype.Decimal(max(1, n), len(fraction)), n <= 15 && !math.IsInf(c.Value.Float, 0) ||
			t.Storage != column.Float || c.Value.Str != "" && n <= 2*maxScale
	}
	return sqltype.Decimal(19, 0), t.Storage != column.Float
}

// FloatType returns the type of a column of FLOATs, no DECIMALs, with the values of es. It is that
// of literals if all were written as such, or are whole numbers.
func FloatType(es ...Expr) sqltype.Type {
	if t, ok := commonDecimal(es, nil); ok && !t.AnyScale {
		return sqltype.LiteralOf(t)
	}
	return floatType
}

// columnKind returns the kind of a column with the values of e. A constant has the type of a
// literal by its value.
func columnKind(e Expr) sqltype.Kind {
	k := DeclaredKind(e)
	switch e.(type) {
	case *Const, *Case:
		if e.Type() == column.Float && k.IsPlain() && k.Domain == sqltype.NoDomain {
			return FloatType(e).Kind
		}
	}
	return k
}

// commonDecimal returns the DECIMAL that holds the values of all es, if there is one. types has
// their types, unless it is nil.
func commonDecimal(es []Expr, types []sqltype.Type) (common sqltype.Type, ok bool) {
	common = sqltype.Decimal(0, 0)
	for i, e := range es {
		t := sqltype.Type{Storage: e.Type()}
		if args := CallOf(function.SameID, e); args != nil {
			e = args[1]
		}
		if c, ok := e.(*Cast); ok && c.X.Type() < column.Float && c.To == column.Float {
			t.Storage = column.Int // beside the others, it has been converted
		}
		if types != nil && types[i].Of != column.NoKind {
			t = types[i]
		}
		if t, ok = decimalOf(e, t); !ok {
			return sqltype.Type{Storage: column.Float}, false
		}
		common = common.With(t)
	}
	return common, true
}

// asDecimals replaces the LONG_DIGITS among es whose kind is chosen by their DECIMALs, if all of es
// are exact.
func asDecimals(es []Expr, chosen func(sqltype.Kind) bool) {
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
func decimalType(whole, scale int) sqltype.Type {
	return sqltype.Decimal(max(1, scale, min(whole+scale, maxScale)), scale)
}

// ApplyDecimal is Apply for a function that must know the scales of its arguments, or gives its
// result one. It returns nil for all others. Arithmetic on literals alone is exact, too, but its
// result is a literal again.
func ApplyDecimal(f *function.Func, args []Expr) Expr {
	computes := f.Class == "operator" || f.Class == "numeric"
	isLong := func(x Expr) bool { return computes && KindOf(x).Of == column.LongDigits }
	if f.IsUser() || f.IsComparison() || !slices.ContainsFunc(args, func(x Expr) bool { return x.Type() == column.Float || isLong(x) }) {
		return nil
	}
	types, literals, constants, some := make([]sqltype.Type, len(args)), true, true, false
	for i, x := range args {
		c, _ := x.(*Const)
		constant := c != nil && c.Value.Valid
		types[i] = TypeOf(x)
		some, constants = some || types[i].Of == column.Decimal || isLong(x), constants && constant
		literals = literals && (constant || types[i].Domain == sqltype.Literal)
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
		return WithKind(plain, t.InDomainOf(commonDomain(args, types)))
	case !aExact || !bExact:
		return nil
	case name == "*":
		whole, scale = int(a.Precision-a.Scale)+int(b.Precision-b.Scale), int(a.Scale)+int(b.Scale)
	}
	switch {
	case !some && constants:
		return foldLiterals(f.Name, xs, scale)
	case !some && (len(args) != 2 || !isArithmetic(f.Name) || scale > 15):
		return nil
	case !some:
		return WithKind(plain, sqltype.LiteralOf(decimalType(maxScale, scale)).Kind)
	case a.AnyScale || b.AnyScale || scale > maxScale:
		return anyScale(f, plain)
	}
	return fixedScale(f, plain, a, decimalType(whole, scale))
}

// fixedScale returns plain, a call of f on FLOATs, for DECIMALs, or nil if its result is none.
// first is the type of the first argument, and t that of a product, or else the common one.
func fixedScale(f *function.Func, plain Expr, first, t sqltype.Type) Expr {
	xs, whole, scale := plain.(*Call).Args, int(t.Precision-t.Scale), int(t.Scale)
	switch f.Name {
	case "*", "%":
		return WithKind(plain, t.Kind)
	case "+", "-":
		return WithKind(plain, decimalType(whole+1, scale).Kind)
	case "DIV":
		return MustCall(f, WithKind(xs[0], t.Kind), WithKind(xs[1], t.Kind))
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

// anyScale is fixedScale for DECIMALs without one.
func anyScale(f *function.Func, plain Expr) Expr {
	switch f.Name {
	case "+", "-", "*", "%", "NEG", "ABS":
		return WithKind(plain, sqltype.Numeric.Kind)
	case "ROUND", "TRUNCATE", "FLOOR", "CEIL":
		if digits, ok := roundedScale(plain.(*Call).Args); ok && digits < maxScale {
			return WithKind(plain, decimalType(maxScale, digits).Kind)
		}
		return WithKind(plain, sqltype.Numeric.Kind)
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

// decimalKind returns the kind of the result of a if that is a DECIMAL or huge, as its argument is.
func (a Agg) decimalKind() sqltype.Kind {
	if aggregate.WideBitwise[a.Func.Name] != nil && !a.Func.User && isHuge(a.Args[0]) {
		return DeclaredKind(a.Args[0])
	}
	isWideMad := a.Func == aggregate.Mad && DeclaredKind(a.Args[0]).IsWide()
	isMedian := isWideMad || a.Func == aggregate.Quantile && a.Param == 0.5
	if a.Func != aggregate.Sum && !isMedian {
		return sqltype.Kind{}
	}
	switch k := DeclaredKind(a.Args[0]); {
	case k.IsHuge() && !isMedian:
		return HugeInt.Kind
	case k.Of != column.Decimal, k.AnyScale && isMedian:
		return sqltype.Kind{}
	case k.AnyScale:
		return k
	case isMedian: // a median may lie between two values
		return decimalType(int(k.Precision-k.Scale), int(k.Scale)+1).Kind
	default:
		return decimalType(maxScale, int(k.Scale)).Kind
	}
}

// ExactArgument returns x for the aggregate f: LONG_DIGITS as a DECIMAL, if f keeps all its digits.
func ExactArgument(f *aggregate.Func, x Expr) Expr {
	if aggregate.WideBitwise[f.Name] != nil && !f.User {
		return asInteger(x)
	}
	k := KindOf(x)
	interpolates := f == aggregate.Avg || f == aggregate.Quantile || f == aggregate.Mad
	if k.Of == column.LongDigits && f == aggregate.Sum || k.RoundsDigits() && interpolates {
		t, _ := decimalOf(x, TypeOf(x))
		return OfDigits(x, t)
	}
	return x
}

// HugeInt is the type HUGEINT: an INT whose arithmetic has 38 digits.
var HugeInt = IntType.In(sqltype.HugeInt)

// Huge returns the number x as a HUGEINT.
func Huge(x Expr) Expr { return OfDigits(x, HugeInt) }

// OfDigits returns the number of type t, a DECIMAL or a huge INT, that x has the digits of. They
// must have no more than the scale of t.
func OfDigits(x Expr, t sqltype.Type) Expr { return &Cast{X: x, To: t.Storage, Kind: t.Kind} }

// IsLongWhole reports whether t is a DECIMAL of more than 15 digits without a fraction.
func IsLongWhole(t sqltype.Type) bool {
	hasFraction := t.AnyScale || t.Scale > 0
	return t.Of == column.Decimal && t.IsWide() && !hasFraction
}

func isHuge(x Expr) bool { return x.Type() == column.Int && DeclaredKind(x).IsHuge() }

// asInteger returns x as a huge INT if it has the digits of declared whole numbers.
func asInteger(x Expr) Expr {
	switch t := TypeOf(x); {
	case t.Of != column.LongDigits:
	case t.Definition().Bits > 0:
		return OfDigits(x, IntType.In(t.Domain))
	case t.Precision > 0 && t.Scale == 0:
		return Huge(x)
	}
	return x
}

// applyToNumbers is Apply for a function without a rule of its own. An INT that is calculated from
// a huge one is huge, too.
func applyToNumbers(f *function.Func, args []Expr) (Expr, error) {
	ofBits := function.WideIntegers[f.Name] != nil || function.WideBits[f.Name] != nil || f.Name == "~"
	if ofBits && !f.IsUser() {
		args = slices.Clone(args)
		for i, x := range args {
			args[i] = asInteger(x)
		}
	}
	x, err := NewCallOf(f, asNumbers(f, args)...)
	if err != nil || x.Type() != column.Int {
		return x, err
	}
	grows := f.Class == "operator" || f.Class == "numeric" && function.WideBits[f.Name] == nil
	if grows && f.Name != "SIGN" && slices.ContainsFunc(args, isHuge) {
		return WithKind(x, HugeInt.Kind), nil
	}
	return x, nil
}

// DigitsOf returns all digits of a number, without an exponent or zeros at the end of a fraction.
func DigitsOf(x Expr) Expr {
	if c, ok := x.(*Const); ok && c.Value.Valid {
		return TextConst(function.NumberOf(c.Value).String())
	}
	return MustCall(function.WideText, x, IntConst(0), IntConst(function.AllDigits))
}

// Spelled is DigitsOf with zeros up to the display scale of x.
func Spelled(x Expr) Expr {
	k := DeclaredKind(x)
	c, constant := x.(*Const)
	q, isSubquery := x.(*Subquery)
	switch {
	case k.Of != column.Decimal || VariesPerRow(x):
		return DigitsOf(x)
	case constant && c.Value.Valid:
		return TextConst(string(decimal.AppendPadded(nil, function.NumberOf(c.Value).String(), int(k.Scale))))
	case !k.AnyScale:
		return MustCall(function.WidePad, DigitsOf(x), IntConst(int64(k.Scale)))
	case isSubquery:
		spelled := *q
		spelled.Plan = &Project{Input: q.Plan, Exprs: []Expr{Spelled(ColumnsOf(q.Plan)[0])}, Names: NamesOf(q.Plan)[:1]}
		spelled.T = column.String
		return &spelled
	case HasSubquery(x):
		return DigitsOf(x)
	}
	return MustCall(function.WidePad, DigitsOf(x), MustCall(function.DisplayScale, x))
}

// UsesWideDecimals reports whether n calculates with wide numbers.
func UsesWideDecimals(n Node) bool {
	return AnyNode(n, func(n Node) bool {
		return AnyAggregate(n, func(g Agg) bool { return g.Func == aggregate.WideSum }) ||
			AnyCall(n, func(c *Call) bool { return c.Func.Class == function.ClassWide })
	})
}
