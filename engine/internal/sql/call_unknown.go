package sql

import (
	"slices"

	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/match"
	"github.com/eau2db/eau2/internal/sqlstate"
)

func (b *binder) unknownFunction(name string, tok int) error {
	hint := syntax.ForeignFunctions[name]
	if hint == "" {
		hint = "SHOW FUNCTIONS lists them"
		if n := nearestFunction(name); n != "" {
			hint = "did you mean " + n + "?"
		}
	}
	return b.CodedErrorf(sqlstate.UndefinedFunction, tok, hint, "unknown function %s", name).Because(errUnknownFunction)
}

// nearestFunction returns the function that a misspelt name may mean, or "". People rarely mistype
// the first letter, and many other functions have similar ends.
func nearestFunction(name string) string {
	if name == "" {
		return ""
	}
	var names []string
	for _, f := range allFunctions() {
		isCalled := f.class != "operator" && (f.as.exists() || slices.Contains(syntax.CastNames, f.name))
		for _, n := range f.names() {
			if isCalled && n[0] == name[0] {
				names = append(names, n)
			}
		}
	}
	return match.Nearest(name, names)
}
