package sql

import (
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// typedFunction is a function that is declared as in PostgreSQL: its parameters have types, which
// literals in quotes take, and may have names and defaults.
type typedFunction struct {
	kernel string // the name for function.OfPostgres
	params []parameter
	result sqltype.Type // the result type of the kernel
	then   string       // "", or a formula of that result, which it calls a
}

type parameter struct {
	typ       sqltype.Type
	name      string
	byDefault column.Value // NULL if a call must give it
}

// takes returns parameters without names and defaults.
func takes(types ...sqltype.Type) (params []parameter) {
	for _, t := range types {
		params = append(params, parameter{typ: t})
	}
	return params
}

// typed adds a typedFunction. By default, its kernel has the same name.
func (d *definer) typed(usage, doc string, f typedFunction) {
	if f.kernel == "" {
		f.kernel = nameIn(usage)
	}
	d.add(usage, doc, byCode(f.bind))
}

// bind is the bindCall of f.
func (f typedFunction) bind(b *binder, e *ast.Call, sc *scope) (plan.Expr, error) {
	given, err := f.inOrder(b, e)
	if given == nil {
		return nil, err
	}
	args := make([]plan.Expr, len(given))
	for i, p := range f.params {
		if given[i] == nil && p.byDefault.Valid {
			args[i] = &plan.Const{Value: p.byDefault}
		} else if given[i] != nil {
			args[i], err = b.typedArgument(given[i], p.typ, sc)
		}
		if args[i] == nil || err != nil {
			return nil, err
		}
	}
	x := plan.TypedCall(function.OfPostgres(f.kernel), f.result, args...)
	if f.then == "" {
		return x, nil
	}
	return b.formula(f.then, e, sc, x)
}

// inOrder returns the argument for each parameter, or nil where e has none. It returns no slice if
// an argument has no parameter.
func (f typedFunction) inOrder(b *binder, e *ast.Call) ([]ast.Expr, error) {
	given, afterName := make([]ast.Expr, len(f.params)), false
	for at, arg := range e.Args {
		if named, ok := arg.(*ast.Named); ok {
			at = slices.IndexFunc(f.params, func(p parameter) bool { return strings.EqualFold(p.name, named.Name) })
			arg, afterName = named.X, true
		} else if afterName {
			return nil, b.CodedErrorf(sqlstate.SyntaxError, start(arg), "", "the arguments with names must come last")
		}
		if at < 0 || at >= len(given) || given[at] != nil {
			return nil, nil
		}
		given[at] = arg
	}
	return given, nil
}

// typedArgument binds e as a value of type t. It returns nil if e has another type.
func (b *binder) typedArgument(e ast.Expr, t sqltype.Type, sc *scope) (plan.Expr, error) {
	b.want(t, e)
	x, err := b.expr(e, sc)
	switch {
	case err != nil:
		return nil, err
	case plan.IsAlwaysNull(x):
		return &plan.Const{Value: column.Null(t.Storage)}, nil
	case t.IsList():
		x, err = b.arrayInText(x, t)
	case t.Is(blobType):
		return b.bytesArgument(x, e)
	case t.Of == column.Interval:
		x = plan.AsInterval(x)
	case t.Sub == sqltype.Float32 && x.Type() != column.String:
		x = toFloat32(x, false)
	case t.Storage == column.Float && x.Type() == column.Int:
		x = plan.Convert(x, column.Float)
	default:
		x, err = b.literalAs(x, t.Storage)
	}
	if err != nil {
		return nil, b.at(start(e), err)
	} else if x.Type() != t.Storage || t.IsList() && !isList(x) {
		return nil, nil
	}
	return x, nil
}

// bytesArgument returns the bytes of x, which is written as e, or nil if it has none. The dialect
// postgres takes no other text than a literal, since that may be the digits of a digest.
func (b *binder) bytesArgument(x plan.Expr, e ast.Expr) (plan.Expr, error) {
	switch call, _ := x.(*plan.Call); {
	case x.Type() != column.String:
		return nil, nil
	case !b.Dialect.Rules().TextsOfServer:
		return x, nil
	case call != nil && call.Func.Name == "SHA256": // PostgreSQL's SHA256 returns bytes
		return plan.NewCallOf(function.BuiltIn("UNHEX"), x)
	case b.isQuoted(x):
		x, err := b.unescape(x, explicitCast)
		return x, b.at(start(e), err)
	case plan.SubtypeOf(x) == sqltype.Blob, b.isArg(x):
		return x, nil
	}
	return nil, nil
}
