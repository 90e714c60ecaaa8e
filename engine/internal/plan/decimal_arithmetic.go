package plan

import (
	"math"
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/internal/decimal"
)

// operation is arithmetic on two DECIMALs with a fixed scale, as applyDecimal writes it.
type operation struct {
	call  *Call // of the operator
	a, b  Expr
	scale int // of a product, and else of both operands
}

// operatorName returns the name of the function of c, or of the one whose strict variant that is.
func operatorName(c *Call) string { return strings.TrimPrefix(c.Func.Name, "STRICT ") }

// operationOf returns the operation whose result e is.
func operationOf(e *Call) (op operation, ok bool) {
	c := e
	if e.Func == function.OfUnits {
		c, _ = e.Args[0].(*Call)
		if c != nil && c.Func == function.Units {
			op.scale = int(constAt(c, 1).Int)
			c, _ = c.Args[0].(*Call)
			if c != nil && operatorName(c) == "*" {
				return operation{c, c.Args[0], c.Args[1], op.scale}, true
			}
		}
	} else if operatorName(e) != "DIV" {
		return op, false
	}
	if c == nil || len(c.Args) != 2 || c.Func.IsUser() {
		return op, false
	}
	a, b := callOf(function.Units, c.Args[0]), callOf(function.Units, c.Args[1])
	if a == nil || b == nil {
		return op, false
	}
	return operation{c, a[0], b[0], int(constAt(c.Args[0].(*Call), 1).Int)}, true
}

// operation returns e, the result of op.
func (s rowScope) operation(e *Call, op operation) number {
	a, b, name := s.number(op.a), s.number(op.b), operatorName(op.call)
	n := plain(e)
	n.exact, n.bound = true, boundOfCall(op.call, []number{a, b})
	scales := [2]int{op.scale, op.scale}
	if name == "*" {
		scales = [2]int{scaleOf(op.a, a, op.scale), scaleOf(op.b, b, op.scale)}
	}
	operands := max(a.unitsAt(scales[0]), b.unitsAt(scales[1]))
	if !a.wide && !b.wide && operands < maxFloatUnits && (name == "DIV" || n.unitsAt(op.scale) < maxFloatUnits) {
		n.x = withOperands(e, op, a.x, b.x)
		return n
	}
	return wideOperation(op.call, n, a.inUnits(scales[0]), b.inUnits(scales[1]))
}

// scaleOf returns the scale of a factor e with the number n, which is at most that of its product.
func scaleOf(e Expr, n number, most int) int {
	if t, ok := decimalOf(e, TypeOf(e)); ok && !t.AnyScale {
		return min(int(t.Scale), most)
	} else if n.source != nil && n.source.Type() != column.String {
		return 0
	}
	return most
}

// withOperands returns e, a part of op, over other operands.
func withOperands(e Expr, op operation, a, b Expr) Expr {
	x, _ := MapChildren(e, func(k Expr) (Expr, error) {
		switch k {
		case op.a:
			return a, nil
		case op.b:
			return b, nil
		}
		return withOperands(k, op, a, b), nil
	})
	return x
}

var wideOperators = map[string]*function.Func{"+": function.WideAdd, "-": function.WideSub, "*": function.WideMul, "%": function.WideMod, "DIV": function.WideDiv}

// wideOperation returns n as the result of the operator of c for two wide numbers.
func wideOperation(c *Call, n, a, b number) number {
	name, shift := operatorName(c), a.shift
	switch name {
	case "*":
		shift += b.shift
	case "DIV":
		shift = 0
	}
	if r, ok := onInts(name, n, a, b); ok {
		return r
	}
	f, by := wideOperators[name], b.shift-a.shift
	if name == "*" {
		by = 0
	}
	if c.Func.Class == function.ClassStrict && f.Strict != nil {
		f = f.Strict
	}
	r := n.with(mustCall(f, a.x, b.x, integer(int64(by))), shift)
	if name == "DIV" && !n.huge {
		return n.narrow(r.nearest())
	}
	return r
}

