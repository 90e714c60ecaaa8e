package eval

import (
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/types/times"
)

// compilePart is compileNested for a value that nested.Child makes a part of a list or a struct.
// That takes the numbers of timestamps, so they are not formatted.
func (c compiler) compilePart(e plan.Expr) node {
	scale, numbers, codes := plan.TimeNumbers(e)
	if scale == nil || c.p.traits(e).constant {
		return c.compileNested(e)
	}
	n := &timeNumbers{scale: scale, numbers: c.compile(numbers)}
	if codes != nil {
		n.codes = c.compile(codes)
	}
	return n
}

// timeNumbers returns vectors with Times.
type timeNumbers struct {
	scale          *times.Scale
	numbers, codes node // codes is nil if the scale has one form
	out            vector.Vec
}

func (n *timeNumbers) eval(b *vector.Batch) (*vector.Vec, error) {
	var codes *vector.Vec
	numbers, err := n.numbers.eval(b)
	if err == nil && n.codes != nil {
		codes, err = n.codes.eval(b)
	}
	if err != nil {
		return nil, err
	}
	n.out.SetTimes(n.scale, numbers, codes)
	return &n.out, nil
}
