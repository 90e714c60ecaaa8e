package plan

import (
	"math"
	"slices"

	"github.com/eau2db/eau2/internal/shapes"
)

// A table or a file may have the numbers of a column of digits in units leaves. They are its
// words, so no function of wide numbers parses the digits.

// Units describes the units leaves of a column.
type Units struct {
	Scale  int
	Most   float64 // a limit for the absolute values of the numbers
	leaves []int   // the columns of the table that are needed; the low word comes last
}

// FitInt reports whether an INT holds the units of all rows.
func (u *Units) FitInt() bool { return len(u.leaves) == 1 }

// UnitsOf returns the units of column i of n, or nil if no leaves have them all.
func (n *Scan) UnitsOf(i int) *Units {
	leaves := LeavesOf(n.Table)
	first := slices.IndexFunc(leaves, func(l shapes.Leaf) bool { return l.Col == n.Cols[i] && l.IsUnits() })
	if first < 0 || n.Table.Traits().Sample || isStream(n.Table) {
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
			u.leaves = nil
		}
		u.Most, u.leaves = float64(u.Most*0x1p64)+n.LargestIn(at), append(u.leaves, len(n.Table.Fields())+at)
	}
	u.Most /= math.Pow10(scale)
	return u
}

// LargestIn returns a limit for the absolute values in a leaf of numbers of the table.
func (n *Scan) LargestIn(leaf int) float64 {
	b := (&Scan{Table: n.Table, Cols: []int{len(n.Table.Fields()) + leaf}}).bounds(0)
	if !b.Min.Valid {
		return 1 << 63
	}
	return max(-float64(b.Min.Int), float64(b.Max.Int), -b.Min.Float, b.Max.Float)
}

func (n *Scan) hasUnits() bool {
	isOfColumn := func(l shapes.Leaf) bool { return l.IsUnits() && slices.Contains(n.Cols, l.Col) }
	return n.Views == nil && slices.ContainsFunc(LeavesOf(n.Table), isOfColumn)
}

// withWords returns n with the units leaves of its columns.
func (n *Scan) withWords() wordColumns {
	r := withoutWords(n)
	if !n.hasUnits() {
		return r
	}
	s := *n
	s.Cols = slices.Clip(s.Cols)
	add := func(leaf int, name string) Expr {
		s.Cols = append(s.Cols, leaf)
		return NewColumn(len(s.Cols)-1, name, intType)
	}
	for i, f := range n.Fields() {
		u := n.UnitsOf(i)
		if u == nil {
			continue
		}
		w := &words{scale: u.Scale, most: u.Most * math.Pow10(u.Scale), form: asDigits}
		if !u.FitInt() {
			w.high = add(u.leaves[0], FieldOf(n.Table, u.leaves[0]).Name)
		}
		w.low = add(u.leaves[len(u.leaves)-1], f.Name) // warnings show this name
		r.node, r.words[i] = &s, w
	}
	return r
}
