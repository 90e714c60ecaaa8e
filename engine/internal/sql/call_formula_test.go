package sql

import (
	"testing"

	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
)

func TestFormulasParseAndStandUnderTheNamesOfTheirFunctions(t *testing.T) {
	var all []sqlFormula
	for _, entry := range callsOf(syntax.DuckDB) {
		all = append(all, entry.formulas...)
	}
	for _, f := range append(postgresFormulas(), all...) {
		if _, err := ParserOf(syntax.Standard).ParseExpr(f.body); err != nil {
			t.Errorf("%s: %v", f.call, err)
		}
	}
	for _, f := range all {
		name := nameIn(f.call)
		if own, ok := function.Lookup(name); ok && own.Name != name {
			t.Errorf("%s is an alias of %s", name, own.Name)
		}
	}
}
