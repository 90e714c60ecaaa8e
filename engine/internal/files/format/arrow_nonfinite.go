package format

import (
	"slices"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"

	"github.com/eau2db/eau2/engine/internal/vector/loss"
	"github.com/eau2db/eau2/internal/kernel"
)

// hasFloats reports whether the values of a field are floats, or contain some.
func hasFloats(f arrow.Field) bool {
	if t, ok := valuesOf(f.Type).(arrow.NestedType); ok {
		return slices.ContainsFunc(t.Fields(), hasFloats)
	}
	return arrow.IsFloating(valuesOf(f.Type).ID())
}

// nonFiniteIn counts the NaNs and infinite numbers in the rows lo to hi of a, at any depth. Those
// that a NULL hides do not count: pandas leaves a NaN in the slot of each.
func nonFiniteIn(a arrow.Array, lo, hi int) (n loss.NonFinite) {
	if hasFloats(arrow.Field{Type: a.DataType()}) {
		countNonFinite(&n, a, lo, hi)
	}
	return n
}

func countNonFinite(n *loss.NonFinite, a arrow.Array, lo, hi int) {
	if lo >= hi {
		return
	}
	switch a := a.(type) {
	case array.ExtensionArray:
		countNonFinite(n, a.Storage(), lo, hi)
	case *array.Float64:
		if least, most := kernel.MinMax(a.Float64Values()[lo:hi]); least-least != 0 || most-most != 0 {
			countInValues(n, a, a.Float64Values()[lo:hi], lo)
		}
	case *array.Float32:
		countInValues(n, a, a.Float32Values()[lo:hi], lo)
	case *array.Float16:
		for i := lo; i < hi; i++ {
			if a.IsValid(i) {
				n.Add(arrowFloat(a, i))
			}
		}
	case *array.Dictionary:
		countInChild(n, a, a.Dictionary(), lo, hi, oneRow(a.GetValueIndex))
	case *array.RunEndEncoded:
		countInChild(n, a, a.Values(), lo, hi, oneRow(a.GetPhysicalIndex))
	case array.ListLike:
		countInChild(n, a, a.ListValues(), lo, hi, a.ValueOffsets)
	case *array.Struct:
		for k := range a.NumField() {
			if a.NullN() == 0 {
				countNonFinite(n, a.Field(k), lo, hi)
			} else {
				countInChild(n, a, a.Field(k), lo, hi, oneRow(func(i int) int { return i }))
			}
		}
	case array.Union:
		for i := lo; i < hi; i++ {
			child, at := unionChild(a, i)
			countNonFinite(n, child, at, at+1)
		}
	}
}

// countInValues is countNonFinite for the values of a from row lo on.
func countInValues[T float32 | float64](n *loss.NonFinite, a arrow.Array, values []T, lo int) {
	for i, x := range values {
		if x-x != 0 && a.IsValid(lo+i) {
			n.Add(float64(x))
		}
	}
}

// childRows returns the range of a child's rows that belongs to row i of its parent.
type childRows func(i int) (from, to int64)

func oneRow(at func(i int) int) childRows {
	return func(i int) (from, to int64) {
		from = int64(at(i))
		return from, from + 1
	}
}

// countInChild is countNonFinite for a child of a. It looks at adjacent ranges together.
func countInChild(n *loss.NonFinite, a, child arrow.Array, lo, hi int, rows childRows) {
	var start, end int64
	for i := lo; i < hi; i++ {
		if a.IsNull(i) {
			continue
		}
		from, to := rows(i)
		if from != end {
			countNonFinite(n, child, int(start), int(end))
			start = from
		}
		end = to
	}
	countNonFinite(n, child, int(start), int(end))
}
