package sor

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/eau2db/eau2/internal/files/workbook"
)

// begin finds the table in the first rows, and writes them.
func (s *sheet) begin() error {
	rows := s.release()
	var upper []workbook.Row // the upper rows of a header of several rows
	rival, t := 0, newTarget(s.o)
	if s.area.Top == 0 && s.o.Header != NoHeader {
		var first int
		first, rival = headerAmong(rows)
		if t != nil && s.o.Header == AnyHeader {
			if own := t.firstRowOfSheet(rows, first); own != first {
				first, rival = own, 0
			}
		}
		s.above.addRows(rows[:first])
		upper, rows = upperRows(rows[:first], rows[first].Number), rows[first:]
	}
	var names workbook.Row
	used := usedColumns(rows)
	s.header = rows[0].Number - 1
	hasHeader := s.o.Header == WithHeader
	if s.o.Header == AnyHeader {
		hasHeader, s.doubt = judgeSheet(rows, t)
	}
	if hasHeader {
		names, rows, s.header = rows[0], rows[1:], rows[0].Number
	} else {
		upper = nil
	}
	if hasHeader && rival > 0 && s.doubt == "" {
		s.doubt = fmt.Sprintf("took row %d as the header, and row %d as values; skip = %d %s takes the names from that", s.header, rival, rival-1, sheetOptions)
	}
	header := slices.Concat(upper, []workbook.Row{names})
	s.choose(used, header)
	if len(s.columns) > maxFields {
		return fmt.Errorf("the table in %s has more than %d columns: the option range chooses some", s.table, maxFields)
	}
	s.names = s.namesIn(header)
	fillsTable := t != nil && t.isTable && s.o.Types == nil
	if !hasHeader && fillsTable { // as in other workbooks with a header
		copy(s.names, t.columnNames())
	}
	var line []byte
	for _, name := range s.names {
		line = append(appendQuoted(line, []byte(name)), ',')
	}
	err := s.writeLine(line, s.header)
	for i := 0; i < len(rows) && err == nil; i++ {
		err = s.add(rows[i])
	}
	return err
}

// firstRowOfSheet is firstRow for the rows of a sheet.
func (t *target) firstRowOfSheet(rows []workbook.Row, chosen int) int {
	h, index := headOfRows(rows)
	next, _ := slices.BinarySearch(index, chosen+1)
	return index[t.firstRow(&h, next-1)]
}

// judgeSheet reports whether the first row is a header, with a warning or "". t may be nil.
func judgeSheet(rows []workbook.Row, t *target) (hasHeader bool, doubt string) {
	v := verdict{names: beginsWithNames(rows), close: true}
	if t != nil {
		h, _ := headOfRows(rows)
		v = t.judge(h.rows, v)
	}
	switch {
	case v.guessed:
		return true, fmt.Sprintf("took row %d as the header, although the columns have other names; "+
			"header = false %s reads it as values, and header = true confirms it", rows[0].Number, sheetOptions)
	case !v.close:
		return v.names, ""
	case v.names && t == nil && looksLikeRow(rows):
		return true, fmt.Sprintf("took row %d as the header, although it looks like the other rows; "+
			"header = false %s reads it as values", rows[0].Number, sheetOptions)
	case v.names:
		return true, doubtOn(rows[0], rows[1:])
	}
	return false, doubtOn(workbook.Row{}, rows)
}

// looksLikeRow reports whether the first row has words like those below it.
func looksLikeRow(rows []workbook.Row) bool {
	h, _ := headOfRows(rows)
	return len(h.rows) > 0 && judge(h.rows).unproven
}

// headerAmong returns the position of the header, or of the first row with values. rival is the
// number of a later row that may have the names instead, or 0.
func headerAmong(rows []workbook.Row) (at, rival int) {
	titles := loneTitles(rows)
	rows = rows[titles:]
	h, index := headOfRows(rows)
	top := max(h.titles(), 0)
	at = index[h.lowestOfHeader(top)]
	at += lowerHeader(rows[at:])
	next, _ := slices.BinarySearch(index, at+1)
	if upper := h.aboveSideNote(next - 1); upper >= 0 {
		return titles + index[upper], rows[at].Number
	}
	if h.signsOfNames(top, next) > 0 {
		return titles + at, rows[index[next]].Number
	}
	return titles + at, 0
}

