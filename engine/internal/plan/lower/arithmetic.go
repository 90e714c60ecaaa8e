package lower

import (
	"math"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/internal/types/decimal"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// fixedScale returns the scale in which e is computed, if it is arithmetic on DECIMALs that have
// one: that of a product, and else of both operands.
func fixedScale(e *plan.Call) (scale int, ok bool) {
	if e.Operator() != "DIV" {
		return int(plan.TypeOf(e).AsDecimal().Scale), e.IsExact() && !e.Kind.AnyScale
	}
	a, b := kindOf(e.Args[0]), kindOf(e.Args[1])
	return int(max(a.Scale, b.Scale)), hasScale(a) && hasScale(b)
}

// hasScale reports whether k is that of a DECIMAL with a fixed scale.
func hasScale(k sqltype.Kind) bool { return k.Of == column.Decimal && !k.AnyScale }

// arithmetic returns e, which has a fixedScale, for the operands a and b.
func arithmetic(e *plan.Call, scale int, a, b number) number {
	n, name := plain(e), e.Operator()
	n.exact, n.bound = true, boundOfCall(e, []number{a, b})
	scales := [2]int{scale, scale}
	if name == "*" {
		scales = [2]int{scaleOf(e.Args[0], a, scale), scaleOf(e.Args[1], b, scale)}
	}
	operandsFit := a.fitsFloat(scales[0]) && b.fitsFloat(scales[1])
	if operandsFit && (name == "DIV" || n.fitsFloat(scale)) {
		n.x = onFloats(e, scale, a.x, b.x)
		return n
	}
	return wideOperation(e, n, a.inUnits(scales[0]), b.inUnits(scales[1]))
}

// onFloats is arithmetic on units, which whole FLOATs hold.
func onFloats(e *plan.Call, scale int, a, b plan.Expr) plan.Expr {
	if e.Operator() == "*" {
		units := inUnits(plan.MustCall(e.Func, a, b), scale)
		return plan.Try(ofUnits(units, scale), units)
	}
	x := plan.MustCall(e.Func, inUnits(a, scale), inUnits(b, scale))
	switch e.Operator() {
	case "DIV":
		return x
	case "%": // no remainder is -0
		x = inUnits(x, 0)
	}
	return ofUnits(x, scale)
}

func inUnits(x plan.Expr, scale int) plan.Expr {
	return plan.MustCall(function.Units, x, plan.IntConst(int64(scale)))
}

func ofUnits(x plan.Expr, scale int) plan.Expr {
	return plan.MustCall(function.OfUnits, x, plan.FloatConst(math.Pow10(scale)))
}

// scaleOf returns the scale of a factor e with the number n, which is at most that of its product.
func scaleOf(e plan.Expr, n number, most int) int {
	if t, ok := plan.ExactType(e); ok && !t.AnyScale {
		return min(int(t.Scale), most)
	} else if n.source != nil && n.source.Type() != column.String {
		return 0
	}
	return most
}

var wideOperators = map[string]*function.Func{"+": function.WideAdd, "-": function.WideSub,
	"*": function.WideMul, "%": function.WideMod, "DIV": function.WideDiv}

// wideOperation returns n as the result of the operator of c for two wide numbers.
func wideOperation(c *plan.Call, n, a, b number) number {
	name, shift := c.Operator(), a.shift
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
	r := n.with(plan.MustCall(f, a.x, b.x, plan.IntConst(int64(by))), shift)
	if name == "DIV" && !n.isHuge() {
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
		return n.with(plan.Operator(name, a.x, b.x), a.shift+b.shift), n.unitsAt(-a.shift-b.shift) < maxIntUnits
	}
	shift := min(a.shift, b.shift)
	if n.unitsAt(-shift) >= maxIntUnits || max(a.shift, b.shift)-shift > 18 {
		return n, false
	}
	units := func(x number) plan.Expr {
		if x.shift == shift {
			return x.x
		}
		return plan.Operator("*", x.x, plan.IntConst(int64(math.Pow10(x.shift-shift))))
	}
	return n.with(plan.Operator(name, units(a), units(b)), shift), true
}

var roundings = map[string]decimal.Rounding{"ROUND": decimal.HalfAway, "TRUNCATE": decimal.ToZero, "FLOOR": decimal.Floor, "CEIL": decimal.Ceiling}

// numeric returns a call of a function of numbers, if that must be computed with all digits.
func numeric(e *plan.Call, args []number) (_ number, ok bool) {
	name, n, x := e.Operator(), plain(e), args[0]
	n.bound = boundOfCall(e, args)
	n.huge = hugenessOf(e, args)
	if r, ok := onBits(e, n, args); ok {
		return r, true
	}
	someWide := slices.ContainsFunc(args, number.isWide)
	if wideOperators[name] != nil && len(args) == 2 && x.exact && args[1].exact {
		isDecimal := e.Kind.Of == column.Decimal ||
			name == "DIV" && slices.ContainsFunc(e.Args, func(x plan.Expr) bool { return kindOf(x).Of == column.Decimal })
		if !isDecimal && !(n.isHuge() && (someWide || n.most() >= maxIntUnits)) {
			return n, false
		}
		return wideOperation(e, n, x.widened(), args[1].widened()), true
	}
	mayOverflow := n.isHuge() && x.storage == column.Int && x.most() >= maxIntUnits
	isLong := x.mayBeLong() && e.Kind.Of == column.Decimal
	if !x.wide && !mayOverflow && !isLong {
		return n, false
	}
	n.exact, x = x.exact, x.widened()
	switch to, rounds := roundings[e.Func.Name]; {
	case name == "NEG":
		return n.with(plan.MustCall(function.WideSub, plan.IntConst(0), x.x, plan.IntConst(0)), x.shift), true
	case name == "SIGN":
		return n.narrow(plan.Convert(plan.MustCall(e.Func, x.as(function.WideNearest)), n.storage)), true
	case name == "ABS":
		return n.with(plan.MustCall(function.WideAbs, x.x), x.shift), true
	case rounds:
		digits := plan.IntConst(0)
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

// hugenessOf returns that of the result of a function of numbers.
func hugenessOf(e *plan.Call, args []number) hugeness {
	if e.Type() != column.Int {
		return notHuge
	}
	return max(plain(e).huge, hugest(args))
}

// onBits returns n as the result of a function of the bits or divisors of huge INTs.
func onBits(e *plan.Call, n number, args []number) (_ number, ok bool) {
	name := e.Operator()
	needs128 := slices.ContainsFunc(args, number.isWide) || name == "<<" || name == "LCM"
	switch f := function.WideIntegers[name]; {
	case !n.isHuge():
	case f != nil && needs128:
		return n.with(plan.MustCall(f, args[0].unshifted(), args[1].unshifted(), plan.IntConst(0)), 0), true
	case name == "~":
		ones := plan.IntConst(-1)
		if e.Kind.Domain == sqltype.UBigInt {
			greatest, _ := decimal.OfUnits(0, math.MaxUint64, 0)
			ones = keyConst(plan.LiteralValue(greatest))
		}
		return n.with(plan.MustCall(function.WideSub, ones, args[0].unshifted(), plan.IntConst(0)), 0), true
	}
	return n, false
}

// boundOfCall returns the bound of a function of numbers, or nil.
func boundOfCall(e *plan.Call, args []number) func() float64 {
	a, b := args[0], args[len(args)-1]
	switch name := e.Operator(); name {
	case "+", "-":
		return once(func() float64 { return a.most() + b.most() })
	case "*":
		return once(func() float64 { return a.most() * b.most() })
	case "%", "MOD":
		return once(func() float64 { return min(a.most(), b.most()) })
	case "NEG", "ABS", "TRUNCATE":
		return a.most
	case "ROUND", "FLOOR", "CEIL": // rounding to tens makes 10 of 5
		return once(func() float64 { return float64(a.most()*float64(len(args))) + 1 })
	case "/", "DIV":
		if c, ok := b.x.(*plan.Const); ok && !b.wide && c.Value.Valid {
			return once(func() float64 { return a.most() / b.most() })
		} else if b.storage == column.Int {
			return a.most
		}
	case "&", "|", "^": // no higher bit differs from the sign
		return once(func() float64 { return 2 * max(a.most(), b.most()) })
	case "RAND", "SIGN":
		return func() float64 { return 1 }
	}
	return nil
}

// withoutRoundingError returns x, the lowered form of e, corrected if it is arithmetic on
// quotients.
func withoutRoundingError(e *plan.Call, args []number, x plan.Expr) plan.Expr {
	if e.Kind.Domain != sqltype.Quotient {
		return x
	}
	switch e.Operator() {
	case "+":
		return plan.MustCall(function.NearSum, plan.Children(x)...)
	case "-":
		return plan.MustCall(function.NearDifference, plan.Children(x)...)
	case "%":
		if !plan.VariesPerRow(x) {
			return plan.MustCall(function.NearRemainder, append([]plan.Expr{x}, plan.Children(x)...)...)
		}
	case "*":
		return plan.MustCall(function.NearDecimal, x)
	case "/":
		a, b := args[0], args[1]
		scale := max(scaleOf(e.Args[0], a, decimal.MaxDigits), scaleOf(e.Args[1], b, decimal.MaxDigits))
		switch { // a quotient of whole numbers is rounded only once
		case scale == 0:
		case scale <= 15 && a.fitsFloat(scale) && b.fitsFloat(scale):
			return rebuilt(e, inUnits(a.x, scale), inUnits(b.x, scale))
		default:
			return plan.MustCall(function.NearDecimal, x)
		}
	}
	return x
}
