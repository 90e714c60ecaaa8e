package lower

import (
	"math"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/internal/types/decimal"
)

// number is an expression after lowering, and what is known of its values.
type number struct {
	// x has the values. If they are wide, it is an operand of function.ClassWide, and the values are
	// those of x times 10^shift.
	x      plan.Expr
	wide   bool
	shift  int
	isKey  bool // x has keys, so it can be compared
	inline bool // x takes the place of each reference to this column

	storage column.Type // the type of the expression as it was written
	exact   bool        // the value is no approximation: a DECIMAL, a whole number or a literal
	huge    hugeness
	short   bool // the value is nested, and the storage types of its parts hold all their digits
	// units is nil, or describes the numbers whose digits the STRING x has.
	units *plan.Units
	// These are nil, or the bounds of the exact numbers in a nested value, and of its length.
	partBound, lengthBound func() float64
	// source is nil, or the INTs or the digits that the FLOATs of x were converted from.
	source plan.Expr
	// asFloat is nil, or the fastest way to the FLOATs that are nearest to wide values.
	asFloat plan.Expr
	// bound is nil, or returns a limit for the absolute values. It may read statistics.
	bound func() float64
}

// hugeness says why an INT may pass 64 bits. A result has the greatest one of its operands.
type hugeness uint8

const (
	notHuge      hugeness = iota
	derivedHuge           // a sum, for example
	declaredHuge          // the value comes from a cast to HUGEINT, or from such a column
)

func hugest(ns []number) (h hugeness) {
	for _, n := range ns {
		h = max(h, n.huge)
	}
	return h
}

func (n number) isHuge() bool { return n.huge != notHuge }

// The limits of the units that a FLOAT and an INT surely hold.
const (
	maxFloatUnits = function.MaxUnits * (1 - 1e-9)
	maxIntUnits   = 9e18
)

func (n number) isWide() bool { return n.wide }

// most returns a limit for the absolute values of n, which may be infinite.
func (n number) most() float64 {
	most := math.Inf(1)
	if n.bound != nil {
		most = n.bound()
	}
	switch {
	case n.wide:
	case n.storage == column.Int && !(most < 1<<63):
		return 1 << 63
	case n.storage == column.Bool:
		return 1
	}
	if math.IsNaN(most) { // infinity times 0
		return math.Inf(1)
	}
	return most
}

// unitsAt returns a limit for the values of n in units of a scale.
func (n number) unitsAt(scale int) float64 { return n.most() * math.Pow10(scale) }

// fitsFloat reports whether n has its storage type, and FLOATs surely hold its units of a scale.
func (n number) fitsFloat(scale int) bool { return !n.wide && n.unitsAt(scale) < maxFloatUnits }

// mayBeLong reports whether n may have digits that its FLOATs lack.
func (n number) mayBeLong() bool { return n.wide || n.source != nil && n.most() >= 1<<53 }

// isFarBeyond reports whether n is a constant whose last digits do not matter beside the FLOATs o,
// as the limit of a type mostly is.
func (n number) isFarBeyond(o number) bool {
	c, constant := n.asFloat.(*plan.Const)
	return constant && !o.wide && math.Abs(c.Value.Float) > 2*o.most()
}

// once returns a bound that calls f only once.
func once(f func() float64) func() float64 {
	most := -1.0
	return func() float64 {
		if most < 0 {
			most = f()
		}
		return most
	}
}

// largest returns the bound of values that are chosen among ns.
func largest(ns []number) func() float64 {
	return once(func() (most float64) {
		for _, n := range ns {
			most = max(most, n.most())
		}
		return most
	})
}

// with returns the wide number that x and shift make, with what is known of the values of n.
func (n number) with(x plan.Expr, shift int) number {
	return number{x: x, wide: true, shift: shift, storage: n.storage, exact: n.exact, huge: n.huge, bound: n.bound}
}

// keyConst returns a constant as its key.
func keyConst(v column.Value) *plan.Const {
	if !v.Valid {
		return &plan.Const{Value: column.Null(column.String)}
	}
	return &plan.Const{Value: column.StringValue(string(function.NumberOf(v).AppendKey(nil))), Shown: v.String()}
}

// widened returns n as a wide number.
func (n number) widened() number {
	c, constant := n.x.(*plan.Const)
	switch {
	case n.wide:
		return n
	case constant:
		w := n.with(keyConst(c.Value), 0)
		w.isKey, w.asFloat = true, plan.Convert(c, column.Float)
		return w
	case n.source != nil && n.source.Type() == column.String:
		return n.with(ofText(n.source, n.x), 0)
	case n.source != nil:
		return n.with(plan.Convert(n.source, column.Int), 0)
	case n.storage == column.Bool:
		return n.with(plan.Convert(n.x, column.Int), 0)
	}
	return n.with(n.x, 0)
}

// ofText returns the wide numbers that a text spells. It warns or fails as cast, its conversion.
func ofText(x, cast plan.Expr) plan.Expr {
	if plan.CallOf(function.FromText, uncast(cast)) != nil {
		return plan.MustCall(function.WideOfText.Strict, x)
	}
	c := plan.MustCall(function.WideOfText, x).(*plan.Call)
	c.Try = isTried(cast)
	return c
}

// uncast returns e without the casts around it that only give it a kind.
func uncast(e plan.Expr) plan.Expr {
	if c, ok := e.(*plan.Cast); ok && c.X.Type() == c.To {
		return uncast(c.X)
	}
	return e
}

