package sql

import (
	"cmp"
	"encoding/json"
	"errors"
	"math"
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/catalog"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/collate"
	"github.com/eau2db/eau2/internal/names"
	"github.com/eau2db/eau2/internal/sqlstate"
)

// A declared type says more than the logical one: it is a collate.Declaration.Name, such as integer
// or the stored name of an enum type. Plans do not have it. The binder follows it from tables to
// results, to order enums by their labels, and for the clients of a strict session.

// ofTable returns r, the columns of t, with their origin, their schema and their declared types.
func (r *rel) ofTable(t plan.Table) *rel {
	stored, ok := t.(interface {
		Declaration(col int) collate.Declaration
	})
	for i := range r.cols {
		r.cols[i].schema = names.SchemaOf(t.Name())
		if ok && t.Traits().View == "" && !r.cols[i].system {
			r.cols[i].origin = origin{&t, i}
			r.cols[i].declared = stored.Declaration(i).Name
		}
	}
	return r
}

// declaredOf returns the declared type of an expression over cols, or "".
func (b *binder) declaredOf(x plan.Expr, cols []scopeCol) string {
	if name := b.declared[x]; name != "" {
		return name
	}
	switch x := x.(type) {
	case *plan.Column:
		if x.Index < len(cols) {
			return cols[x.Index].declared
		}
	case *plan.Const:
		if _, parameter := b.fromArgs[x]; x.Type() == column.Int && x.Value.Valid && isSmall(x) && !parameter && !*b.varies {
			return "integer"
		}
	case *aggRef:
		if f := x.agg.Func; f == function.Min || f == function.Max || f == function.ArgMin || f == function.ArgMax {
			return b.declaredOf(x.agg.Args[0], cols)
		}
	case *plan.Call:
		if keywordIn(x.Func.Name, "JSON_EXTRACT", "JSONB_CONCAT", "COALESCE") && b.declaredOf(x.Args[0], cols) == "jsonb" {
			return "jsonb"
		} else if x.Type() != column.Int {
			break
		} else if x.Func == function.InRange && x.Args[2].(*plan.Const).Value.Int == math.MaxInt16 {
			return "smallint"
		} else if x.Func == function.InRange {
			return "integer"
		}
		isWide := func(arg plan.Expr) bool { return !b.isNarrow(arg, cols) }
		if b.dialect.Rules().integerDivision && keywordIn(x.Func.Name, "+", "-", "*", "%", "DIV", "COALESCE") && !slices.ContainsFunc(x.Args, isWide) {
			return "integer"
		}
	}
	return ""
}

// isNarrow reports whether x is declared as an integer of at most 32 bits.
func (b *binder) isNarrow(x plan.Expr, cols []scopeCol) bool {
	return keywordIn(b.declaredOf(x, cols), "integer", "smallint", "tinyint")
}

// declare notes the declared types of the items, before aggregation rewrites them.
func (s *selectBinder) declare() error {
	for i, it := range s.items {
		s.items[i].declared = s.declaredOf(it.expr, s.cols)
	}
	return nil
}

// declaredTypes returns Bound.Declared for the columns of r.
func (b *binder) declaredTypes(r *rel) (all []string) {
	for i := 0; i < len(r.cols) && b.isStrict(); i++ {
		all = append(all, r.cols[i].declared)
	}
	return all
}

func (b *binder) isStrict() bool {
	session := b.cat.Session()
	return session != nil && session.Strict()
}

// strictCasts reports whether a cast that fails is an error.
func (b *binder) strictCasts() bool { return b.dialect.Rules().strictCasts || b.isStrict() }

// enum returns the stored name and the labels of the enum type with a name, which is of that kind.
func (b *binder) enum(name string) (stored string, labels []string, err error) {
	t, err := b.findTable(name)
	if err != nil {
		return "", nil, err
	}
	e, _ := catalog.DecodeEnum(t.Traits().View)
	return t.Name(), e.Labels, nil
}

// UnknownType returns the error for a type at byte pos of a statement that is neither built in nor
// an enum.
func UnknownType(text string, typ Ref) error {
	return NewCodedError(sqlstate.UndefinedObject, text, typ.Pos, "unknown type "+typ.Name, typesHint, nil)
}

// enumCast binds a cast of x to an enum type.
func (b *binder) enumCast(x plan.Expr, e *ast.Cast) (plan.Expr, error) {
	typ, _ := (&parser{b.tokens, e.Type, len(b.toks)}).object("", "") // the parser has checked it
	name, labels, err := b.enum(names.Type.Of(typ.Name))
	if errors.Is(err, ErrNoTable) {
		return nil, UnknownType(b.text, typ)
	} else if err != nil {
		return nil, b.wrap(e.Type, "", err)
	}
	x = plan.Convert(x, column.String)
	try := !b.isOp(e.Type-1, "::") && b.is(e.Lo, "try_cast")
	label := func(v column.Value) (column.Value, error) {
		if !v.Valid || slices.Contains(labels, v.Str) {
			return v, nil
		} else if try {
			return column.Null(column.String), nil
		}
		return v, NoLabel(v.Str, name)
	}
	if c, ok := x.(*plan.Const); ok {
		v, err := label(c.Value)
		if err != nil && !b.noValues {
			return nil, b.wrap(start(e.X), "", err)
		}
		x = &plan.Const{Value: v}
	} else {
		f := &function.Func{Name: "CAST AS " + names.Show(name), Class: function.Closure, Partial: true}
		f.Overloads = []function.Overload{{Args: []column.Type{column.String}, Result: column.String, NullSafe: true, Eval: eachValue(label)}}
		x, *b.varies = &plan.Call{Func: f, Overload: &f.Overloads[0], Args: []plan.Expr{x}}, true
	}
	b.declareAs(x, name)
	return x, nil
}

