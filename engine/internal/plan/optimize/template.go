package optimize

import (
	"maps"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
)

// A template is an optimized plan in the plan cache. A Slot stands for each of its tables, so that
// it keeps none alive, and a Param for each value that may change.

// Slot stands for one of the tables that Fill gets.
type Slot struct {
	plan.Pending
	Index int
}

// WithParams returns a bound plan with a Param in place of each of the constants, which have the
// index of their values. It returns nil unless the same plan is right and good for all values of
// their types: it must read one table, and only compare the constants in its filters.
func WithParams(n plan.Node, constants map[*plan.Const]int) plan.Node {
	replaced := map[*plan.Const]bool{}
	param := func(e plan.Expr) plan.Expr {
		c, at := comparedConstant(e)
		index, isArg := constants[c]
		if !isArg {
			return e
		}
		args := slices.Clone(plan.Children(e))
		args[at], replaced[c] = &plan.Param{Index: index, Name: "?", T: c.Type()}, true
		return plan.WithChildren(e, args)
	}
	fits := true
	n = plan.Transform(n, func(n plan.Node) plan.Node {
		if _, ok := n.(*plan.Filter); ok {
			n = plan.MapExprs(n, func(e plan.Expr) plan.Expr { return plan.Rewrite(e, param) })
		}
		limit, _ := n.(*plan.Limit)
		fits = fits && len(n.Inputs()) < 2 && plan.Subqueries(n) == nil && (limit == nil || limit.Percent == 0)
		for _, e := range plan.Exprs(n) {
			fits = fits && !plan.AnySubexpr(e, func(e plan.Expr) bool {
				c, _ := e.(*plan.Const)
				_, left := constants[c]
				return left
			})
		}
		return n
	})
	if !fits || len(replaced) < len(constants) {
		return nil
	}
	return n
}

// comparedConstant returns the operand of a comparison for which a Param can stand, or nil.
func comparedConstant(e plan.Expr) (_ *plan.Const, at int) {
	call, ok := e.(*plan.Call)
	if !ok || !call.Func.IsComparison() || len(call.Args) != 2 {
		return nil, 0
	}
	for i, x := range call.Args {
		c, ok := x.(*plan.Const)
		if other := call.Args[1-i]; ok && !plan.IsConst(other) && c.Value.Valid && plan.CommonKind(c, other).IsPlain() {
			return c, i
		}
	}
	return nil, 0
}

// PossibleParams returns those of the constants that WithParams can replace while the others stay.
// It has all or none of those of one value, and is never nil.
func PossibleParams(n plan.Node, constants map[*plan.Const]int) map[*plan.Const]int {
	possible := map[*plan.Const]int{}
	for at := n; len(at.Inputs()) > 0; at = at.Inputs()[0] {
		if len(at.Inputs()) > 1 {
			return map[*plan.Const]int{}
		}
		if f, ok := at.(*plan.Filter); ok {
			plan.Walk(f.Cond, func(e plan.Expr) bool {
				c, _ := comparedConstant(e)
				if index, isArg := constants[c]; isArg {
					possible[c] = index
				}
				return true
			})
		}
	}
	stays := map[int]bool{}
	for c, index := range constants {
		if _, ok := possible[c]; !ok {
			stays[index] = true
		}
	}
	maps.DeleteFunc(possible, func(_ *plan.Const, index int) bool { return stays[index] })
	if len(possible) > 0 && WithParams(n, possible) == nil {
		clear(possible)
	}
	return possible
}

// Template returns an optimized plan as a template. index returns the number of a table.
func Template(n plan.Node, index func(plan.Table) int) plan.Node {
	n = plan.MapJoinChecks(n, func(joins plan.Node) plan.Node { return Template(joins, index) })
	return plan.Transform(n, func(n plan.Node) plan.Node {
		s, ok := n.(*plan.Scan)
		if !ok {
			return n
		}
		c, fields := *s, make([]column.Field, plan.ColumnCount(s.Table))
		for _, col := range s.Cols {
			fields[col] = plan.FieldOf(s.Table, col)
		}
		c.Table = &Slot{plan.Pending{Title: s.Table.Name(), Schema: fields}, index(s.Table)}
		return &c
	})
}

// Fill returns a plan that can run. The tables must have the rows of those that the template was
// made for. values are those of its Params.
func Fill(template plan.Node, tables []plan.Table, values []column.Value) plan.Node {
	template = plan.MapJoinChecks(template, func(joins plan.Node) plan.Node { return Fill(joins, tables, values) })
	n := plan.Transform(template, func(n plan.Node) plan.Node {
		if s, ok := n.(*plan.Scan); ok {
			c := *s
			c.Table = tables[s.Table.(*Slot).Index]
			n = &c
		}
		if len(values) == 0 {
			return n
		}
		return plan.MapExprs(n, func(e plan.Expr) plan.Expr { return FillExpr(e, values) })
	})
	if len(values) == 0 {
		return n
	}
	return AnswerFromStats(DropEmpty(PruneChunks(SimplifyAll(n))))
}

// FillExpr returns e with values in place of its Params.
func FillExpr(e plan.Expr, values []column.Value) plan.Expr {
	return plan.Rewrite(e, func(e plan.Expr) plan.Expr {
		if p, ok := e.(*plan.Param); ok {
			return &plan.Const{Value: values[p.Index]}
		}
		return e
	})
}
