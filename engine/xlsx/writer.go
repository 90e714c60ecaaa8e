package xlsx

import (
	"archive/zip"
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"unicode/utf16"
	"unicode/utf8"

	"github.com/klauspost/compress/flate"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/files/format"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/files/workbook"
)

// writer writes a workbook with one sheet. Its strings are inline, so that it holds no rows.
type writer struct {
	format.Options
	zip     *zip.Writer
	sheet   io.Writer // nil before the first rows
	columns []column.Field
	letters []string // the column names A, B, …
	formats []string // the number formats of the styles from firstStyle on

	b      []byte // XML that is not written yet
	row    int
	digits string // row, formatted
	col    int
}

// The styles. Those for number formats follow them.
const (
	plainStyle = iota
	headerStyle
	firstStyle
)

// newWriter implements format.Format.NewWriter.
func newWriter(to io.Writer, columns []column.Field, o format.Options) (format.Writer, error) {
	o.Sheet = cmp.Or(o.Sheet, "Sheet1")
	if len(utf16.Encode([]rune(o.Sheet))) > 31 || strings.Trim(o.Sheet, "'") != o.Sheet ||
		strings.ContainsFunc(o.Sheet, func(c rune) bool { return c < ' ' || strings.ContainsRune(`\/?*[]:`, c) }) {
		return nil, fmt.Errorf(`%q is no name for a sheet: it has up to 31 characters, none of \ / ? * [ ] : and no ' at its ends`, o.Sheet)
	}
	if len(columns) > workbook.MaxColumns {
		return nil, fmt.Errorf("%d columns are too many: a sheet has 16,384, and CSV and Parquet any number", len(columns))
	}
	w := &writer{Options: o, zip: zip.NewWriter(to), columns: columns}
	w.zip.RegisterCompressor(zip.Deflate, func(to io.Writer) (io.WriteCloser, error) { return flate.NewWriter(to, 3) })
	for i := range columns {
		w.letters = append(w.letters, workbook.CellName(i+1, 0))
	}
	return w, nil
}

func (w *writer) Write(b *vector.Batch) error {
	columns := make([]*vector.Vec, b.Width())
	for i := range columns {
		columns[i] = b.Col(i)
		if digits := columns[i].FirstDigits(); digits != "" && columns[i].Type == column.Float {
			w.Rounds(w.columns[i].Name, digits)
		}
	}
	err := w.begin(columns)
	if w.row+b.Len() > workbook.MaxRows {
		return errors.New("a sheet has only 1,048,576 rows, with its header: write CSV or Parquet, or choose rows with WHERE or LIMIT")
	}
	for i := 0; i < b.Len() && err == nil; i++ {
		err = w.writeRow(func() { w.value(columns[w.col], i) })
	}
	return err
}

// writeRow writes a row. cell appends the cell of column w.col.
func (w *writer) writeRow(cell func()) (err error) {
	w.row++
	w.digits = strconv.Itoa(w.row)
	w.append(`<row r="`, w.digits, `">`)
	for w.col = 0; w.col < len(w.columns) && err == nil; w.col++ {
		cell()
		if len(w.b) >= 64<<10 {
			err = w.flush()
		}
	}
	w.append("</row>")
	return err
}

func (w *writer) append(texts ...string) {
	for _, s := range texts {
		w.b = append(w.b, s...)
	}
}

func (w *writer) flush() error {
	_, err := w.sheet.Write(w.b)
	w.b = w.b[:0]
	return err
}

// begin writes what comes before the first rows, if it has not yet. These give the columns their
// widths, since Excel shows ### for a number or date that does not fit.
func (w *writer) begin(first []*vector.Vec) (err error) {
	if w.sheet != nil {
		return nil
	}
	mainType := "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet.main+xml"
	if w.Macros {
		mainType = "application/vnd.ms-excel.sheet.macroEnabled.main+xml"
	}
	err = cmp.Or(w.part("[Content_Types].xml", contentTypes, mainType), w.part("_rels/.rels", rootRelationships),
		w.part("xl/workbook.xml", sheetList, appendEscaped(nil, w.Sheet)), w.part("xl/_rels/workbook.xml.rels", relationships))
	if err != nil {
		return err
	}
	if w.sheet, err = w.zip.Create("xl/worksheets/sheet1.xml"); err != nil {
		return err
	}
	w.append(prologue, `<worksheet xmlns="`+mainSpace+`">`)
	if !w.NoHeader {
		w.append(frozenHeader)
	}
	w.append("<cols>")
	for i, c := range w.columns {
		width := utf8.RuneCountInString(c.Name)
		for row := 0; first != nil && row < first[i].Len(); row++ {
			if v := first[i].Value(row); v.Valid {
				width = max(width, utf8.RuneCountInString(v.String()))
			}
		}
		w.b = fmt.Appendf(w.b, `<col min="%d" max="%[1]d" width="%d" customWidth="1"/>`, i+1, min(max(width, leastWidth(w.Kinds.At(i)))+2, 60))
	}
	w.append("</cols><sheetData>")
	if w.NoHeader {
		return nil
	}
	return w.writeRow(func() { w.styledText(w.columns[w.col].Name, headerStyle) })
}