// choose chooses the columns of the table: all of a range, or else each run of used columns that
// has a name. Without names, all runs count.
func (s *sheet) choose(used []int, header []workbook.Row) {
	named, chosen := usedColumns(header), []int(nil)
	for col := s.area.Left; col > 0 && col <= s.area.Right; col++ {
		chosen, used = append(chosen, col), nil
	}
	for n := 1; len(used) > 0; n++ {
		if n < len(used) && used[n] == used[n-1]+1 {
			continue
		}
		if at, _ := slices.BinarySearch(named, used[0]); len(named) == 0 || at < len(named) && named[at] <= used[n-1] {
			chosen = append(chosen, used[:n]...)
		}
		used, n = used[n:], 0
	}
	s.table = workbook.Range{Left: chosen[0], Top: cmp.Or(header[len(header)-1].Number, s.header+1), Right: chosen[len(chosen)-1], Bottom: s.header}
	s.columns, s.places = make([]sheetColumn, len(chosen)), make([]int, s.table.Right+1)
	s.subtotals.sums = make([]runningSum, len(s.places))
	for i, col := range chosen {
		s.places[col] = i + 1
	}
}

// loneTitles returns the number of rows with a single cell above a wider table. A header of two
// columns may have a single cell, too, but not its first.
func loneTitles(rows []workbook.Row) int {
	isLone := func(r workbook.Row) bool {
		n, _ := filledCells(r)
		return n == 1
	}
	n := slices.IndexFunc(rows, func(r workbook.Row) bool { return !isLone(r) })
	if n < 1 || 2*len(slices.DeleteFunc(slices.Clone(rows[n:]), isLone)) <= max(len(rows)-n, 2) {
		return 0
	}
	if used := usedColumns(rows[n-1:]); len(used) == 2 && usedColumns(rows[n-1 : n])[0] == used[1] {
		n--
	}
	return n
}

// lowerHeader returns the position of a row of text that names a column of numbers or times, for
// which the rows above it have no name. It returns 0 if the first rows have none.
func lowerHeader(rows []workbook.Row) int {
	const most = 10
	for i := 1; i < min(len(rows)-1, most); i++ {
		if len(rows[i].Cells) < 2 || slices.ContainsFunc(rows[i].Cells, func(c workbook.Cell) bool { return c.Type != workbook.Text }) {
			continue
		}
		above := usedColumns(rows[:i])
		for _, c := range rows[i].Cells {
			_, named := slices.BinarySearch(above, c.Column)
			if at, ok := findCell(rows[i+1], c.Column); ok && !named && rows[i+1].Cells[at].Type != workbook.Text && !isBlankCell(c) && !isMissing(c.Text) {
				return i
			}
		}
	}
	return 0
}

// usedColumns returns the columns in which some of the rows have a value, in ascending order.
func usedColumns(rows []workbook.Row) []int {
	used := map[int]bool{}
	for _, r := range rows {
		for _, c := range r.Cells {
			if !isBlankCell(c) {
				used[c.Column] = true
			}
		}
	}
	return slices.Sorted(maps.Keys(used))
}

// headOfRows returns the first used columns of some rows as the head of a CSV, with an empty row
// for each gap. index has the position among rows for each row of the head.
func headOfRows(rows []workbook.Row) (h head, index []int) {
	const most = 500 // columns; each takes memory in all rows
	var text []byte
	used := usedColumns(rows)
	used = used[:min(len(used), most)]
	for i, r := range rows {
		if i > 0 && r.Number > rows[i-1].Number+1 {
			text, index = append(text, strings.Repeat(`"",`, len(used)-1)+"\"\"\n"...), append(index, i)
		}
		for _, col := range used {
			var value []byte
			if at, ok := findCell(r, col); ok && r.Cells[at].Type < workbook.Error {
				value = r.Cells[at].Text
			} else if ok {
				value = []byte("#N/A")
			}
			text = append(appendQuoted(text, value), ',')
		}
		text[len(text)-1], index = '\n', append(index, i)
	}
	return splitRows(text, ',', math.MaxInt), index
}

