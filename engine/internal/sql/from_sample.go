package sql

import (
	"sync"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
)

// sampleDraw returns the call of RAND that all samples share.
var sampleDraw = sync.OnceValue(func() *plan.Call { return plan.TypedCall(function.BuiltIn("RAND"), floatType) })

// sampled returns r with only those rows that are in the sample, which may be nil.
func sampled(r *rel, s *ast.Sample) (*rel, error) {
	if s == nil {
		return r, nil
	}
	random := sampleDraw()
	c := *r
	if s.Share {
		below, err := plan.NewCall("<", random, &plan.Const{Value: column.FloatValue(s.Size)})
		c.node = &plan.Filter{Input: r.node, Cond: below}
		return &c, err
	}
	cols, names := plan.ColumnsOf(r.node), plan.NamesOf(r.node)
	width := len(cols)
	numbered := &plan.Project{Input: r.node, Exprs: append(cols, random), Names: append(names, "random")}
	order := []plan.SortKey{{Expr: plan.ColumnsOf(numbered)[width]}}
	first := &plan.Limit{Input: &plan.Sort{Input: numbered, Keys: order, Limit: -1}, Limit: int64(s.Size)}
	c.node = &plan.Project{Input: first, Exprs: plan.ColumnsOf(first)[:width], Names: names[:width]}
	return &c, nil
}
