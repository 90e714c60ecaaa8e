package eval

import (
	"slices"

	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
)

// let is a call of function.Let. Its body is evaluated for a batch of its values.
type let struct {
	values []node
	body   node
	cols   []*vector.Vec
	batch  vector.Batch
}

func (c compiler) let(e *plan.Call) node {
	n := &let{body: c.compileNested(e.Body), cols: make([]*vector.Vec, len(e.Args))}
	for _, x := range e.Args[function.LambdaParams:] {
		n.values = append(n.values, c.compileNested(x))
	}
	return n
}

func (n *let) eval(b *vector.Batch) (_ *vector.Vec, err error) {
	for i, x := range n.values {
		if n.cols[function.LambdaParams+i], err = x.eval(b); err != nil {
			return nil, err
		}
	}
	n.batch.SetCols(b.Len(), n.cols)
	n.batch.Like(b)
	return n.body.eval(&n.batch)
}

// minLetHeight is the height from which an expression may repeat enough to look for that.
const minLetHeight = 6

// withLets returns e without common subexpressions. The plan has them unless they are very many,
// because its rules cannot see into a Let.
func (p *Program) withLets(e plan.Expr) plan.Expr {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.findTraits(e).height < minLetHeight || hasTimes(e) || p.hasTuples(e) {
		return e
	}
	if p.lets == nil {
		p.lets = map[plan.Expr]plan.Expr{}
	}
	if p.lets[e] == nil {
		p.lets[e] = plan.WithLets(e)
	}
	return p.lets[e]
}

// hasTimes reports whether e computes with times, whose fast paths and warnings look at whole
// expressions.
func hasTimes(e plan.Expr) bool {
	if c, ok := e.(*plan.Call); ok {
		if c.Func.Class == "date" || c.Scale != nil || plan.ConvertsTimes(c) {
			return true
		}
	}
	return slices.ContainsFunc(plan.Children(e), hasTimes)
}
