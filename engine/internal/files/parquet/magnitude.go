package parquet

import (
	"math"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/files/typetext"
	"github.com/eau2db/eau2/internal/types/shapes"
)

// addMagnitudeLeaf gives that leaf to a column with lists of wide decimals or of INT64, if FLOATs
// hold all its numbers. It has the same value in all rows, which comes from the footer.
func (f *File) addMagnitudeLeaf(col int) {
	values, most := f.columns[col].appendLeaves(nil), 0.0
	needsLeaf := func(n *node) bool {
		isOnlyInt := len(values) == 1 && n.kind == int64s && n.scalar() == column.Int
		return n.rep > 0 && (isOnlyInt || n.mayBeWide())
	}
	if !slices.ContainsFunc(values, needsLeaf) {
		return
	}
	for _, n := range values {
		isInt64 := n.kind == int64s && n.scalar() == column.Int // a DECIMAL beside other files
		if n.width != typetext.Narrow || isInt64 && f.largest(n) >= 1<<53 {
			return
		}
		if n.scalar() == column.Int || n.logical == decimal {
			most = max(most, f.largest(n))
		}
	}
	leaf := &node{leaf: -1, access: access{take: magnitude}, digits: 1}
	for most >= math.Pow10(leaf.digits) && leaf.digits < math.MaxInt8 {
		leaf.digits++
	}
	f.columns, f.parts = append(f.columns, leaf), append(f.parts, shapes.MagnitudeLeaf(col))
}

// largest returns a limit for the absolute values of n, which has numbers. It may be infinite.
func (f *File) largest(n *node) (most float64) {
	flat := *n
	flat.rep = 0
	isKnown := f.ordered(n) && !f.quirks.badBounds
	for _, g := range f.groups {
		s := &g.columns[n.leaf].stats
		lo, hi := flat.bound(s.min), flat.bound(s.max)
		isBounded := lo.Valid && hi.Valid
		if !isKnown || !isBounded || f.hasBadDecimals(n, s) {
			return math.Inf(1)
		}
		most = max(most, math.Abs(lo.Float+float64(lo.Int)), math.Abs(hi.Float+float64(hi.Int)))
	}
	return most
}

// magnitudeStats describes some rows of a magnitude leaf.
func (n *node) magnitudeStats(rows int) column.Stats {
	digits := column.IntValue(int64(n.digits))
	return column.Stats{Rows: int64(rows), Min: digits, Max: digits}
}

// magnitudes returns some rows of a magnitude leaf.
func (n *node) magnitudes(rows int) *column.Array {
	return &column.Array{Type: column.Int, Layout: column.Int8, N: rows, Transient: true,
		I8: slices.Repeat([]int8{int8(n.digits)}, rows), Stats: n.magnitudeStats(rows)}
}
