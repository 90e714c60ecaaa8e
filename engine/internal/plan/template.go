package plan

import (
	"maps"
	"slices"

	"github.com/eau2db/eau2/column"
)

// A template is an optimized plan in the plan cache. A Slot stands for each of its tables, so that
// it keeps none alive, and a Param for each value that may change.

// Slot stands for one of the tables that Fill gets.
type Slot struct {
	Pending
	Index int
}

// WithParams returns a bound plan with a Param in place of each of the constants, which have the
// index of their values. It returns nil unless the same plan is right and good for all values of
// their types: it must read one table, and only compare the constants in its filters.
func WithParams(n Node, constants map[*Const]int) Node {
	replaced := map[*Const]bool{}
	param := func(e Expr) Expr {
		c, at := comparedConstant(e)
		index, isArg := constants[c]
		if !isArg {
			return e
		}
		args := slices.Clone(Children(e))
		args[at], replaced[c] = &Param{Index: index, Name: "?", T: c.Type()}, true
		return withChildren(e, args)
	}
	fits := true
	n = Transform(n, func(n Node) Node {
		if _, ok := n.(*Filter); ok {
			n = MapExprs(n, func(e Expr) Expr { return Rewrite(e, param) })
		}
		limit, _ := n.(*Limit)
		fits = fits && len(n.Inputs()) < 2 && Subqueries(n) == nil && (limit == nil || limit.Percent == 0)
		for _, e := range Exprs(n) {
			fits = fits && !AnySubexpr(e, func(e Expr) bool {
				c, _ := e.(*Const)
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
func comparedConstant(e Expr) (_ *Const, at int) {
	call, ok := e.(*Call)
	if !ok || !call.Func.IsComparison() || len(call.Args) != 2 {
		return nil, 0
	}
	for i, x := range call.Args {
		c, ok := x.(*Const)
		if other := call.Args[1-i]; ok && !isConst(other) && c.Value.Valid && CommonKind(c, other).IsPlain() {
			return c, i
		}
	}
	return nil, 0
}

// PossibleParams returns those of the constants that WithParams can replace while the others stay.
// It has all or none of those of one value, and is never nil.
func PossibleParams(n Node, constants map[*Const]int) map[*Const]int {
	possible := map[*Const]int{}
	for at := n; len(at.Inputs()) > 0; at = at.Inputs()[0] {
		if len(at.Inputs()) > 1 {
			return map[*Const]int{}
		}
		if f, ok := at.(*Filter); ok {
			Walk(f.Cond, func(e Expr) bool {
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
	maps.DeleteFunc(possible, func(_ *Const, index int) bool { return stays[index] })
	if len(possible) > 0 && WithParams(n, possible) == nil {
		clear(possible)
	}
	return possible
}

// Template returns an optimized plan as a template. index returns the number of a table.
func Template(n Node, index func(Table) int) Node {
	return Transform(n, func(n Node) Node {
		s, ok := n.(*Scan)
		if !ok {
			return n
		}
		c, fields := *s, make([]column.Field, ColumnCount(s.Table))
		for _, col := range s.Cols {
			fields[col] = FieldOf(s.Table, col)
		}
		c.Table = &Slot{Pending{Title: s.Table.Name(), Schema: fields}, index(s.Table)}
		return &c
	})
}

// Fill returns a plan that can run. The tables must have the rows of those that the template was
// made for. values are those of its Params.
func Fill(template Node, tables []Table, values []column.Value) Node {
	n := Transform(template, func(n Node) Node {
		if s, ok := n.(*Scan); ok {
			c := *s
			c.Table = tables[s.Table.(*Slot).Index]
			n = &c
		}
		if len(values) == 0 {
			return n
		}
		return MapExprs(n, func(e Expr) Expr { return FillExpr(e, values) })
	})
	if len(values) == 0 {
		return n
	}
	return AnswerFromStats(DropEmpty(PruneChunks(SimplifyAll(n))))
}

// FillExpr returns e with values in place of its Params.
func FillExpr(e Expr, values []column.Value) Expr {
	return Rewrite(e, func(e Expr) Expr {
		if p, ok := e.(*Param); ok {
			return &Const{Value: values[p.Index]}
		}
		return e
	})
}
