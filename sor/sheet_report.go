package sor

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/files/readoptions"
	"github.com/eau2db/eau2/internal/files/workbook"
)

// cells counts some cells of a sheet, for a warning.
type cells struct {
	n      int64
	first  string // such as "n/a" in C5
	bounds workbook.Range
}

func (c *cells) add(row int, cell workbook.Cell) {
	if isBlankCell(cell) {
		return
	}
	if c.n++; c.n == 1 {
		c.first = workbook.CellName(cell.Column, row)
		if len(cell.Text) > 0 {
			c.first = excerpt(cell.Text) + " in " + c.first
		}
	}
	c.bounds = c.bounds.With(cell.Column, row)
}

func (c *cells) addRows(rows []workbook.Row) {
	for _, r := range rows {
		for _, cell := range r.Cells {
			c.add(r.Number, cell)
		}
	}
}

// describe returns the number of the cells and the first one.
func (c *cells) describe(what string) string {
	if c.n == 1 {
		return fmt.Sprintf("1 %s (%s)", what, c.first)
	}
	return fmt.Sprintf("%s (first %s)", count(c.n, what), c.first)
}

// sheetColumn is what the types of its cells say about a column.
type sheetColumn struct {
	ofType  [workbook.Error]cells
	numeric cells // text that is spelled like a number
	markers cells // text such as n/a, which is NULL among numbers
	percent cells // text such as 15%
	alone   int64 // text cells that are the only ones of their rows
	blanks  bool  // some text cells look empty
	sums    bool  // some formula adds up other rows of the column
	notes   notes

	unit  string   // the unit of the first number that has one
	units [2]cells // the numbers with that unit, and those with others
}

func (c *sheetColumn) addNumber(row int, cell workbook.Cell) {
	c.ofType[workbook.Number].add(row, cell)
	if cell.Unit == "" {
		return
	}
	to := &c.units[1]
	if c.unit = cmp.Or(c.unit, cell.Unit); c.unit == cell.Unit {
		to = &c.units[0]
	}
	if to.n == 0 {
		to.add(row, workbook.Cell{Column: cell.Column, Text: []byte(cell.Unit)})
	}
}

// addText notes a text cell. It must stay text, however it is spelled, unless the caller has said
// that numbers have a decimal comma.
func (c *sheetColumn) addText(row int, cell workbook.Cell, comma bool) {
	c.ofType[workbook.Text].add(row, cell)
	c.blanks = c.blanks || isBlankCell(cell)
	if bytes.HasSuffix(cell.Text, []byte("%")) {
		c.percent.add(row, cell)
	}
	switch v := (csvText{}).parse(cell.Text, true); {
	case !v.Valid:
		c.markers.add(row, cell)
	case v.Type == column.String:
	case v.Type == column.Bool || len(trimBlanks(cell.Text)) < len(cell.Text):
		c.notes |= hasText
	default:
		c.numeric.add(row, cell)
		c.notes |= when(!comma || v.Type != column.Float, hasTextNumber)
	}
}

// allNotes returns the notes on all cells.
func (c *sheetColumn) allNotes() notes {
	return c.notes | when(c.ofType[workbook.Duration].n > c.ofType[workbook.Number].n+c.ofType[workbook.Text].n, hasDurations)
}

// sheetWarning is a warning about one workbook. Those with the same topic are alike.
type sheetWarning struct{ topic, text string }