// onInts is wideOperation for a sum, a difference or a product of INTs that surely is an INT.
func onInts(name string, n, a, b number) (_ number, ok bool) {
	if a.x.Type() != column.Int || b.x.Type() != column.Int || name == "%" || name == "DIV" {
		return n, false
	}
	if name == "*" {
		return n.with(operator(name, a.x, b.x), a.shift+b.shift), n.unitsAt(-a.shift-b.shift) < maxIntUnits
	}
	shift := min(a.shift, b.shift)
	if n.unitsAt(-shift) >= maxIntUnits || max(a.shift, b.shift)-shift > 18 {
		return n, false
	}
	units := func(x number) Expr {
		if x.shift == shift {
			return x.x
		}
		return operator("*", x.x, integer(int64(math.Pow10(x.shift-shift))))
	}
	return n.with(operator(name, units(a), units(b)), shift), true
}

var roundings = map[string]decimal.Rounding{"ROUND": decimal.HalfAway, "TRUNCATE": decimal.ToZero, "FLOOR": decimal.Floor, "CEIL": decimal.Ceiling}

// numeric returns a call of a function of numbers, if that must be computed with all digits.
func numeric(e *Call, args []number) (_ number, ok bool) {
	name, n, x := operatorName(e), plain(e), args[0]
	n.bound = boundOfCall(e, args)
	n.huge = e.Type() == column.Int && slices.ContainsFunc(args, func(a number) bool { return a.huge })
	someWide := slices.ContainsFunc(args, number.isWide)
	if wideOperators[name] != nil && len(args) == 2 && x.exact && args[1].exact {
		isDecimal := e.Kind.Of == column.Decimal || name == "DIV" && slices.ContainsFunc(e.Args, func(x Expr) bool { return kindOf(x).Of == column.Decimal })
		if !isDecimal && !(n.huge && (someWide || n.most() >= maxIntUnits)) {
			return n, false
		}
		return wideOperation(e, n, x.widened(), args[1].widened()), true
	}
	if !x.wide && !(x.mayBeLong() && e.Kind.Of == column.Decimal) {
		return n, false
	}
	n.exact, x = x.exact, x.widened()
	switch to, rounds := roundings[e.Func.Name]; {
	case name == "NEG":
		return n.with(mustCall(function.WideSub, integer(0), x.x, integer(0)), x.shift), true
	case name == "ABS":
		return n.with(mustCall(function.WideAbs, x.x), x.shift), true
	case rounds:
		digits := integer(0)
		if len(args) > 1 {
			digits = args[1].nearest()
		}
		r := x.rounded(digits, to)
		n = n.with(r.x, r.shift)
		if e.Kind.Of != column.Decimal || e.Kind.AnyScale {
			return n, true
		}
		return n.settled(int(e.Kind.Scale)), true
	}
	return n, false
}

// boundOfCall returns the bound of a function of numbers, or nil.
func boundOfCall(e *Call, args []number) func() float64 {
	a, b := args[0], args[len(args)-1]
	switch name := operatorName(e); name {
	case "+", "-":
		return once(func() float64 { return a.most() + b.most() })
	case "*":
		return once(func() float64 { return a.most() * b.most() })
	case "%", "MOD":
		return once(func() float64 { return min(a.most(), b.most()) })
	case "NEG", "ABS", "TRUNCATE":
		return a.most
	case "ROUND", "FLOOR", "CEIL": // to tens, 5 becomes 10
		return once(func() float64 { return float64(a.most()*float64(len(args))) + 1 })
	case "/", "DIV":
		if c, ok := b.x.(*Const); ok && !b.wide && c.Value.Valid {
			return once(func() float64 { return a.most() / b.most() })
		}
	case "RAND", "SIGN":
		return func() float64 { return 1 }
	}
	return nil
}
