package optimize

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
)

// maxSubexpressions is the number of different calls that are compared in one operator.
const maxSubexpressions = 256

// shareSubexpressions eliminates common subexpressions: a costly call that a projection or an
// aggregate has several times moves to a projection below it.
func shareSubexpressions(n plan.Node) plan.Node {
	var c callCounter
	switch n := n.(type) {
	case *plan.Project:
		for _, e := range n.Exprs {
			c.count(e, true)
		}
	case *plan.Aggregate:
		var index plan.Index
		var operands []plan.Expr // the operator computes equal ones once anyway
		for _, e := range plan.Exprs(n) {
			if index.Expr(operands, e) < 0 {
				operands = append(operands, e)
				c.count(e, true)
			}
		}
	}
	var shared []plan.Expr
	for i, call := range c.calls {
		if c.uses[i] > 1 && c.always[i] && !isPerDictionary(n.Inputs()[0], call) {
			shared = append(shared, call)
		}
	}
	if shared == nil {
		return n
	}
	in := n.Inputs()[0]
	below := &plan.Project{Input: in, Exprs: plan.ColumnsOf(in), Names: slices.Clone(plan.NamesOf(in))}
	width := len(below.Exprs)
	for _, call := range shared {
		below.Exprs, below.Names = append(below.Exprs, call), append(below.Names, call.String())
	}
	var replace func(e plan.Expr) (plan.Expr, error)
	replace = func(e plan.Expr) (plan.Expr, error) {
		if i := plan.IndexOf(shared, e); i >= 0 && isShareable(e) {
			return plan.ColumnFor(e, width+i, below.Names[width+i]), nil
		}
		return plan.MapChildren(e, replace)
	}
	n = plan.MapExprs(n, func(e plan.Expr) plan.Expr {
		e, _ = replace(e)
		return e
	})
	return n.WithInputs([]plan.Node{shareSubexpressions(below)})
}

// callCounter counts the shareable calls in some expressions.
type callCounter struct {
	index  plan.Index
	calls  []plan.Expr
	uses   []int
	always []bool // one of the uses is computed for all rows
}

// count counts the calls in e. Those within a repeated call count only once.
func (c *callCounter) count(e plan.Expr, always bool) {
	if isShareable(e) {
		if i := c.index.Expr(c.calls, e); i >= 0 {
			c.uses[i], c.always[i] = c.uses[i]+1, c.always[i] || always
			return
		}
		if len(c.calls) < maxSubexpressions {
			c.calls, c.uses, c.always = append(c.calls, e), append(c.uses, 1), append(c.always, always)
		}
	}
	conditional := false // only the first child is always evaluated
	switch e := e.(type) {
	case *plan.Case, *plan.Logic:
		conditional = true
	case *plan.Call:
		conditional = e.Func.Class == "conditional"
		always = always && !e.Func.CatchesErrors()
	}
	for _, x := range plan.Children(e) {
		c.count(x, always)
		always = always && !conditional
	}
}

// isShareable reports whether e calls a Go function, or one on strings or lists, and gives the same
// result and warnings however often it runs. Functions of JSON share their work in another way.
func isShareable(e plan.Expr) bool {
	c, ok := e.(*plan.Call)
	if isGoCall(e) {
		return !plan.VariesPerRow(e) && !plan.HasSubquery(e) && plan.Reporters(c.Args...) == 0
	}
	if !ok || c.Func.Class != "string" && c.Func.Class != function.ClassList || c.Type() != column.String {
		return false
	}
	return !plan.IsUnrepeatable(e) && !plan.HasSubquery(e)
}

// isPerDictionary reports whether e depends on one column with so few strings that it is probably
// computed once for each.
func isPerDictionary(in plan.Node, e plan.Expr) bool {
	var only *plan.Column
	several := false
	plan.EachColumn(e, func(c *plan.Column) {
		several = several || only != nil && only.Index != c.Index
		only = c
	})
	return only == nil || !several && only.T == column.String && 8*Distinct(in, only) < Rows(in)
}
