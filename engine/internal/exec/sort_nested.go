package exec

import (
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/radix"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/types/shapes"
)

// A sort without a limit keeps the children of nested values.

// heavyRow is the mean weight from which rows are copied from their parts one by one.
const heavyRow = 4 << 10

// nestedWeight returns the weight of column i. ok reports whether all parts have its children, and
// these fit in one array.
func (r *sortedRows) nestedWeight(i int) (weight int64, ok bool) {
	for _, p := range r.parts {
		if p.own == nil || p.own[i] == nil || !p.own[i].Layout.IsNested() {
			return 0, false
		}
		if !shapes.AreAlike(p.own[i], r.parts[0].own[i]) {
			return 0, false
		}
		weight += p.own[i].Weight(0, p.n)
	}
	return weight, weight <= shapes.MaxWeight
}

// joined returns column i as the rows of one nested array.
func (r *sortedRows) joined(i int) sortedColumn {
	parts, first, n := make([]*column.Array, len(r.parts)), make([]int32, len(r.parts)), 0
	for k, p := range r.parts {
		parts[k], first[k], n = p.own[i], int32(n), n+p.n
	}
	r.drop(i)
	all := shapes.Concat(parts)
	return sortedColumn{typ: column.String, fill: func(v *vector.Vec, order []radix.Entry) {
		if !all.Layout.IsNested() { // all rows are NULL
			v.Fill(column.Null(column.String), len(order))
			return
		}
		rows := make([]int32, len(order))
		for k, e := range order {
			p, row := placeOf(e)
			rows[k] = first[p] + int32(row)
		}
		setNested(v, all.Gather(rows)) // later passes then read sequentially
	}}
}

// heavy returns column i, whose rows stay in their parts. Joining these, and then gathering a whole
// batch, would make two further copies of them all.
func (r *sortedRows) heavy(i int) sortedColumn {
	w := make(arrayWindows, len(r.parts))
	for k := range r.parts {
		w[k].Array = r.parts[k].own[i]
	}
	s := sortedColumn{typ: column.String}
	s.weight = func(e radix.Entry) int64 {
		a, row := w.at(e)
		return a.Weight(row, row+1)
	}
	s.fill = func(v *vector.Vec, order []radix.Entry) {
		rows := make([]*column.Array, len(order))
		for k, e := range order {
			a, row := w.at(e)
			rows[k] = a.Slice(row, 1)
		}
		if len(rows) == 1 { // a slice would keep its part alive
			rows[0] = rows[0].Gather([]int32{0})
		}
		setNested(v, shapes.Concat(rows))
	}
	return s
}

// setNested sets v to all rows of a, which is nested unless they are all NULL.
func setNested(v *vector.Vec, a *column.Array) {
	if a.Layout.IsNested() {
		v.SetNested(a, 0, a.N, nil)
	} else {
		v.Fill(column.Null(column.String), a.N)
	}
}
