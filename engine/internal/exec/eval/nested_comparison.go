package eval

import (
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/engine/internal/vector/nested"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// nestedComparison compares the keys of two lists or structs. It makes these keys only for a batch
// that has no nested.Order.
type nestedComparison struct {
	typ        *sqltype.Tree
	results    [3]bool // the results for less, equal and greater
	keys       [2]*call
	columnKeys [2]node // the keys of an operand that is a column, which may use its dictionary
	comparison *call   // the call has no nodes for its arguments
}

// nestedComparison returns nil unless the comparison e is one of such keys.
func (c compiler) nestedComparison(e *plan.Call) *nestedComparison {
	results, ok := function.ResultsOfComparison(e.Func)
	if !ok {
		return nil
	}
	x, kind := plan.NestedIn(function.Key, e.Args[0])
	y, other := plan.NestedIn(function.Key, e.Args[1])
	if x == nil || kind != other {
		return nil
	}
	if !c.isComputedByRow(x) || !c.isComputedByRow(y) {
		return nil
	}
	n := &nestedComparison{typ: sqltype.NewTree(kind.Type()), results: results}
	n.comparison = c.call(e, nil, e.Overload.Kernel())
	n.comparison.args, n.comparison.forgets = make([]*vector.Vec, len(e.Args)), false
	for i, arg := range e.Args {
		key := arg.(*plan.Call)
		n.keys[i] = c.call(key, key.Args, key.Overload.Kernel())
		if _, ok := key.Args[0].(*plan.Column); ok {
			n.columnKeys[i] = c.compile(key)
		}
	}
	return n
}

// isComputedByRow reports whether e is neither a constant nor computed for a dictionary.
func (c compiler) isComputedByRow(e plan.Expr) bool {
	t := c.p.traits(e)
	return !t.constant && t.dict == nil
}

func (n *nestedComparison) eval(b *vector.Batch) (*vector.Vec, error) {
	for _, key := range n.keys {
		if err := key.evalArgs(b); err != nil {
			return nil, err
		}
	}
	x, y := n.keys[0].args[0], n.keys[1].args[0]
	if !x.IsNested() || !y.IsNested() {
		return n.compareKeys(b)
	}
	order := nested.OrderOf(n.typ, x.Nested.Array, y.Nested.Array)
	if order == nil {
		return n.compareKeys(b)
	}
	out := &n.comparison.out
	out.Reset(column.Bool, b.Len())
	out.AddNulls(x.Null)
	out.AddNulls(y.Null)
	for i := range out.Bool {
		out.Bool[i] = !out.IsNull(i) && n.results[1+order(x.Nested.Rows[i], y.Nested.Rows[i])]
	}
	return out, nil
}

func (n *nestedComparison) compareKeys(b *vector.Batch) (_ *vector.Vec, err error) {
	for i, key := range n.keys {
		if n.columnKeys[i] != nil {
			n.comparison.args[i], err = n.columnKeys[i].eval(b)
		} else {
			n.comparison.args[i], err = key.apply(b)
		}
		if err != nil {
			return nil, err
		}
	}
	return n.comparison.apply(b)
}
