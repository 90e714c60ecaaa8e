package sql

import (
	"maps"
	"slices"
	"sync"

	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/pgcatalog"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
)

// callTable has, by name in upper case, all calls that the binder does not simply pass to a
// function of package function.
type callTable map[string]binding

// binding has the ways to bind the calls of one name, in the order of their precedence. Each may be
// nil. See binder.call for where the functions of package function come between them.
type binding struct {
	early    []bindCall // see every call, also with OVER, FILTER or DISTINCT
	form     bindForm   // a program cannot register the name of a form
	scalar   bindScalar // under the name of the function, and not under its aliases
	fallback bindCall   // only if no function has the name, so a program may register it
	last     bindCall   // only if no macro has the name either; it never returns nil

	// These two adjust the calls of a built-in function or operator to the dialect. They stand under
	// its name, and not under its aliases.
	arguments adjustArguments
	result    adjustResult

	formulas []sqlFormula // stand for a scalar function, or for a name that nothing else has

	infer inferCall // in place of the types that the overloads ask for

	yields bool // a macro may have the name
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

// newCallTable returns the table of a dialect. Of two early bindings for a name, the one that is
// added first is tried first.
func newCallTable(rules *Rules) callTable {
	t := make(callTable, 128)
	t.update(namesForMacros(), func(to *binding) { to.yields, to.early = true, []bindCall{(*binder).overridingMacro} })
	if rules.catalog {
		t.early(withCatalog((*binder).expandArray), "_PG_EXPANDARRAY")
		t.early(withCatalog((*binder).withPrintedAliases), "FORMAT", "CONCAT")
		t.early(withCatalog((*binder).toAlias), pgcatalog.AliasConversions()...)
		t.early(withCatalog((*binder).catalogCall), pgcatalog.FunctionNames()...)
	}
	if rules.serverFunctions {
		t.early(unlessOwn((*binder).jsonbCall), slices.Collect(maps.Keys(jsonbOperators))...)
		t.early(unlessOwn((*binder).pathOperator), "#>", "#>>")
		t.early(unlessOwn((*binder).extractPath), "JSON_EXTRACT_PATH", "JSON_EXTRACT_PATH_TEXT")
		t.early(unlessOwn((*binder).strictResult), slices.Collect(maps.Keys(strictResults))...)
		t.early(unlessOwn((*binder).postgresTypeOf), "PG_TYPEOF")
		t.early(unlessOwn((*binder).postgresMacroCall), postgresMacroNames()...)
		t.early(unlessOwn((*binder).postgresFunction), function.PostgresNames()...)
		t.fallback((*binder).sessionCall, slices.Collect(maps.Keys(sessionFunctions))...)
	}
	if rules.strictFunctions {
		t.arguments((*binder).factors, "*", "/")
		t.arguments((*binder).typedOperands, "+", "-", "%", "GREATEST", "LEAST")
		t.arguments(padLength, "LPAD", "RPAD")
		t.arguments(trimCharacters, "TRIM", "LTRIM", "RTRIM")
		t.result(asWritten, "ROUND")
		t.result(plainIfPositive, "/", "DIV", "%", "SUBSTRING", "LEFT", "RIGHT")
		t.result(plainIfGlobal, "REGEXP_REPLACE")
		t.result(asTimestamp, "DATE_TRUNC", "DATE_ADD", "DATE_SUB", "+", "-", "DATE_BIN")
		t.result(nullForNull, "TO_JSON", "CHR")
	}
	if rules.textsOfServer {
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
		t.scalar((*binder).serverToChar, "TO_CHAR")
	}
	t.addVariants(rules)

	t.early((*binder).unnestOrNil, unnestFunc.Name, subscriptsFunc.Name)
	t.early((*binder).columnsOrNil, "COLUMNS")
	t.early(ofBuiltIn((*binder).seriesList), withAliases("RANGE", "GENERATE_SERIES")...)
	t.early(ofBuiltIn((*binder).listTransform), withAliases("LIST_TRANSFORM")...)
	t.early(ofBuiltIn((*binder).listFilter), withAliases("LIST_FILTER")...)
	t.early(ofBuiltIn((*binder).listReduce), withAliases("LIST_REDUCE")...)
	t.early(ofBuiltIn((*binder).namedGroups), withAliases("REGEXP_EXTRACT", "REGEXP_EXTRACT_ALL")...)
	t.early(ofBuiltIn((*binder).seededRand), withAliases("RAND")...)

	t.form(coalesceForm, "COALESCE", "IFNULL", "NVL")
	t.form(concatForm, "CONCAT")
	t.form(dateForm, "DATE", "DATETIME")
	t.form(datePartForm, "DATE_PART", "DATEPART")
	t.form(decodeForm, "DECODE")
	t.form(extractForm, "EXTRACT")
	t.form(groupingForm, "GROUPING")
	t.form(ifForm, "IF")
	t.form(isNullForm, "ISNULL")
	t.form(jsonForm, "JSON_OBJECT", "JSON_BUILD_OBJECT", "JSON_ARRAY", "JSON_BUILD_ARRAY")
	t.form(nullIfForm, "NULLIF")
	t.form(typeForm, "TYPEOF")

	t.scalar((*binder).ageToday, "AGE")
	t.scalar((*binder).roundEven, "ROUND_EVEN")
	t.scalar((*binder).shiftByInterval, "DATE_ADD", "DATE_SUB")
	t.scalar((*binder).withBareUnit, "TIMESTAMPDIFF", "TIMESTAMPADD", "DATEDIFF")
	t.scalar((*binder).withWidth, "TIME_BUCKET", "DATE_BIN")

	t.infer((*binder).inferTimeAfterUnit, "EXTRACT", "DATE_PART", "DATE_TRUNC")

	t.fallback((*binder).variable, "GETVARIABLE")
	t.fallback((*binder).sequenceCall, "NEXTVAL", "CURRVAL", "SETVAL")
	t.early((*binder).enumExtreme, "MIN", "MAX")
	t.fallback((*binder).raise, "ERROR")
	t.fallback((*binder).setSeed, "SETSEED")
	for _, f := range nestedForms() {
		t.fallback(f.call, f.names...)
	}
	return t
}

func (t callTable) early(bind bindCall, names ...string) {
	t.update(names, func(to *binding) { to.early = append(to.early, bind) })
}

func (t callTable) form(bind bindForm, names ...string) {
	t.update(names, func(to *binding) { to.form = bind })
}

func (t callTable) scalar(bind bindScalar, names ...string) {
	t.update(names, func(to *binding) { to.scalar = bind })
}

func (t callTable) fallback(bind bindCall, names ...string) {
	t.update(names, func(to *binding) { to.fallback = bind })
}

func (t callTable) last(bind bindCall, names ...string) {
	t.update(names, func(to *binding) { to.last = bind })
}

func (t callTable) arguments(adjust adjustArguments, names ...string) {
	t.update(names, func(to *binding) { to.arguments = adjust })
}

func (t callTable) result(adjust adjustResult, names ...string) {
	t.update(names, func(to *binding) { to.result = adjust })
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
var callTables [len(dialects)]struct {
	once  sync.Once
	table callTable
}

// calls returns the table of the dialect. The caller must not change it.
func (d Dialect) calls() callTable {
	t := &callTables[d]
	t.once.Do(func() { t.table = newCallTable(d.Rules()) })
	return t.table
}

// isFunction reports whether a scalar function or a form has a name in upper case.
func (d Dialect) isFunction(name string) bool {
	_, ok := function.Lookup(name)
	return ok || d.calls()[name].form != nil
}

// formNames returns the sorted names of the special forms.
func (t callTable) formNames() []string {
	var names []string
	for name, entry := range t {
		if entry.form != nil {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}
