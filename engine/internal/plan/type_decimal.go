package plan

import (
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/internal/collate"
)

// ToDecimal returns x, a number or a string, as a value of the DECIMAL type t. It rounds half away
// from zero, as the digits are written.
func ToDecimal(x Expr, t collate.Type) Expr {
	if from := TypeOf(x); from.Of == column.Decimal && from.Scale <= t.Scale {
		return WithKind(x, t.Kind)
	}
	args := []Expr{Convert(x, column.Float), integer(int64(t.Scale))}
	if x.Type() == column.String {
		args = append(args, x)
	}
	return TypedCall(function.AsDecimal, t, args...)
}

// Numeric returns the INT x as a DECIMAL. It warns of values with too many digits.
func Numeric(x Expr) Expr { return ofUnits(Convert(x, column.Float), decimal(maxScale, 0)) }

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
// values are exact: those of a DECIMAL, whole numbers, and literals of up to 15 digits.
func decimalOf(e Expr, t collate.Type) (_ collate.Type, ok bool) {
	switch c, _ := e.(*Case); {
	case t.Of == column.Decimal:
		return t, true
	case IsAlwaysNull(e):
		return collate.Decimal(1, 0), true
	case t.Storage == column.String:
		return collate.Decimal(19, 0), t.Of == column.Digits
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
		whole, fraction, _ := strings.Cut(strings.TrimLeft(digits, "-0"), ".")
		n := len(whole) + len(fraction)
		return collate.Decimal(max(1, n), len(fraction)), n <= 15 && !math.IsInf(c.Value.Float, 0) || t.Storage != column.Float
	}
	return collate.Decimal(19, 0), t.Storage != column.Float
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

// maxScale is the largest scale of a result. Beyond it, the result is a plain FLOAT.
const maxScale = 38

// decimal returns the type with a number of digits before and after the point.
func decimal(whole, scale int) collate.Type {
	return collate.Decimal(max(1, scale, min(whole+scale, maxScale)), scale)
}

// applyDecimal is Apply for a function that must know the scales of its arguments, or gives its
// result one. It returns nil for all others. Arithmetic on literals alone is exact, too, but its
// result is a literal again.
func applyDecimal(f *function.Func, args []Expr) Expr {
	if f.IsUser() || f.IsComparison() || !slices.ContainsFunc(args, func(x Expr) bool { return x.Type() == column.Float }) {
		return nil
	}
	types, literals, some := make([]collate.Type, len(args)), true, false
	for i, x := range args {
		c, _ := x.(*Const)
		types[i] = TypeOf(x)
		some, literals = some || types[i].Of == column.Decimal, literals && c != nil && c.Value.Valid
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
	switch name := f.Name; {
	case !some:
		return foldLiterals(name, xs, scale)
	case scale > maxScale:
	case name == "*":
		return Try(ofUnits(inUnits(plain, scale), decimal(whole, scale)), inUnits(plain, scale))
	case name == "%": // no remainder is -0
		return ofUnits(inUnits(mustCall(f, inUnits(xs[0], scale), inUnits(xs[1], scale)), 0), decimal(whole, scale))
	case name == "+", name == "-":
		return ofUnits(mustCall(f, inUnits(xs[0], scale), inUnits(xs[1], scale)), decimal(whole+1, scale))
	case name == "DIV":
		return mustCall(f, inUnits(xs[0], scale), inUnits(xs[1], scale))
	case name == "NEG", name == "ABS":
		return WithKind(plain, a.Kind)
	case name == "ROUND", name == "TRUNCATE", name == "FLOOR", name == "CEIL":
		digits, ok := xs[len(xs)-1].(*Const)
		if len(xs) == 1 {
			scale = 0
		} else if ok {
			scale = int(max(0, min(digits.Value.Int, int64(scale))))
		}
		return WithKind(plain, decimal(int(a.Precision-a.Scale)+1, scale).Kind)
	}
	return nil
}

// foldLiterals returns the exact result of an operator, which has a scale, or nil.
func foldLiterals(op string, xs []Expr, scale int) Expr {
	a, b, p := constAt(&Call{Args: xs}, 0).Float, constAt(&Call{Args: xs}, len(xs)-1).Float, math.Pow10(scale)
	x, y := math.Round(a*p), math.Round(b*p)
	u, ok := map[string]float64{"+": x + y, "-": x - y, "*": math.Round(a * b * p), "%": math.Mod(x, y)}[op]
	if !ok || scale == 0 || scale > 22 || !(max(math.Abs(u), math.Abs(x), math.Abs(y)) < function.MaxUnits) {
		return nil
	}
	return &Const{Value: column.FloatValue(u/p + 0)}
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
	t := TypeOf(g.Args[0])
	whole, scale := int(t.Precision-t.Scale), int(t.Scale)
	if t.Of != column.Decimal {
		return add(g)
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
		return ofUnits(x, decimal(maxScale, scale)), nil
	case g.Func == function.Quantile: // it may lie between two units
		return ofUnits(operator("*", x, integer(10)), decimal(whole, scale+1)), nil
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
