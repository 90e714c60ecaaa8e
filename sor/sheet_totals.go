package sor

import (
	"bytes"
	"math"
	"strconv"

	"github.com/eau2db/eau2/internal/files/workbook"
)

// subtotals finds the rows of totals that stay in the table of a sheet. Unlike totalsFinder it sees
// all rows, and formulas.
type subtotals struct {
	cells
	sums   []runningSum // indexed by column of the sheet
	filled int          // cells in the previous row
	texts  bool         // the previous row has text

	// A label and its row count only if more numbers follow: a last one is for totalsFinder.
	label    workbook.Cell
	labelRow int

	// Sums in a row with some other text count only if no numbers follow.
	sum    workbook.Cell
	sumRow int
}

// runningSum adds up the numbers of a column, without those in rows of totals.
type runningSum struct {
	all, recent float64 // the second since the last row of totals
	terms       int     // the count of numbers in recent, without zeros
}

func (s *runningSum) is(n float64) bool {
	return n != 0 && (s.terms > 1 && math.Abs(n-s.recent) <= 1e-9*math.Abs(n) || s.all != s.recent && math.Abs(n-s.all) <= 1e-9*math.Abs(n))
}

// next looks at the next row of the table. It has totals if a formula adds up its column, if it has
// no text but sums, or if a label comes with sums or empty cells, or is a single word.
func (t *subtotals) next(r workbook.Row) {
	var label, sum workbook.Cell
	sums := 0 // numbers that are the sum of three or more above them
	numbers, texts, formula := make([]float64, 0, 16), false, false
	for _, c := range r.Cells {
		formula = formula || c.Sums()
		if c.Type == workbook.Text && !isBlankCell(c) {
			texts = true
			if label.Column == 0 && isTotalsLabel(c.Text) {
				label = c
			}
		} else if c.Type == workbook.Number {
			n, _ := strconv.ParseFloat(string(c.Text), 64)
			sums += oneIf(t.sums[c.Column].terms > 2 && t.sums[c.Column].is(n))
			numbers = append(numbers, n)
			if sum.Column == 0 && (c.Sums() || t.sums[c.Column].is(n)) {
				sum = c
			}
		}
	}
	if len(numbers) == 0 {
		return
	}
	filled, _ := filledCells(r)
	totals := formula || sum.Column > 0 && (label.Column > 0 || !texts && t.texts && filled < t.filled) ||
		label.Column > 0 && (filled < t.filled || len(bytes.Fields(label.Text)) == 1)
	if t.labelRow > 0 {
		t.add(t.labelRow, t.label)
	}
	t.labelRow, t.sumRow = 0, 0
	if !totals && texts && label.Column == 0 && sums == len(numbers) {
		t.sum, t.sumRow = sum, r.Number
		t.sum.Text = bytes.Clone(sum.Text)
	}
	switch {
	case !totals:
		t.filled, t.texts = filled, texts
		for _, c := range r.Cells {
			if c.Type == workbook.Number {
				s, n := &t.sums[c.Column], numbers[0]
				numbers = numbers[1:]
				if n != 0 {
					s.all, s.recent, s.terms = s.all+n, s.recent+n, s.terms+1
				}
			}
		}
		return
	case label.Column > 0:
		t.label, t.labelRow = label, r.Number
		t.label.Text = bytes.Clone(label.Text)
	case sum.Column > 0:
		t.add(r.Number, sum)
	}
	for _, c := range r.Cells {
		t.sums[c.Column].recent, t.sums[c.Column].terms = 0, 0
	}
}

// end is called after the last row.
func (t *subtotals) end() {
	if t.sumRow > 0 {
		t.add(t.sumRow, t.sum)
	}
}

// isTotalsLabel is totalsLabel for a cell.
func isTotalsLabel(text []byte) bool {
	const longest = 100
	return len(text) <= longest && hasTotalsWord(text) && totalsLabel([]headField{{text: string(text)}}) == 0
}
