package lower

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/internal/sqltype"
)

func integer(n int64) plan.Expr { return &plan.Const{Value: column.IntValue(n)} }
func float(x float64) plan.Expr { return &plan.Const{Value: column.FloatValue(x)} }
func text(s string) plan.Expr   { return &plan.Const{Value: column.StringValue(s)} }

func kindOf(e plan.Expr) sqltype.Kind { return plan.TypeOf(e).Kind }

func widthOf(n plan.Node) int { return len(n.Fields()) }

// mustCall returns a call whose arguments are known to fit.
func mustCall(f *function.Func, args ...plan.Expr) plan.Expr {
	x, err := plan.NewCallOf(f, args...)
	if err != nil {
		panic(err)
	}
	return x
}

func operator(name string, x, y plan.Expr) plan.Expr { return mustCall(function.BuiltIn(name), x, y) }

// callOf returns the arguments of e if it is a call of f, and else nil.
func callOf(f *function.Func, e plan.Expr) []plan.Expr {
	if c, ok := e.(*plan.Call); ok && c.Func == f {
		return c.Args
	}
	return nil
}

func isNull(e plan.Expr) bool {
	c, ok := e.(*plan.Const)
	return ok && !c.Value.Valid
}

func anySubexpr(e plan.Expr, is func(plan.Expr) bool) (found bool) {
	plan.Walk(e, func(e plan.Expr) bool {
		found = found || is(e)
		return !found
	})
	return found
}

func hasSubquery(e plan.Expr) bool {
	return anySubexpr(e, func(e plan.Expr) bool {
		_, ok := e.(*plan.Subquery)
		return ok
	})
}

// rebuilt returns e with other children, or e itself if they are the same.
func rebuilt(e plan.Expr, kids ...plan.Expr) plan.Expr {
	i := -1
	e, _ = plan.MapChildren(e, func(plan.Expr) (plan.Expr, error) {
		i++
		return kids[i], nil
	})
	return e
}

// rewrite is plan.Map for a function that cannot fail.
func rewrite(e plan.Expr, f func(plan.Expr) plan.Expr) plan.Expr {
	e, _ = plan.Map(e, func(e plan.Expr) (plan.Expr, error) { return f(e), nil })
	return e
}

// shift returns e with its columns from an index on moved to the right.
func shift(e plan.Expr, from, by int) plan.Expr {
	return rewrite(e, func(e plan.Expr) plan.Expr {
		if c, ok := e.(*plan.Column); ok && c.Index >= from {
			moved := *c
			moved.Index += by
			return &moved
		}
		return e
	})
}

// mapInputs returns n with f applied to its inputs, or n itself if f changes none.
func mapInputs(n plan.Node, f func(plan.Node) plan.Node) plan.Node {
	ins := slices.Clone(n.Inputs())
	for i, in := range ins {
		ins[i] = f(in)
	}
	if slices.Equal(ins, n.Inputs()) {
		return n
	}
	return n.WithInputs(ins)
}
