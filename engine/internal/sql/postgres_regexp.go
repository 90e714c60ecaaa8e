package sql

import (
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/eval"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
)

// serverPattern gives the second argument PostgreSQL's meaning of a regular expression. The flags
// at an index become a part of it, except for g.
func serverPattern(flagsAt int) adjustArguments {
	return func(b *binder, at int, args []plan.Expr) ([]plan.Expr, error) {
		if len(args) < 2 || args[1].Type() != column.String {
			return args, nil
		}
		var flags plan.Expr = stringConst("")
		if flagsAt < len(args) && args[flagsAt].Type() == column.String {
			flags = args[flagsAt]
			args[flagsAt] = b.onlyGlobalFlag(flags)
		}
		isLiteral := b.isQuoted(args[1]) && b.isQuoted(flags)
		args[1] = plan.TypedCall(function.PostgresPattern, stringType, args[1], flags)
		if !isLiteral {
			return args, nil
		}
		v, err := eval.Constant(args[1])
		args[1] = &plan.Const{Value: v}
		return args, b.at(at, err)
	}
}

func (b *binder) onlyGlobalFlag(flags plan.Expr) plan.Expr {
	if s, ok := b.quoted(flags); ok {
		return stringConst(strings.Repeat("g", strings.Count(s, "g")))
	}
	x, _ := plan.NewCallOf(function.BuiltIn("REGEXP_REPLACE"), flags, stringConst("[^g]"), stringConst(""))
	return x
}
