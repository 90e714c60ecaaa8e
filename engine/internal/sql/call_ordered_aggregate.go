package sql

import (
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
)

// ordered binds a call of an aggregate that may have an ORDER BY and a FILTER.
func (b *binder) ordered(f *aggregate.Func, e *ast.Call, sc *scope) (plan.Expr, error) {
	if x, err := b.aggregateVariant(f, e, sc); x != nil || err != nil {
		return x, err
	}
	if e.Nulls == "RESPECT" && !f.KeepsNulls {
		return b.respectNulls(f, e, sc)
	}
	if x, err := b.listAggregate(f, e, sc); x != nil || err != nil {
		return x, err
	}
	tok, call := e.Lo, *e
	sc, err := b.filtered(e, sc)
	switch {
	case err != nil:
		return nil, err
	case e.Nulls == "IGNORE" && f.KeepsNulls: // the others do so anyway
		return nil, b.noNulls(e)
	case f.Joins:
		return b.groupConcat(e, f, tok, sc)
	case e.Order == nil:
	case f.ByPosition:
		return b.firstOrdered(e, f, tok, sc)
	case f.Param == aggregate.Fraction && len(e.Order) > 1:
		return nil, b.Errorf(start(e.Order[1].X), "", "%s takes only one expression in ORDER BY", f.Name)
	case f.Param == aggregate.Fraction && e.Order[0].Desc:
		return b.descendingQuantile(f, e, sc)
	case f.Param == aggregate.Fraction:
		call.Args = append([]ast.Expr{e.Order[0].X}, e.Args...)
	case b.Dialect.Rules().AnyOrderedAggregate && !f.Ordered && f != aggregate.Mode:
		if _, err := b.innerOrder(e, sc); err != nil {
			return nil, err
		}
	default:
		return nil, b.Errorf(start(e.Order[0].X), "leave out ORDER BY", "the order of the rows makes no difference in %s", f.Name)
	}
	return b.aggregate(f, &call, sc)
}

// descendingQuantile binds a quantile WITHIN GROUP (ORDER BY x DESC) as minus that of -x. For a
// discrete one, 1 - p would choose another value at the border between two.
func (b *binder) descendingQuantile(f *aggregate.Func, e *ast.Call, sc *scope) (plan.Expr, error) {
	at := e.Order[0].X.Place()
	inner, err := b.aggScope(sc, f.Name, e.Lo)
	if err != nil {
		return nil, err
	}
	x, err := b.expr(e.Order[0].X, inner)
	if err != nil {
		return nil, err
	} else if x.Type() != column.Int && x.Type() != column.Float {
		return nil, b.Errorf(at.Lo, "", "%s takes DESC only for numbers", f.Name)
	} else if x, err = b.apply(at.Lo, "-", plan.IntConst(0), x); err != nil {
		return nil, err
	}
	call := *e
	call.Args = append([]ast.Expr{&bound{Span: at, x: x}}, e.Args...)
	if x, err = b.aggregate(f, &call, sc); err != nil {
		return nil, err
	}
	return b.apply(at.Lo, "-", plan.IntConst(0), x)
}

// noNulls is for a call of a function that has no choice about NULLs. It refuses IGNORE NULLS, and
// warns of RESPECT NULLS.
func (b *binder) noNulls(e *ast.Call) error {
	switch e.Nulls {
	case "IGNORE":
		return b.Errorf(e.Lo, "", "%s does not take IGNORE NULLS", e.Name)
	case "RESPECT":
		b.warn("RESPECT NULLS has no effect on " + e.Name)
	}
	return nil
}

// respectNulls binds FIRST(x RESPECT NULLS) and the like. A second aggregate tells whether x is
// NULL in the row that is chosen of all rows. If it is not, that row is also chosen without NULLs.
func (b *binder) respectNulls(f *aggregate.Func, e *ast.Call, sc *scope) (plan.Expr, error) {
	call := *e
	call.Nulls = ""
	if b.keepsNull(f) {
		call.Nulls = "IGNORE"
	}
	x, err := b.ordered(f, &call, sc)
	if err != nil {
		return nil, err
	}
	if !f.Picks() || !f.Ordered {
		return x, b.noNulls(e)
	}
	call.Args = append([]ast.Expr{&ast.Is{Span: e.Args[0].Place(), Not: true, What: "NULL", X: e.Args[0]}}, e.Args[1:]...)
	known, err := b.ordered(f, &call, sc)
	if err != nil {
		return nil, err
	}
	return plan.OnlyWhere(known, x), nil
}

// innerOrder binds the ORDER BY in a call.
func (b *binder) innerOrder(e *ast.Call, sc *scope) (keys []plan.SortKey, err error) {
	for _, o := range e.Order {
		k, err := b.expr(o.X, sc)
		if err != nil {
			return nil, err
		}
		b.warnIfUnclear(k)
		keys = append(keys, sortKeys(o, k)...)
	}
	return keys, nil
}

// orderedArgs returns the arguments of a call, and the scope for them.
func (b *binder) orderedArgs(e *ast.Call, f *aggregate.Func, tok int, sc *scope) (written []ast.Expr, inner *scope, err error) {
	if inner, err = b.aggScope(sc, f.Name, tok); err == nil {
		written, err = b.callArgs(e.Args, f.Name, tok)
	}
	return written, inner, err
}

