package columnfile

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/files/format"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/internal/kernel"
	"github.com/eau2db/eau2/internal/types/shapes"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/internal/types/times"
)

// NumberColumn reads wide decimals or times of day from a file without their text, as an array with
// the layout column.Decimals.
type NumberColumn struct {
	children []int // the columns or leaves of the file
	scale    int
	padded   bool
	lengths  *times.Scale
}

// NewNumberColumn returns the NumberColumn that gives a column of r, which has the kind from, the
// texts of the kind to. It returns nil if there is none.
func NewNumberColumn(r format.Reader, col int, from, to sqltype.Kind) *NumberColumn {
	n := &NumberColumn{scale: int(to.Scale)}
	finds := func(leaves ...shapes.Leaf) bool {
		n.children = nil
		for _, l := range slices.Backward(leaves) { // the low word comes first
			i := slices.Index(r.Leaves(), l)
			if i < 0 {
				return false
			}
			n.children = append(n.children, len(r.Fields())+i)
		}
		return true
	}
	switch {
	case from.Of == column.Time && to.Of == column.Time && finds(shapes.DurationLeaf(col)):
		n.lengths = times.Durations // the file's texts have no zeros at the end either
	case !to.RoundsDigits() || to.AnyScale || from.Scale != to.Scale:
		return nil
	case finds(shapes.UnitsLeaves(col, n.scale, true)...), finds(shapes.UnitsLeaves(col, n.scale, false)...):
		n.padded = !to.StoresDigits()
	case from.Of == column.Decimal && !from.AnyScale && to.StoresDigits():
		n.children = []int{col}
	default:
		return nil
	}
	return n
}

// Read returns the array with the children that decode returns. It is nil if these have no values,
// or some that the array cannot have.
func (n *NumberColumn) Read(decode func(col int) (*column.Array, error)) (*column.Array, error) {
	var children []*column.Array
	for i, col := range n.children {
		a, err := decode(col)
		if err != nil || a == nil {
			return nil, err
		}
		if a.AllNull() || !n.holds(i, a) {
			return nil, nil
		}
		children = append(children, a.Owned())
	}
	a := shapes.NewDecimals(n.scale, children...)
	a.Padded, a.Lengths = n.padded, n.lengths
	return a, nil
}

// holds reports whether a can be child i.
func (n *NumberColumn) holds(i int, a *column.Array) bool {
	const safeHigh = 5e18 // the units have at most 38 digits
	switch {
	case a.Type == column.Float: // an untyped file has doubles, which its metadata calls decimals
		return function.AreRounded(a.F64, n.scale) || function.AreRounded(a.F64, min(n.scale, 4))
	case i > 0 && a.Layout == column.Int64:
		lo, hi := kernel.MinMax(a.I64)
		return -safeHigh < lo && hi < safeHigh
	}
	return a.Type == column.Int
}

// wideDecimals returns the NumberColumn, or nil, for each column with digits.
func (f *File) wideDecimals() map[int]*NumberColumn {
	all := map[int]*NumberColumn{}
	for col, k := range f.Kinds() {
		if k.RoundsDigits() && !k.StoresDigits() {
			all[col] = NewNumberColumn(f.Reader, col, k, k)
		}
	}
	return all
}
