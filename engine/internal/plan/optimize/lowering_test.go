package optimize_test

import (
	"slices"
	"testing"

	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/plan/lower"
)

// usesUnits reports whether an expression of n counts DECIMALs in units.
func usesUnits(n plan.Node) (found bool) {
	var visit func(e plan.Expr) bool
	visit = func(e plan.Expr) bool {
		if c, ok := e.(*plan.Call); ok {
			found = found || c.Func == function.Units || c.Func == function.OfUnits
			if c.Body != nil {
				plan.Walk(c.Body, visit)
			}
		}
		return true
	}
	for _, e := range plan.Exprs(n) {
		plan.Walk(e, visit)
	}
	return found || slices.ContainsFunc(n.Inputs(), usesUnits)
}

func TestOnlyLoweringWritesUnits(t *testing.T) {
	for _, x := range []string{
		"d + 1", "d - d", "d * 1.5", "d % 2", "d DIV 2", "literal + literal", "SUM(d)", "AVG(d)", "MEDIAN(d)",
		"SUM(d) OVER ()", "COUNT(*) OVER (ORDER BY d RANGE 1 PRECEDING)", "LIST_SUM([d])",
		"LIST_TRANSFORM([d], lambda e: e + 1)",
	} {
		bound := bind(t, "SELECT "+x+" FROM (VALUES (4.35::DECIMAL(5, 2), 0.1)) AS v(d, literal)")
		if before, after := usesUnits(bound), usesUnits(lower.Plan(bound)); before || !after {
			t.Errorf("%s has units when bound: %v, and when lowered: %v", x, before, after)
		}
	}
}
