package eval

import (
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
	n, body := &lambda{}, compile(c.p.withLets(e.Body))
	kernel := e.Overload.Lambda(function.Body{Columns: plan.ColumnsIn(e.Body), Eval: func(rows int, cols []*vector.Vec) (*vector.Vec, error) {
		n.elements.SetCols(rows, cols)
		return body.eval(&n.elements)
	}})
	n.call = c.call(e, e.Args, kernel)
	return n
}

func (n *lambda) eval(b *vector.Batch) (*vector.Vec, error) {
	n.elements.Like(b)
	n.elements.LimitRoom()
	return n.call.eval(b)
}