// declareAs gives x a declared type.
func (b *binder) declareAs(x plan.Expr, name string) {
	if b.declared == nil {
		b.declared = map[plan.Expr]string{}
	}
	b.declared[x] = name
}

// typedList gives x, the result of ARRAY_AGG under any of its names, the type that the clients of a
// strict session expect. elem is the declared type of its argument.
func (b *binder) typedList(e *ast.Call, x plan.Expr, elem string) (plan.Expr, error) {
	rules := b.dialect.Rules()
	isServerJSON := e.Name == "JSON_AGG" && rules.serverFunctions && b.isStrict()
	if isServerJSON || e.Name == "JSON_GROUP_ARRAY" && rules.formulas {
		return onlyIf(&plan.IsNull{X: x, Negate: true}, plan.ToJSON(x)), nil
	} else if keywordIn(elem, "name", "integer", "smallint") {
		b.declareAs(x, elem+"[]")
	}
	return x, nil
}

// noteJSONB declares x as jsonb if token at says so: the type of a cast, or the name of a function.
func (b *binder) noteJSONB(x plan.Expr, at int) {
	if at < 0 || b.kind(at) != word || plan.TypeOf(x) != collate.AnyJSON {
		return
	}
	name := folded(b.raw(at))
	if name == "jsonb" || b.kind(at+1) == open && (name == "to_jsonb" || strings.HasPrefix(name, "jsonb_")) {
		b.declareAs(x, "jsonb")
	}
}

// eachValue returns the kernel of a function of one argument.
func eachValue(f func(column.Value) (column.Value, error)) function.Kernel {
	return func(args []*vector.Vec, out *vector.Vec) error {
		for row := range out.Len() {
			v, err := f(args[0].Value(row))
			if err != nil {
				return err
			}
			out.Set(row, v)
		}
		return nil
	}
}

// NoLabel returns the error for a text that is no label of an enum type.
func NoLabel(text, typ string) error {
	return sqlstate.Errorf(sqlstate.InvalidTextRepresentation, "%.100s is no value of the type %s", QuoteString(text), typ)
}

// ranked returns what sorts as x does, which has a declared type: for an enum, the position of its
// label. Errors refer to token at.
func (b *binder) ranked(x plan.Expr, declared string, at int) (plan.Expr, error) {
	if !names.Type.Has(declared) || x.Type() != column.String {
		return x, nil
	}
	_, labels, err := b.enum(names.Absolute(declared))
	if err != nil {
		return nil, b.wrap(at, "", err)
	}
	if c, ok := x.(*plan.Const); ok && c.Value.Valid && !b.noValues && !slices.Contains(labels, c.Value.Str) {
		return nil, b.wrap(at, "", NoLabel(c.Value.Str, declared))
	}
	list, _ := json.Marshal(append([]string{}, labels...))
	rank, err := b.apply(at, "LIST_POSITION", &plan.Const{Value: column.StringValue(string(list)), Kind: collate.ListOf(stringType).Kind}, x)
	return onlyIf(&plan.Not{X: &plan.IsNull{X: x}}, cmp.Or(rank, x)), err
}

// rankAll replaces the operands of <, > or BETWEEN by their positions if one of them is an enum.
func (b *binder) rankAll(xs []plan.Expr, sc *scope, at int) (err error) {
	enum := slices.IndexFunc(xs, func(x plan.Expr) bool { return x.Type() == column.String && names.Type.Has(b.declaredOf(x, sc.cols)) })
	if enum < 0 {
		return nil
	}
	declared := b.declaredOf(xs[enum], sc.cols)
	for i := 0; i < len(xs) && err == nil; i++ {
		xs[i], err = b.ranked(xs[i], declared, at)
	}
	return err
}

// enumExtreme binds MIN or MAX of a column of an enum type.
func (b *binder) enumExtreme(e *ast.Call, sc *scope) (plan.Expr, error) {
	if len(e.Args) != 1 {
		return nil, nil
	}
	n, ok := ast.Bare(e.Args[0]).(*ast.Name)
	if !ok {
		return nil, nil
	}
	n = sc.withSchema(n)
	col, _ := sc.find(strings.Join(n.Qualifiers, "."), n.Name)
	if col < 0 || !names.Type.Has(sc.cols[col].declared) {
		return nil, nil
	}
	rank, err := b.ranked(columnOf(sc.cols, col), sc.cols[col].declared, e.Lo)
	if err != nil {
		return nil, err
	}
	call := *e
	call.Name, call.Distinct, call.Args = "ARG_"+e.Name, false, []ast.Expr{n, &bound{Span: n.Span, x: rank}}
	return b.call(&call, sc)
}
