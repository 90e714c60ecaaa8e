package eval

import (
	"errors"
	"slices"
	"sync"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/plan/lower"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/engine/internal/vector/loss"
	"github.com/eau2db/eau2/engine/internal/vector/nested"
	"github.com/eau2db/eau2/internal/system/task"
	"github.com/eau2db/eau2/internal/types/decimal"
)

// Program is an expression that several workers evaluate. They share the values that they have
// computed for the strings of dictionaries. Any number of goroutines may use a Program.
type Program struct {
	e plan.Expr

	mu    sync.Mutex // protects the fields below
	dicts map[plan.Expr]*dictValues
	days  map[plan.Expr]*perDay
	lets  map[plan.Expr]plan.Expr
	known map[plan.Expr]traits
	ranks map[dictPair]*ranks
	lists map[*plan.Logic]*tupleList
}

// Prepare returns a Program for e.
func Prepare(e plan.Expr) *Program {
	return &Program{e: e, dicts: map[plan.Expr]*dictValues{}, known: map[plan.Expr]traits{}}
}

// New returns an Evaluator for one worker.
func (p *Program) New() *Evaluator { return &Evaluator{program: p} }

// Evaluator evaluates one expression for one worker.
type Evaluator struct {
	program   *Program
	root      node         // made by the first Eval
	borrowing node         // made by the first EvalBorrowed
	cond      condition    // made by the first Filter or Count
	and       *conjunction // counts the losses of cond; may be nil
}

// New returns an Evaluator of e for one worker. Workers that evaluate the same expression should
// share a Program.
func New(e plan.Expr) *Evaluator { return Prepare(e).New() }

// Eval returns the value of the expression for every row of b. The vector belongs to the Evaluator
// or to the batch, and is valid until the next call of Eval or a change of b.
func (ev *Evaluator) Eval(b *vector.Batch) (*vector.Vec, error) {
	if ev.root == nil {
		ev.root = ev.program.compile(ev.program.e)
	}
	return ev.evalRoot(b)
}

// EvalNested is Eval, but may return a nested vector. An Evaluator serves only one of the two.
func (ev *Evaluator) EvalNested(b *vector.Batch) (*vector.Vec, error) {
	if ev.root == nil {
		ev.root = compiler{p: ev.program}.compileNested(ev.program.withLets(ev.program.e))
	}
	return ev.evalRoot(b)
}

func (ev *Evaluator) evalRoot(b *vector.Batch) (*vector.Vec, error) {
	v, err := ev.root.eval(b)
	if err != nil {
		return nil, withPosition(err, b)
	}
	v.Trim()
	return v, nil
}

// Filter returns the rows of b for which the BOOL expression is true, in ascending order. The slice
// is valid until the next call.
func (ev *Evaluator) Filter(b *vector.Batch) (rows []int32, err error) {
	cond := ev.condition()
	if ev.and != nil && b.Losses != nil {
		rows, err = ev.and.keep(cond, b)
	} else {
		rows, err = cond.keep(b, nil)
	}
	if err != nil {
		return nil, withPosition(err, b)
	}
	return rows, nil
}

// Narrow is Filter for a bitmap of the rows of b, in which it clears those that fail. It does
// nothing and returns false unless the condition works on encoded data alone, and cannot fail.
func (ev *Evaluator) Narrow(b *vector.Batch, rows []uint64) bool {
	var masks []*masked
	switch c := ev.condition().(type) {
	case *masked:
		masks = []*masked{c}
	case *andCondition:
		if len(c.rest) == 0 {
			masks = c.masks
		}
	}
	if masks == nil || ev.and != nil || slices.ContainsFunc(masks, func(m *masked) bool { return !m.ready(b) }) {
		return false
	}
	for i := 0; i < len(masks) && !bitmap(rows).none(); i++ {
		masks[i].narrow(b, rows)
	}
	return true
}

// Count returns the number of rows that Filter would return, often without listing them.
func (ev *Evaluator) Count(b *vector.Batch) (int, error) {
	if c, ok := ev.condition().(counter); ok && ev.and == nil {
		n, err := c.count(b)
		return n, withPosition(err, b)
	}
	rows, err := ev.Filter(b)
	return len(rows), err
}

// withPosition adds the position of b in its table to a panic of user-defined code.
func withPosition(err error, b *vector.Batch) error {
	var p *function.Panic
	if err != nil && errors.As(err, &p) && p.Rows == (vector.Place{}) {
		p.Rows = b.Place
	}
	return err
}

func (ev *Evaluator) condition() condition {
	if ev.cond == nil {
		ev.cond, ev.and = ev.program.condition(ev.program.e, false), ev.program.conjunctionOf(ev.program.e)
	}
	return ev.cond
}

// Constant returns the value of a bound expression without columns.
func Constant(e plan.Expr) (column.Value, error) { return exactConstant(e, vector.NewBatch(1, nil)) }

// Cell is Constant for a value of the named column. It adds what is lost to losses.
func Cell(e plan.Expr, name string, losses *loss.Tally) (column.Value, error) {
	b := vector.NewBatch(1, nil)
	b.Losses = new(loss.Tally)
	v, err := exactConstant(e, b)
	if lost := b.Losses.Take(); lost != nil {
		l := lost[0]
		l.Column, l.Repeated = name, false
		losses.Sum(l)
	}
	return v, err
}

// errLost is the error of ShortConstant for a value that needs a warning.
var errLost = errors.New("a value cannot be converted")

// ShortConstant is Constant for callers that can do without the value. It returns an error if the
// value needs long strings, or a warning, which is given only if a row uses the value.
func ShortConstant(e plan.Expr) (column.Value, error) { return Fold(lower.Expr(e)) }

// Fold is ShortConstant for an expression of a plan that has been lowered.
func Fold(e plan.Expr) (column.Value, error) {
	b := vector.NewBatch(1, nil)
	b.Within(vector.ShortRoom(64 << 10))
	b.Losses = new(loss.Tally)
	v, err := constantOf(e, b)
	if err == nil && !b.Losses.Empty() {
		err = errLost
	}
	return v, err
}

// exactConstant is constantOf with all digits: see nested.NumberValue.
func exactConstant(e plan.Expr, b *vector.Batch) (column.Value, error) {
	if c, ok := e.(*plan.Const); ok {
		return c.Value, nil
	}
	t := e.Type()
	e, isKey := lower.Result(e)
	v, err := constantOf(e, b)
	switch {
	case !isKey || err != nil:
		return v, err
	case !v.Valid:
		return column.Null(t), nil
	}
	return nested.NumberValue(decimal.OfKey(v.Str), t), nil
}

func constantOf(e plan.Expr, b *vector.Batch) (x column.Value, err error) {
	value := func() error {
		v, err := New(e).Eval(b)
		if err == nil {
			x = v.Value(0)
		}
		return err
	}
	if !plan.CallsUser(e) {
		return x, value()
	}
	var g task.Group // the function may end its goroutine, but not that of the caller
	g.Go(value)
	return x, g.Wait()
}

// grow returns a slice of n undefined elements. It uses the memory of s if that is large enough.
func grow[T any](s []T, n int) []T {
	if cap(s) >= n {
		return s[:n]
	}
	return make([]T, n, max(n, min(2*n, vector.Size)))
}
