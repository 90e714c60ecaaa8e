package xlsx

import (
	"bytes"
	"strconv"

	"github.com/eau2db/eau2/internal/files/workbook"
)

// rowReader reads the rows of a sheet. It ignores the dimension that the sheet states, which
// is often wrong.
type rowReader struct {
	*book
	x       *scanner
	row     workbook.Row
	text    []byte // the text of the row's cells
	value   []byte // the current cell's raw value
	formula []byte // the current cell's formula
	total   int64  // bytes of the text of all rows
}

// readRows passes the rows of a sheet to yield, and returns the merged cells that span rows.
func (b *book) readRows(x *scanner, yield func(workbook.Row) error) (merged []workbook.Range) {
	r := &rowReader{book: b, x: x}
	for name := range x.elements {
		switch string(name) {
		case "sheetData":
			for range x.elements {
				r.readRow()
				if r.total += int64(len(r.text)); r.total > workbook.Limit(b.File.Size()) { // each cell may repeat a long string
					x.fail(workbook.TooLarge(b.File.Size()))
				}
				if len(r.row.Cells) > 0 && x.err == nil {
					x.fail(yield(r.row))
				}
			}
		case "mergeCell":
			if m, _ := workbook.ParseRange(x.attr("ref")); m.Bottom > m.Top {
				b.use(x, entryBytes)
				merged = append(merged, m)
			}
		}
	}
	return merged
}

// readRow reads a row element. Rows and cells without a position follow the one before.
func (r *rowReader) readRow() {
	x, number, col := r.x, r.row.Number+1, 0
	if given := x.raw("r"); given != nil {
		number = index(given)
	}
	if number <= r.row.Number || number > workbook.MaxRows {
		x.damaged("after row %d comes one that is out of order, or beyond the %d rows of a sheet", r.row.Number, workbook.MaxRows)
	}
	r.row, r.text = workbook.Row{Number: number, Cells: r.row.Cells[:0]}, r.text[:0]
	for name := range x.elements {
		if string(name) != "c" {
			x.skip()
			continue
		}
		next, ok := col+1, col < workbook.MaxColumns
		if given := x.raw("r"); given != nil {
			var row int
			if next, row, ok = workbook.ParseCell(given); col == 0 && row > number {
				r.row.Number = row // only the cells have positions
			}
		}
		if !ok || next <= col {
			x.damaged("a cell of row %d is out of order, or beyond the %d columns of a sheet", number, workbook.MaxColumns)
		}
		col = next
		if c, ok := r.readCell(col); ok {
			r.row.Cells = append(r.row.Cells, c)
			if len(r.text) > maxToken {
				x.fail(errToken)
			}
		}
	}
}

// general is the format of the cells of a workbook without styles.
var general numberFormat

// readCell reads a c element. ok is false if it has only a style.
func (r *rowReader) readCell(col int) (c workbook.Cell, ok bool) {
	x, format, stored := r.x, &general, byte('n')
	c.Column = col
	if style := index(x.raw("s")); style >= 0 && style < len(r.formats) {
		format = &r.formats[style]
	} else if len(r.formats) > 0 {
		format = &r.formats[0]
	}
	if t := x.raw("t"); len(t) == 1 {
		stored = t[0]
	} else if len(t) > 1 { // str or inlineStr
		stored = 't'
	}
	found := false
	r.value = r.value[:0]
	for name := range x.elements {
		switch string(name) {
		case "v":
			r.value, found = unescape(x.content(r.value[:0]), 0), true
		case "is":
			r.value, found, stored = x.richText(r.value[:0]), true, 't'
		case "f":
			r.formula = x.content(r.formula[:0])
			c.Formula, c.Terms = true, termsOf(r.formula, col, r.row.Number)
		default:
			x.skip()
		}
	}
	value, from := r.value, len(r.text)
	if stored != 't' {
		value = bytes.TrimSpace(value)
		found = len(value) > 0
	}
	switch {
	case !found, c.Formula && r.stale && stored == 'n' && string(value) == "0": // XlsxWriter stores 0 for all
		c.Type = workbook.Uncomputed
		return c, c.Formula
	case stored == 's':
		if i := index(value); i >= 0 && i < len(r.strings.ends) {
			shared, err := r.strings.at(i)
			x.fail(err)
			c.Type, r.text = workbook.Text, append(r.text, shared...)
		} else {
			x.damaged("a cell of row %d refers to a string that is missing", r.row.Number)
		}
	case stored == 'b':
		c.Type, r.text = workbook.Bool, strconv.AppendBool(r.text, string(value) == "1" || string(value) == "true")
	case stored == 'n':
		c.Type, r.text = format.appendNumber(r.text, value, r.date1904)
	case stored == 'd':
		c.Type, r.text = format.appendISO(r.text, value)
	case stored == 'e':
		c.Type, r.text = workbook.Error, append(r.text, value...)
	default:
		c.Type, r.text = workbook.Text, append(r.text, value...)
	}
	c.Text, c.Unit = r.text[from:], format.unit
	return c, true
}

// index returns the number with these digits, or -1.
func index(digits []byte) (n int) {
	if len(digits) == 0 || len(digits) > 9 {
		return -1
	}
	for _, c := range digits {
		if c-'0' > 9 {
			return -1
		}
		n = 10*n + int(c-'0')
	}
	return n
}
