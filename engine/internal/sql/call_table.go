package sql

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// callTable has all built-in functions by their names and aliases in upper case. Each dialect has
// one. They have the same functions, and differ in what some of these mean.
type callTable map[string]binding

// binding says how to bind the calls of one name.
type binding struct {
	usage string

	// One of these says what the function is. A special form may have both function and bind.
	function  *function.Func
	aggregate *aggregate.Func
	window    *aggregate.Func
	bind      bindCall // binds plain calls; returns nil if it does not take the arguments
	same      string   // the parser puts this name in place of the written one

	native string // see sameIn

	early  []bindCall     // come first, and see every call, also with OVER, FILTER or DISTINCT
	infer  inferCall      // replaces the types that the overloads ask for
	domain sqltype.Domain // the domain of the result, if that can be in it

	// These stand under the name of a function, and not under its aliases.
	scalar    bindScalar
	formulas  []sqlFormula
	arguments adjustArguments
	result    adjustResult
}

// isScalar reports whether the name is that of a function of single rows.
func (f binding) isScalar() bool { return f.function != nil || f.bind != nil }

// exists reports whether the name is that of a function.
func (f binding) exists() bool {
	ofRows := f.aggregate != nil || f.window != nil
	return f.isScalar() || ofRows || f.same != ""
}

type (
	// bindCall binds a call, or returns nil to leave it to what comes next.
	bindCall func(b *binder, e *ast.Call, sc *scope) (plan.Expr, error)
	// bindForm binds a special form: a call that evaluates only the arguments that it needs, takes
	// special arguments, or stands for another expression. Its name is token tok.
	bindForm func(b *binder, tok int, args []ast.Expr, sc *scope) (plan.Expr, error)
	// bindScalar binds a call of f with an argument that is no plain value, such as a unit. It
	// returns nil for other calls of f. The call has at least one argument.
	bindScalar func(b *binder, f *function.Func, e *ast.Call, sc *scope) (plan.Expr, error)
	// adjustArguments returns the arguments of the call at token at, and may change args for that.
	adjustArguments func(b *binder, at int, args []plan.Expr) ([]plan.Expr, error)
	// adjustResult returns what stands for x, a call of f, or nil for its strict variant.
	adjustResult func(f *function.Func, args []plan.Expr, x plan.Expr) (plan.Expr, error)
	// inferCall gives types to the parameters among the arguments of a call.
	inferCall func(b *binder, args []ast.Expr)
)

