package plan

import (
	"slices"

	"github.com/eau2db/eau2/engine/internal/function"
)

// guard has the conditions of the CASEs around a subquery. A row for which one of them is not true
// takes another branch, so the subquery must not fail for it.
type guard []Expr

// with returns g with a further condition, unless a second evaluation of that could be noticed.
func (g guard) with(cond Expr) guard {
	if VariesPerRow(cond) || CallsUser(cond) {
		return g
	}
	return append(slices.Clip(g), cond)
}

// covers reports whether all rows that pass inner also pass g.
func (g guard) covers(inner guard) bool {
	return len(g) <= len(inner) && slices.Equal(g, inner[:len(g)])
}

// passes returns a condition that is true at least for the rows that reach the subquery, or nil for
// all rows. It never fails, because it also sees rows that do not reach the CASE.
func (g guard) passes() Expr {
	if len(g) == 0 {
		return nil
	}
	reaches := And(g...)
	if isSafeArithmetic(reaches) {
		return reaches
	}
	return Operator("COALESCE", TypedCall(function.Speculate, boolType, orFalse(reaches)), boolean(true))
}

// orFalse returns cond with false in place of NULL.
func orFalse(cond Expr) Expr {
	if _, ok := cond.(*IsNull); ok {
		return cond
	}
	return Operator("COALESCE", cond, boolean(false))
}

// replaceInCase is replaceUnder for a CASE.
func (o *outer) replaceInCase(e *Case, g guard) Expr {
	c := *e
	c.Whens = make([]When, len(e.Whens))
	for i, w := range e.Whens {
		cond := o.replaceUnder(w.Cond, g)
		c.Whens[i] = When{cond, o.replaceUnder(w.Then, g.with(cond))}
		g = g.with(&Not{X: orFalse(cond)})
	}
	c.Else = o.replaceUnder(e.Else, g)
	return &c
}

// withGuardedArgs returns s with NULLs as the arguments of the rows that g excludes, if it may
// reject their values. Otherwise it returns s.
func (o *outer) withGuardedArgs(s *Subquery, g guard) *Subquery {
	rejectsParam := func(c *Call) bool { return rejectsValues(c) && hasParam(c) }
	if len(g) == 0 || !anyNode(s.Plan, func(n Node) bool { return anyCall(n, rejectsParam) }) {
		return s
	}
	if anyNode(s.Plan, mayRejectNullParams) {
		return s
	}
	passes, width := g.passes(), WidthOf(o.first)
	if Varies(o.first) || refersTo(passes, func(i int) bool { return i >= width }) {
		return s // a domain would have to compute these columns again
	}
	guarded := *s
	guarded.Args = make([]Expr, len(s.Args))
	for i, x := range s.Args {
		guarded.Args[i] = OnlyWhere(passes, x)
	}
	return &guarded
}

// mayRejectNullParams reports whether n may fail just because its Params are NULL, as
// 1 / COALESCE(p, 0) and 1 / COUNT(p) do.
func mayRejectNullParams(n Node) bool {
	computesWithParams := func(in Node) bool {
		_, isFilter := in.(*Filter)
		return in != n && !isFilter && slices.ContainsFunc(Exprs(in), hasParam)
	}
	return anyCall(n, func(c *Call) bool {
		return rejectsValues(c) && !isNullWithParams(c) && (hasParam(c) || anyNode(n, computesWithParams))
	})
}

// isNullWithParams reports whether e is known to be NULL if its Params are.
func isNullWithParams(e Expr) bool {
	unused := slices.Max(append(ColumnsIn(e), 0)) + 1
	e = Rewrite(e, func(e Expr) Expr {
		if _, ok := e.(*Param); ok {
			return ColumnFor(e, unused, "")
		}
		return e
	})
	return rejectsNulls(&Not{X: &IsNull{X: e}}, func(col int) bool { return col == unused })
}

// rejectsValues reports whether e is a call that fails for ordinary values, as a strict cast or a
// division does.
func rejectsValues(e Expr) bool {
	c, ok := e.(*Call)
	if !ok {
		return false
	}
	divides := c.Func.Name == "DIV" || c.Func.Name == "%"
	return c.Func.Class == function.ClassStrict || divides && !isConst(c.Args[1])
}
