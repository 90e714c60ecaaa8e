package sql

import (
	"encoding/json"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/eval"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/internal/types/times"
)

// binary binds arithmetic, ||, and dates with INTERVAL.
func (b *binder) binary(e *ast.Binary, sc *scope) (plan.Expr, error) {
	if join := concatBeforeArrows(e); join != nil {
		return b.pathAfterConcat(e, join, sc)
	} else if isPathOperator(e) {
		return b.pathOperator(e, sc)
	} else if isTypedOperator(e) {
		return b.typedOperator(e, sc)
	}
	name := e.Op
	if zone := name == "AT TIME ZONE"; zone || isArrow(e) {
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
	// No release with the former precedence could delete from JSON.
	if err == nil && name == "-" && b.reading == nil && b.deletesFrom(plan.TypeOf(args[0])) {
		if x := withoutPart(args[0], args[1]); x != nil {
			return x, nil
		}
	}
	if err == nil && name != "||" {
		err = b.operandsBesideTimes(args, sc, e.Left, e.Right)
	}
	if err != nil {
		return nil, err
	}
	if isList(args[0]) && isList(args[1]) {
		b.argsAlike(args)
	}
	l, r := args[0], args[1]
	if b.isInfinite(l) && (name == "%" || b.isInfinite(r)) {
		return nil, b.CodedErrorf(sqlstate.NumericValueOutOfRange, opAfter(e.Left), "", "the result is infinite or not a number, which a FLOAT cannot be")
	}
	switch name {
	case "POWER":
		return b.apply(opAfter(e.Left), name, l, r)
	case "#":
		return b.apply(opAfter(e.Left), "XOR", l, r)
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
		bound.Msg = "there is no " + b.typeNameOf(l) + " " + name + " " + b.typeNameOf(r)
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
		common := sqltype.Merge(plan.TypeOf(lists[0]), plan.TypeOf(lists[1]))
		return plan.TypedCall(function.JoinedLists, common, lists...), nil
	}
	return b.apply(at, "CONCAT", l, r)
}

func isArrow(e *ast.Binary) bool { return e.Op == "->" || e.Op == "->>" || isPathOperator(e) }

// concatBeforeArrows returns the a || b of a || b -> c ->> d, or nil if e has another form.
func concatBeforeArrows(e *ast.Binary) *ast.Binary {
	for e != nil && isArrow(e) {
		if e, _ = e.Left.(*ast.Binary); e != nil && e.Op == "||" {
			return e
		}
	}
	return nil
}

// pathAfterConcat binds arrows that follow join. Where join makes no JSON, as in 'x' || j ->> 'a',
// PostgreSQL and DuckDB fail. Then the arrows belong to its right side, as in the standard dialect.
func (b *binder) pathAfterConcat(arrows, join *ast.Binary, sc *scope) (plan.Expr, error) {
	b.infer(join, sc)
	xs, err := b.exprs([]ast.Expr{join.Left, join.Right}, sc)
	if err != nil {
		return nil, err
	}
	follow := func(x plan.Expr) (plan.Expr, error) { return b.expr(arrowsAfter(arrows, &bound{join.Span, x}), sc) }
	l, r, at := xs[0], xs[1], opAfter(join.Left)
	end := ast.LiteralOf(join.Right, ast.String)
	endsDocument := end != nil && !json.Valid([]byte(end.Text)) // '[' || s || ']'
	if endsDocument || b.concatsJSON(l, r) || b.concatsJSON(r, l) {
		x, err := b.concat(at, l, r)
		if err != nil {
			return nil, err
		}
		return follow(x)
	}
	if r, err = follow(r); err != nil {
		return nil, err
	}
	return b.concat(at, l, r)
}

// arrowsAfter returns a chain of arrows with another first operand.
func arrowsAfter(e *ast.Binary, first ast.Expr) ast.Expr {
	if !isArrow(e) {
		return first
	}
	arrow := *e
	arrow.Left = arrowsAfter(e.Left.(*ast.Binary), first)
	return &arrow
}
