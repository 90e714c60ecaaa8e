package sql

import (
	"errors"
	"slices"

	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
)

// namesForMacros returns the names of the built-in functions that a macro may have too: see
// function.Func.YieldsToMacro.
func namesForMacros() []string {
	names := []string{
		"ERROR", "HOST", "PARQUET_METADATA", "REGEXP_MATCH", "SETSEED", "STRUCT_UPDATE", "UUID_GENERATE_V4",
	}
	for _, f := range function.All() {
		if f.YieldsToMacro {
			names = append(append(names, f.Name), f.Aliases...)
		}
	}
	for _, a := range function.Aggregates() {
		if a.YieldsToMacro {
			names = append(append(names, a.Name), a.Aliases...)
		}
	}
	return names
}

// yieldsToMacro reports whether a macro comes before the function with a name in upper case.
func yieldsToMacro(name string) bool {
	a, aggregate := function.LookupAggregate(name)
	return Standard.calls()[name].yields && !isOwn(name) && !(aggregate && a.User)
}

// hasMacro reports whether a macro takes the place of a built-in function, in FROM or else in an
// expression. Within the macro, the name is that of the function.
func (b *binder) hasMacro(name string, table bool) bool {
	key := MacroName(name)
	if !yieldsToMacro(name) || slices.Contains(b.views, key) {
		return false
	}
	t, err := b.find(key, func() (plan.Table, error) { return b.cat.Table(b.ctx, key) })
	if err != nil {
		return !errors.Is(err, ErrNoTable) // the call of the macro reports it
	}
	m, err := parseStored[*CreateMacro](t.Traits().View)
	return err == nil && table == (m.expr == nil)
}

// overridingMacro binds a plain call as one of a macro, if there is one.
func (b *binder) overridingMacro(e *ast.Call, sc *scope) (plan.Expr, error) {
	if e.Distinct || e.Filter != nil || e.Over != nil || e.Order != nil || e.Nulls != "" || !b.hasMacro(e.Name, false) {
		return nil, nil
	}
	return b.macroCall(e, sc)
}
