package exec

import (
	"sync/atomic"

	"github.com/eau2db/eau2/engine/internal/eval"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/times"
)

// timeColumn is a column of a result that formats dates or timestamps. It is passed on as numbers,
// until the reader of the result asks for its text: see vector.Times.
type timeColumn struct {
	scale          *times.Scale
	numbers, codes *eval.Program // codes is nil if the scale has only one form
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
		}
	}
	return columns
}

// timeEvaluator evaluates a timeColumn for one worker.
type timeEvaluator struct {
	column         *timeColumn
	text           *eval.Evaluator
	numbers, codes *eval.Evaluator
	out            vector.Vec
}

// evaluator returns a timeEvaluator. text evaluates the whole expression.
func (c *timeColumn) evaluator(text *eval.Evaluator) *timeEvaluator {
	e := &timeEvaluator{column: c, text: text, numbers: c.numbers.New()}
	if c.codes != nil {
		e.codes = c.codes.New()
	}
	return e
}

// Eval returns a vector with Times, or with strings once the reader has asked for some.
func (e *timeEvaluator) Eval(b *vector.Batch) (*vector.Vec, error) {
	if e.column.formatted.Load() {
		return e.text.Eval(b)
	}
	var codes *vector.Vec
	numbers, err := e.numbers.Eval(b)
	if err == nil && e.codes != nil {
		codes, err = e.codes.Eval(b)
	}
	if err != nil {
		return nil, err
	}
	e.out.SetTimes(e.column.scale, numbers, codes)
	e.out.Times.Formatted = &e.column.formatted
	return &e.out, nil
}
