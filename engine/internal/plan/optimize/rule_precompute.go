package optimize

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
)

const (
	// minRepeats is how often rows must be repeated for precompute to pay.
	minRepeats = 3
	// maxPrecomputedRows limits the work that is wasted if the estimates are wrong.
	maxPrecomputedRows = 1 << 20
	// maxPrecomputed is the number of expressions of an operator that are looked at.
	maxPrecomputed = 64
)

// precompute is loop-invariant code motion: a costly expression of n is computed below the join or
// UNNEST that repeats its columns. There it also sees rows that never reach n, so it gives NULL
// in place of errors and warnings. Where n finds a NULL, it computes the expression itself. That
// also covers the rows that an outer join adds.
func (s *estimator) precompute(n plan.Node) plan.Node {
	switch n := n.(type) {
	case *plan.Join:
		return s.precomputeCondition(n)
	case *plan.Project, *plan.Aggregate, *plan.Filter, *plan.Sort:
		in := n.Inputs()[0]
		if !slices.ContainsFunc(plan.Exprs(n), isCostly) || !repeatsRows(in) {
			return n
		}
		h := hoister{estimator: s, input: in, evaluations: func() float64 { return s.rows(in) }}
		m := plan.MapExprs(n, h.hoist)
		if h.input != in {
			return firstColumns(m.WithInputs([]plan.Node{h.input}), plan.WidthOf(n))
		}
	}
	return n
}

// precomputeCondition is precompute for the conditions that a join tests on pairs of rows.
func (s *estimator) precomputeCondition(n *plan.Join) plan.Node {
	if n.On == nil || !repeatsRows(n) || !isCostly(n.On) {
		return n
	}
	left := plan.WidthOf(n.Left)
	keys, tests := split(plan.Conjuncts(n.On), func(c plan.Expr) bool {
		_, isKey := plan.JoinKeyOf(c, left)
		return isKey
	})
	pairs := &plan.Join{Left: n.Left, Right: n.Right, On: plan.And(keys...)}
	h := hoister{estimator: s, input: pairs, evaluations: func() float64 { return s.rows(pairs) }}
	for i, c := range tests {
		if _, isOpen := openInequality(c, left); !isOpen {
			tests[i] = h.hoist(c)
		}
	}
	columns, ok := h.input.(*plan.Project)
	if !ok {
		return n
	}
	wider := n.WithInputs(columns.Input.Inputs()).(*plan.Join)
	wider.On = plan.Rewrite(plan.And(slices.Concat(keys, tests)...), func(e plan.Expr) plan.Expr {
		if c, ok := e.(*plan.Column); ok { // the column keeps its name, which tells the sides apart in warnings
			return plan.Shift(c, columns.Exprs[c.Index].(*plan.Column).Index-c.Index)
		}
		return e
	})
	return &plan.Project{Input: wider, Exprs: columns.Exprs[:plan.WidthOf(n)], Names: plan.NamesOf(n)}
}

// repeatsRows reports whether n is a join or an UNNEST that may get further columns, perhaps below
// filters and projections.
func repeatsRows(n plan.Node) bool {
	switch n := n.(type) {
	case *plan.Project, *plan.Filter:
		return repeatsRows(n.Inputs()[0])
	case *plan.FlatMap:
		return n.Func == nil
	case *plan.Join:
		return n.Kind != plan.Mark && !n.AsOf && !n.KeepsNearest()
	}
	return false
}

// A hoister moves expressions into the input of an operator.
type hoister struct {
	*estimator
	input       plan.Node      // the last columns are those of hoisted
	hoisted     []plan.Expr    // over its first columns
	evaluations func() float64 // the rows for which the operator computes its expressions
	tried       int
}