// newCallTable returns the table of a dialect: builtInFunctions, with the variants of its rules. Of
// two early bindings for a name, the one that is added first is tried first.
func newCallTable(rules *syntax.Rules) callTable {
	t := make(callTable, 880)
	for _, f := range builtInFunctions() {
		t.define(f)
	}
	t.same("JSON_EACH", "JSONB_EACH")
	if rules.Catalog {
		t.early(withCatalog((*binder).withPrintedAliases), "FORMAT", "CONCAT")
		t.early(withCatalog((*binder).catalogCall), "CURRENT_DATABASE", "CURRENT_SCHEMA")
	}
	if rules.ServerFunctions {
		t.early(ifPlain((*binder).strictResult), slices.Collect(maps.Keys(strictResults))...)
		t.early(ifPlain((*binder).postgresFunction), "FORMAT", "SUBSTRING", "TRANSLATE")
		for _, f := range postgresFormulas() {
			t.early(ifPlain(f.postgresCall), nameIn(f.call))
		}
	}
	if rules.StrictFunctions {
		t.native("ARRAY_TO_JSON", "ROW_TO_JSON", "TO_JSONB")
		t.arguments((*binder).factors, "*", "/")
		t.arguments((*binder).typedOperands, "+", "-", "%")
		t.arguments((*binder).orderedOperands, "GREATEST", "LEAST")
		t.arguments(padLength, "LPAD", "RPAD")
		t.arguments(trimCharacters, "TRIM", "LTRIM", "RTRIM")
		t.result(asWritten, "ROUND")
		t.result(plainIfPositive, "/", "DIV", "%", "SUBSTRING", "LEFT", "RIGHT")
		t.result(plainIfGlobal, "REGEXP_REPLACE")
		t.result(asTimestamp, "DATE_TRUNC", "DATE_ADD", "DATE_SUB", "+", "-", "DATE_BIN")
		t.result(nullForNull, "TO_JSON", "CHR")
	}
	if rules.TextsOfServer {
		t.arguments(castTexts, "CONCAT")
		t.arguments(outputTexts, "CONCAT_WS")
		t.arguments(likePattern, "LIKE")
		t.result(roundedType, "ROUND", "TRUNCATE", "FLOOR", "CEIL", "SIGN")
		t.arguments(serverPattern(2), "REGEXP", "REGEXP_LIKE", "REGEXP_INSTR", "REGEXP_SUBSTR", "REGEXP_SPLIT_TO_ARRAY")
		t.arguments(serverPattern(2), function.OfPostgres("SUBSTRING").Name)
		t.arguments(serverPattern(3), "REGEXP_REPLACE")
		t.result(unpadded, "LPAD", "RPAD")
		t.result(emptyForNulls, "ARRAY_TO_STRING")
		t.result(onlyDate, "TO_DATE")
		t.result(centuriesFromOne, "DATE_TRUNC")
		t.early(ifPlain((*binder).inNormalOrder), "JSON_EACH_TEXT", "JSON_OBJECT_KEYS", "JSON_PRETTY")
		t.early(ifPlain((*binder).objectOfArrays), "JSON_OBJECT")
		t.domain(sqltype.Integer, "LENGTH", "CHAR_LENGTH", "OCTET_LENGTH", "STRPOS", "ASCII", "ARRAY_LENGTH", "CARDINALITY")
	}
	if rules.SessionZones {
		t.scalar((*binder).zoneCall, "TIMEZONE")
	}
	t.addVariants(rules)

	t.early((*binder).binnedHistogram, "HISTOGRAM", "HISTOGRAM_EXACT")
	t.early((*binder).arbitrary, "FIRST")
	t.early(ofBuiltIn((*binder).seriesList), withAliases("RANGE", "GENERATE_SERIES")...)
	t.early(ofBuiltIn((*binder).listTransform), withAliases("LIST_TRANSFORM")...)
	t.early(ofBuiltIn((*binder).listFilter), withAliases("LIST_FILTER")...)
	t.early(ofBuiltIn((*binder).listReduce), withAliases("LIST_REDUCE")...)
	t.early(ofBuiltIn((*binder).namedGroups), withAliases("REGEXP_EXTRACT", "REGEXP_EXTRACT_ALL")...)
	t.early(ofBuiltIn((*binder).seededRand), withAliases("RAND")...)

	t.code(coalesceForm, "COALESCE", "IFNULL", "NVL")
	t.form(concatForm, "CONCAT")
	t.code(dateForm, "DATE", "DATETIME")
	t.form(ifForm, "IF")
	t.form(isNullForm, "ISNULL")
	t.form(nullIfForm, "NULLIF")

	t.scalar((*binder).ageToday, "AGE")
	t.scalar((*binder).toChar, "TO_CHAR")
	t.scalar((*binder).roundEven, "ROUND_EVEN")
	t.scalar((*binder).shiftByInterval, "DATE_ADD", "DATE_SUB")
	t.scalar((*binder).withBareUnit, "TIMESTAMPDIFF", "TIMESTAMPADD", "DATEDIFF")
	t.scalar((*binder).withWidth, "TIME_BUCKET", "DATE_BIN")

	t.infer((*binder).inferTimeAfterUnit, "EXTRACT", "DATE_PART", "DATE_TRUNC")

	t.formulas(
		sqlFormula{"DECODE(b)", "b::STRING", nil},
		sqlFormula{"PARSE_DIRNAME(path, separator)", "PARSE_DIRNAME(path)", endsWithNull},
		sqlFormula{"PARSE_DIRPATH(path, separator)", "PARSE_DIRPATH(path)", endsWithNull},
	)
	for name := range t {
		if strings.HasPrefix(name, "JSONB_") || name == "TO_JSONB" {
			t.domain(sqltype.JSONB, name)
		}
	}
	return t
}

// define adds a function under all its names. One that begins with JSON_ may also begin with
// JSONB_, unless that is another function.
func (t callTable) define(f builtIn) {
	if !f.as.exists() { // syntax
		return
	}
	f.as.usage = f.usage
	for _, name := range f.names() {
		t[name] = f.as
		if rest, ok := strings.CutPrefix(name, "JSON_"); ok && !t["JSONB_"+rest].exists() {
			t.same(cmp.Or(f.as.same, name), "JSONB_"+rest)
		}
	}
}

