package sql

import (
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// This file has the adjustArguments and adjustResult that the callTable of the dialect Postgres
// names.

// typedOperands gives each string literal the type of the other operands.
func (b *binder) typedOperands(at int, args []plan.Expr) ([]plan.Expr, error) {
	return args, b.typeLiterals(at, args)
}

// orderedOperands is typedOperands for a function that orders them.
func (b *binder) orderedOperands(at int, args []plan.Expr) ([]plan.Expr, error) {
	b.warnOfTextOrder(args)
	return b.typedOperands(at, args)
}

// factors is typedOperands, and takes a difference of timestamps as an interval, not as days.
func (b *binder) factors(at int, args []plan.Expr) ([]plan.Expr, error) {
	if err := b.typeLiterals(at, args); err != nil {
		return nil, err
	}
	for i, x := range args {
		if plan.KindOf(x).Days {
			args[i] = plan.WithKind(x, sqltype.Interval)
		}
	}
	return args, nil
}

// padLength takes a negative length as 0.
func padLength(_ *binder, _ int, args []plan.Expr) ([]plan.Expr, error) {
	if len(args) > 1 && args[1].Type() == column.Int {
		args[1], _ = plan.NewCall("GREATEST", args[1], plan.IntConst(0))
	}
	return args, nil
}

// castTexts casts all arguments to text as PostgreSQL does.
func castTexts(b *binder, _ int, args []plan.Expr) ([]plan.Expr, error) {
	for i, x := range args {
		if !b.hasHexText(x) { // || joins bytes
			args[i] = b.asText(x)
		}
	}
	return args, nil
}

// outputTexts is castTexts, but a BOOL becomes t or f.
func outputTexts(b *binder, _ int, args []plan.Expr) ([]plan.Expr, error) {
	for i, x := range args {
		args[i] = b.asText(x)
		if x.Type() == column.Bool {
			args[i], _ = plan.NewCall("LEFT", args[i], plan.IntConst(1))
		}
	}
	return args, nil
}

// likePattern drops a backslash before an ordinary character of the pattern.
func likePattern(_ *binder, _ int, args []plan.Expr) ([]plan.Expr, error) {
	if len(args) != 2 || args[1].Type() != column.String {
		return args, nil
	}
	if c, ok := args[1].(*plan.Const); !ok || strings.Contains(c.Value.Str, `\`) {
		args[1], _ = plan.NewCallOf(function.BuiltIn("REGEXP_REPLACE"), args[1],
			&plan.Const{Value: column.StringValue(`(\\[%_\\])|\\(.)`)}, &plan.Const{Value: column.StringValue(`\1\2`)})
	}
	return args, nil
}

// trimCharacters makes TRIM remove each of the characters, also after BOTH.
func trimCharacters(_ *binder, _ int, args []plan.Expr) ([]plan.Expr, error) {
	return args[:min(2, len(args))], nil
}

// roundedType gives a rounded number the type that it has in PostgreSQL.
func roundedType(_ *function.Func, args []plan.Expr, x plan.Expr) (plan.Expr, error) {
	digits, _ := args[len(args)-1].(*plan.Const)
	switch double := isDouble(args[0]); {
	case len(args) == 2 && digits != nil && digits.Value.Int >= 0 && digits.Value.Int <= 15:
		return plan.ToDecimal(x, sqltype.Decimal(38, int(digits.Value.Int))), nil
	case x.Type() == column.Int && !double:
		return plan.Numeric(x), nil
	case x.Type() == column.Int:
		return asDouble(x), nil
	case !double || len(args) == 2:
		return x, nil
	}
	return nil, nil
}

// plainIfPositive keeps a call whose arguments after the first are positive constants. The strict
// variant differs only for other numbers.
func plainIfPositive(_ *function.Func, args []plan.Expr, x plan.Expr) (plan.Expr, error) {
	for _, arg := range args[1:] {
		if c, ok := arg.(*plan.Const); !ok || c.Value.Int <= 0 && c.Value.Float <= 0 {
			return nil, nil
		}
	}
	return x, nil
}

// plainIfGlobal keeps a call whose flags have a g. The strict variant replaces only one match.
func plainIfGlobal(f *function.Func, args []plan.Expr, x plan.Expr) (plan.Expr, error) {
	if len(args) != 4 {
		return nil, nil
	}
	flags, ok := args[3].(*plan.Const)
	if !ok {
		global, err := plan.NewCallOf(function.BuiltIn("CONTAINS"), args[3], stringConst("g"))
		return either(global, x, strictly(f, x)), err
	}
	if strings.Contains(flags.Value.Str, "g") {
		return x, nil
	}
	return nil, nil
}

// asTimestamp makes a timestamp of a date that is truncated, or moved by an interval. A
// timestamptz stays one.
func asTimestamp(f *function.Func, args []plan.Expr, x plan.Expr) (plan.Expr, error) {
	if plan.KindOf(x).Of.IsTime() && (f.Class == "date" || slices.ContainsFunc(args, plan.IsLength)) {
		y, err := plan.ApplyNamed("TIMESTAMP", x)
		if err == nil {
			y = plan.WithZoneOf(y, args...)
		}
		return y, err
	}
	return nil, nil
}

// either returns x where a condition is true, and else y.
func either(cond, x, y plan.Expr) plan.Expr {
	return &plan.Case{Whens: []plan.When{{Cond: cond, Then: x}}, Else: y, T: x.Type()}
}

// nullForNull makes a call of one argument NULL where that is.
func nullForNull(_ *function.Func, args []plan.Expr, x plan.Expr) (plan.Expr, error) {
	if len(args) != 1 || plan.VariesPerRow(args[0]) { // NEXTVAL must not be computed twice
		return x, nil
	}
	return plan.OnlyWhere(&plan.IsNull{X: args[0], Negate: true}, x), nil
}

// unpadded makes LPAD and RPAD only cut a string if the pad is empty.
func unpadded(_ *function.Func, _ []plan.Expr, x plan.Expr) (plan.Expr, error) {
	call, ok := x.(*plan.Call)
	if !ok || len(call.Args) != 3 {
		return x, nil
	}
	if pad, ok := call.Args[2].(*plan.Const); ok && pad.Value.Str != "" {
		return x, nil
	}
	empty, _ := plan.NewCall("=", call.Args[2], stringConst(""))
	cut, err := plan.NewCall("LEFT", call.Args[:2]...)
	return either(empty, cut, x), err
}

// emptyForNulls makes ARRAY_TO_STRING empty for an array of NULLs.
func emptyForNulls(_ *function.Func, args []plan.Expr, x plan.Expr) (plan.Expr, error) {
	given := plan.And(&plan.IsNull{X: args[0], Negate: true}, &plan.IsNull{X: args[len(args)-1], Negate: true})
	return plan.ApplyNamed("COALESCE", x, plan.OnlyWhere(given, stringConst("")))
}

// onlyDate drops the time of day that the format of TO_DATE has read.
func onlyDate(f *function.Func, _ []plan.Expr, x plan.Expr) (plan.Expr, error) {
	if kind := plan.KindOf(x).Of; kind == column.Date || kind == column.Time {
		return nil, nil
	}
	return plan.ApplyNamed("DATE", strictly(f, x))
}

// centuriesFromOne is asTimestamp for DATE_TRUNC, whose centuries and millennia begin as 2001 does.
func centuriesFromOne(f *function.Func, args []plan.Expr, x plan.Expr) (_ plan.Expr, err error) {
	unit, ok := args[0].(*plan.Const)
	isLong := ok && syntax.KeywordIn(unit.Value.Str, "century", "centuries", "millennium", "millennia")
	if isLong && len(args) == 2 && plan.KindOf(x).Of.IsTime() {
		width, origin := stringConst("1 "+unit.Value.Str), stringConst("2001-01-01")
		if x, err = plan.Apply(function.BuiltIn("TIME_BUCKET"), width, args[1], origin); err != nil {
			return nil, err
		}
	}
	return asTimestamp(f, args, x)
}
