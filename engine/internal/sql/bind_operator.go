package sql

import (
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/eval"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/collate"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/times"
)

// binary binds arithmetic, ||, and dates with INTERVAL.
func (b *binder) binary(e *ast.Binary, sc *scope) (plan.Expr, error) {
	name := e.Op
	if zone := name == "AT TIME ZONE"; zone || name == "->" || name == "->>" {
		x, err := b.expr(e.Left, sc)
		if err != nil {
			return nil, err
		}
		if zone {
			return b.atZone(x, e.Right, sc)
		}
		return b.jsonPart(x, e, sc)
	}
	if iv, ok := e.Right.(*ast.Interval); ok && (name == "+" || name == "-") {
		return b.shiftDate(shifts[name], e.Left, iv, opAfter(e.Left), sc)
	}
	if iv, ok := e.Left.(*ast.Interval); ok && name == "+" {
		return b.shiftDate(shifts[name], e.Right, iv, opAfter(e.Left), sc)
	}
	args, err := b.exprs([]ast.Expr{e.Left, e.Right}, sc)
	if err != nil {
		return nil, err
	}
	l, r := args[0], args[1]
	if b.isInfinite(l) && (name == "%" || b.isInfinite(r)) {
		return nil, b.CodedErrorf(sqlstate.NumericValueOutOfRange, opAfter(e.Left), "", "the result is infinite or not a number, which a FLOAT cannot be")
	}
	switch name {
	case "POWER":
		return b.apply(opAfter(e.Left), name, l, r)
	case "+":
		if isList(l) && isList(r) && b.Dialect.Rules().Formulas {
			return b.apply(opAfter(e.Left), "LIST_CONCAT", l, r)
		}
	case "||":
		return b.concat(opAfter(e.Left), l, r)
	}
	f, _ := function.Lookup(name)
	x, err := b.applied(f, opAfter(e.Left), l, r)
	if _, placed := err.(*syntax.Error); placed {
		return nil, err
	} else if err != nil {
		bound := b.callError(opAfter(e.Left), err)
		bound.Code = sqlstate.UndefinedFunction
		bound.Msg = "there is no " + l.Type().String() + " " + name + " " + r.Type().String()
		if name == "+" && l.Type() == column.String && r.Type() == column.String {
			bound.Hint = syntax.JoinHint
		}
		return nil, bound
	}
	if c, ok := x.(*plan.Call); !ok || c.Func.Name != name || c.Args[0].Type() != column.String && c.Args[1].Type() != column.String {
		return x, nil
	}
	return x, b.checkDates(args, opAfter(e.Left))
}

// checkDates returns an error at token at if a constant operand of + or - is a string that is not a
// date. Without it, the error would come later, and without its position.
func (b *binder) checkDates(args []plan.Expr, at int) error {
	for _, x := range args {
		if c, ok := x.(*plan.Const); !ok || c.Kind.Of.IsNumber() || times.OrdersOf(c.Value.Str) != 0 || !c.Value.Valid || c.Value.Type != column.String {
			continue
		}
		trial, err := plan.NewCall("-", x, x)
		if err == nil {
			_, err = eval.Constant(trial)
		}
		if err != nil {
			return b.callError(at, err)
		}
	}
	return nil
}

// concat binds l || r, which joins strings or lists.
func (b *binder) concat(at int, l, r plan.Expr) (plan.Expr, error) {
	if l.Type() == column.Bool && r.Type() == column.Bool && !plan.IsAlwaysNull(l) && !plan.IsAlwaysNull(r) {
		return nil, b.CodedErrorf(sqlstate.UndefinedFunction, at, syntax.OrHint, "there is no BOOL || BOOL")
	}
	if b.concatsJSON(l, r) || b.concatsJSON(r, l) {
		return b.jsonb("||", at, l, r)
	}
	if lt, rt := plan.TypeOf(l), plan.TypeOf(r); b.Dialect.Rules().Arrays && (lt.IsList() || rt.IsList()) {
		return b.joinedArrays(at, l, r)
	} else if lt.IsList() && rt.IsList() {
		lists := []plan.Expr{l, r}
		b.inCommonParts(lists)
		b.inOneZone(lists)
		common := collate.Merge(plan.TypeOf(lists[0]), plan.TypeOf(lists[1]))
		return plan.TypedCall(function.JoinedLists, common, lists...), nil
	}
	return b.apply(at, "CONCAT", l, r)
}
