package sql

import (
	"errors"
	"slices"
	"strings"

	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
)

// isFreeForMacro reports whether a macro can have a name in upper case.
func isFreeForMacro(name string) bool {
	return !isNeverMacro(name) && !isReservedInFrom(name) && FreeName(name) == nil
}

// isNeverMacro reports whether a name in upper case is that of a function that no macro replaces.
func isNeverMacro(name string) bool { return function.IsClosedToMacros(name) || isOwn(name) }

// hasMacro reports whether a macro takes the place of a built-in function, in FROM or else in an
// expression. Within the macro, the name is that of the function.
func (b *binder) hasMacro(name string, table bool) bool {
	if isNeverMacro(name) || b.inFormula() {
		return false
	}
	key := syntax.MacroName(name)
	closesCycle := b.defining && len(b.views) > 1 && b.views[0] == key // the call refuses that
	if slices.Contains(b.views, key) && !closesCycle {
		return false
	}
	t, err := b.findObject(key)
	if err != nil {
		return !errors.Is(err, ErrNoTable) // the call of the macro reports it
	}
	m, err := ParseMacro(t.Traits().View)
	if err != nil {
		return false
	}
	return table == (m.Query.Expr == nil) || table && m.Function != nil
}

// callsMacro reports whether e, which has the name of a built-in function, is a call of a macro.
func (b *binder) callsMacro(e *ast.Call) bool {
	isKeyword := e.Lo == e.Hi // such as CURRENT_USER without parentheses
	plain := isPlain(e) && e.Order == nil
	return plain && !isKeyword && b.hasMacro(writtenName(e), false)
}

// IsBuiltIn reports whether a macro with a name would take the place of a function in some dialect.
func IsBuiltIn(name string) bool {
	name = strings.ToUpper(name)
	lower := strings.ToLower(name)
	isInFrom := isTableFunction(name) || listTables[lower] || name == "PG_GET_KEYWORDS"
	isInFrom = isInFrom || syntax.RecordFunctions[lower] || catalogFunctions[lower] != ""
	isInFrom = isInFrom || syntax.KeywordIn(name, "DUCKDB_SETTINGS", "PARQUET_SCHEMA", "LOADED_FILES")
	if isInFrom || catalogViews[name] != "" || emptyFunctions[name] != nil {
		return true
	}
	for _, d := range []syntax.Dialect{syntax.Standard, syntax.MySQL, syntax.Postgres, syntax.DuckDB} {
		if callsOf(d)[name].exists() {
			return true
		}
	}
	return slices.ContainsFunc(allFunctions(), func(f builtIn) bool { return slices.Contains(f.names(), name) })
}
