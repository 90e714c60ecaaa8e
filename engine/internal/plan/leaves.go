package plan

import (
	"math"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/tables/contract"
	"github.com/eau2db/eau2/internal/types/shapes"
)

// LeavesOf returns the leaves of t, if it has any.
func LeavesOf(t Table) []shapes.Leaf {
	if t, ok := t.(contract.LeafTable); ok {
		return t.Leaves()
	}
	return nil
}

// FieldOf returns a column or a leaf of t.
func FieldOf(t Table, col int) column.Field {
	fields := t.Fields()
	if col < len(fields) {
		return fields[col]
	}
	l := LeavesOf(t)[col-len(fields)]
	if l.IsNumber() { // the leaf stands for its column
		return column.Field{Name: fields[l.Col].Name, Type: l.Type.Storage}
	}
	return l.Field(fields)
}

// ColumnCount returns the number of columns and leaves of t.
func ColumnCount(t Table) int { return len(t.Fields()) + len(LeavesOf(t)) }

// Units describes the units leaves of a column.
type Units struct {
	Scale  int
	Most   float64 // a limit for the absolute values of the numbers
	Leaves []int   // the columns of the table that are needed; the low word comes last
}

// FitInt reports whether an INT holds the units of all rows.
func (u *Units) FitInt() bool { return len(u.Leaves) == 1 }

// UnitsOf returns the units of column i of n, or nil if no leaves have them all.
func (n *Scan) UnitsOf(i int) *Units {
	leaves := LeavesOf(n.Table)
	first := slices.IndexFunc(leaves, func(l shapes.Leaf) bool { return l.Col == n.Cols[i] && l.IsUnits() })
	if first < 0 || n.Table.Traits().Sample || IsStream(n.Table) {
		return nil
	}
	word, scale := leaves[first].Word()
	u := &Units{Scale: scale}
	for _, l := range shapes.UnitsLeaves(n.Cols[i], scale, word == shapes.OnlyWord) {
		at := slices.Index(leaves, l) // an Unused leaf is not found
		if at < 0 {
			return nil
		}
		if u.Most == 0 { // a high word of zeros
			u.Leaves = nil
		}
		u.Most, u.Leaves = float64(u.Most*0x1p64)+n.LargestIn(at), append(u.Leaves, len(n.Table.Fields())+at)
	}
	u.Most /= math.Pow10(scale)
	return u
}

// LargestIn returns a limit for the absolute values in a leaf of numbers of the table.
func (n *Scan) LargestIn(leaf int) float64 {
	b := (&Scan{Table: n.Table, Cols: []int{len(n.Table.Fields()) + leaf}}).Bounds(0)
	if !b.Min.Valid {
		return 1 << 63
	}
	return max(-float64(b.Min.Int), float64(b.Max.Int), -b.Min.Float, b.Max.Float)
}
