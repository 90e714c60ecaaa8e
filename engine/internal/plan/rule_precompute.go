package plan

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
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
func (s *estimator) precompute(n Node) Node {
	switch n := n.(type) {
	case *Join:
		return s.precomputeCondition(n)
	case *Project, *Aggregate, *Filter, *Sort:
		in := n.Inputs()[0]
		if !slices.ContainsFunc(Exprs(n), isCostly) || !repeatsRows(in) {
			return n
		}
		h := hoister{estimator: s, input: in, evaluations: func() float64 { return s.rows(in) }}
		m := MapExprs(n, h.hoist)
		if h.input != in {
			return firstColumns(m.WithInputs([]Node{h.input}), WidthOf(n))
		}
	}
	return n
}

// precomputeCondition is precompute for the conditions that a join tests on pairs of rows.
func (s *estimator) precomputeCondition(n *Join) Node {
	if n.On == nil || !repeatsRows(n) || !isCostly(n.On) {
		return n
	}
	left := WidthOf(n.Left)
	keys, tests := split(Conjuncts(n.On), func(c Expr) bool {
		_, isKey := joinKey(c, left)
		return isKey
	})
	pairs := &Join{Left: n.Left, Right: n.Right, On: And(keys...)}
	h := hoister{estimator: s, input: pairs, evaluations: func() float64 { return s.rows(pairs) }}
	for i, c := range tests {
		if _, isOpen := openInequality(c, left); !isOpen {
			tests[i] = h.hoist(c)
		}
	}
	columns, ok := h.input.(*Project)
	if !ok {
		return n
	}
	wider := n.WithInputs(columns.Input.Inputs()).(*Join)
	wider.On = Rewrite(And(slices.Concat(keys, tests)...), func(e Expr) Expr {
		if c, ok := e.(*Column); ok { // the column keeps its name, which tells the sides apart in warnings
			return shift(c, columns.Exprs[c.Index].(*Column).Index-c.Index)
		}
		return e
	})
	return &Project{Input: wider, Exprs: columns.Exprs[:WidthOf(n)], Names: NamesOf(n)}
}

// repeatsRows reports whether n is a join or an UNNEST that may get further columns, perhaps below
// filters and projections.
func repeatsRows(n Node) bool {
	switch n := n.(type) {
	case *Project, *Filter:
		return repeatsRows(n.Inputs()[0])
	case *FlatMap:
		return n.Func == nil
	case *Join:
		return n.Kind != Mark && !n.AsOf && !n.KeepsNearest()
	}
	return false
}

// A hoister moves expressions into the input of an operator.
type hoister struct {
	*estimator
	input       Node           // the last columns are those of hoisted
	hoisted     []Expr         // over its first columns
	evaluations func() float64 // the rows for which the operator computes its expressions
	tried       int
}

// hoist returns e with its largest parts precomputed for which that pays.
func (h *hoister) hoist(e Expr) Expr {
	if h.tried == maxPrecomputed || !isCostly(e) {
		return e
	}
	h.tried++
	i := IndexOf(h.hoisted, e)
	if i < 0 && isMovable(e) {
		if in := h.withColumn(h.input, e); in != nil {
			i, h.input, h.hoisted = len(h.hoisted), in, append(h.hoisted, e)
		}
	}
	if i < 0 {
		e, _ = MapChildren(e, func(x Expr) (Expr, error) { return h.hoist(x), nil })
		return e
	}
	value := ColumnFor(e, WidthOf(h.input)-len(h.hoisted)+i, precomputedName)
	return &Case{Whens: []When{{Cond: &IsNull{X: value}, Then: e}}, Else: value, T: e.Type()}
}

const precomputedName = "precomputed"

// isCostly reports whether e has a costly function, or parses strings.
func isCostly(e Expr) bool {
	return AnySubexpr(e, func(e Expr) bool {
		c, ok := e.(*Call)
		return ok && c.Func.IsCostly() && !c.Implicit || !ok && MayLose(e)
	})
}

// isMovable reports whether e may be computed for other rows. A call that only formats a value
// stays, because operators recognize it and do without the text.
func isMovable(e Expr) bool {
	if c, ok := e.(*Call); ok && c.Type() == column.String && (c.Implicit || !c.Func.IsCostly()) {
		return false
	}
	return !HasSubquery(e) && !volatile(e) && len(ColumnsIn(e)) > 0
}

// withColumn returns n with e as a further column, which is computed as far down as it pays. It
// returns nil if it pays nowhere.
func (h *hoister) withColumn(n Node, e Expr) Node {
	if repeatsRows(n) {
		if wider := h.fromInput(n, e); wider != nil {
			return wider
		}
	}
	if h.rows(n) > min(h.evaluations()/minRepeats, maxPrecomputedRows) {
		return nil
	}
	return withLast(identityOf(n), MustCall(function.Speculate, e))
}

// withLast returns p with a further precomputed column.
func withLast(p *Project, e Expr) *Project { return extended(p, e, precomputedName) }

// fromInput is withColumn for a column that an input of n computes. The result is a Project.
func (h *hoister) fromInput(n Node, e Expr) Node {
	if p, ok := n.(*Project); ok {
		return h.throughProject(p, e)
	}
	inputs, first := slices.Clone(n.Inputs()), 0
	for i, in := range inputs {
		end := first + WidthOf(in)
		if refersTo(e, func(col int) bool { return col < first || col >= end }) {
			first = end
			continue
		}
		if inputs[i] = h.withColumn(in, shift(e, -first)); inputs[i] == nil {
			return nil
		}
		wider := MapExprs(n, func(e Expr) Expr { return makeRoom(e, end, 1) }).WithInputs(inputs)
		columns := ColumnsOf(wider)
		own := &Project{Input: wider, Exprs: slices.Concat(columns[:end], columns[end+1:]), Names: NamesOf(n)}
		return withLast(own, columns[end])
	}
	return nil
}

func (h *hoister) throughProject(p *Project, e Expr) Node {
	if refersTo(e, func(col int) bool { return !isColumn(p.Exprs[col]) }) {
		return nil
	}
	in, ok := h.fromInput(p.Input, substitute(e, p.Exprs)).(*Project)
	if !ok {
		return nil
	}
	wider := withLast(&Project{Input: in, Exprs: p.Exprs, Names: p.Names}, ColumnsOf(in)[WidthOf(p.Input)])
	if _, stacked := p.Input.(*Project); stacked {
		return wider
	}
	// in only moves the new column to the end.
	return MapExprs(wider, func(e Expr) Expr { return substitute(e, in.Exprs) }).WithInputs(in.Inputs())
}
