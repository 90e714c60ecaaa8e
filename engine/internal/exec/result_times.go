package exec

import (
	"cmp"
	"sync/atomic"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/eval"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/types/times"
)

// timeColumn is a column of a result that formats dates or timestamps. It is passed on as numbers,
// until the reader of the result asks for its text: see vector.Times.
type timeColumn struct {
	scale          *times.Scale
	numbers, codes *eval.Program // codes is nil if the scale has only one form
	text           *eval.Program // formats a batch of numbers and codes
	formatted      atomic.Bool
}

// timeColumns returns the timeColumn of each expression that is one, or nil if none is.
func timeColumns(exprs []plan.Expr) (columns []*timeColumn) {
	for i, e := range exprs {
		scale, n, code := plan.TimeNumbers(e)
		if scale == nil {
			continue
		}
		if columns == nil {
			columns = make([]*timeColumn, len(exprs))
		}
		columns[i] = &timeColumn{scale: scale, numbers: eval.Prepare(n)}
		if code != nil {
			columns[i].codes = eval.Prepare(code)
			code = &plan.Column{Index: 1, T: column.Int}
		}
		columns[i].text = eval.Prepare(plan.TimeText(scale, &plan.Column{T: column.Int}, code))
	}
	return columns
}

// timeEvaluator evaluates a timeColumn for one worker.
type timeEvaluator struct {
	column         *timeColumn
	text           *eval.Evaluator
	numbers, codes *eval.Evaluator
	out            vector.Vec
	args           [2]*vector.Vec
	batch          vector.Batch // wraps args as the input of text
}

func (c *timeColumn) evaluator() *timeEvaluator {
	e := &timeEvaluator{column: c, text: c.text.New(), numbers: c.numbers.New()}
	if c.codes != nil {
		e.codes = c.codes.New()
	}
	return e
}

// EvalNested returns a vector with Times, or with strings once the reader has asked for some. One
// evaluator computes the numbers for both, because the losses of two would not be added.
func (e *timeEvaluator) EvalNested(b *vector.Batch) (*vector.Vec, error) {
	var codes *vector.Vec
	numbers, err := e.numbers.Eval(b)
	if err == nil && e.codes != nil {
		codes, err = e.codes.Eval(b)
	}
	if err != nil {
		return nil, err
	}
	if e.column.formatted.Load() {
		e.args = [2]*vector.Vec{numbers, cmp.Or(codes, numbers)}
		e.batch.SetCols(b.Len(), e.args[:])
		e.batch.Like(b)
		return e.text.Eval(&e.batch)
	}
	e.out.SetTimes(e.column.scale, numbers, codes)
	e.out.Times.Formatted = &e.column.formatted
	return &e.out, nil
}
