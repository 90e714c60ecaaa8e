package sql

import (
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// duckDBFormulas returns what functions mean under the rule Formulas, where that differs.
func duckDBFormulas() []sqlFormula {
	const firstFormat = "LIST_FILTER(LIST_TRANSFORM(f, lambda one: `STRICT WEEK TIME`(s, one)), lambda t: t IS NOT NULL)[1]::TIMESTAMP"
	const otherFormat = "s || ' does not have the format ' || f"
	const shifted = "(TIME_BUCKET((width), t - shift) + shift)"
	const shiftedInUTC = "(TIME_BUCKET((width), (t AT TIME ZONE 'UTC') - shift) + shift) AT TIME ZONE 'UTC'"
	all := []sqlFormula{
		{"TIME_BUCKET(width, t)", "TIME(TIME_BUCKET((width), TIMESTAMP('1970-01-01 ' || t)))", ofTimeOfDay},
		{"TIME_BUCKET(width, t, origin)", "TIME(TIME_BUCKET((width), TIMESTAMP('1970-01-01 ' || t), TIMESTAMP('1970-01-01 ' || origin)))", ofTimeOfDay},
		{"TIME_BUCKET(width, t, shift)", "DATE(" + shifted + ")", both(endsWithInterval, secondIs(column.Date))},
		{"TIME_BUCKET(width, t, shift)", shiftedInUTC, both(endsWithInterval, secondHasZone)},
		{"TIME_BUCKET(width, t, shift)", shifted, both(endsWithInterval, secondIs(column.Time))},
		{"TIME_BUCKET(width, t, shift)", "TIMESTAMP(" + shifted + ")", endsWithInterval},
		{"DAYOFWEEK(d)", "ISODOW(d) % 7", nil},
		{"WEEKDAY(d)", "ISODOW(d) % 7", nil},
		{"MICROSECOND(t)", "SECOND(t) * 1000000 + MICROSECOND(t)", nil},
		{"UNIX_TIMESTAMP(t)", "EPOCH(t - TO_MICROSECONDS(MICROSECOND(t))) + MICROSECOND(t) / 1e6", ofInterval},
		{"UNIX_TIMESTAMP(t)", "EPOCH_US(t) / 1e6", calledAs("EPOCH")},
		{"DATEDIFF(unit, a, b)", "DATEDIFF('day', a, b) DIV 7", inUnit("week", "weeks", "w")},
		{"DATEDIFF(unit, a, b)", "ISOYEAR(b) - ISOYEAR(a)", inUnit("isoyear")},
		{"DATE_SUB(unit, a, b)", "`STRICT WHOLE MONTHS`(unit, TIMESTAMP(a), TIMESTAMP(b))", inMonths},
		{"DATE_SUB(unit, a, b)", "TIMESTAMPDIFF((unit), a, b)", nil},
		{"TO_DAYS(n)", "INTERVAL (n) DAY", ofNumber},
		{"MAKE_DATE(n)", "DATE '1970-01-01' + n", ofNumber},
		{"MAKE_DATE(s)", "MAKE_DATE(s['year'], s['month'], s['day'])", ofStruct},
		{"TIMEZONE(t)", "EXTRACT(TIMEZONE FROM t)", nil},
		{"STRPTIME(s, f)", "`STRICT WEEK TIME`(s, f)::TIMESTAMP", both(calledAs("TRY_STRPTIME"), hasCodes("UWVG"))},
		{"STRPTIME(s, f)", orRefusal("`STRICT WEEK TIME`(s, f)::TIMESTAMP", otherFormat), hasCodes("UWVG")},
		{"STRPTIME(s, f)", "`STRICT WEEK TIME`(s, f)::TIMESTAMPTZ", both(calledAs("TRY_STRPTIME"), both(mayLackDate, hasCodes("zZ")))},
		{"STRPTIME(s, f)", orRefusal("`STRICT WEEK TIME`(s, f)::TIMESTAMPTZ", otherFormat), both(mayLackDate, hasCodes("zZ"))},
		{"STRPTIME(s, f)", "`STRICT WEEK TIME`(s, f)::TIMESTAMP", both(calledAs("TRY_STRPTIME"), mayLackDate)},
		{"STRPTIME(s, f)", orRefusal("`STRICT WEEK TIME`(s, f)::TIMESTAMP", otherFormat), mayLackDate},
		{"STRPTIME(s, f)", "TRY_STRPTIME(s, f)::TIMESTAMPTZ", both(calledAs("TRY_STRPTIME"), hasCodes("zZ"))},
		{"STRPTIME(s, f)", orRefusal("TRY_STRPTIME(s, f)::TIMESTAMPTZ", otherFormat), hasCodes("zZ")},
		{"STRPTIME(s, f)", firstFormat, func(e *ast.Call, args []plan.Expr) bool { return e.Name == "TRY_STRPTIME" && isList(args[1]) }},
		{"STRPTIME(s, f)", "IF(`STRICT REFUSAL`(" + firstFormat + " IS NULL, s || ' has none of the formats'), NULL, " + firstFormat + ")", endsWithList},
		{"STRPTIME(s, f)", "TRY_STRPTIME(s, f)::TIMESTAMP", calledAs("TRY_STRPTIME")},
		{"STRPTIME(s, f)", "IF(`STRICT REFUSAL`(TRY_STRPTIME(s, f) IS NULL, s || ' does not have the format ' || f), NULL, STRPTIME(s, f)::TIMESTAMP)", nil},

		{"CURRENT_SCHEMA()", "'memory'", calledAs("CURRENT_DATABASE")},
		{"CRC32(x)", "CRC32(COALESCE(x::STRING, 'NULL'))", calledAs("HASH")},
		{"UNICODE(s)", "IF(s = '', -1, UNICODE(s))", nil},
		{"UUID()", "UUID()::UUID", nil},
		{"UUIDV7()", "UUIDV7()::UUID", nil},
		{"ORD(s)", "IF(s = '', -1, UNICODE(s))", nil},
		{"REGEXP_EXTRACT(s, p)", "COALESCE(REGEXP_EXTRACT(s, p), LEFT(s, 0) || LEFT(p, 0))", nil},
		{"REGEXP_EXTRACT(s, p, n)", "COALESCE(REGEXP_EXTRACT(s, p, n), LEFT(s, 0) || LEFT(p, 0))", nil},
		{"REGEXP_EXTRACT(s, p, n, flags)", "COALESCE(REGEXP_EXTRACT(s, p, n, flags), LEFT(s, 0) || LEFT(p, 0))", nil},
		{"REGEXP_SPLIT_TO_ARRAY(s, p)", orWhole("REGEXP_SPLIT_TO_ARRAY(s, p)"), mayEndWithNull},
		{"REGEXP_SPLIT_TO_ARRAY(s, p, f)", orWhole("REGEXP_SPLIT_TO_ARRAY(s, p, TRANSLATE(f, 'np', ''))"), nil},
		{"STRING_SPLIT(s, p)", "IF(s = '', [s], " + orWhole("STRING_SPLIT(s, p)") + ")", mayEndWithNothing},
		{"ARRAY_TO_STRING(l, separator)", "ARRAY_TO_STRING(l, COALESCE(separator, ','))", mayEndWithNull},
		{"LEVENSHTEIN(a, b)", "`DUCKDB LEVENSHTEIN`(a, b)", nil},
		{"REVERSE(s)", "`DUCKDB REVERSE`(s)", nil},
		{"FROM_BASE64(s)", "FROM_BASE64(s)::BLOB", nil},
		{"UNHEX(s)", "UNHEX(s)::BLOB", nil},
		{"SPLIT_PART(s, separator, n)", "IF(separator = '', s[n], SPLIT_PART(s, separator, n))", maySplitCharacters},
		{"PARSE_FILENAME(path, separator)", "PARSE_FILENAME(path)", endsWithNull},
		{"PARSE_FILENAME(path, cut, separator)", "PARSE_FILENAME(path, COALESCE(cut, FALSE))", endsWithNull},
		{"PARSE_FILENAME(path, cut, separator)", "PARSE_FILENAME(path, COALESCE(cut, FALSE), separator)", nil},

		{"GREATEST(x)", "x", nil},
		{"LEAST(x)", "x", nil},

		{"LENGTH(l)", "LEN(l)", ofList},
		{"CONTAINS(l, x)", "LIST_CONTAINS(l, x)", ofList},
		{"CONTAINS(m, x)", "MAP_CONTAINS(m, x)", ofMap},
		{"REPEAT(l, n)", "IF(l IS NULL, NULL, FLATTEN(LIST_TRANSFORM(RANGE(n), lambda i: l)))", ofList},
		{"LIST_DISTANCE(a, b)", "IF(`STRICT REFUSAL`(LIST_COUNT(a) < LEN(a) OR LIST_COUNT(b) < LEN(b), 'a vector has a " +
			"NULL element'), NULL, LIST_DISTANCE(a, b))", ofLists},
		{"LIST_AGGREGATE(l, f)", "LIST_AGGREGATE(l, 'stddev_pop') / SQRT(LIST_COUNT(l))", ofAggregate("sem")},
		{"LIST_AGGREGATE(l, f)", "IF(LIST_COUNT(l) = 0, 0, LIST_AGGREGATE(l, 'entropy'))", ofAggregate("entropy")},
		{"LIST_AGGREGATE(l, f)", "IF(LEN(l) > 0, l, NULL)", ofAggregate("list", "array_agg")},
		{"LIST_AGGREGATE(l, f, p)", "LIST_AGGREGATE(l, 'quantile_disc', p)", ofAggregate("quantile")},
		{"LIST_MODE(l)", "l[`STRICT FIRST MODE`(l)]", ofList},
		{"LIST_CONCAT(a)", "NULL", ofNulls},
		{"LIST_CONCAT(a, b)", "NULL", ofNulls},
		{"LIST_HAS_ANY(a, b)", "LIST_HAS_ANY(a::INT[], b::INT[])", ofBoolsAndInts},
		{"LIST_HAS_ALL(a, b)", "LIST_HAS_ALL(a::INT[], b::INT[])", ofBoolsAndInts},
	}
	return slices.Concat(all, jsonFormulas("(j)", "(j, '$')"), jsonFormulas("(j, path)", "(j, path)"))
}

// jsonFormulas returns the formulas of JSON with some parameters. args has them with a path.
func jsonFormulas(params, args string) []sqlFormula {
	kind, part := "JSON_TYPE"+args, "JSON_EXTRACT"+args
	intName := "IF(STARTS_WITH(JSON_EXTRACT_STRING" + args + ", '-'), 'BIGINT', 'UBIGINT')"
	typeName := "CASE " + kind + " WHEN 'STRING' THEN 'VARCHAR' WHEN 'INTEGER' THEN " + intName +
		" ELSE " + kind + " END"
	length := "IF(" + kind + " = 'OBJECT', 0, JSON_ARRAY_LENGTH" + args + ")"
	scalar := "IF(" + kind + " NOT IN ('ARRAY', 'OBJECT', 'NULL'), CONCAT(TO_JSON(" + part + ")), NULL)"
	return []sqlFormula{
		{"JSON_TYPE" + params, typeName, ofOnePart},
		{"JSON_KEYS" + params, "IF(" + kind + " <> 'OBJECT', []::STRING[], JSON_KEYS" + args + ")", ofOnePart},
		{"JSON_ARRAY_LENGTH" + params, length, both(calledAs("JSON_ARRAY_LENGTH"), ofOnePart)},
		{"JSON_EXTRACT_STRING" + params, scalar, both(calledAs("JSON_VALUE"), ofOnePart)},
	}
}

func calledAs(name string) func(*ast.Call, []plan.Expr) bool {
	return func(e *ast.Call, _ []plan.Expr) bool { return e.Name == name }
}

func ofNumber(_ *ast.Call, args []plan.Expr) bool { return args[0].Type() != column.String }

func isList(x plan.Expr) bool { return plan.KindOf(x).IsList() }

func ofList(_ *ast.Call, args []plan.Expr) bool { return isList(args[0]) }

func ofLists(_ *ast.Call, args []plan.Expr) bool { return isList(args[0]) && isList(args[1]) }

func ofMap(_ *ast.Call, args []plan.Expr) bool { return plan.KindOf(args[0]).IsMap() }

func ofInterval(e *ast.Call, args []plan.Expr) bool {
	return e.Name == "EPOCH" && plan.KindOf(plan.AsInterval(args[0])).Of == column.Interval
}

func endsWithList(_ *ast.Call, args []plan.Expr) bool { return isList(args[len(args)-1]) }

func endsWithInterval(_ *ast.Call, args []plan.Expr) bool {
	return plan.KindOf(args[len(args)-1]).Of == column.Interval
}

// ofTimeOfDay tells the calls whose arguments after the first are times of day.
func ofTimeOfDay(_ *ast.Call, args []plan.Expr) bool {
	return !slices.ContainsFunc(args[1:], func(x plan.Expr) bool { return plan.KindOf(x).Of != column.Time })
}

func ofBoolsAndInts(_ *ast.Call, args []plan.Expr) bool {
	has := func(elem sqltype.Type) bool {
		return slices.ContainsFunc(args, func(x plan.Expr) bool { return plan.TypeOf(x).Is(sqltype.ListOf(elem)) })
	}
	return has(boolType) && has(intType)
}

// hasCodes tells the calls of STRPTIME whose format has one of some codes.
func hasCodes(codes string) func(*ast.Call, []plan.Expr) bool {
	return func(_ *ast.Call, args []plan.Expr) bool {
		format, ok := args[1].(*plan.Const)
		return ok && !isList(format) && strings.ContainsFunc(codes, func(code rune) bool { return strings.Contains(format.Value.Str, "%"+string(code)) })
	}
}

// mayLackDate tells the calls of STRPTIME whose format comes from a column, or has no code for a
// date.
func mayLackDate(_ *ast.Call, args []plan.Expr) bool {
	if isList(args[1]) {
		return false
	}
	format, ok := args[1].(*plan.Const)
	if !ok {
		return len(plan.ColumnsIn(args[1])) > 0
	}
	_, hasDate := function.BuiltIn("STRPTIME").SampleDate(format.Value.Str)
	return format.Value.Valid && !hasDate
}

func both(a, b func(*ast.Call, []plan.Expr) bool) func(*ast.Call, []plan.Expr) bool {
	return func(e *ast.Call, args []plan.Expr) bool { return a(e, args) && b(e, args) }
}

// orRefusal returns the formula x, which fails where it is NULL and the message is not.
func orRefusal(x, message string) string {
	return "IF(`STRICT REFUSAL`(" + x + " IS NULL, " + message + "), NULL, " + x + ")"
}

func ofInts(_ *ast.Call, args []plan.Expr) bool {
	return args[0].Type() == column.Int && args[1].Type() == column.Int
}

func ofStruct(_ *ast.Call, args []plan.Expr) bool { return plan.KindOf(args[0]).IsStruct() }

func endsWithNull(_ *ast.Call, args []plan.Expr) bool { return plan.IsAlwaysNull(args[len(args)-1]) }

// ofAggregate tells the calls of LIST_AGGREGATE with one of some aggregates.
func ofAggregate(names ...string) func(*ast.Call, []plan.Expr) bool {
	return func(_ *ast.Call, args []plan.Expr) bool {
		name, ok := args[1].(*plan.Const)
		return ok && syntax.KeywordIn(name.Value.Str, names...)
	}
}

// inUnit returns a test of whether the first argument is a constant with one of the names.
func inUnit(names ...string) func(*ast.Call, []plan.Expr) bool {
	return func(_ *ast.Call, args []plan.Expr) bool {
		unit, ok := args[0].(*plan.Const)
		return ok && syntax.KeywordIn(unit.Value.Str, names...)
	}
}

var inMonths = inUnit("month", "months", "quarter", "quarters", "year", "years")

func secondIs(kind column.TextKind) func(*ast.Call, []plan.Expr) bool {
	return func(_ *ast.Call, args []plan.Expr) bool { return plan.KindOf(args[1]).Of == kind }
}

func secondHasZone(_ *ast.Call, args []plan.Expr) bool {
	return plan.IsInstant(args[1])
}

// ofOnePart tells the calls on JSON that have neither a list of paths nor a wildcard.
func ofOnePart(_ *ast.Call, args []plan.Expr) bool {
	if len(args) == 1 {
		return true
	}
	path, ok := args[1].(*plan.Const)
	return !isList(args[1]) && !(ok && strings.Contains(path.Value.Str, "*"))
}

// orWhole returns a formula that splits s at p, and keeps s whole if p is NULL.
func orWhole(split string) string { return "IF(p IS NULL AND s IS NOT NULL, [s], " + split + ")" }

// mayEndWithNothing tells the calls whose last argument may be NULL or empty.
func mayEndWithNothing(_ *ast.Call, args []plan.Expr) bool {
	c, ok := args[len(args)-1].(*plan.Const)
	return !ok || c.Value.Str == ""
}

func mayEndWithNull(_ *ast.Call, args []plan.Expr) bool {
	c, ok := args[len(args)-1].(*plan.Const)
	return !ok || !c.Value.Valid
}

func maySplitCharacters(_ *ast.Call, args []plan.Expr) bool {
	separator, ok := args[1].(*plan.Const)
	return isText(args[0]) && isText(args[1]) && args[2].Type() == column.Int && (!ok || separator.Value.Str == "")
}

func ofNulls(_ *ast.Call, args []plan.Expr) bool {
	return !slices.ContainsFunc(args, func(x plan.Expr) bool { return !plan.IsAlwaysNull(x) || isList(x) })
}
