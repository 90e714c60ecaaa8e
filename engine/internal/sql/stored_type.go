package sql

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/eau2db/eau2/engine/internal/catalog"
	"github.com/eau2db/eau2/engine/internal/exec/eval"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/sqltext"
	"github.com/eau2db/eau2/internal/tables/names"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// The parser takes each name of a user's type for that of an enum. This file replaces those that
// are a catalog.NamedType, so no plan and no table has one.

// ExpandedType is a type without named types, and what their domains demand of its values.
type ExpandedType struct {
	catalog.NamedType              // has no Base if the named types are only parts
	Column            sqltype.Type // the type of a column; its enums have the names that were written

	part sqltype.Type
	cast ast.Type
}

// TypeFinder returns the stored text of a type with a name as it is written, or "".
type TypeFinder func(name string) string

// maxTypeBytes limits the definitions that one type uses, each of which may use the last twice.
const maxTypeBytes = 256 << 10

// ExpandType replaces the named types in t. It returns nil if there are none.
func ExpandType(t sqltype.Type, find TypeFinder) (*ExpandedType, error) {
	x := typeExpander{find: find}
	expanded := x.expand(t)
	if x.bytes == 0 || x.err != nil {
		return nil, x.err
	}
	if expanded.Column.Depth() > sqltype.MaxDepth {
		return nil, sqlstate.Errorf(sqlstate.ProgramLimitExceeded,
			"more than %d lists, structs and maps within each other", sqltype.MaxDepth)
	}
	return &expanded, nil
}

// typeExpander keeps the first error, after which its results mean nothing.
type typeExpander struct {
	find  TypeFinder
	bytes int
	err   error
}

func (x *typeExpander) expand(t sqltype.Type) (e ExpandedType) {
	// part expands the type of the values in a list, which is an expression of the whole value.
	part := func(t sqltype.Type, list string) sqltype.Type {
		inner := x.expand(t)
		for _, c := range inner.conditions() {
			text, marker := sqltext.CutMarker(c.Text)
			c.Text = marker.Mark(fmt.Sprintf(holdsForAll, list, text))
			e.Checks = append(e.Checks, c)
		}
		return inner.part
	}
	switch {
	case x.err != nil, !t.HasEnums():
	case t.IsEnum():
		if text := x.find(t.EnumName()); catalog.IsNamedType(text) {
			return x.expandDefinition(text)
		}
	case t.IsList():
		t = sqltype.ListOf(part(t.Elem(), catalog.DomainValue))
	case t.IsMap():
		key := part(t.KeyType(), "MAP_KEYS(value)")
		if key.IsNested() {
			x.err = errors.New("the keys of a MAP cannot be nested")
		}
		t = sqltype.MapOf(key, part(t.Elem(), "MAP_VALUES(value)"))
	default:
		members := t.Members()
		for i, m := range members {
			members[i].Type = part(m.Type, "LIST_VALUE(STRUCT_EXTRACT(value, "+syntax.QuoteString(m.Name)+"))")
		}
		t = sqltype.StructOf(members...)
	}
	e.Column, e.part, e.cast = t, t, *writtenType(ast.Span{}, t)
	return e
}

// holdsForAll applies a condition to the elements of a list. Its lambda hides the whole value.
const holdsForAll = "value IS NULL OR CARDINALITY(LIST_FILTER(%s, lambda value: NOT (%s))) = 0"

func (x *typeExpander) expandDefinition(text string) (e ExpandedType) {
	if x.bytes += len(text); x.bytes > maxTypeBytes {
		x.err = sqlstate.Errorf(sqlstate.ProgramLimitExceeded,
			"the definitions that a type uses can have %d KiB", maxTypeBytes>>10)
		return e
	}
	named, _ := catalog.DecodeNamedType(text)
	d, _ := syntax.ParseDialect(named.Base.Dialect)
	q, err := ParserOf(d).ParseExpr(named.Base.Text)
	if err != nil {
		x.err = err
		return e
	}
	if base := q.Expr.(*ast.Cast).Type; base.Enums != nil {
		e = x.expand(base.Type)
	} else {
		e.cast = *base
		e.Column, e.part = q.DeclaredAs(base)
	}
	e.NamedType = named
	return e
}

