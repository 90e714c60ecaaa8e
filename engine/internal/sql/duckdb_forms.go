package sql

import (
	"cmp"
	"encoding/json"
	"math/bits"
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/eval"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// addForms adds the variants of the rule Formulas that a line of SQL cannot express.
func (t callTable) addForms() {
	t.early(ifPlain((*binder).dateParts), "DATE_PART", "DATEPART")
	t.early(ifPlain((*binder).emptyStruct), "STRUCT_PACK")
	t.early(ifPlain((*binder).currentSchema), "CURRENT_SCHEMA")
	t.arguments(regexpFlags(2), "REGEXP_LIKE", "REGEXP_FULL_MATCH")
	t.arguments(regexpFlags(3), "REGEXP_REPLACE", "REGEXP_EXTRACT_ALL")
	t.arguments(aggregateSynonym, "LIST_AGGREGATE")
	t.arguments(formatArguments, "FORMAT")
	t.arguments(formattedTexts, "PRINTF")
	t.result(bucketType, "TIME_BUCKET")
	t.result(zippedRows, "LIST_ZIP")
	t.result(allMatches, "REGEXP_EXTRACT_ALL")
	t.arguments(timeCodes, "STRFTIME")
	t.native("AGGREGATE", "DATETRUNC", "EDITDIST3", "FROM_HEX", "TO_HEX")
	t.same("CURRENT_DATABASE", "CURRENT_CATALOG")
	t.same("FORMAT_BYTES", "PG_SIZE_PRETTY")
	t.same("JSON_EXTRACT", "JSON_EXTRACT_PATH")
	t.same("JSON_EXTRACT_STRING", "JSON_EXTRACT_PATH_TEXT")
	t.early(ifPlain((*binder).lowerTypeOf), "PG_TYPEOF")
	t.arguments(wholeAsDouble, "FLOOR", "CEIL")
	t.arguments(ownBits, "BIT_COUNT")
	t.arguments(commonElements, "LIST_CONCAT", "LIST_HAS_ANY", "LIST_HAS_ALL", "LIST_INTERSECT", "MAP_CONCAT")
	t.arguments(addedElement(1), "LIST_APPEND")
	t.arguments(addedElement(0), "LIST_PREPEND")
	t.domain(sqltype.UBigInt, withAliases("LIST_UNIQUE")...)
	t.domain(sqltype.UBigInt, "CARDINALITY")
	t.domain(sqltype.TinyInt, "SIGN", "BIT_COUNT")
	t.domain(sqltype.Integer, withAliases("ASCII", "UNICODE", "LIST_POSITION")...)
}

// wholeAsDouble converts the argument of a function that DuckDB does not have for integers.
func wholeAsDouble(b *binder, _ int, args []plan.Expr) ([]plan.Expr, error) {
	if t := plan.TypeOf(args[0]); t.Definition().Bits > 0 && !b.fallback.applies(wholeFloors) {
		args[0] = asDouble(args[0])
	}
	return args, nil
}

// ownBits leaves a negative integer only the bits of its width.
func ownBits(_ *binder, _ int, args []plan.Expr) (_ []plan.Expr, err error) {
	if least, greatest, narrow := plan.TypeOf(args[0]).Definition().Range(); narrow {
		args[0], err = plan.NewCall("&", args[0], plan.IntConst(greatest-least))
	}
	return args, err
}

// lowerTypeOf binds the PG_TYPEOF of DuckDB.
func (b *binder) lowerTypeOf(e *ast.Call, sc *scope) (plan.Expr, error) {
	name, err := typeForm(b, e.Lo, e.Args, sc)
	if err != nil {
		return nil, err
	}
	return b.apply(e.Lo, "LOWER", name)
}

// computedUnits are the units that DATE_PART knows if they differ from row to row.
var computedUnits = []string{"year", "quarter", "month", "week", "day", "hour", "minute", "second", "millisecond", "microsecond",
	"decade", "century", "millennium", "era", "dow", "isodow", "doy", "isoyear", "yearweek", "epoch"}

// dateParts binds DATE_PART with a unit that is no literal, or a list of units for a struct.
func (b *binder) dateParts(e *ast.Call, sc *scope) (plan.Expr, error) {
	if len(e.Args) != 2 {
		return nil, nil
	}
	if l, ok := e.Args[0].(*ast.Literal); ok && l.Kind != ast.Null {
		return nil, nil
	}
	xs, err := b.exprs(e.Args, sc)
	if err != nil {
		return nil, err
	}
	b.varies = b.varies || len(b.params) > 0
	part := func(unit string) (plan.Expr, error) {
		return b.partOf(e.Lo, unit, []ast.Expr{e.Args[0], &bound{e.Args[1].Place(), xs[1]}}, sc)
	}
	if !isConstant(xs[0]) {
		return b.partByRow(e, xs[0], part, sc)
	}
	unit, err := eval.Constant(xs[0])
	var units []string
	switch {
	case err != nil || !unit.Valid:
		return &plan.Const{Value: column.Null(column.Int)}, b.at(e.Lo, err)
	case json.Unmarshal([]byte(unit.Str), &units) != nil || len(units) == 0:
		return part(unit.Str)
	}
	parts := make([]plan.Expr, len(units))
	for i, unit := range units {
		if parts[i], err = part(unit); err != nil {
			return nil, err
		}
	}
	all, err := plan.StructLiteral(units, parts)
	if err != nil {
		return nil, b.at(e.Lo, err)
	}
	return plan.OnlyWhere(&plan.IsNull{X: xs[1], Negate: true}, all), nil
}

// partByRow returns a CASE over the computedUnits for which part succeeds.
func (b *binder) partByRow(e *ast.Call, unit plan.Expr, part func(string) (plan.Expr, error), sc *scope) (plan.Expr, error) {
	singular, err := b.formula("RTRIM(LOWER(a), 's')", e, sc, unit)
	if err != nil {
		return nil, err
	}
	c := &plan.Case{T: column.Float}
	for _, name := range computedUnits {
		var x plan.Expr
		if x, err = part(name); err == nil {
			same, _ := plan.NewCall("=", singular, stringConst(name))
			c.Whens = append(c.Whens, plan.When{Cond: same, Then: plan.Convert(x, column.Float)})
		}
	}
	if c.Whens == nil {
		return nil, err
	}
	c.Else, err = b.formula("IF(`STRICT REFUSAL`(TRUE, 'unknown unit ' || a), 0e0, NULL)", e, sc, unit)
	return c, err
}

func (b *binder) emptyStruct(e *ast.Call, sc *scope) (plan.Expr, error) {
	if len(e.Args) > 0 {
		return nil, nil
	}
	return b.structLiteral(&ast.Struct{Span: e.Span}, nil, nil, sc)
}

func aggregateSynonym(b *binder, _ int, args []plan.Expr) ([]plan.Expr, error) {
	if len(args) > 1 {
		if name, ok := b.quoted(args[1]); ok {
			args[1] = stringConst(cmp.Or(callsOf(b.Dialect)[strings.ToUpper(name)].same, name))
		}
	}
	return args, nil
}

// formatArguments is formattedTexts, and lets the digits of FORMAT(x, digits) come from FLOOR.
func formatArguments(b *binder, at int, args []plan.Expr) ([]plan.Expr, error) {
	if len(args) == 2 && args[0].Type() != column.String && args[1].Type() == column.Float {
		args[1] = b.asInt(args[1])
	}
	return formattedTexts(b, at, args)
}

// formattedTexts gives BLOBs, lists, structs and maps their canonicalText.
func formattedTexts(b *binder, _ int, args []plan.Expr) ([]plan.Expr, error) {
	for i, x := range args {
		if plan.SubtypeOf(x) == sqltype.Blob || plan.TypeOf(x).Depth() > 0 {
			args[i] = b.canonicalText(x)
		}
	}
	return args, nil
}

// zippedRows returns the result x of LIST_ZIP with rows in place of structs.
func zippedRows(_ *function.Func, _ []plan.Expr, x plan.Expr) (plan.Expr, error) {
	members := slices.Clone(plan.TypeOf(x).Elem().Members())
	for i := range members {
		members[i].Name = sqltype.RowMember(i)
	}
	zip, ok := x.(*plan.Call)
	if !ok {
		return x, nil
	}
	return plan.TypedCall(function.ZipRows, sqltype.ListOf(sqltype.StructOf(members...)), zip.Args...), nil
}

// invoke binds INVOKE(lambda, arguments…).
func (b *binder) invoke(e *ast.Call, sc *scope) (plan.Expr, error) {
	var f *ast.Lambda
	if len(e.Args) > 0 {
		f, _ = e.Args[0].(*ast.Lambda)
	}
	if f == nil || len(f.Params) != len(e.Args)-1 {
		return nil, b.Errorf(e.Lo, "", "INVOKE takes a lambda, and an argument for each of its parameters")
	}
	args, err := b.exprs(e.Args[1:], sc)
	if err != nil {
		return nil, err
	}
	if slices.ContainsFunc(args, plan.VariesPerRow) {
		return nil, b.Errorf(e.Lo, "use a derived table", "an argument of INVOKE would have another value each time that it is used")
	}
	defer func(around []item) { sc.lambdaParams = around }(sc.lambdaParams)
	for i, p := range f.Params {
		sc.lambdaParams = append(slices.Clip(sc.lambdaParams), item{name: p.Name, expr: args[i]})
	}
	return b.expr(f.Body, sc)
}

func (b *binder) joinedPaths(e *ast.Call, sc *scope) (plan.Expr, error) {
	if err := b.wantArgs(e.Lo, 1, maxDepth, e.Args, "PATH_JOIN(path, …)"); err != nil {
		return nil, err
	}
	args, err := b.exprs(e.Args, sc)
	var joined plan.Expr = stringConst("")
	for i := 0; i < len(args) && err == nil; i++ {
		joined, err = b.formula("`DUCKDB PATH_JOIN`(a, b)", e, sc, joined, args[i])
	}
	return joined, err
}

func (b *binder) structConcat(e *ast.Call, sc *scope) (plan.Expr, error) {
	var keys []string
	var values []plan.Expr
	for _, arg := range e.Args {
		s, members, err := b.structMembers(&ast.Call{Span: e.Span, Name: e.Name, Args: []ast.Expr{arg}}, 1, "", sc)
		if err != nil {
			return nil, err
		}
		for _, m := range plan.KindOf(s).Members() {
			if isRow(plan.TypeOf(s)) {
				m.Name = sqltype.RowMember(len(keys))
			}
			keys = append(keys, m.Name)
		}
		values = append(values, members...)
	}
	x, err := plan.StructLiteral(keys, values)
	return x, b.at(e.Lo, err)
}

// ofEnum defines a function of n values of an enum type. In its body, a is the list of the labels,
// and b and c are the arguments.
func ofEnum(n int, body string) binding {
	return byCode(func(b *binder, e *ast.Call, sc *scope) (plan.Expr, error) { return b.enumCall(e, n, body, sc) })
}

func (b *binder) enumCall(e *ast.Call, n int, body string, sc *scope) (plan.Expr, error) {
	args, err := b.exprs(e.Args, sc)
	if err != nil {
		return nil, err
	}
	at := slices.IndexFunc(args, isEnum)
	if at < 0 || len(args) != n {
		return nil, b.CodedErrorf(sqlstate.UndefinedFunction, e.Lo, "",
			"%s takes %s of an enum type", e.Name, syntax.Count(n, "value"))
	}
	labels := plan.TypeOf(args[at]).Labels()
	text, _ := json.Marshal(labels)
	list := &plan.Const{Value: column.StringValue(string(text)), Kind: sqltype.ListOf(stringType).Kind}
	x, err := b.formula(body, e, sc, append([]plan.Expr{list}, args...)...)
	if err != nil {
		return nil, err
	}
	// Only a code gets the domain.
	return plan.InDomain(x, sqltype.IntegerOf(bits.Len(uint(len(labels))|1), true).Kind), nil
}

func allMatches(_ *function.Func, args []plan.Expr, x plan.Expr) (plan.Expr, error) {
	y, err := plan.NewCallOf(function.AllRegexpMatches, args...)
	if err != nil {
		return nil, err
	}
	return plan.WithKind(y, plan.KindOf(x)), nil
}

// timeCodes rewrites the format of STRFTIME: %n is nanoseconds, and a local time has no %Z.
func timeCodes(b *binder, _ int, args []plan.Expr) ([]plan.Expr, error) {
	zone := ""
	if slices.ContainsFunc(args, plan.IsInstant) {
		zone = "%Z"
	}
	for i, x := range args {
		if format, ok := b.quoted(x); ok && strings.ContainsAny(format, "nZ") {
			args[i] = stringConst(strings.NewReplacer("%%", "%%", "%n", "%f000", "%Z", zone).Replace(format))
		}
	}
	return args, nil
}

// regexpFlags removes the flags n and p from the argument at an index. They say that a dot matches
// no line end, which is the default.
func regexpFlags(at int) adjustArguments {
	return func(b *binder, _ int, args []plan.Expr) ([]plan.Expr, error) {
		if at < len(args) {
			if flags, ok := b.quoted(args[at]); ok && strings.ContainsAny(flags, "np ") {
				args[at] = stringConst(strings.NewReplacer("n", "", "p", "", " ", "").Replace(flags))
			}
		}
		return args, nil
	}
}

// currentSchema binds CURRENT_SCHEMA(), which follows the search path.
func (b *binder) currentSchema(e *ast.Call, sc *scope) (plan.Expr, error) {
	if len(e.Args) > 0 || b.cat.Session() == nil {
		return nil, nil
	}
	return b.formulaIn(syntax.Postgres, "COALESCE(NULLIF(current_schema(), 'public'), 'main')", nil, e, sc)
}

// bucketType gives the result of TIME_BUCKET the type of its time, whatever the width is.
func bucketType(f *function.Func, args []plan.Expr, x plan.Expr) (plan.Expr, error) {
	if plan.KindOf(args[1]).Of == column.Date && plan.KindOf(args[len(args)-1]).Of == column.Date {
		return plan.ApplyNamed("DATE", x)
	}
	return asTimestamp(f, args, x)
}
