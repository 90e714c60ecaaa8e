package sql

import (
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/types/jsontext"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// This file has the functions and operators that change a jsonb, or search it with a path.

var (
	jsonbType = sqltype.AnyJSON.In(sqltype.JSONB)
	textsType = sqltype.ListOf(stringType)
)

func (d *definer) addJSONB() {
	d.class = "json"
	editing := func(flag string, byDefault bool) typedFunction {
		last := parameter{boolType, flag, column.BoolValue(byDefault)}
		return typedFunction{params: append(takes(jsonbType, textsType, jsonbType), last), result: jsonbType}
	}
	d.typed("JSONB_SET(j, steps, value[, create_if_missing])",
		"j with a JSON value at a list of names and indexes; only the last one is created",
		editing("create_if_missing", true))
	d.typed("JSONB_INSERT(j, steps, value[, insert_after])", "j with a further member or element",
		editing("insert_after", false))
	d.typed("JSON_STRIP_NULLS(j)", "j without the members that are null, at any depth",
		typedFunction{params: takes(jsonbType), result: sqltype.AnyJSON, then: "JSON(a)"})

	member := sqltype.StructOf(sqltype.Member{Name: "key", Type: stringType},
		sqltype.Member{Name: "value", Type: stringType})
	d.typed("JSON_EACH_TEXT(j)", "a row for each member of an object, with its key and its value as text",
		typedFunction{"JSON_MEMBERS", takes(jsonbType), sqltype.ListOf(member), "UNNEST(a)"})

	const ofPath, query = "(j, path[, vars, silent])", "JSONB_PATH_QUERY_ARRAY"
	params := pathParameters(false)
	d.typed("JSONB_PATH_QUERY"+ofPath, "a row for each item that a path of SQL/JSON finds",
		typedFunction{query, params, jsonbType, "JSON_ARRAY_ELEMENTS(a)"})
	d.typed(query+ofPath, "all items of JSONB_PATH_QUERY, as an array", typedFunction{query, params, jsonbType, ""})
	d.typed("JSONB_PATH_QUERY_FIRST"+ofPath, "the first item of JSONB_PATH_QUERY, or NULL",
		typedFunction{query, params, jsonbType, "a -> 0"})
	test := typedFunction{params: params, result: boolType}
	d.typed("JSONB_PATH_EXISTS"+ofPath, "whether a path of SQL/JSON finds an item", test)
	d.typed("JSONB_PATH_MATCH"+ofPath, "the value of a path of SQL/JSON that is a condition", test)
}

func pathParameters(silent bool) []parameter {
	return append(takes(jsonbType, stringType),
		parameter{jsonbType, "vars", column.StringValue("{}")}, parameter{boolType, "silent", column.BoolValue(silent)})
}

// typedOperators has the operators that call a typedFunction.
var typedOperators = map[string]typedFunction{
	"#-": {kernel: "JSONB_DELETE_PATH", params: takes(jsonbType, textsType), result: jsonbType},
	"@?": {kernel: "JSONB_PATH_EXISTS", params: pathParameters(true), result: boolType},
	"@@": {kernel: "JSONB_PATH_MATCH", params: pathParameters(true), result: boolType},
}

func isTypedOperator(e *ast.Binary) bool { return typedOperators[e.Op].kernel != "" }

func (b *binder) typedOperator(e *ast.Binary, sc *scope) (plan.Expr, error) {
	x, err := typedOperators[e.Op].bind(b, &ast.Call{Span: e.Span, Args: []ast.Expr{e.Left, e.Right}}, sc)
	if x == nil && err == nil {
		err = b.CodedErrorf(sqlstate.UndefinedFunction, opAfter(e.Left), "", "%s takes JSON and a path", e.Op)
	}
	return x, err
}

// deletesFrom reports whether a minus after a value of type t deletes a part of it.
func (b *binder) deletesFrom(t sqltype.Type) bool {
	return b.Dialect.Rules().JsonOperators && (t.IsAnyJSON() || t.IsStruct())
}

// withoutPart binds json - name, json - index and json - names. It returns nil for other operands.
func withoutPart(json, part plan.Expr) plan.Expr {
	kernel := "JSONB_DELETE"
	switch {
	case plan.IsAlwaysNull(part):
		part = plan.Convert(part, column.String)
	case isList(part):
		kernel = "JSONB_DELETE_ALL"
	case plan.TypeOf(part).IsNested(), part.Type() != column.String && part.Type() != column.Int:
		return nil
	}
	return plan.TypedCall(function.OfPostgres(kernel), jsonbType, json, part)
}

// isServerJSONB reports whether x is a jsonb in the dialect postgres.
func (b *binder) isServerJSONB(x plan.Expr) bool {
	t := plan.TypeOf(x)
	return b.Dialect.Rules().JsonOperators && t.IsAnyJSON() && t.Domain == sqltype.JSONB
}

// normalJSONB returns x as PostgreSQL prints a jsonb.
func normalJSONB(x plan.Expr) plan.Expr {
	return plan.TypedCall(function.OfPostgres("JSONB"), jsonbType, plan.Convert(x, column.String))
}

// inNormalOrder binds a call that is written with JSONB_, and shows the order of members.
func (b *binder) inNormalOrder(e *ast.Call, sc *scope) (plan.Expr, error) {
	if !strings.HasPrefix(e.Synonym, "JSONB_") || len(e.Args) != 1 {
		return nil, nil
	}
	x, err := b.typedArgument(e.Args[0], jsonbType, sc)
	if x == nil {
		return nil, err
	}
	return b.formula(e.Name+"(a)", e, sc, normalJSONB(x))
}

// partAtSteps returns the part of json at a list of steps that is computed.
func (b *binder) partAtSteps(at int, json, steps plan.Expr, asText bool) (plan.Expr, error) {
	result := sqltype.AnyJSON
	if b.isServerJSONB(json) {
		result = jsonbType
	}
	part := plan.TypedCall(function.OfPostgres("JSON_EXTRACT_PATH"), result, plan.Convert(json, column.String), steps)
	if asText {
		return b.apply(at, "JSON_EXTRACT_STRING", part, stringConst("$"))
	}
	return part, nil
}

// jsonbSubscript binds json[step], which counts from 0.
func (b *binder) jsonbSubscript(json, step plan.Expr, e *ast.Index, sc *scope) (plan.Expr, error) {
	steps := &ast.List{Span: e.At.Place(), Items: []ast.Expr{&bound{e.At.Place(), plan.Convert(step, column.String)}}}
	x, err := b.jsonPath(&bound{e.X.Place(), json}, steps, false, sc)
	if err != nil {
		return nil, err
	}
	return plan.InDomain(x, jsonbType.Kind), nil
}

// assignedPart binds SET column[step]… = e. json is the value of that column so far.
func (b *binder) assignedPart(json plan.Expr, at *ast.List, e ast.Expr, col int, sc *scope) (plan.Expr, error) {
	if !b.Dialect.Rules().JsonOperators || !b.Target.Type(col).IsAnyJSON() {
		return nil, b.CodedErrorf(sqlstate.FeatureNotSupported, at.Lo, "",
			"SET takes subscripts only for a jsonb, in the dialect postgres: set the whole column")
	}
	b.want(stringType, at.Items...)
	steps, err := b.exprs(at.Items, sc)
	if err != nil {
		return nil, err
	}
	empty := "{}"
	if steps[0].Type() == column.Int {
		empty = "[]"
	}
	for i, step := range steps {
		steps[i] = plan.Convert(step, column.String)
	}
	list, err := plan.ListLiteral(steps)
	if err != nil {
		return nil, b.at(at.Lo, err)
	}
	value, err := b.typedArgument(e, jsonbType, sc)
	if err != nil {
		return nil, err
	} else if value == nil {
		return nil, b.CodedErrorf(sqlstate.DatatypeMismatch, start(e), "", "a part of a jsonb must be JSON")
	}
	orElse := func(x plan.Expr, text string) plan.Expr {
		return plan.TypedCall(function.BuiltIn("COALESCE"), jsonbType, x, stringConst(text))
	}
	x := plan.TypedCall(function.OfPostgres("JSONB_ASSIGN"), jsonbType, orElse(json, empty), list, orElse(value, "null"))
	return b.assignable(x, col, start(e))
}

// checkedJSON returns a text whose evaluation fails unless it is JSON.
func checkedJSON(text plan.Expr) plan.Expr {
	checked := plan.TypedCall(function.OfPostgres("JSON"), stringType, text)
	if _, ok := text.(*plan.Const); ok && !alwaysFails(checked) {
		return text
	}
	return checked
}

// asMemberName returns the right side of ->. In the dialect postgres, a name such as $ref, which is
// no path, becomes that of a member.
func (b *binder) asMemberName(path plan.Expr) plan.Expr {
	if name, ok := b.quoted(path); ok && b.Dialect.Rules().JsonOperators && !strings.ContainsAny(name, ".[") {
		if _, err := jsontext.ParsePath(name); err != nil {
			return stringConst(jsontext.Path{{Key: name}}.String())
		}
	}
	return path
}

// objectOfArrays binds JSON_OBJECT(names, values) of PostgreSQL, if the first argument is a list.
func (b *binder) objectOfArrays(e *ast.Call, sc *scope) (plan.Expr, error) {
	if len(e.Args) != 2 {
		return nil, nil
	}
	args, err := b.exprs(e.Args, sc)
	if err != nil {
		return nil, err
	} else if isList(args[0]) {
		return b.formula("MAP(a, b)::JSON", e, sc, args...)
	}
	pair := *e
	pair.Args = []ast.Expr{&bound{e.Args[0].Place(), args[0]}, &bound{e.Args[1].Place(), args[1]}}
	return jsonForm(b, &pair, sc)
}
