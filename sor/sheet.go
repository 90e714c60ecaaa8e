package sor

import (
	"bufio"
	"bytes"
	"cmp"
	"fmt"
	"slices"
	"sort"

	"github.com/eau2db/eau2/internal/files/workbook"
)

// sheet finds the table among the cells of a sheet, and writes it as CSV with a header.
type sheet struct {
	workbook.Sheet
	file   string
	o      *Options
	area   workbook.Range // the range that the caller has chosen
	out    *bufio.Writer
	packed int64 // size of the workbook

	// held has rows that are not written yet: the first ones until they show where the table is, and
	// later those that may be notes or totals below it.
	held      []workbook.Row
	heldBytes int

	names    []string // nil until the table is found
	order    []int    // the position among names of each column of the read
	columns  []sheetColumn
	places   []int          // 1 + the index in columns, or 0, by column of the sheet
	table    workbook.Range // up to the last row written
	header   int            // number of the row with the names, or of that above the first
	firstRow int            // number of the first row with values
	rows     int64          // the rows with values, so far
	bytes    int64
	lines    int64
	shifts   []lineShift

	above, below, beside, empty, errors, uncomputed cells
	subtotals                                       subtotals
	doubt                                           string // a warning about the header
}

// lineShift says that a line of the text has a row of the sheet, and the next lines the next rows.
type lineShift struct{ line, row int64 }

// rowOfLine returns the number of the row in a line of the text.
func (s *sheet) rowOfLine(line int64) int64 {
	if i := sort.Search(len(s.shifts), func(i int) bool { return s.shifts[i].line > line }) - 1; i >= 0 {
		return s.shifts[i].row + line - s.shifts[i].line
	}
	return line
}

// isBlankCell reports whether a cell looks empty, as those of formulas that return "" do.
func isBlankCell(c workbook.Cell) bool {
	return c.Type == workbook.Text && len(trimBlanks(c.Text)) == 0
}

// filledCells returns the number of cells that do not look empty, and the last of them.
func filledCells(r workbook.Row) (n int, last workbook.Cell) {
	for _, c := range r.Cells {
		if !isBlankCell(c) {
			n, last = n+1, c
		}
	}
	return n, last
}

// add takes the next row of the sheet.
func (s *sheet) add(r workbook.Row) error {
	if !s.area.HasRow(r.Number) {
		return nil
	}
	r.Cells = slices.DeleteFunc(r.Cells, func(c workbook.Cell) bool {
		beside := s.names != nil && (c.Column >= len(s.places) || s.places[c.Column] == 0)
		if beside && s.area.HasColumn(c.Column) {
			s.beside.add(r.Number, c)
		}
		return beside || !s.area.HasColumn(c.Column)
	})
	switch n, last := filledCells(r); {
	case n == 0:
		return nil
	case s.names == nil:
		s.hold(r)
		if len(s.held) < headRows && s.heldBytes < DefaultMaxRow {
			return nil
		}
		return s.begin()
	case len(s.held) < footerLines && s.heldBytes < DefaultMaxRow && (n == 1 && s.mayBeNote(r.Number, last) || s.mayBeTotals(r)):
		s.hold(r)
		return nil
	}
	for _, h := range s.release() {
		if err := s.write(h); err != nil {
			return err
		}
	}
	return s.write(r)
}

func (s *sheet) hold(r workbook.Row) {
	r.Cells = slices.Clone(r.Cells)
	for i, c := range r.Cells {
		r.Cells[i].Text, s.heldBytes = bytes.Clone(c.Text), s.heldBytes+len(c.Text)+64
	}
	s.held = append(s.held, r)
}

func (s *sheet) release() (rows []workbook.Row) {
	rows, s.held, s.heldBytes = s.held, nil, 0
	return rows
}

// mayBeNote reports whether the only cell of a row is like a footnote: text below an empty row,
// below another note, or in a column without text. It is not if most rows of the table are like it.
func (s *sheet) mayBeNote(row int, c workbook.Cell) bool {
	if c.Type != workbook.Text || len(s.columns) < 2 || s.area.Bottom > 0 || s.table.Bottom == s.header {
		return false
	}
	col := &s.columns[s.places[c.Column]-1]
	return 2*col.alone < col.ofType[workbook.Text].n+1 && (len(s.held) > 0 || row > s.table.Bottom+1 || col.ofType[workbook.Text].n == 0)
}

