package sql

import (
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
)

// roundEven binds ROUND_EVEN. That of a DECIMAL is written with the functions that keep all its
// digits: a number that lies halfway between two others has the even one at twice its rounded half.
func (b *binder) roundEven(round *function.Func, e *ast.Call, sc *scope) (plan.Expr, error) {
	if round.IsUser() {
		return nil, nil
	}
	args, err := b.exprs(e.Args, sc)
	if err != nil {
		return nil, err
	}
	plain, err := b.applyFunc(round, e.Lo, args)
	t := plan.TypeOf(args[0])
	isExact := t.Of == column.Decimal || t.IsHuge()
	if err != nil || !isExact || plan.VariesPerRow(plain) {
		return plain, err
	}
	f, x, digits := &formula{}, args[0], append(args, plan.IntConst(0))[1]
	nearest, cut := f.call("ROUND", x, digits), f.call("TRUNCATE", x, digits)
	nearest = b.withPrecision(nearest, function.BuiltIn("ROUND"), args)
	if c, ok := digits.(*plan.Const); ok && !t.AnyScale && c.Value.Int >= int64(t.Scale) { // no digit is dropped
		return nearest, b.at(e.Lo, f.err)
	}
	if t.IsHuge() {
		return plain, nil
	}
	halfway := plan.And(f.call("<>", nearest, cut), f.call("=", f.call("-", nearest, x), f.call("-", x, cut)))
	even := f.call("*", f.call("ROUND", f.call("*", x, plan.FloatConst(0.5)), digits), plan.IntConst(2))
	if f.err != nil {
		return nil, b.callError(e.Lo, f.err)
	}
	even = b.withPrecision(even, function.BuiltIn("ROUND"), args)
	return b.unifyCase(&plan.Case{Whens: []plan.When{{Cond: halfway, Then: even}}, Else: nearest}, func(int) int { return e.Lo })
}
