package sql

import (
	"slices"
	"strconv"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/pg/pgtype"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/engine/internal/vector/loss"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/tables/names"
	"github.com/eau2db/eau2/internal/types/jsontext"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// serverSplit is the list of the parts of a between the separators b, as PostgreSQL has them.
const serverSplit = "IF(a = '', []::STRING[], IF(b = '' AND a <> '', [a], STRING_SPLIT(a, COALESCE(b, ''))))"

// postgresFormulas returns what functions mean under the rule ServerFunctions, where that differs.
// The number of arguments alone chooses among them.
func postgresFormulas() []sqlFormula {
	return []sqlFormula{
		{"ARRAY_LENGTH(a, b)", "ARRAY_UPPER(a, b)", nil},
		{"ARRAY_TO_STRING(a, b, c)", "ARRAY_TO_STRING(LIST_FILTER(" +
			"LIST_TRANSFORM(a, lambda x: COALESCE(x::STRING, c)), lambda x: x IS NOT NULL), b)", nil},
		{"GENERATE_SERIES(a, b)", "UNNEST(GENERATE_SERIES(a, b))", nil},
		{"GENERATE_SERIES(a, b, c)", "UNNEST(GENERATE_SERIES(a, b, c))", nil},
		{"OVERLAY(s, t, i, n)", "LEFT(s, i - 1) || t || SUBSTRING(s, GREATEST(i + n, 1))", nil},
		{"REGEXP_MATCHES(a, b)", "UNNEST(`STRICT MATCHES`(a, `STRICT PATTERN`(b, ''), FALSE)::STRING[][])", nil},
		{"REGEXP_MATCHES(a, b, c)",
			"UNNEST(`STRICT MATCHES`(a, `STRICT PATTERN`(b, c), CONTAINS(c, 'g'))::STRING[][])", nil},
		{"REGEXP_SPLIT_TO_TABLE(a, b)", "REGEXP_SPLIT_TO_TABLE(a, b, '')", nil},
		{"STRING_TO_ARRAY(a, b)", serverSplit, nil},
		{"TO_HEX(n)", "LOWER(HEX(n))", nil},
		{"VERSION()", "'PostgreSQL 15.0 (' || VERSION() || ')'", nil},
	}
}

// postgresCall binds a call by one of postgresFormulas, or returns nil.
func (f sqlFormula) postgresCall(b *binder, e *ast.Call, sc *scope) (plan.Expr, error) {
	isCondition := e.Name == "REGEXP_MATCHES" && !sc.mayUnnest() // the other dialects mean this
	if f.arity() != len(e.Args) || isCondition {
		return nil, nil
	}
	args, err := b.exprs(e.Args, sc)
	if err != nil {
		return nil, err
	}
	return f.bind(b, e, sc, args)
}

// ofText defines a function of the text of a value, which its body calls a.
func ofText(body string) binding {
	return withArgs(1, 1, func(b *binder, e *ast.Call, sc *scope) (plan.Expr, error) {
		x, err := b.expr(e.Args[0], sc)
		if err != nil {
			return nil, err
		}
		return b.formula(body, e, sc, b.asText(x))
	})
}

// strictResults has the functions whose result has another type in a strict session of the dialect
// Postgres. They take no arguments.
var strictResults = map[string]string{
	"GEN_RANDOM_UUID": "UUID()::UUID",
}

// strictResult binds a call that strictResults has.
func (b *binder) strictResult(e *ast.Call, sc *scope) (plan.Expr, error) {
	if !b.isStrict() || len(e.Args) > 0 {
		return nil, nil
	}
	return b.formula(strictResults[e.Name], e, sc)
}

// jsonbCall binds a call of one of jsonbOperators.
func (b *binder) jsonbCall(e *ast.Call, sc *scope) (plan.Expr, error) {
	if len(e.Args) != 2 {
		return nil, nil
	}
	return b.jsonbOperands(jsonbOperators[e.Name], e.Lo, e.Args[0], e.Args[1], sc)
}

// pathOperator binds json #> path and json #>> path.
func (b *binder) pathOperator(e *ast.Binary, sc *scope) (plan.Expr, error) {
	if !b.Dialect.Rules().ServerFunctions {
		return nil, b.CodedErrorf(sqlstate.UndefinedFunction, opAfter(e.Left), "", "unknown operator %s", e.Op)
	}
	return b.jsonPath(e.Left, e.Right, e.Op == "#>>", sc)
}

func isPathOperator(e *ast.Binary) bool { return e.Op == "#>" || e.Op == "#>>" }

// extractPath binds JSON_EXTRACT_PATH(json, step, …) and JSON_EXTRACT_PATH_TEXT.
func (b *binder) extractPath(e *ast.Call, sc *scope) (plan.Expr, error) {
	if len(e.Args) < 2 {
		return nil, nil
	}
	var steps ast.Expr = &ast.List{Span: e.Span, Items: e.Args[1:]}
	if array, ok := e.Args[1].(*ast.Named); ok && array.Name == syntax.Variadic && len(e.Args) == 2 {
		steps = array.X
	}
	return b.jsonPath(e.Args[0], steps, strings.HasSuffix(e.Name, "_TEXT"), sc)
}

// postgresTypeOf binds PG_TYPEOF(x).
func (b *binder) postgresTypeOf(e *ast.Call, sc *scope) (plan.Expr, error) {
	if len(e.Args) != 1 {
		return nil, nil
	}
	x, err := b.expr(e.Args[0], sc)
	if err != nil {
		return nil, err
	}
	t := plan.TypeOf(x)
	if !b.isStrict() {
		t = t.Base()
	}
	oid, _, _ := pgtype.Declared(t)
	named, _ := pgtype.ByOID(oid)
	b.showsTypes = true
	switch {
	case t.IsEnum():
		return stringConst(names.Show(t.EnumName())), nil
	case t.IsList() && t.Elem().IsEnum():
		return stringConst(names.Show(t.Elem().EnumName()) + "[]"), nil
	}
	return stringConst(named.SQLName), nil
}

// postgresFunction binds a call of a function that function.OfPostgres has. SUBSTRING(s, from) and
// FORMAT(number, digits) stay the functions that all dialects have.
func (b *binder) postgresFunction(e *ast.Call, sc *scope) (plan.Expr, error) {
	if e.Name == "SUBSTRING" && len(e.Args) != 2 {
		return nil, nil
	}
	args, err := b.exprs(e.Args, sc)
	switch {
	case err != nil:
		return nil, err
	case e.Name == "SUBSTRING" && args[1].Type() != column.String, e.Name == "FORMAT" && len(args) == 2 && args[0].Type() != column.String:
		return b.apply(e.Lo, e.Name, args...)
	}
	for i := 1; i < len(args) && e.Name == "FORMAT"; i++ {
		if args[i].Type() == column.Bool { // t or f
			args[i], _ = plan.NewCall("LEFT", b.asText(args[i]), plan.IntConst(1))
		}
		args[i] = b.asText(args[i])
	}
	return b.applyFunc(function.OfPostgres(e.Name), e.Lo, args)
}

// callTable binds a scalar function in FROM, as the query that selects it.
func (b *binder) callTable(e *ast.Source, call *ast.Call, outer *scope) (*rel, error) {
	item := &ast.Item{X: call, Alias: &ast.Name{Span: call.Span, Name: aliasOf(e, call.Written)}}
	hasValue := strings.HasPrefix(call.Name, "JSON_ARRAY_ELEMENTS") && e.Columns == nil
	r, err := b.query(&ast.Select{Span: call.Span, Items: []*ast.Item{item}}, outer)
	if err == nil && hasValue && item.Alias.Name != "value" {
		x := plan.ColumnsOf(r.node)[0] // the column is called value, and the name of the table stands for it
		r = relOf(&plan.Project{Input: r.node, Exprs: []plan.Expr{x, x}, Names: []string{"value", item.Alias.Name}})
		r.star = []int{0}
	}
	return r, err
}

// arrayLiteral returns x as a list if it is a constant such as '{a,b}' in the dialect of
// PostgreSQL and t is the type of a list, and else as it is.
func (b *binder) arrayLiteral(x plan.Expr, t sqltype.Type) (plan.Expr, error) {
	if !b.Dialect.Rules().Arrays {
		return x, nil
	}
	return b.arrayInText(x, t)
}

// arrayInText is arrayLiteral for all dialects.
func (b *binder) arrayInText(x plan.Expr, t sqltype.Type) (plan.Expr, error) {
	c, ok := x.(*plan.Const)
	isString := ok && plan.TypeOf(c).Is(stringType) && c.Value.Valid
	if !isString || strings.HasPrefix(c.Value.Str, "[") || !t.IsList() {
		return x, nil
	}
	_, parameter := b.fromArgs[c]
	b.varies = b.varies || parameter
	if t.Elem().IsNested() && !t.Elem().IsUnknown() {
		return nil, sqlstate.New(sqlstate.FeatureNotSupported, "an array of nested values is written ARRAY[a, b]")
	}
	oid, _ := pgtype.Of(t)
	var losses loss.Tally
	v, kind, err := pgtype.NewDecoder(oid, false, "an array", &losses).InZone(b.zone.name).Decode([]byte(c.Value.Str))
	if err == nil && t.Elem().Of == column.Decimal && t.Elem().IsWide() { // NUMERIC keeps all digits
		return plan.ConvertNested(x, sqltype.ListOf(sqltype.Numeric))
	}
	b.warnings = append(b.warnings, losses.Warnings()...)
	return &plan.Const{Value: v, Kind: kind}, err
}

// arrayLiterals is arrayLiteral for operands of which another is a list. Errors refer to token at.
func (b *binder) arrayLiterals(at int, xs []plan.Expr) (err error) {
	list := slices.IndexFunc(xs, func(x plan.Expr) bool { return plan.KindOf(x).IsList() })
	for i := 0; i < len(xs) && list >= 0 && err == nil; i++ {
		xs[i], err = b.arrayLiteral(xs[i], plan.TypeOf(xs[list]))
	}
	return b.at(at, err)
}

// joinedArrays binds l || r in the dialect of PostgreSQL if one of them is a list. The other may be
// an element.
func (b *binder) joinedArrays(at int, xs ...plan.Expr) (_ plan.Expr, err error) {
	for i, x := range xs {
		if s, _ := b.quoted(x); strings.HasPrefix(s, "{") {
			xs[i], err = b.arrayLiteral(x, plan.TypeOf(xs[1-i]))
		} else if !plan.KindOf(x).IsList() && !plan.IsAlwaysNull(x) {
			xs[i], err = plan.ListLiteral([]plan.Expr{x})
		}
		if err != nil {
			return nil, b.Wrap(at, "", err)
		}
	}
	return b.applyFunc(function.BuiltIn("LIST_CONCAT"), at, xs)
}

// jsonPath binds json #> path, or with text json #>> path. The path is a list of names, or of
// indexes of arrays.
func (b *binder) jsonPath(json, steps ast.Expr, text bool, sc *scope) (plan.Expr, error) {
	b.want(sqltype.ListOf(stringType), steps)
	xs, err := b.exprs([]ast.Expr{json, steps}, sc)
	if err != nil {
		return nil, err
	}
	list, err := b.arrayLiteral(xs[1], sqltype.ListOf(stringType))
	if err != nil || !plan.KindOf(list).IsList() && !plan.IsAlwaysNull(list) {
		return nil, b.Errorf(start(steps), "", "a path is an array, such as '{list,0,name}'")
	}
	if !isConstant(list) && isList(list) {
		return b.partAtSteps(start(steps), xs[0], list, text)
	}
	v, err := b.constant(&bound{Span: steps.Place(), x: list}, sc)
	if err != nil {
		return nil, err
	}
	paths := []jsontext.Path{nil}
	for _, step := range jsontext.Members(v.Str) {
		key := jsontext.Step{Key: jsontext.Text(step)}
		n, err := strconv.ParseInt(key.Key, 10, 64)
		for i, path := range paths {
			paths[i] = append(path, key)
			if err == nil { // a number may be either
				paths = append(paths, append(slices.Clone(path), jsontext.Step{Index: n, Array: true}))
			}
		}
		v.Valid = v.Valid && step != "null"
		if len(paths) > 32 {
			return b.partAtSteps(start(steps), xs[0], list, text)
		}
	}
	name, parts := map[bool]string{false: "JSON_EXTRACT", true: "JSON_EXTRACT_STRING"}[text], make([]plan.Expr, len(paths))
	for i, path := range paths {
		at := column.StringValue(path.String())
		at.Valid = v.Valid
		if parts[i], err = b.apply(start(steps), name, xs[0], &plan.Const{Value: at}); err != nil {
			return nil, err
		}
	}
	b.varies = b.varies || len(b.params) > 0
	if len(parts) == 1 {
		return parts[0], nil
	}
	return b.apply(start(steps), "COALESCE", parts...)
}
