package workbook

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"
)

// The size of a sheet.
const (
	MaxRows    = 1 << 20
	MaxColumns = 1 << 14
)

// Range is a rectangle of cells. Rows and columns count from 1, and 0 leaves a side open.
type Range struct{ Left, Top, Right, Bottom int }

// ParseRange reads B3:F100. Rows or columns may be missing, as in B3:F, B:F and 3:100, and a
// single cell is the upper left corner. "" is the whole sheet.
func ParseRange(s string) (r Range, err error) {
	from, to, two := strings.Cut(strings.ToUpper(strings.ReplaceAll(s, "$", "")), ":")
	var first, second bool
	r.Left, r.Top, first = ParseCell([]byte(from))
	r.Right, r.Bottom, second = ParseCell([]byte(to))
	if s != "" && (!first || two && !second || !two && min(r.Left, r.Top) == 0 || !r.HasColumn(max(r.Left, 1)) || !r.HasRow(max(r.Top, 1))) {
		return Range{}, fmt.Errorf("%q is no range of cells, such as B3:F100, B3:F or B3", s)
	}
	return r, nil
}

// ParseCell reads the name of a cell, such as B3. A part that is missing is 0.
func ParseCell(s []byte) (col, row int, ok bool) {
	i := 0
	for ; i < len(s) && s[i]-'A' < 26 && col <= MaxColumns; i++ {
		col = col*26 + int(s[i]-'A') + 1
	}
	letters := i
	for ; i < len(s) && s[i]-'0' < 10 && row <= MaxRows; i++ {
		row = row*10 + int(s[i]-'0')
	}
	return col, row, i > 0 && i == len(s) && col <= MaxColumns && row <= MaxRows && (row > 0 || letters == i)
}

// CellName is the inverse of ParseCell.
func CellName(col, row int) (name string) {
	for ; col > 0; col = (col - 1) / 26 {
		name = string(rune('A'+(col-1)%26)) + name
	}
	if row > 0 {
		name += strconv.Itoa(row)
	}
	return name
}

// String returns what ParseRange reads.
func (r Range) String() string { return CellName(r.Left, r.Top) + ":" + CellName(r.Right, r.Bottom) }

// HasRow reports whether a row is within r.
func (r Range) HasRow(row int) bool { return row >= r.Top && row <= cmp.Or(r.Bottom, MaxRows) }

// HasColumn reports whether a column is within r.
func (r Range) HasColumn(col int) bool { return col >= r.Left && col <= cmp.Or(r.Right, MaxColumns) }

// With returns the smallest Range that has the cells of r and another one. The zero Range has none.
func (r Range) With(col, row int) Range {
	return Range{min(cmp.Or(r.Left, col), col), min(cmp.Or(r.Top, row), row), max(r.Right, col), max(r.Bottom, row)}
}