func (w *writer) Close() error {
	if err := w.begin(nil); err != nil {
		return err
	}
	w.append("</sheetData></worksheet>")
	var formats, cells []byte
	for i, code := range w.formats {
		const firstCustom = 164
		formats = fmt.Appendf(formats, `<numFmt numFmtId="%d" formatCode="%s"/>`, firstCustom+i, appendEscaped(nil, code))
		cells = fmt.Appendf(cells, `<xf numFmtId="%d" fontId="0" fillId="0" borderId="0" xfId="0" applyNumberFormat="1"/>`, firstCustom+i)
	}
	if formats != nil {
		formats = fmt.Appendf(nil, `<numFmts count="%d">%s</numFmts>`, len(w.formats), formats)
	}
	return cmp.Or(w.flush(), w.part("xl/styles.xml", styles, formats, firstStyle+len(w.formats), cells), w.zip.Close())
}

// style returns the style for a number format, or a plain one if there are more than Excel takes.
func (w *writer) style(code string) int {
	const most = 200
	i := slices.Index(w.formats, code)
	if code == "" || i < 0 && len(w.formats) >= most && strings.Contains(code, `"`) { // only units can exceed the limit
		return plainStyle
	} else if i < 0 {
		i, w.formats = len(w.formats), append(w.formats, code)
	}
	return firstStyle + i
}

// part writes a part of the archive.
func (w *writer) part(name, template string, args ...any) error {
	f, err := w.zip.Create(name)
	if err == nil {
		_, err = fmt.Fprintf(f, prologue+template, args...)
	}
	return err
}

// The parts that hardly change.
const (
	prologue     = `<?xml version="1.0" encoding="UTF-8" standalone="yes"?>` + "\n"
	mainSpace    = "http://schemas.openxmlformats.org/spreadsheetml/2006/main"
	relatedSpace = "http://schemas.openxmlformats.org/officeDocument/2006/relationships"
	packageSpace = "http://schemas.openxmlformats.org/package/2006"

	contentTypes = `<Types xmlns="` + packageSpace + `/content-types">` +
		`<Default Extension="rels" ContentType="application/vnd.openxmlformats-package.relationships+xml"/>` +
		`<Default Extension="xml" ContentType="application/xml"/><Override PartName="/xl/workbook.xml" ContentType="%s"/>` +
		`<Override PartName="/xl/worksheets/sheet1.xml" ContentType="application/vnd.openxmlformats-officedocument.spreadsheetml.worksheet+xml"/>` +
		`<Override PartName="/xl/styles.xml" ContentType="application/vnd.openxmlformats-officedocument.spreadsheetml.styles+xml"/></Types>`
	rootRelationships = `<Relationships xmlns="` + packageSpace + `/relationships">` +
		`<Relationship Id="rId1" Type="` + relatedSpace + `/officeDocument" Target="xl/workbook.xml"/></Relationships>`
	relationships = `<Relationships xmlns="` + packageSpace + `/relationships">` +
		`<Relationship Id="rId1" Type="` + relatedSpace + `/worksheet" Target="worksheets/sheet1.xml"/>` +
		`<Relationship Id="rId2" Type="` + relatedSpace + `/styles" Target="styles.xml"/></Relationships>`
	sheetList = `<workbook xmlns="` + mainSpace + `" xmlns:r="` + relatedSpace + `"><bookViews><workbookView/></bookViews>` +
		`<sheets><sheet name="%s" sheetId="1" r:id="rId1"/></sheets></workbook>`
	frozenHeader = `<sheetViews><sheetView workbookViewId="0">` +
		`<pane ySplit="1" topLeftCell="A2" activePane="bottomLeft" state="frozen"/></sheetView></sheetViews>`
	styles = `<styleSheet xmlns="` + mainSpace + `">%s` +
		`<fonts count="2"><font><sz val="11"/><name val="Calibri"/></font><font><b/><sz val="11"/><name val="Calibri"/></font></fonts>` +
		`<fills count="2"><fill><patternFill patternType="none"/></fill><fill><patternFill patternType="gray125"/></fill></fills>` +
		`<borders count="1"><border><left/><right/><top/><bottom/><diagonal/></border></borders>` +
		`<cellStyleXfs count="1"><xf numFmtId="0" fontId="0" fillId="0" borderId="0"/></cellStyleXfs>` +
		`<cellXfs count="%d"><xf numFmtId="0" fontId="0" fillId="0" borderId="0" xfId="0"/>` +
		`<xf numFmtId="0" fontId="1" fillId="0" borderId="0" xfId="0" applyFont="1"/>%s</cellXfs>` +
		`<cellStyles count="1"><cellStyle name="Normal" xfId="0" builtinId="0"/></cellStyles></styleSheet>`
)