// report adds to r what was lost: one warning for each topic, however many workbooks there are.
func (all sheets) report(r *Report, o *Options) {
	if all == nil {
		return
	}
	r.options = sheetOptions
	for i := range r.Problems {
		all.locate(&r.Problems[i])
	}
	for i := range r.Totals { // the cells have no quotes
		r.Totals[i].Row = strings.ReplaceAll(r.Totals[i].Row, `\"`, "")
	}
	r.SQL.MapPlaces(func(at readoptions.Place) readoptions.Place {
		p := Problem{File: at.File, Line: at.Line, Offset: at.Offset}
		all.locate(&p)
		return p.place()
	})
	for _, s := range all {
		warnings := s.warnings()
		if t := s.subtotals; t.n > 0 && !slices.ContainsFunc(r.Totals, func(t Totals) bool { return t.Among }) {
			warnings = append(warnings, sheetWarning{"subtotals", fmt.Sprintf(
				"%s may have totals or subtotals, which sums count again; a WHERE must leave out all such rows, and totals = "+
					"'keep' %s says that they are meant",
				t.describe("row"), sheetOptions)})
		}
		var ofColumns []columnWarning
		for i, at := range s.order {
			if i < len(r.Fields) && !o.unused(i) {
				ofColumns = append(ofColumns, s.columns[at].warnings(r, i, o)...)
			}
		}
		r.workbooks = append(r.workbooks, workbookWarnings{s.file, warnings, ofColumns})
	}
	r.Sheets = append(r.Sheets, joinWorkbooks(r.workbooks, readoptions.Statement{})...)
}

// workbookWarnings has all warnings about one workbook.
type workbookWarnings struct {
	file      string
	ofSheet   []sheetWarning
	ofColumns []columnWarning
}

// joinWorkbooks returns one warning for each topic that concerns a statement.
func joinWorkbooks(all []workbookWarnings, statement readoptions.Statement) (joined []string) {
	var first []sheetWarning
	files := map[string]int64{}
	isUnread := func(w columnWarning) bool { return !statement.Reads(w.column) }
	for _, s := range all {
		ofColumns := joinColumns(slices.DeleteFunc(slices.Clone(s.ofColumns), isUnread))
		for _, w := range slices.Concat(s.ofSheet, ofColumns) {
			if files[w.topic]++; files[w.topic] == 1 && len(all) > 1 {
				first = append(first, sheetWarning{w.topic, s.file + ": " + w.text})
			} else if files[w.topic] == 1 {
				first = append(first, w)
			}
		}
	}
	for _, w := range first {
		if n := files[w.topic] - 1; n > 0 {
			w.text += "; likewise in " + count(n, "other file")
		}
		joined = append(joined, w.text)
	}
	return joined
}

const sheetOptions = "in read_xlsx(…) or LOAD … WITH (…)"

// warnings returns those about the sheet as a whole.
func (s *sheet) warnings() (all []sheetWarning) {
	warn := func(n int64, format string, args ...any) {
		if n > 0 {
			all = append(all, sheetWarning{format, fmt.Sprintf(format, args...)})
		}
	}
	if n := len(s.Others); n > 0 {
		var others []column.Field
		for _, name := range s.Others {
			others = append(others, column.Field{Name: quoted(name)})
		}
		warn(1, "read the sheet %s, and not %s; sheet = %s %s chooses another", quoted(s.Name), namesOf(others), others[0].Name, sheetOptions)
	}
	for i, c := range []cells{s.above, s.beside} {
		warn(c.n, "left out %s "+[]string{"above", "beside"}[i]+" the table in %s; range = '%s', header = false %s reads that part",
			c.describe("cell"), s.table, c.bounds, sheetOptions)
	}
	warn(s.below.n, "left out %s below the table in %s, as notes or totals; range = '%s' %s reads them as rows",
		s.below.describe("cell"), s.table, s.table.With(s.table.Left, s.below.bounds.Bottom), sheetOptions)
	warn(int64(len(s.doubt)), "%s", s.doubt)
	warn(s.empty.n, "left out %s within the table; range = '%s' %s keeps empty rows as NULLs", s.empty.describe("empty row"), s.table, sheetOptions)
	warn(s.errors.n, "read %s as NULL; all_varchar = true %s keeps errors as text", s.errors.describe("error"), sheetOptions)
	warn(s.uncomputed.n, "read %s as NULL, because the file has no results; open and save it in Excel or LibreOffice, which compute them",
		s.uncomputed.describe("formula"))
	merged := slices.DeleteFunc(slices.Clone(s.Merged), func(m workbook.Range) bool {
		return m.Bottom <= s.header || m.Top > s.table.Bottom || !s.table.HasColumn(m.Left)
	})
	if len(merged) > 0 {
		warn(1, "merged cells such as %s have their value in the first row, and NULL below; "+
			"LAST_VALUE(… IGNORE NULLS) OVER (ROWS UNBOUNDED PRECEDING) fills a column down", merged[0])
	}
	return all
}

