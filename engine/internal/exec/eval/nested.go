package eval

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/engine/internal/vector/nested"
	"github.com/eau2db/eau2/internal/kernel"
	"github.com/eau2db/eau2/internal/types/shapes"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// Lists, structs and maps pass as children between the calls whose overloads are Nested. All other
// nodes get their texts.

// MayBeNested reports whether Evaluator.EvalNested may return a nested vector for e.
func MayBeNested(e plan.Expr) bool {
	switch e := e.(type) {
	case *plan.Column:
		return e.T == column.String
	case *plan.Call:
		return e.Overload.Nested && e.Type() == column.String
	case *plan.Case:
		return e.T == column.String
	case *plan.Cast:
		return e.X.Type() == e.To && MayBeNested(e.X)
	}
	return false
}

// nestedRef is a column of the batch in any form.
type nestedRef int

func (n nestedRef) eval(b *vector.Batch) (*vector.Vec, error) { return b.Nested(int(n)), nil }

// formatted returns the texts of what another node returns.
type formatted struct {
	x   node
	out vector.Vec
}

func (n *formatted) eval(b *vector.Batch) (*vector.Vec, error) {
	v, err := n.x.eval(b)
	if err != nil || !v.IsNested() {
		return v, err
	}
	n.out.Own()
	n.out.Type = column.String
	n.out.For(b)
	if err := n.out.FormatFor(&n.out, v); err != nil {
		return nil, err
	}
	return &n.out, nil
}

// nestedBranches has the rows of a CASE that its branches gave as nested vectors.
type nestedBranches struct {
	parts  []*column.Array
	rows   []int32 // each CASE row's place among the rows of all parts, or -1
	count  int     // the number of rows in all parts
	picked vector.Vec
}

func (n *nestedBranches) reset() {
	clear(n.parts)
	n.parts, n.count = n.parts[:0], 0
}

// add notes that rows of out have the values in the rows from of v.
func (n *nestedBranches) add(out, v *vector.Vec, rows, from []int32) error {
	if n.count == 0 {
		n.rows = grow(n.rows, out.Len())
		for i := range n.rows {
			n.rows[i] = -1
		}
	}
	n.picked.Gather(v, from)
	a, picks := v.Nested.Array, n.picked.Nested.Rows
	lo, hi := kernel.MinMax(picks)
	if span := int(hi-lo) + 1; span <= 3*len(picks) { // the rows between cost less than a further copy
		a = a.Slice(int(lo), span)
	} else {
		a, picks, lo = n.picked.Compact(), allRows(picks, len(picks)), 0
	}
	for k, row := range rows {
		n.rows[row] = int32(n.count) + picks[k] - lo
	}
	n.parts, n.count = append(n.parts, a), n.count+a.N
	return out.TakeElements(a.Weight(0, a.N))
}

// finish gives out the rows that were added. It has texts in the others, which are mostly those of
// a constant such as []. The result is nested if they parse as values of the same structure.
func (n *nestedBranches) finish(out *vector.Vec) {
	if n.count == 0 {
		return
	}
	var texts nested.Texts
	last, rows := "", slices.Clone(n.rows)
	for i, row := range rows {
		switch {
		case row >= 0:
		case out.IsNull(i):
			rows[i] = 0
		default:
			if texts.Len() == 0 || out.Str[i] != last {
				last = out.Str[i]
				texts.Add(last)
			}
			rows[i] = int32(n.count + texts.Len() - 1)
		}
	}
	var parsed *column.Array
	if texts.Len() == 0 {
		parsed = column.NewNulls(0)
	} else if texts.Len() <= n.count {
		parsed = shapes.NewParser(sqltype.Unknown).Parse(texts.Child(false))
	}
	if parsed != nil {
		if all := shapes.Concat(append(n.parts, parsed)); all.Layout.IsNested() {
			out.ReplaceByNested(all, rows)
			return
		}
	}
	f := column.NewFormatter(shapes.Concat(n.parts))
	for i, row := range n.rows {
		if row >= 0 && !out.IsNull(i) {
			out.SetTail(i, f.Append(out.Tail(), int(row)))
		}
	}
}
