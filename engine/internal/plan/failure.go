package plan

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
)

// CanFail reports whether the topmost operator of e may raise an error for some values, provided
// that its children raise none.
func CanFail(e Expr) bool {
	switch e := e.(type) {
	case *Call:
		return e.CanFail()
	case *Cast:
		return e.X.Type() == column.Float && e.To == column.Int
	case *Subquery:
		return true
	}
	return false
}

// CanFail reports whether c or its lambda may raise an error for some values, provided that Args
// raise none. [function.Overload.CanFail] says which errors count. It may compile a pattern.
func (c *Call) CanFail() bool {
	switch {
	case c.Func.IsUser(), c.Body != nil && AnySubexpr(c.Body, CanFail):
		return true
	case c.Implicit && c.Func.Class == "operator": // on the numbers of times, which stay in range
		return false
	}
	args := make([]function.Known, len(c.Args))
	for i, x := range c.Args {
		args[i] = knownValues(x)
	}
	return c.Overload.CanFail(args)
}

// knownValues returns what is known of the values of x, but not their kind.
func knownValues(x Expr) function.Known {
	switch x := x.(type) {
	case *Const:
		return function.KnownConstant(x.Value)
	case *Call:
		return function.KnownConstant(valueOfCall(x))
	case *Cast:
		return function.Known{IsFromInt: x.X.Type() == column.Int && x.To == column.Float}
	}
	return function.Known{}
}

// valueOfCall returns the result of a safe call on constants, and else NULL. The formulas of the
// dialects have such calls, as in LPAD(s, GREATEST(5, 0)), and only package eval folds them.
func valueOfCall(c *Call) column.Value {
	isOpen := func(x Expr) bool { return !IsConst(x) || !x.(*Const).Value.Valid }
	isPlain := c.Func.Varies == function.Never && !c.Overload.Nested
	if !isPlain || slices.ContainsFunc(c.Args, isOpen) || c.CanFail() {
		return column.Value{}
	}
	row := make([]column.Value, len(c.Args))
	for i := range row {
		row[i] = ConstAt(c, i)
	}
	return c.Overload.Probe(row)
}