// columnWarning is a warning about one column of a sheet.
type columnWarning struct {
	column, text string
	cause
}

// cause is the same for the warnings of several columns that one can stand for.
type cause struct {
	format string
	row    int // the row of the first text in the column; 0 if any row is the same cause
}

// joinColumns returns one warning for each cause. It names all columns, and describes the first.
func joinColumns(all []columnWarning) (joined []sheetWarning) {
	var first []columnWarning
	columns := map[cause][]column.Field{}
	for _, w := range all {
		if columns[w.cause] == nil {
			first = append(first, w)
		}
		columns[w.cause] = append(columns[w.cause], column.Field{Name: w.column})
	}
	for _, w := range first {
		text, alike := "column "+w.column+": "+w.text, columns[w.cause]
		if len(alike) > 1 {
			text += fmt.Sprintf("; likewise in %s: %s", count(int64(len(alike)-1), "other column"), namesOf(alike[1:]))
		}
		joined = append(joined, sheetWarning{fmt.Sprint(alike, w.format), text})
	}
	return joined
}

// warnings returns those about the column, which is number i in a report.
func (c *sheetColumn) warnings(r *Report, i int, o *Options) (all []columnWarning) {
	f, kind := r.Fields[i], r.Kinds[i]
	warn := func(format string, args ...any) {
		all = append(all, columnWarning{f.Name, fmt.Sprintf(format, args...), cause{format, c.ofType[workbook.Text].bounds.Top}})
	}
	numbers, bools, dates, texts := &c.ofType[workbook.Number], &c.ofType[workbook.Bool], &c.ofType[workbook.Time], &c.ofType[workbook.Text]
	realText := texts.n > c.markers.n
	if c.markers.n > 0 && (f.Type != column.String || kind.IsNumber()) {
		const format = "read %s as NULL; all_varchar = true %s keeps text"
		all = append(all, columnWarning{f.Name, fmt.Sprintf(format, c.markers.describe("text cell"), sheetOptions), cause{format: format}})
	}
	if c.units[1].n > 0 {
		warn("its formats show different units, %s and %s, but only the numbers are read", c.units[0].first, c.units[1].first)
	}
	if f.Type == column.Float && !r.typed[i] && realText && numbers.n > 0 {
		warn("it has numbers, and text such as %s; calculations count that text as numbers, unlike SUM in Excel", texts.first)
	}
	if r.typed[i] || f.Type != column.String {
		return all
	}
	other := cmp.Or(dates.first, c.ofType[workbook.Duration].first, texts.first)
	switch {
	case numbers.n > 0 && kind.IsNumber() && c.percent.n > 0:
		warn("it has numbers, in which 1 is 100%%, and text such as %s, in which 100 is; IF(ENDS_WITH(x, '%%'), x / 100, x + 0) puts them on one scale",
			c.percent.first)
	case numbers.n > 0 && kind.IsNumber() && realText:
		warn("it has numbers, and text such as %s, and is %s; calculations count that text as numbers, unlike SUM in Excel",
			cmp.Or(c.numeric.first, other), kind)
	case numbers.n > 0 && !kind.IsNumber():
		warn("read %s as text, because of %s; TRY_CAST(… AS DOUBLE) gives the numbers", numbers.describe("number"), cmp.Or(other, bools.first, "another file"))
	case dates.n > 0 && realText && o.Dates == "":
		warn("it has dates or times, and text such as %s; for text such as 25/03/2024, dates = 'dmy' or 'mdy' %s says which comes first",
			texts.first, sheetOptions)
	case bools.n > 0:
		warn("read %s as text, because of %s; they are 'true' and 'false'", bools.describe("boolean"), cmp.Or(other, "another file"))
	}
	return all
}

// quoted returns a name as a string of SQL.
func quoted(name string) string { return "'" + strings.ReplaceAll(name, "'", "''") + "'" }
