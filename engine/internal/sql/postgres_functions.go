package sql

import (
	"cmp"
	"strconv"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/loss"
	"github.com/eau2db/eau2/engine/internal/pgtype"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/internal/collate"
	"github.com/eau2db/eau2/internal/jsontext"
)

// postgresNames has the functions that PostgreSQL knows by another name. For those that begin with
// JSONB_, see postgresName.
var postgresNames = map[string]string{
	"BTRIM": "TRIM", "JSON_OBJECT_AGG": "JSON_GROUP_OBJECT", "ROW_TO_JSON": "TO_JSON", "ARRAY_TO_JSON": "TO_JSON", "TO_JSONB": "TO_JSON",
	"TRANSACTION_TIMESTAMP": "NOW", "STATEMENT_TIMESTAMP": "NOW", "CLOCK_TIMESTAMP": "NOW", "USER": "CURRENT_USER",
}

// postgresName returns the name under which the binder knows a function of PostgreSQL.
func postgresName(name string) string {
	if isOwn(name) {
		return name
	}
	if rest, ok := strings.CutPrefix(name, "JSONB_"); ok {
		name = "JSON_" + rest
	}
	return cmp.Or(postgresNames[name], name)
}

// isOwn reports whether the program has registered a function with a name.
func isOwn(name string) bool {
	f, ok := function.Lookup(name)
	return ok && f.IsUser()
}

// postgresMacros has the functions of PostgreSQL that are written with others, in the standard
// dialect.
var postgresMacros = map[string]string{
	"ARRAY_LENGTH(a, b)":          "IF(b = 1, NULLIF(CARDINALITY(a), 0), NULL)",
	"ARRAY_UPPER(a, b)":           "IF(b = 1, NULLIF(CARDINALITY(a), 0), NULL)",
	"ARRAY_LOWER(a, b)":           "IF(b = 1 AND CARDINALITY(a) > 0, 1, NULL)",
	"ARRAY_REMOVE(a, b)":          "LIST_FILTER(a, lambda x: x IS DISTINCT FROM b)",
	"ARRAY_TO_STRING(a, b, c)":    "ARRAY_TO_STRING(LIST_TRANSFORM(a, lambda x: COALESCE(x::STRING, c)), b)",
	"STRING_TO_ARRAY(a, b)":       "IF(a = '', []::STRING[], IF(b = '' AND a <> '', [a], STRING_SPLIT(a, COALESCE(b, ''))))",
	"PARSE_IDENT(a)":              "`POSTGRES PARSE_IDENT`(a)::STRING[]",
	"QUOTE_NULLABLE(a)":           "`POSTGRES FORMAT`('%L', a)",
	"QUOTE_LITERAL(a)":            "NULLIF(`POSTGRES FORMAT`('%L', a), 'NULL')",
	"WIDTH_BUCKET(a, b, c, d)":    "IF((a - b) / (c - b) + d IS NULL, NULL, LEAST(GREATEST(FLOOR((a - b) * d / (c - b)) + 1, 0), d + 1)::INT)",
	"JSON_TYPEOF(a)":              "IF(JSON_TYPE(a) IN ('INTEGER', 'DOUBLE'), 'number', LOWER(JSON_TYPE(a)))",
	"JSON_ARRAY_ELEMENTS(a)":      "UNNEST(a::JSON[])",
	"JSON_ARRAY_ELEMENTS_TEXT(a)": "UNNEST(a::JSON[]) ->> '$'",
	"JSON_OBJECT_KEYS(a)":         "UNNEST(JSON_KEYS(a))",
	"REGEXP_SPLIT_TO_TABLE(a, b)": "UNNEST(REGEXP_SPLIT_TO_ARRAY(a, b))",
	"GENERATE_SERIES(a, b)":       "UNNEST(GENERATE_SERIES(a, b))",
	"GENERATE_SERIES(a, b, c)":    "UNNEST(GENERATE_SERIES(a, b, c))",
	"VERSION()":                   "'PostgreSQL 15.0 (' || VERSION() || ')'",
}

// postgresMacro returns the statement that creates the macro for a call, or "" if there is none.
func postgresMacro(e *ast.Call) string {
	params := "(" + strings.Join([]string{"a", "b", "c", "d", "more"}[:min(len(e.Args), 5)], ", ") + ")"
	if body := postgresMacros[e.Name+params]; body != "" {
		return "CREATE MACRO m" + params + " AS " + body
	}
	return ""
}