func findCell(r workbook.Row, col int) (at int, ok bool) {
	return slices.BinarySearchFunc(r.Cells, col, func(c workbook.Cell, col int) int { return c.Column - col })
}

// upperRows returns those of the rows above a header that may be a part of it.
func upperRows(above []workbook.Row, header int) []workbook.Row {
	top := len(above)
	for up := 1; up < maxHeaderRows && top > 0; up++ {
		if n, _ := filledCells(above[top-1]); n < 2 || above[top-1].Number != header-up {
			break
		}
		top--
	}
	return above[top:]
}

// namesIn returns the names of the columns in the rows of a header.
func (s *sheet) namesIn(rows []workbook.Row) []string {
	texts := make([][]string, len(rows))
	for i, r := range rows {
		texts[i] = make([]string, len(s.columns))
		for _, c := range r.Cells {
			n, _ := strconv.ParseInt(string(c.Text), 10, 64)
			isName := i == len(rows)-1 || c.Type == workbook.Text || c.Type == workbook.Number && isYear(n)
			if isName && c.Column < len(s.places) && s.places[c.Column] > 0 {
				texts[i][s.places[c.Column]-1] = strings.Join(strings.Fields(string(c.Text)), " ")
			}
		}
	}
	return uniqueNames(joinNames(texts))
}

// beginsWithNames reports whether the first row is a header: if it would be in a CSV, or if it has
// only text, and dates above numbers. Codes above other text are no names, though. Years or weeks
// in a row are names, unless the next row counts up, too.
func beginsWithNames(rows []workbook.Row) bool {
	h, _ := headOfRows(rows)
	labels, apart := true, len(rows) == 1 || slices.ContainsFunc(h.rows[0], func(f headField) bool { return f.text != "" && f.name() })
	for _, c := range rows[0].Cells {
		below := workbook.Text
		if at, ok := findCell(rows[min(1, len(rows)-1)], c.Column); ok && len(rows) > 1 {
			below = rows[1].Cells[at].Type
		}
		labels = labels && (c.Type == workbook.Text || c.Type == workbook.Time && below == workbook.Number)
		apart = apart || below != workbook.Text
	}
	return hasNames(h.rows) || labels && apart || len(rows) > 1 && namesPeriods(rows[0]) && !namesPeriods(rows[1])
}

// namesPeriods reports whether a row is like Region, 2023, 2024 or Name, 1, 2, 3.
func namesPeriods(r workbook.Row) bool {
	n, first := 0, 0
	for _, c := range r.Cells {
		if c.Type == workbook.Text {
			continue
		}
		v, err := strconv.Atoi(string(c.Text))
		if n == 0 {
			first = v
		}
		if n++; err != nil || v != first+n-1 {
			return false
		}
	}
	return n >= 3 && first == 1 && n < len(r.Cells) || n >= 2 && isYear(int64(first))
}

// doubtOn returns a warning if no header was found above the rows, or one with numbers that may be
// values.
func doubtOn(names workbook.Row, rows []workbook.Row) string {
	if names.Cells == nil {
		return fmt.Sprintf("found no header, so the columns are c0, c1, …; header = true %s takes their names from row %d", sheetOptions, rows[0].Number)
	}
	at := slices.IndexFunc(names.Cells, func(c workbook.Cell) bool { return c.Type == workbook.Number })
	if at < 0 || namesPeriods(names) && !hasYears(rows, names.Cells[at].Column) {
		return ""
	}
	return fmt.Sprintf("took row %d as the header, although it has numbers; header = false %s reads it as values", names.Number, sheetOptions)
}

// hasYears reports whether most rows have a year in a column.
func hasYears(rows []workbook.Row, col int) bool {
	years := 0
	for _, r := range rows {
		if at, ok := findCell(r, col); ok {
			if n, _ := strconv.ParseInt(string(r.Cells[at].Text), 10, 64); isYear(n) {
				years++
			}
		}
	}
	return 2*years > len(rows)
}
