package plan

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/internal/sqltype"
)

// NeedsProtocol6 reports whether n has functions or types that older nodes lack, and that
// WithoutNative cannot replace.
func NeedsProtocol6(n Node) bool {
	collects := func(g Agg) bool { return g.Func == function.Collect || g.Func == function.CollectJSON }
	return UsesWideDecimals(n) || anyNode(n, func(n Node) bool {
		m, ok := n.(*FlatMap)
		if ok && slices.ContainsFunc(m.Parts, func(p Part) bool { return p.Type.EncodeForParts() != p.Type.Encode() }) {
			return true
		}
		return anyAggregate(n, collects) || anyCall(n, isOfProtocol6)
	})
}

func isOfProtocol6(c *Call) bool {
	return castsToSubtype(c.Func) || c.Overload.Mixed || c.Func == function.DistinctElements || slices.ContainsFunc(c.Args, isTypeWithDetails)
}

// isTypeWithDetails reports whether e may be a TypeArg that older nodes refuse.
func isTypeWithDetails(e Expr) bool {
	c, ok := e.(*Const)
	if !ok || c.Value.Type != column.String {
		return false
	}
	t, err := sqltype.DecodeType(c.Value.Str)
	return err == nil && t.HasDetails()
}

// NeedsProtocol8 reports whether n has functions or types that came with that protocol.
func NeedsProtocol8(n Node) bool {
	return NeedsExactDecimals(n) || anyNode(n, func(n Node) bool {
		if _, ok := n.(*Window); ok && anyAggregate(n, func(g Agg) bool { return g.Func == function.Collect }) {
			return true
		}
		m, ok := n.(*FlatMap)
		return ok && m.Func == function.StepwiseDates || anyCall(n, isOfProtocol8)
	})
}

func isOfProtocol8(c *Call) bool {
	if hasVariableStrings(c) {
		return true
	}
	isKey := c.Func == function.Key || c.Func == function.Sortable
	if c.Func.Protocol8 || isKey && sqltype.OfArg(constAt(c, 1)).HasDomains() {
		return true
	}
	return c.Body != nil && anyCall(&Project{Exprs: []Expr{c.Body}}, isOfProtocol8)
}

// CorrectsQuotients reports whether n has functions that a node without feature.Quotients lacks.
func CorrectsQuotients(n Node) bool {
	return anyNode(n, func(n Node) bool { return anyCall(n, correctsQuotient) })
}

func correctsQuotient(c *Call) bool {
	return c.Func.Class == function.ClassQuotient || c.Body != nil && anyCall(&Project{Exprs: []Expr{c.Body}}, correctsQuotient)
}

// anyNode reports whether f is true for n, or for a node below it, also in deferred tables.
func anyNode(n Node, f func(Node) bool) bool {
	if t := DeferredOf(n); t != nil && anyNode(t.Plan, f) {
		return true
	}
	return f(n) || slices.ContainsFunc(n.Inputs(), func(in Node) bool { return anyNode(in, f) })
}

// anyCall reports whether f is true for a call in the expressions of n itself.
func anyCall(n Node, f func(*Call) bool) bool {
	found := func(e Expr) bool {
		c, ok := e.(*Call)
		return ok && f(c)
	}
	return slices.ContainsFunc(Exprs(n), func(e Expr) bool { return anySubexpr(e, found) })
}

// anyAggregate reports whether f is true for an aggregate or a window function of n itself.
func anyAggregate(n Node, f func(Agg) bool) bool {
	switch n := n.(type) {
	case *Aggregate:
		return slices.ContainsFunc(n.Aggs, f)
	case *Window:
		return slices.ContainsFunc(n.Calls, func(c WindowCall) bool { return f(c.Agg) })
	}
	return false
}

// UsesWideDecimals reports whether n calculates with wide numbers.
func UsesWideDecimals(n Node) bool {
	return anyNode(n, func(n Node) bool {
		return anyAggregate(n, func(g Agg) bool { return g.Func == function.WideSum }) ||
			anyCall(n, func(c *Call) bool { return c.Func.Class == function.ClassWide })
	})
}

// NeedsExactDecimals reports whether n computes what a node without feature.FullTypes would
// refuse or round.
func NeedsExactDecimals(n Node) bool {
	isNew := func(g Agg) bool { return g.Func.IsWide() && g.Func != function.WideSum }
	isMarked := func(p Part) bool { return sqltype.HasWideMarks(p.Type.Shape) }
	isKey := func(b Bound) bool { return b.Value != nil && b.Value.Type() == column.String }
	hasKeys := func(c WindowCall) bool { return isKey(c.Frame.From) || isKey(c.Frame.To) }
	return anyNode(n, func(n Node) bool {
		if m, ok := n.(*FlatMap); ok && slices.ContainsFunc(m.Parts, isMarked) {
			return true
		}
		w, isWindow := n.(*Window)
		return isWindow && slices.ContainsFunc(w.Calls, hasKeys) || anyAggregate(n, isNew) || anyCall(n, keepsAllDigits)
	})
}

// keepsAllDigits is NeedsExactDecimals for a call.
func keepsAllDigits(c *Call) bool {
	for i := range c.Args {
		if sqltype.HasWideMarks(constAt(c, i).Str) {
			return true
		}
	}
	switch c.Func {
	case function.NestedCast, function.BareCast, function.BareText, function.Key, function.Sortable:
		k := sqltype.OfArg(constAt(c, len(c.Args)-1))
		return k.IsNested() && k.HasWideParts()
	}
	return c.Body != nil && anySubexpr(c.Body, func(e Expr) bool {
		inner, ok := e.(*Call)
		return ok && (inner.Func.Class == function.ClassWide || keepsAllDigits(inner))
	})
}