// postgresCall binds the calls that only the dialect of PostgreSQL has, or that mean something else
// there. It returns nil for all others.
func (b *binder) postgresCall(e *ast.Call, sc *scope) (plan.Expr, error) {
	if b.dialect != Postgres || isOwn(e.Name) || e.Distinct || e.Filter != nil || e.Over != nil {
		return nil, nil
	}
	macro, path := postgresMacro(e), e.Name == "JSON_EXTRACT_PATH" || e.Name == "JSON_EXTRACT_PATH_TEXT"
	own := function.OfPostgres(e.Name)
	switch {
	case e.Name == "SUBSTRING" && len(e.Args) != 2:
		return nil, nil
	case strings.HasPrefix(e.Name, "#>") && len(e.Args) == 2:
		return b.jsonPath(e.Args[0], e.Args[1], e.Name == "#>>", sc)
	case path && len(e.Args) > 1:
		return b.jsonPath(e.Args[0], &ast.List{Span: e.Span, Items: e.Args[1:]}, e.Name != "JSON_EXTRACT_PATH", sc)
	case macro == "" && own == nil && (e.Name != "PG_TYPEOF" || len(e.Args) != 1):
		return nil, nil
	}
	args, err := b.exprs(e.Args, sc)
	switch {
	case err != nil:
		return nil, err
	case e.Name == "SUBSTRING" && args[1].Type() != column.String, e.Name == "FORMAT" && len(args) == 2 && args[0].Type() != column.String:
		return b.apply(e.Lo, e.Name, args...)
	case macro == "" && own != nil:
		return b.applyFunc(own, e.Lo, args)
	case e.Name == "PG_TYPEOF":
		oid, _ := pgtype.Of(plan.TypeOf(args[0]))
		t, _ := pgtype.ByOID(oid)
		*b.showsTypes = true
		return &plan.Const{Value: column.StringValue(t.SQLName)}, nil
	}
	m, err := ParseMacro(macro)
	if err != nil {
		return nil, err
	}
	v := b.nested(m.Query, e.Name)
	v.macro, v.sizes, v.depth, v.inExpr = &expansion{CreateMacro: m, args: args}, b.sizes, b.depth, true
	*b.varies = *b.varies || len(b.params) > 0 // the macro may look at their values
	x, err := v.expr(m.expr, &scope{clause: sc.clause, aggs: sc.aggs, windows: sc.windows, inAgg: sc.inAgg})
	if err != nil {
		return nil, b.within(e.Lo, "function", strings.ToLower(b.value(e.Lo)), err)
	}
	return x, nil
}

// callTable binds a scalar function in FROM, as the query that selects it.
func (b *binder) callTable(e *ast.Source, call *ast.Call, outer *scope) (*rel, error) {
	name := strings.ToLower(b.value(call.Lo))
	if strings.HasPrefix(call.Name, "JSON_ARRAY_ELEMENTS") {
		name = "value"
	}
	item := &ast.Item{X: call, Alias: &ast.Name{Span: call.Span, Name: aliasOf(e, name)}}
	return b.query(&ast.Select{Span: call.Span, Items: []*ast.Item{item}}, outer)
}

// arrayLiteral returns x as a list if it is a constant such as '{a,b}' in the dialect of
// PostgreSQL and t is the type of a list, and else as it is.
func (b *binder) arrayLiteral(x plan.Expr, t collate.Type) (plan.Expr, error) {
	c, ok := x.(*plan.Const)
	if !ok || b.dialect != Postgres || plan.TypeOf(c) != stringType || !strings.HasPrefix(c.Value.Str, "{") || !t.IsList() {
		return x, nil
	}
	_, parameter := b.fromArgs[c]
	*b.varies = *b.varies || parameter
	oid, _ := pgtype.Of(t)
	var losses loss.Tally
	v, kind, err := pgtype.Decode(oid, false, []byte(c.Value.Str), "an array", &losses)
	b.warnings = append(b.warnings, losses.Warnings()...)
	return &plan.Const{Value: v, Kind: kind}, err
}

// jsonPath binds json #> path, or with text json #>> path. The path is a constant list of names, or
// of indexes of arrays.
func (b *binder) jsonPath(json, steps ast.Expr, text bool, sc *scope) (plan.Expr, error) {
	xs, err := b.exprs([]ast.Expr{json, steps}, sc)
	if err != nil {
		return nil, err
	}
	list, err := b.arrayLiteral(xs[1], collate.ListOf(stringType))
	if err != nil || !plan.KindOf(list).IsList() && !plan.IsAlwaysNull(list) {
		return nil, b.errorf(start(steps), "", "a path is an array, such as '{list,0,name}'")
	}
	v, err := b.constant(&bound{Span: steps.Place(), x: list}, sc)
	if err != nil {
		return nil, err
	}
	var path jsontext.Path
	for _, step := range jsontext.Members(v.Str) {
		n, err := strconv.ParseInt(jsontext.Text(step), 10, 64)
		path, v.Valid = append(path, jsontext.Step{Key: jsontext.Text(step), Index: n, Array: err == nil}), v.Valid && step != "null"
	}
	name, at := "JSON_EXTRACT", column.StringValue(path.String())
	if at.Valid = v.Valid; text {
		name = "JSON_EXTRACT_STRING"
	}
	*b.varies = *b.varies || len(b.params) > 0
	return b.apply(start(steps), name, xs[0], &plan.Const{Value: at})
}