// same makes some names synonyms of another.
func (t callTable) same(as string, names ...string) {
	t.update(names, func(to *binding) { *to = sameAs(as) })
}

// native makes plain synonyms of functions from sameIn, in a dialect that has their meaning.
func (t callTable) native(names ...string) {
	t.update(names, func(to *binding) { *to = sameAs(to.native) })
}

func (t callTable) formulas(all ...sqlFormula) {
	for _, f := range all {
		t.update([]string{nameIn(f.call)}, func(to *binding) { to.formulas = append(slices.Clip(to.formulas), f) })
	}
}

func (t callTable) early(bind bindCall, names ...string) {
	t.update(names, func(to *binding) { to.early = append(to.early, bind) })
}

func (t callTable) form(bind bindForm, names ...string) {
	t.code(byForm(bind).bind, names...)
}

func (t callTable) code(bind bindCall, names ...string) {
	t.update(names, func(to *binding) { to.bind = bind })
}

func (t callTable) scalar(bind bindScalar, names ...string) {
	t.update(names, func(to *binding) { to.scalar = bind })
}

func (t callTable) arguments(adjust adjustArguments, names ...string) {
	t.update(names, func(to *binding) { to.arguments = adjust })
}

func (t callTable) result(adjust adjustResult, names ...string) {
	t.update(names, func(to *binding) { to.result = adjust })
}

func (t callTable) domain(d sqltype.Domain, names ...string) {
	t.update(names, func(to *binding) { to.domain = d })
}

func (t callTable) infer(infer inferCall, names ...string) {
	t.update(names, func(to *binding) { to.infer = infer })
}

func (t callTable) update(names []string, change func(*binding)) {
	for _, name := range names {
		entry := t[name]
		change(&entry)
		t[name] = entry
	}
}

// withAliases returns the names of some built-in functions, and their aliases.
func withAliases(names ...string) []string {
	all := slices.Clone(names)
	for _, name := range names {
		all = append(all, function.BuiltIn(name).Aliases...)
	}
	return all
}

// callTables has the table of each dialect. It is built for the first call, so that the start of a
// program does not pay for it.
var callTables [syntax.NumDialects]struct {
	once  sync.Once
	table callTable
}

// callsOf returns the table of the dialect. The caller must not change it.
func callsOf(d syntax.Dialect) callTable {
	t := &callTables[d]
	t.once.Do(func() { t.table = newCallTable(d.Rules()) })
	return t.table
}

// lookupIn returns the function that e calls unless a macro has its name: that of the program, or
// else the built-in one.
func lookupIn(d syntax.Dialect, e *ast.Call) binding {
	if f, a := function.Registered(writtenName(e)); f != nil || a != nil {
		return binding{function: f, aggregate: a}
	}
	return builtInOf(d, e.Name)
}

// builtInOf returns the built-in function with a name, or a hidden one such as `STRICT REFUSAL`.
func builtInOf(d syntax.Dialect, name string) binding {
	entry := callsOf(d)[name]
	if !entry.exists() {
		entry.function = function.BuiltIn(name)
	}
	return entry
}

func (b *binder) lookup(e *ast.Call) binding {
	if b.inFormula() {
		return builtInOf(b.Dialect, e.Name)
	}
	return lookupIn(b.Dialect, e)
}

// writtenName returns the name in the text of a call, in upper case.
func writtenName(e *ast.Call) string { return cmp.Or(e.Synonym, e.Name) }

// isOwn reports whether the program has registered a function or aggregate with a name in upper
// case.
func isOwn(name string) bool {
	f, a := function.Registered(name)
	return f != nil || a != nil
}

// isPlain reports whether e has no DISTINCT, FILTER, OVER, IGNORE NULLS or RESPECT NULLS.
func isPlain(e *ast.Call) bool {
	choosesRows := e.Distinct || e.Nulls != "" || e.Filter != nil
	return !choosesRows && e.Over == nil
}

// ifPlain returns a binding for the plain calls.
func ifPlain(bind bindCall) bindCall {
	return func(b *binder, e *ast.Call, sc *scope) (plan.Expr, error) {
		if !isPlain(e) {
			return nil, nil
		}
		return bind(b, e, sc)
	}
}