// mayBeTotals reports whether a row is left out as one of totals if it is the last: a formula adds
// up all rows of the table, and no number or date is typed in. A label that totalsFinder knows is
// left to that. A column in which other rows add up, too, has rolling sums or subtotals.
func (s *sheet) mayBeTotals(r workbook.Row) bool {
	if s.area.Bottom > 0 || s.o.CSV.Totals == keepTotals || s.table.Bottom == s.header || !slices.ContainsFunc(r.Cells, workbook.Cell.Sums) {
		return false
	}
	end := r.Number // the end of the table
	if len(s.held) > 0 {
		end = s.held[0].Number
	}
	all := false
	for _, c := range r.Cells {
		if c.Type == workbook.Text && isTotalsLabel(c.Text) || c.Type != workbook.Text && !c.Formula {
			return false
		}
		top, bottom := int(c.Terms.Top), int(c.Terms.Bottom)
		covers := top <= s.firstRow && bottom >= s.table.Bottom && bottom < end && int64(c.Terms.Count) >= s.rows
		all = all || covers && !s.columns[s.places[c.Column]-1].sums
	}
	return all
}

// end writes the remaining rows.
func (s *sheet) end() error {
	switch {
	case s.names != nil:
	case s.held == nil && s.area == workbook.Range{}:
		return fmt.Errorf("the sheet %s has no values", quoted(s.Name))
	case s.held == nil:
		return fmt.Errorf("the sheet %s has no values in the cells that range or skip leaves", quoted(s.Name))
	default:
		if err := s.begin(); err != nil {
			return err
		}
	}
	s.below.addRows(s.release())
	s.subtotals.end()
	return s.out.Flush()
}

// write writes a row of the table, after the empty rows above it if the caller has chosen the rows.
func (s *sheet) write(r workbook.Row) error {
	for row := s.table.Bottom + 1; row < r.Number; row++ {
		if s.area.Bottom == 0 {
			s.empty.add(row, workbook.Cell{Column: s.table.Left, Type: workbook.Uncomputed})
		} else if err := s.write(workbook.Row{Number: row}); err != nil {
			return err
		}
	}
	n, last := filledCells(r)
	if n == 1 && last.Type == workbook.Text {
		s.columns[s.places[last.Column]-1].alone++
	}
	if n > 0 {
		s.firstRow, s.rows = cmp.Or(s.firstRow, r.Number), s.rows+1
	}
	if len(s.columns) > 1 && s.o.CSV.Totals != keepTotals {
		s.subtotals.next(r)
	}
	line, cells := s.out.AvailableBuffer(), r.Cells
	for i := range s.columns {
		if len(cells) > 0 && s.places[cells[0].Column] == i+1 {
			line, cells = s.appendCell(line, r.Number, cells[0], &s.columns[i]), cells[1:]
		}
		line = append(line, ',')
	}
	s.table.Bottom = r.Number
	return s.writeLine(line, r.Number)
}

// writeLine writes fields, each of which has a comma after it.
func (s *sheet) writeLine(line []byte, row int) error {
	if s.bytes += int64(len(line)); s.bytes > workbook.Limit(s.packed) { // even empty cells take a comma
		return workbook.TooLarge(s.packed)
	}
	if s.rowOfLine(s.lines+1) != int64(row) {
		s.shifts = append(s.shifts, lineShift{s.lines + 1, int64(row)})
	}
	line[len(line)-1] = '\n'
	s.lines += int64(bytes.Count(line, []byte{'\n'}))
	_, err := s.out.Write(line)
	return err
}

// appendCell appends the field for a cell of a column.
func (s *sheet) appendCell(line []byte, row int, c workbook.Cell, to *sheetColumn) []byte {
	to.sums = to.sums || c.Sums()
	switch {
	case len(c.Text) > 0 && string(c.Text) == s.o.CSV.Null, slices.Contains(s.o.SQL.Fields.Nulls, string(c.Text)):
	case c.Type == workbook.Uncomputed:
		s.uncomputed.add(row, c)
	case c.Type == workbook.Error && !s.o.AllText:
		s.errors.add(row, c)
	case c.Type == workbook.Text || c.Type == workbook.Error:
		to.addText(row, c, s.o.CSV.Decimal == ",")
		return appendQuoted(line, c.Text)
	case c.Type == workbook.Number:
		to.addNumber(row, c)
		if whole, fraction, ok := bytes.Cut(c.Text, []byte(".")); ok && s.o.CSV.Decimal == "," {
			return append(append(append(append(append(line, '"'), whole...), ','), fraction...), '"')
		} else if ok {
			to.notes |= hasPoint
		}
		return append(line, c.Text...)
	default:
		to.ofType[c.Type].add(row, c)
		return append(line, c.Text...)
	}
	return line
}

func appendQuoted(b, text []byte) []byte {
	b = append(b, '"')
	for at := bytes.IndexByte(text, '"'); at >= 0; at = bytes.IndexByte(text, '"') {
		b, text = append(append(b, text[:at+1]...), '"'), text[at+1:]
	}
	return append(append(b, text...), '"')
}
