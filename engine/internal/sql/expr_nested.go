package sql

import (
	"errors"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/types/jsontext"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// nestedExpr binds the paths and literals of nested values.
func (b *binder) nestedExpr(e ast.Expr, sc *scope) (plan.Expr, error) {
	switch e := e.(type) {
	case *ast.Member:
		x, err := b.expr(e.X, sc)
		if err != nil {
			return nil, err
		}
		return b.member(x, e.Name, e.Hi)
	case *ast.Index:
		return b.index(e, sc)
	case *ast.Slice:
		return b.slice(e, sc)
	case *ast.List:
		return b.listLiteral(e, sc)
	case *ast.Struct:
		if e.Map {
			return b.mapLiteral(e, sc)
		}
		return b.structLiteral(e, nil, nil, sc)
	case *ast.Named:
		return nil, b.Errorf(e.Lo, "", "this function has no argument called %s", e.Name)
	}
	return nil, b.CodedErrorf(sqlstate.FeatureNotSupported, start(e), "", "unsupported expression")
}

func (b *binder) listLiteral(e *ast.List, sc *scope) (plan.Expr, error) {
	xs, err := b.exprs(e.Items, sc)
	if err == nil && b.Dialect.Rules().NestedLiterals {
		err = b.typeLiterals(e.Lo, xs)
	}
	if err != nil {
		return nil, err
	}
	b.inOneZone(xs)
	t, bad, ok := plan.Unify(xs...)
	if !ok {
		return nil, b.CodedErrorf(sqlstate.DatatypeMismatch, start(e.Items[bad]), "CAST one of them",
			"one element is %s and another %s", b.commonTypeName(xs[:bad]), b.typeNameOf(xs[bad]))
	}
	x, err := plan.ListLiteral(plan.ConvertAll(xs, t))
	return x, b.at(e.Lo, err)
}

// at returns err with the position of token tok, or nil.
func (b *binder) at(tok int, err error) error {
	if err == nil {
		return nil
	}
	return b.Wrap(tok, "", err)
}

// structLiteral binds a struct that has some members before those of e.
func (b *binder) structLiteral(e *ast.Struct, names []string, values []plan.Expr, sc *scope) (plan.Expr, error) {
	xs, err := b.exprs(e.Values, sc)
	if err != nil {
		return nil, err
	}
	for _, key := range e.Keys {
		names = append(names, key.(*ast.Name).Name)
	}
	x, err := plan.StructLiteral(names, append(values, xs...))
	return x, b.at(e.Lo, err)
}

// rowLiteral binds (a, b) or ROW(a, b) as a value, which is a struct of v1, v2 and so on.
func (b *binder) rowLiteral(e *ast.Row, sc *scope) (plan.Expr, error) {
	s := &ast.Struct{Span: e.Span, Values: e.Items}
	for i := range e.Items {
		s.Keys = append(s.Keys, &ast.Name{Name: sqltype.RowMember(i)})
	}
	return b.structLiteral(s, nil, nil, sc)
}

// packed binds STRUCT_PACK(a := 1, b) or STRUCT_INSERT(s, a := 1).
func (b *binder) packed(e *ast.Call, sc *scope) (plan.Expr, error) {
	var names []string
	var values []plan.Expr
	s, args := &ast.Struct{Span: e.Span}, e.Args
	if e.Name == "STRUCT_INSERT" {
		x, err := b.expr(args[0], sc)
		if err != nil {
			return nil, err
		}
		args = args[1:]
		if !plan.KindOf(x).IsStruct() {
			return nil, b.Errorf(e.Lo, "", "STRUCT_INSERT needs a STRUCT, not %s", b.typeNameOf(x))
		}
		b.allMembers = true
		for _, m := range plan.KindOf(x).Members() {
			names, values = append(names, m.Name), append(values, newPath(x, jsontext.Step{Key: m.Name}, m.Type))
		}
	}
	for _, arg := range args {
		switch arg := arg.(type) {
		case *ast.Named:
			s.Keys, s.Values = append(s.Keys, &ast.Name{Name: arg.Name}), append(s.Values, arg.X)
		case *ast.Name:
			s.Keys, s.Values = append(s.Keys, arg), append(s.Values, arg)
		default:
			return nil, b.Errorf(start(arg), "write name := value", "a member needs a name")
		}
	}
	return b.structLiteral(s, names, values, sc)
}

// mapLiteral binds MAP {k: v, …}.
func (b *binder) mapLiteral(e *ast.Struct, sc *scope) (plan.Expr, error) {
	return b.expr(&ast.Call{Span: e.Span, Name: "MAP", Args: []ast.Expr{&ast.List{Span: e.Span, Items: e.Keys}, &ast.List{Span: e.Span, Items: e.Values}}}, sc)
}

func (b *binder) indexCall(e *ast.Call, sc *scope) (plan.Expr, error) {
	return b.index(&ast.Index{Span: e.Span, X: e.Args[0], At: e.Args[1]}, sc)
}

func (b *binder) sliceCall(e *ast.Call, sc *scope) (plan.Expr, error) {
	s := &ast.Slice{Span: e.Span, X: e.Args[0], From: e.Args[1], To: e.Args[2]}
	if len(e.Args) > 3 {
		s.Step = e.Args[3]
	}
	return b.slice(s, sc)
}

func (b *binder) listValue(e *ast.Call, sc *scope) (plan.Expr, error) {
	return b.listLiteral(&ast.List{Span: e.Span, Items: e.Args}, sc)
}

func (b *binder) rowCall(e *ast.Call, sc *scope) (plan.Expr, error) {
	return b.rowLiteral(&ast.Row{Span: e.Span, Items: e.Args}, sc)
}

// cardinality binds ARRAY_LENGTH(list[, 1]).
func (b *binder) cardinality(e *ast.Call, sc *scope) (plan.Expr, error) {
	x, err := b.expr(e.Args[0], sc)
	if err != nil {
		return nil, err
	}
	if len(e.Args) > 1 {
		dimension, err := b.constant(e.Args[1], sc)
		if err != nil {
			return nil, err
		}
		if dimension != column.IntValue(1) {
			return nil, b.Errorf(start(e.Args[1]), "", "%s counts only the first dimension", e.Name)
		}
	}
	if !hasParts(x) || plan.KindOf(x).IsStruct() {
		return nil, b.Errorf(e.Lo, "", "%s needs a list or a map, not %s", e.Name, b.typeNameOf(x))
	}
	return plan.NewCallOf(function.Cardinality, x)
}

// fromJSON binds FROM_JSON(json, structure).
func (b *binder) fromJSON(e *ast.Call, sc *scope) (plan.Expr, error) {
	x, err := b.expr(e.Args[0], sc)
	if err != nil {
		return nil, err
	}
	structure, err := b.constant(e.Args[1], sc)
	if err != nil {
		return nil, err
	}
	t, err := b.structureType(strings.TrimSpace(structure.Str), sqltype.MaxDepth)
	if err == nil && !t.IsNested() {
		err = errStructure
	} else if err == nil {
		x, err = plan.ConvertNested(x, t)
	}
	return x, b.at(start(e.Args[1]), err)
}

var errStructure = errors.New(`a structure is JSON such as {"a": "INT", "b": ["DATE"]}`)

// structureType returns the type that a structure of FROM_JSON stands for.
func (b *binder) structureType(s string, depth int) (t sqltype.Type, err error) {
	if !jsontext.IsValue(s) || depth < 0 {
		return t, errStructure
	}
	if s[0] == '"' {
		name := jsontext.Text(s)
		if strings.EqualFold(strings.TrimSpace(name), "null") {
			return sqltype.AnyJSON, nil
		}
		written, err := b.Dialect.ParseType(name)
		if err != nil || written.Depth() > depth {
			return t, sqlstate.New(sqlstate.UndefinedObject, "unknown type "+s)
		}
		return written.Type, nil
	}
	var members []sqltype.Member
	for key, part := range jsontext.Members(s) {
		if t, err = b.structureType(part, depth-1); err != nil {
			return t, err
		}
		members = append(members, sqltype.Member{Name: jsontext.Text(key), Type: t})
	}
	switch {
	case s[0] == '{' && members != nil:
		return sqltype.StructOf(members...), nil
	case len(members) == 1:
		return sqltype.ListOf(t), nil
	}
	return t, errStructure
}

// ofLists binds an operator of two lists, which stands for the built-in function called name.
func (b *binder) ofLists(name string, l, r ast.Expr, sc *scope) (plan.Expr, error) {
	xs, err := b.exprs([]ast.Expr{l, r}, sc)
	if err != nil {
		return nil, err
	}
	if err := b.arrayLiterals(start(l), xs); err != nil {
		return nil, err
	}
	return b.applyFunc(function.BuiltIn(name), start(l), xs)
}

// ofList binds the calls that mean something else for a list, and warns of those that seem to. It
// returns nil if f sees the text.
func (b *binder) ofList(e *ast.Call, f *function.Func, args []plan.Expr, sc *scope) (plan.Expr, error) {
	switch {
	case len(args) == 0 || f.IsUser():
	case f.Class == "json" && !f.JSON.NoPath && len(args) == 2 && plan.KindOf(args[1]).IsList():
		return b.eachPath(f.Name, args[0], e.Args[1], sc)
	case !plan.KindOf(args[0]).IsList():
	case e.Name == "LEN" && len(args) == 1:
		return plan.NewCallOf(function.Cardinality, args[0])
	case e.Name == "LENGTH":
		b.warn("LENGTH counts the characters in the text of a list; LEN counts its elements")
	case e.Name == "CONTAINS":
		b.warn("CONTAINS searches the text of a list; LIST_CONTAINS looks for an element")
	case f.SeesCharacters():
		b.warn(e.Name + " works on the JSON text of a list; LIST_TRANSFORM applies it to each element, and CAST(… AS STRING) gives the text without a warning")
	}
	return nil, nil
}
