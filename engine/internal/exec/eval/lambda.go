package eval

import (
	"slices"

	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
)

// lambda is a call with a body, which its kernel evaluates for batches of elements.
type lambda struct {
	*call
	elements vector.Batch
}

func (c compiler) lambda(e *plan.Call) node {
	compile := compiler{p: c.p}.compileNested
	if e.Func == function.BuiltIn("LIST_TRANSFORM") {
		compile = compiler{p: c.p}.compilePart
	}
	x := withConstantResults(e)
	n, body := &lambda{}, compile(c.p.withLets(x))
	kernel := e.Overload.Lambda(function.Body{Columns: plan.ColumnsIn(x), Eval: func(rows int, cols []*vector.Vec) (*vector.Vec, error) {
		n.elements.SetCols(rows, cols)
		return body.eval(&n.elements)
	}})
	n.call = c.call(e, e.Args, kernel)
	return n
}

// withConstantResults returns the body of e. If that is a CASE, those results that are constant
// arguments of e become constants, so that it can return codes.
func withConstantResults(e *plan.Call) plan.Expr {
	body, ok := e.Body.(*plan.Case)
	if !ok {
		return e.Body
	}
	resolve := func(x plan.Expr) plan.Expr {
		if col, ok := x.(*plan.Column); ok && col.Index >= function.LambdaParams {
			if k, ok := e.Args[col.Index].(*plan.Const); ok {
				return k
			}
		}
		return x
	}
	c := *body
	c.Whens, c.Else = slices.Clone(c.Whens), resolve(c.Else)
	for i, w := range c.Whens {
		c.Whens[i].Then = resolve(w.Then)
	}
	return &c
}

func (n *lambda) eval(b *vector.Batch) (*vector.Vec, error) {
	n.elements.Like(b)
	n.elements.LimitRoom()
	return n.call.eval(b)
}