// conditions returns the CHECKs, and one for NOT NULL.
func (e *ExpandedType) conditions() []catalog.Expr {
	if !e.NotNull {
		return e.Checks
	}
	notNull := sqltext.Marker{Version: sqltext.CurrentVersion}.Mark("value IS NOT NULL")
	return append(slices.Clip(e.Checks), catalog.Expr{Dialect: syntax.Standard.String(), Text: notNull})
}

// writtenType returns t as if a query had it at some tokens.
func writtenType(at ast.Span, t sqltype.Type) *ast.Type {
	written := &ast.Type{Span: at, Type: t, Named: &sqltype.Definition{}}
	for _, name := range EnumNames(t) {
		written.Enums = append(written.Enums, ast.Name{Span: at, Name: name})
	}
	return written
}

// EnumNames returns the names of the enums in t, without their kind.
func EnumNames(t sqltype.Type) (all []string) {
	t.MapEnums(func(name string) sqltype.Type {
		_, name = names.KindOf(name)
		all = append(all, name)
		return sqltype.Type{}
	})
	return all
}

// namedType is a TypeFinder. A type that it cannot find counts as an enum, whose cast says why.
func (b *binder) namedType(name string) string {
	t, err := b.findTable(name)
	if err != nil {
		return ""
	}
	return t.Traits().View
}

// castToNamed binds a cast whose type has named types. It returns nil for other casts.
func (b *binder) castToNamed(e *ast.Cast, sc *scope) (plan.Expr, error) {
	if e.Type.Enums == nil {
		return nil, nil
	}
	t, err := ExpandType(e.Type.Type, b.namedType)
	if t == nil {
		return nil, b.at(e.Type.Lo, err)
	}
	plain := *e
	plain.Type = &t.cast
	t.cast.Span, t.cast.Enums = e.Type.Span, writtenType(e.Type.Span, t.cast.Type).Enums
	if number := ast.LiteralOf(e.X, ast.Number); number != nil && isExact(t.cast.Type) {
		exact := *number
		exact.Exact, plain.X = true, &exact
	}
	x, err := b.cast(&plain, sc)
	if err != nil {
		return nil, err
	}
	conditions := t.conditions()
	if len(conditions) == 0 {
		return x, nil
	}
	return evaluateOnce([]plan.Expr{x}, sc, func(xs []plan.Expr, sc *scope) (plan.Expr, error) {
		return b.checkDomain(xs[0], conditions, e, sc)
	})
}

// checkDomain returns x, the result of the cast e, where it violates none of some conditions.
func (b *binder) checkDomain(x plan.Expr, conditions []catalog.Expr, e *ast.Cast, sc *scope) (plan.Expr, error) {
	at, checked := &ast.Call{Span: e.Type.Span}, x
	for _, c := range conditions {
		d, _ := syntax.ParseDialect(c.Dialect)
		text := sqltext.Unmarked(c.Text)
		violated, err := b.formulaIn(d, "NOT ("+text+")", []string{catalog.DomainValue}, at, sc, x)
		if err != nil {
			return nil, err
		}
		message, try := "a value of the type "+b.TextOf(e.Type.Span)+" violates CHECK ("+text+")", e.Try || b.trying
		if isConstant(violated) { // ERROR varies, so the result would be no constant
			switch v, err := eval.Constant(violated); {
			case err != nil:
			case !v.Valid || v.Int == 0:
				continue
			case !try && !b.inBranch && !b.defining:
				return nil, b.CodedErrorf(sqlstate.CheckViolation, e.At, "", "%s", message)
			}
		}
		body := "CASE WHEN b THEN ERROR(c) ELSE a END"
		if try {
			body = "CASE WHEN b THEN NULL ELSE a END"
		}
		if checked, err = b.formula(body, at, sc, checked, violated, plan.TextConst(message)); err != nil {
			return nil, err
		}
	}
	return checked, nil
}

// CheckCondition returns an error unless c can be a CHECK of a domain whose values have the type t.
func CheckCondition(ctx context.Context, c catalog.Expr, t sqltype.Type, cat Catalogue) error {
	d, _ := syntax.ParseDialect(c.Dialect)
	q, err := ParserOf(d).ParseExpr("NOT (" + sqltext.Unmarked(c.Text) + ")")
	if err != nil {
		return err
	}
	b := newBinder(ctx, q, cat)
	t.Kind, err = b.withLabels(t.Kind)
	_, failed := b.expr(q.Expr, &scope{clause: inWhere, cols: []scopeCol{{name: catalog.DomainValue, t: t.Seen()}}})
	return cmp.Or(err, failed)
}
