package sql

import (
	"errors"
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/types/jsontext"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// dotted binds names with dots between them: a column, with or without its table, and its members.
func (b *binder) dotted(sc *scope, n *ast.Name) (plan.Expr, error) {
	if n.Qualifiers == nil {
		x, err := b.columnName(sc, n)
		if errors.Is(err, errUnknownColumn) && sc.hasTable(n.Name) {
			return b.wholeRow(sc, n)
		}
		return x, err
	}
	n = sc.withSchema(n)
	names := append(slices.Clip(n.Qualifiers), n.Name)
	if len(names) > maxDepth {
		return nil, b.CodedErrorf(sqlstate.StatementTooComplex, n.Lo, "", "an expression is nested too deeply")
	}
	first := func(count int) (plan.Expr, error) { return b.columnName(sc, n.First(count)) }
	used := 1
	for s := sc; s != nil && sc.lambdaParam(names[0]) == nil; s = s.outer {
		if i, _ := s.find(names[0], names[1]); i >= 0 || s.isImplicitColumn(names[0], names[1]) {
			used = 2
		}
	}
	order := sc.order
	sc.order = columnFirst // ORDER BY s.b after SELECT s.a AS s
	x, err := first(used)
	sc.order = order
	if _, ambiguous := sc.find("", names[0]); used == 1 && !ambiguous && (err != nil || sc.hasTable(names[0]) && !plan.KindOf(x).IsNested()) {
		used = 2
		if sc.hasTable(names[1]) {
			used = len(names)
		}
		x, err = first(used) // the call repeats the error
	}
	for i := used; i < len(names) && err == nil; i++ {
		x, err = b.member(x, names[i], n.Lo+2*i)
	}
	return x, err
}

// wholeRow binds the name of a table, which stands for the struct of its columns.
func (b *binder) wholeRow(sc *scope, table *ast.Name) (plan.Expr, error) {
	s := &ast.Struct{Span: table.Span}
	for _, c := range sc.cols {
		if strings.EqualFold(c.table, table.Name) && !c.system {
			n := &ast.Name{Span: table.Span, Qualifiers: []string{c.table}, Name: c.name}
			x, err := b.columnName(sc, n)
			if err != nil {
				return nil, err
			}
			s.Keys, s.Values = append(s.Keys, n), append(s.Values, &bound{Span: n.Span, x: x})
		}
	}
	return b.structLiteral(s, nil, nil, sc)
}

// member returns x.name. The name is token at.
func (b *binder) member(x plan.Expr, name string, at int) (plan.Expr, error) {
	t := plan.TypeOf(x)
	switch {
	case t.IsStruct():
		m, err := b.findMember(t, name, at)
		return newPath(x, jsontext.Step{Key: m.Name}, m.Type), err
	case t.IsList():
		return nil, b.CodedErrorf(sqlstate.UndefinedColumn, at,
			"choose an element with [1], or make a row of each with UNNEST", "a list has no member %s", name)
	case !hasParts(x):
		return nil, b.CodedErrorf(sqlstate.UndefinedColumn, at, "", "%s is %s, which has no member %s", x, t, name)
	}
	return newPath(x, jsontext.Step{Key: name}, t.Elem()), nil
}

// hasParts reports whether x is nested, or a string that may be JSON.
func hasParts(x plan.Expr) bool {
	k := plan.KindOf(x)
	return plan.IsAlwaysNull(x) || x.Type() == column.String && (k.IsNested() || k.Of == column.NoKind)
}

func newPath(x plan.Expr, step jsontext.Step, t sqltype.Type) plan.Expr {
	return plan.NewPath(plan.Convert(x, column.String), jsontext.Path{step}, t)
}

// findMember returns the member of a struct. It ignores case, but prefers an exact match.
func (b *binder) findMember(t sqltype.Type, name string, at int) (sqltype.Member, error) {
	var names []string
	var found []sqltype.Member
	for _, m := range t.Members() {
		if m.Name == name {
			return m, nil
		}
		names = append(names, m.Name)
		if strings.EqualFold(m.Name, name) {
			found = append(found, m)
		}
	}
	switch len(found) {
	case 0:
		hint := syntax.DidYouMean(name, names)
		if hint == "" {
			hint = syntax.Listing("members", names)
		}
		return sqltype.Member{}, b.CodedErrorf(sqlstate.UndefinedColumn, at, hint, "unknown member %s", name)
	case 1:
		return found[0], nil
	}
	return found[0], b.CodedErrorf(sqlstate.AmbiguousColumn, at,
		"write "+syntax.Name(found[0].Name)+" or "+syntax.Name(found[1].Name), "member %s is ambiguous", name)
}

// starOf returns the columns of * or t.*, or the members of the struct in s.*, as items.
func (s *selectBinder) starOf(e *ast.Star, sc *scope) (items []item, err error) {
	if e.Of == nil || e.Table != "" && sc.hasTable(e.Table) {
		return s.star(e)
	}
	if n, ok := e.Of.(*ast.Name); ok && n.Qualifiers != nil { // schema.table.*
		if all := sc.withSchema(&ast.Name{Span: n.Span, Qualifiers: append(slices.Clip(n.Qualifiers), n.Name)}); len(all.Qualifiers) == 1 {
			return s.star(&ast.Star{Span: e.Span, Of: n, Table: all.Qualifiers[0]})
		}
	}
	x, err := s.expr(e.Of, sc)
	if err != nil && e.Table != "" {
		return s.star(e) // star reports the error
	} else if err != nil {
		return nil, err
	}
	t := plan.TypeOf(x)
	if !t.IsStruct() {
		return nil, s.Errorf(e.Lo, "CAST it to a STRUCT that names the members; JSON_KEYS lists those of a value",
			"%s.* needs a STRUCT, not %s", s.TextOf(e.Of), s.typeNameOf(x))
	}
	s.allMembers = true
	for _, m := range t.Members() {
		items = append(items, item{name: m.Name, expr: newPath(x, jsontext.Step{Key: m.Name}, m.Type), tok: e.Lo})
	}
	return items, s.charge(e.Lo, len(items)*s.size(x))
}

// index binds x[at].
func (b *binder) index(e *ast.Index, sc *scope) (plan.Expr, error) {
	xs, err := b.exprs([]ast.Expr{e.X, e.At}, sc)
	if err != nil {
		return nil, err
	}
	x, key, tok := plan.AsJSON(xs[0]), xs[1], start(e.At)
	t := plan.TypeOf(x)
	if t.IsMap() {
		key = b.argAs(key, t.KeyType())
	}
	c, constant := key.(*plan.Const)
	switch {
	case b.isServerJSONB(xs[0]):
		return b.jsonbSubscript(xs[0], key, e, sc)
	case t.IsStruct() && constant && c.Value.Valid && c.Type() == column.String:
		return b.member(x, c.Value.Str, tok)
	case t.IsStruct():
		if members := t.Members(); constant && c.Type() == column.Int && c.Value.Int > 0 && c.Value.Int <= int64(len(members)) {
			return b.member(x, members[c.Value.Int-1].Name, tok)
		}
		return nil, b.Errorf(tok, "a MAP takes computed keys", "a member of a STRUCT is chosen by a constant name or position")
	case t.IsMap() && hasOtherTexts(t.KeyType(), key):
		if t.KeyType().HasInstants() {
			key = b.inZone(key, t.KeyType())
		}
		x, err = plan.ValueAt(x, key)
		return x, b.at(tok, err)
	case t.IsMap():
		key = mapKey(key, t.KeyType())
	case t.Storage != column.String && !plan.IsAlwaysNull(x):
		return nil, b.Errorf(tok, "", "%s is %s, which has no elements", x, t)
	case t.IsList() || key.Type() != column.String:
		if key, err = b.position(key, tok); err != nil {
			return nil, err
		}
		if !t.IsNested() {
			return plan.NewCallOf(function.TextSlice, x, key, key, plan.IntConst(1))
		}
		isFromEnd := constant && c.Value.Int < 0
		if t.IsAnyJSON() && !isFromEnd && b.Dialect.Rules().WarnsOfJSONIndex {
			b.warn("j[n] of JSON counts from 1 here, but from 0 in DuckDB; j -> n counts from 0 in both")
		}
	}
	if c, ok := key.(*plan.Const); ok {
		if step, ok := function.StepTo(c.Value); ok {
			return newPath(x, step, t.Elem()), nil
		} else if c.Value.Valid {
			b.warn("[0] is NULL: the first element is [1]")
		}
	}
	return plan.TypedCall(function.Element, t.Elem(), plan.Convert(x, column.String), key, plan.TypeArg(t.Elem())), nil
}

// hasOtherTexts reports whether a map with keys of type t may have a key in another text than its
// own.
func hasOtherTexts(t sqltype.Type, key plan.Expr) bool {
	isConverted := t.Storage == column.Int && key.Type() == column.Float
	return isConverted || t.Collation().Shown() != column.NoKind || t.Sub != sqltype.NoSubtype
}

// mapKey returns the text that key has in a map whose keys have the type t.
func mapKey(key plan.Expr, t sqltype.Type) plan.Expr {
	if key.Type() < t.Storage && t.Storage != column.String {
		key = plan.Convert(key, t.Storage)
	}
	return plan.Convert(key, column.String)
}

// position returns x, which is at token at, as an index.
func (b *binder) position(x plan.Expr, at int) (plan.Expr, error) {
	if x = b.wholeAsInt(plan.AsNumber(x)); x.Type() != column.Int && !plan.IsAlwaysNull(x) {
		return nil, b.CodedErrorf(sqlstate.DatatypeMismatch, at, "", "an index is an INT, not %s", b.typeNameOf(x))
	}
	return plan.Convert(x, column.Int), nil
}

// slice binds x[from:to:step].
func (b *binder) slice(e *ast.Slice, sc *scope) (plan.Expr, error) {
	x, err := b.expr(e.X, sc)
	if err != nil {
		return nil, err
	}
	f, t := function.ListSlice, plan.TypeOf(plan.AsJSON(x))
	switch {
	case t.IsStruct() || t.IsMap() || t.Storage != column.String && !plan.IsAlwaysNull(x):
		return nil, b.Errorf(opAfter(e.X), "", "a slice needs a list or a string, not %s", b.typeNameOf(x))
	case !t.IsNested():
		f, t = function.TextSlice, stringType
	}
	bytes := plan.SubtypeOf(x) == sqltype.Blob && e.Step == nil && b.Dialect.Rules().EscapedBytes
	args := []plan.Expr{plan.Convert(x, column.String), plan.IntConst(function.OpenEnd), plan.IntConst(function.OpenEnd), plan.IntConst(1)}
	for i, bound := range []ast.Expr{e.From, e.To, e.Step} {
		if bound == nil {
			continue
		}
		if x, err = b.expr(bound, sc); err == nil {
			args[i+1], err = b.position(x, start(bound))
		}
		if err != nil {
			return nil, err
		}
	}
	if bytes {
		return plan.TypedCall(function.SliceBytes, blobType, args[:3]...), nil
	}
	return plan.TypedCall(f, t, args...), nil
}

// belowKey returns e as a path in one of the keys of GROUP BY, or nil if it is none. A path of a
// path is one call, so that key is no subexpression of e.
func belowKey(e plan.Expr, a *aggregates) plan.Expr {
	x, path, _, ok := plan.PathOf(e)
	for i := 0; ok && i < len(a.keys); i++ {
		of, before, kt, isPath := plan.PathOf(a.keys[i])
		if isPath && kt.IsNested() && len(before) <= len(path) && slices.Equal(before, path[:len(before)]) && plan.Equal(of, x) {
			return plan.NewPath(plan.ColumnFor(a.keys[i], i, a.names[i]), path[len(before):], plan.TypeOf(e))
		}
	}
	return nil
}