// firstOrdered binds FIRST(x ORDER BY y) and LAST(x ORDER BY y). ARG_MIN and ARG_MAX leave out rows
// in which y is NULL, so these have an aggregate of their own.
func (b *binder) firstOrdered(e *ast.Call, f *aggregate.Func, tok int, sc *scope) (plan.Expr, error) {
	written, inner, err := b.orderedArgs(e, f, tok, sc)
	if err != nil {
		return nil, err
	}
	if err := b.wantArgs(tok, 1, 1, written, f.Usage); err != nil {
		return nil, err
	}
	if len(e.Order) > 1 {
		return b.firstByKeys(e, f, inner, sc)
	}
	args, err := b.exprs(append(written, e.Order[0].X), inner)
	if err != nil {
		return nil, err
	}
	d, last := e.Order[0], f == aggregate.Last
	best := aggregate.ArgMin
	if d.Desc != last {
		best = aggregate.ArgMax
	}
	first, err := b.addAggregate(plan.Agg{Func: best, Args: args}, tok, sc)
	if err != nil {
		return nil, err
	}
	withNullKey := plan.OnlyWhere(&plan.IsNull{X: args[1]}, args[0])
	second, err := b.addAggregate(plan.Agg{Func: f, Args: []plan.Expr{withNullKey}}, tok, sc)
	if err != nil {
		return nil, err
	}
	if d.NullsFirst != last {
		first, second = second, first
	}
	return b.apply(tok, "COALESCE", first, second)
}

// firstByKeys is firstOrdered for several keys, which become one that is never NULL. inner is the
// scope of the arguments.
func (b *binder) firstByKeys(e *ast.Call, f *aggregate.Func, inner, sc *scope) (plan.Expr, error) {
	x, err := b.expr(e.Args[0], inner)
	if err != nil {
		return nil, err
	}
	keys, err := b.innerOrder(e, inner)
	if err != nil {
		return nil, err
	}
	if len(keys) > maxDepth {
		return nil, b.Errorf(e.Lo, "", "the ORDER BY of %s has too many expressions", f.Name)
	}
	var key plan.Expr = &plan.Const{Value: column.StringValue("")}
	for _, k := range keys {
		key = plan.TypedCall(function.AppendSortKey, stringType, key, k.Expr, &plan.Const{Value: column.BoolValue(k.Desc)})
	}
	best := aggregate.ArgMin
	if f == aggregate.Last {
		best = aggregate.ArgMax
	}
	return b.addAggregate(plan.Agg{Func: best, Args: []plan.Expr{x, key}}, e.Lo, sc)
}

// groupConcat binds GROUP_CONCAT and ARRAY_AGG. GROUP_CONCAT joins several arguments to one, but a
// string that is the second of two is the separator.
func (b *binder) groupConcat(e *ast.Call, f *aggregate.Func, tok int, sc *scope) (plan.Expr, error) {
	written, inner, err := b.orderedArgs(e, f, tok, sc)
	if err != nil {
		return nil, err
	}
	if f == aggregate.ArrayAgg || len(written) == 0 {
		if err := b.wantArgs(tok, 1, 1, written, f.Usage); err != nil {
			return nil, err
		}
	}
	args, err := b.exprs(written, inner)
	if err != nil {
		return nil, err
	}
	g := plan.Agg{Func: aggregate.GroupConcat, Distinct: e.Distinct, Separator: ","}
	if e.Separator != nil {
		g.Separator, _ = b.stringOf(e.Separator)
	} else if len(args) == 2 && f == aggregate.GroupConcat {
		isSeparator := !strings.EqualFold(e.Written, "group_concat") // GROUP_CONCAT also joins several values
		if isConstant(args[1]) && (isSeparator || b.hasTyped(written[1])) {
			v, _ := b.constant(written[1], inner)
			args[1] = &plan.Const{Value: v}
		}
		c, ok := args[1].(*plan.Const)
		if ok = ok && c.Value.Valid && c.Value.Type == column.String; ok {
			g.Separator, args = c.Value.Str, args[:1]
		} else if isSeparator {
			return nil, b.Errorf(start(written[1]), "", "the separator must be a string, and the same for all rows")
		}
	}
	if f == aggregate.GroupConcat && b.Dialect.Rules().CanonicalText {
		args, _ = textsWithEscapes(b, tok, args)
	}
	joined := args[0]
	if f == aggregate.ArrayAgg {
		x, err := b.collected(e, tok, b.asArgument(args[0]), inner, sc)
		if err != nil {
			return nil, err
		}
		return b.listOrJSON(e, x), nil
	} else if len(args) > 1 {
		joined, err = b.apply(tok, "CONCAT", args...)
	}
	if err != nil {
		return nil, err
	}
	g.Args = []plan.Expr{joined}
	if g.OrderBy, err = b.innerOrder(e, inner); err != nil {
		return nil, err
	}
	return b.addAggregate(g, tok, sc)
}

// listOrJSON returns x, the result of ARRAY_AGG, as JSON if the name in e means that in the
// dialect.
func (b *binder) listOrJSON(e *ast.Call, x plan.Expr) plan.Expr {
	rules := b.Dialect.Rules()
	isServerJSON := e.Name == "JSON_AGG" && rules.ServerFunctions && b.isStrict()
	if isServerJSON || e.Name == "JSON_GROUP_ARRAY" && rules.Formulas {
		return plan.OnlyWhere(&plan.IsNull{X: x, Negate: true}, plan.ToJSON(b.forJSON(x)))
	}
	if e.Name == "JSON_AGG" && plan.TypeOf(x).HasInstants() {
		return b.zone.forJSON(x)
	}
	return x
}