// hoist returns e with its largest parts precomputed for which that pays.
func (h *hoister) hoist(e plan.Expr) plan.Expr {
	if h.tried == maxPrecomputed || !isCostly(e) {
		return e
	}
	h.tried++
	i := plan.IndexOf(h.hoisted, e)
	if i < 0 && isMovable(e) {
		if in := h.withColumn(h.input, e); in != nil {
			i, h.input, h.hoisted = len(h.hoisted), in, append(h.hoisted, e)
		}
	}
	if i < 0 {
		e, _ = plan.MapChildren(e, func(x plan.Expr) (plan.Expr, error) { return h.hoist(x), nil })
		return e
	}
	value := plan.ColumnFor(e, plan.WidthOf(h.input)-len(h.hoisted)+i, precomputedName)
	return &plan.Case{Whens: []plan.When{{Cond: &plan.IsNull{X: value}, Then: e}}, Else: value, T: e.Type()}
}

const precomputedName = "precomputed"

// isCostly reports whether e has a costly function, or parses strings.
func isCostly(e plan.Expr) bool {
	return plan.AnySubexpr(e, func(e plan.Expr) bool {
		c, ok := e.(*plan.Call)
		return ok && c.Func.IsCostly() && !c.Implicit || !ok && plan.MayLose(e)
	})
}

// isMovable reports whether e may be computed for other rows. A call that only formats a value
// stays, because operators recognize it and do without the text.
func isMovable(e plan.Expr) bool {
	if c, ok := e.(*plan.Call); ok && c.Type() == column.String && (c.Implicit || !c.Func.IsCostly()) {
		return false
	}
	return !plan.HasSubquery(e) && !plan.Volatile(e) && len(plan.ColumnsIn(e)) > 0
}

// withColumn returns n with e as a further column, which is computed as far down as it pays. It
// returns nil if it pays nowhere.
func (h *hoister) withColumn(n plan.Node, e plan.Expr) plan.Node {
	if repeatsRows(n) {
		if wider := h.fromInput(n, e); wider != nil {
			return wider
		}
	}
	if h.rows(n) > min(h.evaluations()/minRepeats, maxPrecomputedRows) {
		return nil
	}
	return withLast(identityOf(n), plan.MustCall(function.Speculate, e))
}

// withLast returns p with a further precomputed column.
func withLast(p *plan.Project, e plan.Expr) *plan.Project { return extended(p, e, precomputedName) }

// fromInput is withColumn for a column that an input of n computes. The result is a Project.
func (h *hoister) fromInput(n plan.Node, e plan.Expr) plan.Node {
	if p, ok := n.(*plan.Project); ok {
		return h.throughProject(p, e)
	}
	inputs, first := slices.Clone(n.Inputs()), 0
	for i, in := range inputs {
		end := first + plan.WidthOf(in)
		if refersTo(e, func(col int) bool { return col < first || col >= end }) {
			first = end
			continue
		}
		if inputs[i] = h.withColumn(in, plan.Shift(e, -first)); inputs[i] == nil {
			return nil
		}
		wider := plan.MapExprs(n, func(e plan.Expr) plan.Expr { return plan.MakeRoom(e, end, 1) }).WithInputs(inputs)
		columns := plan.ColumnsOf(wider)
		own := &plan.Project{Input: wider, Exprs: slices.Concat(columns[:end], columns[end+1:]), Names: plan.NamesOf(n)}
		return withLast(own, columns[end])
	}
	return nil
}

func (h *hoister) throughProject(p *plan.Project, e plan.Expr) plan.Node {
	if refersTo(e, func(col int) bool { return !plan.IsColumn(p.Exprs[col]) }) {
		return nil
	}
	in, ok := h.fromInput(p.Input, substitute(e, p.Exprs)).(*plan.Project)
	if !ok {
		return nil
	}
	wider := withLast(&plan.Project{Input: in, Exprs: p.Exprs, Names: p.Names}, plan.ColumnsOf(in)[plan.WidthOf(p.Input)])
	if _, stacked := p.Input.(*plan.Project); stacked {
		return wider
	}
	// in only moves the new column to the end.
	return plan.MapExprs(wider, func(e plan.Expr) plan.Expr { return substitute(e, in.Exprs) }).WithInputs(in.Inputs())
}
