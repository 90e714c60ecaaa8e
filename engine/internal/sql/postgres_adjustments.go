package sql

import (
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/internal/collate"
)

// This file has the adjustArguments and adjustResult that the callTable of the dialect Postgres
// names.

// typedOperands gives each string literal the type of the other operands.
func (b *binder) typedOperands(at int, args []plan.Expr) ([]plan.Expr, error) {
	return args, b.typeLiterals(at, args)
}

// factors is typedOperands, and takes a difference of timestamps as an interval, not as days.
func (b *binder) factors(at int, args []plan.Expr) ([]plan.Expr, error) {
	if err := b.typeLiterals(at, args); err != nil {
		return nil, err
	}
	for i, x := range args {
		if plan.KindOf(x).Days {
			args[i] = plan.WithKind(x, collate.Interval)
		}
	}
	return args, nil
}

// padLength takes a negative length as 0.
func padLength(_ *binder, _ int, args []plan.Expr) ([]plan.Expr, error) {
	if len(args) > 1 && args[1].Type() == column.Int {
		args[1], _ = plan.NewCall("GREATEST", args[1], intConst(0))
	}
	return args, nil
}

// castTexts casts all arguments to text as PostgreSQL does.
func castTexts(_ *binder, _ int, args []plan.Expr) ([]plan.Expr, error) {
	for i, x := range args {
		args[i] = asText(x)
	}
	return args, nil
}

// outputTexts is castTexts, but a BOOL becomes t or f.
func outputTexts(_ *binder, _ int, args []plan.Expr) ([]plan.Expr, error) {
	for i, x := range args {
		args[i] = asText(x)
		if x.Type() == column.Bool {
			args[i], _ = plan.NewCall("LEFT", args[i], intConst(1))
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
		return plan.ToDecimal(x, collate.Decimal(38, int(digits.Value.Int))), nil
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

// plainIfGlobal keeps a call whose flags may have a g. The strict variant replaces only one match.
func plainIfGlobal(_ *function.Func, args []plan.Expr, x plan.Expr) (plan.Expr, error) {
	flags, _ := args[len(args)-1].(*plan.Const)
	if len(args) == 4 && (flags == nil || strings.Contains(flags.Value.Str, "g")) {
		return x, nil
	}
	return nil, nil
}

// asTimestamp makes a timestamp of a date that is truncated, or moved by an interval. A
// timestamptz stays one.
func asTimestamp(f *function.Func, args []plan.Expr, x plan.Expr) (plan.Expr, error) {
	if plan.KindOf(x).Of.IsTime() && (f.Class == "date" || slices.ContainsFunc(args, plan.IsLength)) {
		y, err := plan.ApplyNamed("TIMESTAMP", x)
		if err == nil && slices.ContainsFunc(args, func(arg plan.Expr) bool { return plan.SubtypeOf(arg) == collate.WithZone }) {
			y = plan.WithKind(y, zonedType.Kind)
		}
		return y, err
	}
	return nil, nil
}
