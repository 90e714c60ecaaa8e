package sql

import (
	"context"
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// TypedArg returns v, which is NULL or a value of type t, as the value of a parameter of that type.
// A DECIMAL has no fixed scale, so that it is not rounded to that of its context.
func TypedArg(v column.Value, t sqltype.Type) syntax.Arg {
	if !v.Valid {
		v = column.Null(t.Storage)
	}
	if t.Of == column.Decimal {
		t = sqltype.Numeric
	} else if t.IsList() && t.Elem().Of == column.Decimal {
		t = sqltype.ListOf(floatType)
	}
	return syntax.Arg{Value: v, Kind: t.Kind, Typed: true}
}

// NullArgs returns a typed NULL for each type.
func NullArgs(types []sqltype.Type) []syntax.Arg {
	args := make([]syntax.Arg, len(types))
	for i, t := range types {
		args[i] = TypedArg(column.Value{}, t)
	}
	return args
}

// BindTypes is Bind without the values of the parameters, for a plan that will not run. types has
// one for each parameter. BindTypes replaces sqltype.Unknown by the type of the context, or text.
func BindTypes(ctx context.Context, q *syntax.Query, cat Catalogue, types []sqltype.Type) (*Bound, error) {
	if slices.Contains(types, sqltype.Unknown) {
		// An error comes again below, unless an open parameter caused it.
		inferring := purpose{noValues: true, inference: &inference{types: types, seen: map[ast.Expr]bool{}}}
		_, _ = inferring.bindQuery(ctx, q, cat, NullArgs(types))
	}
	TextForUnknown(types)
	return purpose{noValues: true}.bindQuery(ctx, q, cat, NullArgs(types))
}

// TextForUnknown replaces sqltype.Unknown by text.
func TextForUnknown(types []sqltype.Type) {
	for i, t := range types {
		if t.IsUnknown() {
			types[i] = stringType
		}
	}
}

func (b *binder) isTyped(i int) bool { return b.params[i].Typed }

// hasTyped reports whether a typed parameter is written in e.
func (b *binder) hasTyped(e ast.Expr) bool {
	for i := start(e); len(b.params) > 0 && i <= e.Place().Hi; i++ {
		if b.isTyped(i) {
			return true
		}
	}
	return false
}

// typedParam binds a typed parameter. The type of an expression may depend on the values of its
// constants, so a Cast hides the value until the plan is optimized. Only filters show it.
func (b *binder) typedParam(i int, sc *scope) plan.Expr {
	a := b.params[i]
	if b.inference != nil {
		a = TypedArg(a.Value, b.inference.types[a.Index])
	}
	c := &plan.Const{Value: a.Value, Kind: a.Kind}
	if a.Kind.AnyScale && a.Value.Str != "" { // the digits may only state a display scale
		c = decimalConst(a.Value)
	}
	b.fromArgs[c] = i
	switch {
	case b.isOpenAt(i):
		return &plan.Const{}
	case a.Value.Valid && (sc.clause == inWhere || sc.clause == inOn):
		return c
	}
	return &plan.Cast{X: c, To: c.Type(), Kind: a.Kind}
}

// revealed returns x as a constant if it is a typed parameter with a value, for places where no
// type depends on that.
func (b *binder) revealed(x plan.Expr) plan.Expr {
	if cast, ok := x.(*plan.Cast); ok {
		c, _ := cast.X.(*plan.Const)
		if _, ok := b.fromArgs[c]; ok && c.Value.Valid && (plan.TypeOf(c).Is(plan.TypeOf(x)) || isDecimal(c) && cast.Kind.AnyScale) {
			return c
		}
	}
	return x
}

// orSample returns v, the value of the constant x that was written as e. If the values of its
// parameters are not known, it returns one that serves as a count, a fraction or a distance.
func (b *binder) orSample(v column.Value, x plan.Expr, e ast.Expr) column.Value {
	switch {
	case v.Valid || !b.noValues || !b.hasTyped(e):
		return v
	case plan.KindOf(x).Of.IsTime():
		return column.StringValue("2000-01-01")
	case x.Type() == column.String:
		return column.StringValue("1 hour")
	case x.Type() == column.Float:
		return column.FloatValue(1)
	}
	return column.IntValue(1)
}

// listParam returns ANY ($1) as ANY of a list if the parameter is typed or has the text of an
// array. It returns any other q as it is.
func (b *binder) listParam(q *ast.Quantified) *ast.Quantified {
	row, ok := q.X.(*ast.Row)
	if !ok || q.Array || len(row.Items) != 1 {
		return q
	}
	if at := start(row.Items[0]); !b.isTyped(at) && !b.hasArrayText(at) {
		return q
	}
	return &ast.Quantified{Span: q.Span, Word: q.Word, X: &ast.Elements{Span: row.Items[0].Place(), X: row.Items[0]}}
}

// hasArrayText reports whether the parameter at token i is a string such as {a,b}, which is what
// pq.Array makes of a slice.
func (b *binder) hasArrayText(i int) bool {
	a := b.params[i]
	isString := a.Value.Valid && a.Value.Type == column.String && a.Kind.IsPlain()
	if !isString || a.Typed || a.Go != nil {
		return false
	}
	b.varies = true // another string may get the other answer
	if !strings.HasPrefix(a.Value.Str, "{") {
		return false
	}
	_, err := b.arrayInText(stringConst(a.Value.Str), sqltype.ListOf(stringType))
	return err == nil
}

// QueryIn returns the query or the Change that a statement is or has. Both may be nil.
func QueryIn(st syntax.Statement) (*syntax.Query, *syntax.Change) {
	switch st := st.(type) {
	case *syntax.Select:
		return st.Query, nil
	case *syntax.Change:
		return nil, st
	case *syntax.Refresh:
		return nil, st.Delete
	case *syntax.Explain:
		return st.Query, st.Change
	case *syntax.CreateTableAs:
		return st.Query, nil
	case *syntax.Copy:
		return st.Query, nil
	case *syntax.Describe:
		return st.Query, nil
	case *syntax.Summarize:
		return st.Query, nil
	case *syntax.RestoreVersion:
		return st.Query, nil
	case *syntax.SetVariable:
		return st.Query, nil
	}
	return nil, nil
}
