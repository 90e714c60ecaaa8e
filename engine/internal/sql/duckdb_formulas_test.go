package sql

import (
	"strings"
	"testing"

	"github.com/eau2db/eau2/engine/internal/function"
)

func TestFormulasParseAndStandUnderTheNamesOfTheirFunctions(t *testing.T) {
	for _, f := range formulas() {
		name, params, _ := strings.Cut(f.call, "(")
		if _, err := ParseMacro("CREATE MACRO m(" + params + " AS " + f.body); err != nil {
			t.Errorf("%s: %v", f.call, err)
		}
		if own, ok := function.Lookup(name); ok && own.Name != name {
			t.Errorf("%s is an alias of %s", name, own.Name)
		}
	}
}