func isTried(e plan.Expr) bool {
	switch e := e.(type) {
	case *plan.Cast:
		return e.Try
	case *plan.Call:
		return e.Try
	}
	return false
}

// inUnits returns n, which has at most scale digits after the point, as a wide number. It is an INT
// if that surely holds it, because INTs are faster.
func (n number) inUnits(scale int) number {
	c, constant := n.x.(*plan.Const)
	switch {
	case n.wide:
		return n
	case constant && c.Value.Valid:
		if units, ok := function.NumberOf(c.Value).Shift(scale).Int64(); ok {
			return n.with(&plan.Const{Value: column.IntValue(units), Shown: c.String()}, -scale)
		}
	case n.source == nil && n.storage == column.Float && n.unitsAt(scale) < maxFloatUnits:
		return n.with(plan.MustCall(function.WholeInt, inUnits(n.x, scale)), -scale)
	}
	return n.widened()
}

// as returns the values of a wide number in the form that f makes.
func (n number) as(f *function.Func, others ...plan.Expr) plan.Expr {
	return plan.MustCall(f, append([]plan.Expr{n.x, plan.IntConst(int64(n.shift))}, others...)...)
}

// key returns the keys of the values of n.
func (n number) key() plan.Expr {
	if n = n.widened(); n.isKey && n.shift == 0 {
		return n.x
	}
	return n.as(function.WideKey)
}

// unshifted returns n as an operand of function.ClassWide that needs no shift.
func (n number) unshifted() plan.Expr {
	if n = n.widened(); n.shift == 0 {
		return n.x
	}
	return n.key()
}

// keyed returns n as a wide number that can be compared with any other.
func (n number) keyed() number {
	k := n.with(n.key(), 0)
	k.isKey = true
	return k
}

// comparable returns n in a form whose values can be compared with each other.
func (n number) comparable() number {
	if !n.wide || n.isKey || n.x.Type() != column.String {
		return n
	}
	return n.keyed()
}

// nearest returns n in its storage type. A FLOAT is rounded without a warning, and an INT fails if
// it overflows.
func (n number) nearest() plan.Expr {
	switch {
	case !n.wide:
		return n.x
	case n.storage == column.Int:
		return n.as(function.WideInt)
	case n.asFloat != nil:
		return n.asFloat
	}
	return n.as(function.WideNearest)
}

// narrowed is nearest with a warning if digits are lost.
func (n number) narrowed() plan.Expr {
	if c, ok := n.asFloat.(*plan.Const); n.wide && n.storage == column.Float && (!ok || c.Kind.Of == column.Decimal) {
		return n.as(function.WideFloat)
	}
	return n.nearest()
}

// narrow returns n with x, which has its values in their storage type.
func (n number) narrow(x plan.Expr) number {
	return number{x: x, storage: n.storage, exact: n.exact, huge: n.huge, bound: n.bound}
}

// settled returns n, which has at most scale digits after the point, in its storage type if that
// surely holds it.
func (n number) settled(scale int) number {
	if n.wide && (n.unitsAt(scale) < maxFloatUnits || n.storage == column.Int && n.most() < maxIntUnits) {
		return n.narrow(n.nearest())
	}
	return n
}

// rounded returns the wide number n with some digits after the point.
func (n number) rounded(digits plan.Expr, to decimal.Rounding) number {
	step, shift := math.Inf(1), n.shift
	if c, ok := digits.(*plan.Const); ok && c.Value.Valid && max(c.Value.Int, -c.Value.Int) < 300 {
		step, digits = math.Pow10(-int(c.Value.Int)), plan.IntConst(c.Value.Int+int64(shift))
	} else if shift != 0 {
		n, shift = n.keyed(), 0
	}
	r := n.with(plan.MustCall(function.WideRound, n.x, digits, plan.IntConst(int64(to))), shift)
	r.bound = once(func() float64 { return n.most() + step })
	return r
}

// alike returns numbers that can be compared, or be the values of one column, and what is known of
// that column. If one is wide, all are, unless some are approximations: then all are FLOATs.
func alike(ns []number) (xs []plan.Expr, all number) {
	all = number{storage: ns[0].storage, exact: true, bound: largest(ns)}
	for _, n := range ns {
		all.wide, all.exact, all.huge = all.wide || n.wide, all.exact && n.exact, max(all.huge, n.huge)
	}
	all.wide = all.wide && all.exact
	if xs, shift := commonInts(ns); all.wide && xs != nil {
		all.shift = shift
		return xs, all
	}
	all.isKey = all.wide
	for _, n := range ns {
		if all.wide {
			xs = append(xs, n.key())
		} else {
			xs = append(xs, n.nearest())
		}
	}
	return xs, all
}

// commonInts returns ns as INTs with one shift, if one is such a wide number, and the others need
// no conversion. Otherwise it returns nil.
func commonInts(ns []number) (xs []plan.Expr, shift int) {
	first := slices.IndexFunc(ns, number.isWide)
	if first < 0 {
		return nil, 0
	}
	shift = ns[first].shift
	for _, n := range ns {
		c, constant := n.x.(*plan.Const)
		switch {
		case plan.IsNullConst(n.x):
			n = n.with(&plan.Const{Value: column.Null(column.Int)}, shift)
		case constant && function.NumberOf(c.Value).Scale() <= -shift:
			n = n.inUnits(-shift)
		}
		if n = n.widened(); n.x.Type() != column.Int || n.shift != shift {
			return nil, 0
		}
		xs = append(xs, n.x)
	}
	return xs, shift
}
