package sor

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"
	"strings"
	"unicode"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/times"
)

// headRows is the number of rows from which a read detects the layout.
const headRows = 100

// head has the first rows of a CSV.
type head struct {
	text  []byte
	rows  [][]headField
	lines []span // of the rows in text, with their line breaks
	width int    // fields in most rows
	// returns says that some of their lines end with \r.
	returns bool
}

// headField is a value of the first rows.
type headField struct {
	text    string
	value   column.Value
	missing bool // the text is a NULL marker for numbers, such as n/a
	torn    bool // it begins or ends within quotes
	loose   bool // it begins with a quote, but is not in quotes
}

// newHead splits the first rows of text at a delimiter.
func newHead(text []byte, delimiter byte) head { return splitRows(text, delimiter, headRows) }

// splitRows splits up to limit rows of text at a delimiter.
func splitRows(text []byte, delimiter byte, limit int) head {
	h, f, widths := head{text: text}, csvText{delimiter: delimiter}, map[int]int{}
	for at := 0; at < len(text) && len(h.rows) < limit; {
		line := text[at:]
		n := f.end(line, true)
		place := span{at, at + min(n+1, len(line))}
		at = place.hi
		h.returns = h.returns || n < len(line) && line[n] == '\r'
		fields, err := f.split(line[:n], nil)
		if err != nil || len(fields) == 0 {
			continue
		}
		row := make([]headField, len(fields))
		for i, v := range fields {
			t := line[v.start:v.end]
			row[i] = headField{text: string(trimBlanks(t)), value: f.parse(t, v.quoted), torn: !v.quoted && bytes.Count(t, []byte{'"'})%2 != 0}
			row[i].loose = !v.quoted && bytes.HasPrefix(trimBlanks(t), []byte{'"'})
			if v.quoted {
				row[i].text = string(f.unescape(nil, t))
			}
			if row[i].missing = !row[i].value.Valid && row[i].text != ""; row[i].missing {
				row[i].value = column.StringValue(row[i].text)
			}
		}
		h.rows, h.lines = append(h.rows, row), append(h.lines, place)
		if len(row) > 1 || !strings.HasPrefix(row[0].text, "#") {
			widths[len(row)]++
		}
	}
	if h.width = tableWidth(widths); h.width == 0 && len(h.rows) > 0 {
		h.width = 1
	}
	return h
}

// tableWidth returns the number of fields in the rows of a table, given how many rows have a number
// of fields. It is 1 if most have one. Otherwise it is that of the rows with most fields together,
// as there may be more rows above a table than in it, but they are narrow. A single row says
// nothing if others are alike.
func tableWidth(widths map[int]int) (width int) {
	most, rows := 0, 0
	for w, n := range widths {
		fields := w * n
		if n == 1 {
			fields = 0
		}
		if fields > most || fields == most && w > width {
			width, most = w, fields
		}
		if w > 1 {
			rows = max(rows, n)
		}
	}
	if widths[1] > rows {
		return 1
	}
	return width
}

// separatorLine returns the delimiter that a first line such as sep=; names, and the length of the
// line. Spreadsheets read and write it.
func separatorLine(text []byte) (delimiter byte, n int) {
	line, _, _ := bytes.Cut(text, []byte{'\n'})
	name := bytes.Trim(trimReturn(line), `"`)
	if len(name) != 5 || !bytes.EqualFold(name[:4], []byte("sep=")) {
		return 0, 0
	}
	return name[4], min(len(line)+1, len(text))
}

// ctrlA is the delimiter of Hive.
const ctrlA = 1

// delimiterOf returns the delimiter that gives most rows the same number of fields, and more than
// one. A text with decimal commas between semicolons has both, so the semicolon comes first. Of a
// comma and a bar, the one that gives more numbers wins.
func delimiterOf(text []byte, o CSVOptions) byte {
	best, most, numbers := byte(','), 0, 0
	for _, d := range []byte{ctrlA, '\t', ';', '|', ','} {
		if bytes.IndexByte(text, d) < 0 {
			continue
		}
		as := text
		if o.Separator = string(d); o.rewrites() {
			as = rewritten(text, o)
		}
		h := newHead(as, d)
		same, found := h.regular(func(f headField) bool { return !f.torn }), h.numbers()
		if h.width > 1 && h.titles() >= 0 && (same > most || same == most && best == '|' && found > numbers) {
			best, most, numbers = d, same, found
		}
	}
	return best
}

// regular returns the number of rows that are as wide as most, and have only fields that are good.
func (h *head) regular(good func(headField) bool) (n int) {
	for _, r := range h.rows {
		if len(r) == h.width && !slices.ContainsFunc(r, func(f headField) bool { return !good(f) }) {
			n++
		}
	}
	return n
}

// escapes reports whether a backslash before a quote makes it a part of its value: whether more
// rows then have regular fields.
func escapes(text []byte, delimiter byte) bool {
	at := bytes.Index(text, []byte(`\"`))
	if at < 0 {
		return false
	}
	text = text[bytes.LastIndexByte(text[:at], '\n')+1:]
	plain, escaped := newHead(text, delimiter), newHead(rewritten(text, CSVOptions{Separator: string([]byte{delimiter}), Escape: `\`}), delimiter)
	closed := func(f headField) bool { return !f.loose }
	return escaped.regular(closed) > plain.regular(closed)
}

// numbers returns the number of fields that are numbers. It returns 0 if others have bars between
// digits, as decimal commas between bars do when they are taken for delimiters.
func (h *head) numbers() (n int) {
	for _, r := range h.rows {
		for _, f := range r {
			at := strings.IndexByte(f.text, '|')
			switch {
			case f.value.Valid && f.value.Type != column.String:
				n++
			case at > 0 && at+1 < len(f.text) && isDigit(f.text[at-1]) && isDigit(f.text[at+1]):
				return 0
			}
		}
	}
	return n
}

// titles returns the number of rows above the header, or above the first values: the title of a
// report, comments, and rows without a value. It returns -1 if the first row is narrower than the
// others, but no title.
func (h *head) titles() int {
	if i := h.belowPreamble(); i > 0 {
		return i
	}
	for i, r := range h.rows {
		names := h.rows[i:]
		if len(r) == h.width && hasNames(names) && (numbersBelow(names) || i > 0 && h.hasTitles(i)) {
			return i
		}
		if n := filled(r); n > h.width/2 && len(r) >= h.width && !strings.HasPrefix(r[0].text, "#") {
			break
		}
	}
	first := max(0, slices.IndexFunc(h.rows, func(r []headField) bool {
		return filled(r) > 0 && (len(r) == h.width || !strings.HasPrefix(r[0].text, "#"))
	}))
	if len(h.rows) > 0 && len(h.rows[first]) == 1 && h.width > 1 {
		return -1
	}
	return first
}

// belowPreamble returns the number of the header row, if it stands below rows such as
// "Account,123,," or "Printed 2025-01-02,,,". Spreadsheets pad these to the width of the table, so
// they differ from it in having fewer values, or in an empty row below them. It returns 0 if there
// is no such row.
func (h *head) belowPreamble() int {
	const fullRows = 10 // at most, in a preamble
	most, full := 0, 0  // values in a row above; rows without padding
	named := false      // one of the rows may have the names
	for i, r := range h.rows {
		rows, n := h.rows[i:], filled(r)
		apart := i > 0 && (filled(h.rows[i-1]) == 0 || h.lines[i-1].hi < h.lines[i].lo)
		switch {
		case i == 0 || len(r) != h.width || n <= h.width/2 || full > 0 && !apart || !hasNames(rows):
		case full > 0:
			if numbersBelow(rows) && !numbersBelow(h.rows[:i]) && slices.ContainsFunc(slices.Concat(h.rows[:i]...), func(f headField) bool { return f.isFigure() }) {
				return i
			}
		case n > most && (numbersBelow(rows) || apart && (!named || most <= h.width/2) || len(rows) > 1 && most == 1 && h.width > 2):
			return i
		}
		if n >= h.width || len(r) >= h.width && r[h.width-1].text != "" && n > h.width/2 {
			full++
		}
		if full > fullRows || n > 1 && r[slices.IndexFunc(r, func(f headField) bool { return f.text != "" })].isFigure() {
			break
		}
		most, named = max(most, n), named || hasNames(rows)
	}
	return 0
}

// hasTitles reports whether the rows before row i are titles above a table of text: they are short
// and at most half as wide, or only their first fields have a value, which can be no name, and the
// next two rows are complete.
func (h *head) hasTitles(i int) bool {
	for _, r := range h.rows[:i] {
		if filled(r) > 1 && (filled(r) > h.width/2 || len(r) == h.width) || filled(r) == 1 && (r[0].text == "" || h.width == 2 && !strings.Contains(r[0].text, " ")) {
			return false
		}
	}
	return i+1 < len(h.rows) && len(h.rows[i]) == h.width && len(h.rows[i+1]) == h.width
}

// filled returns the number of fields that have a value.
func filled(row []headField) (n int) {
	for _, f := range row {
		if f.text != "" {
			n++
		}
	}
	return n
}

// names finds the header, unless the caller says that there are none. It returns the position of
// the first row with values.
func (h *head) names(l *Layout, given Header) (start int) {
	row := 0
	if given == AnyHeader {
		row = max(h.titles(), 0)
	}
	if row > 0 {
		start = h.lines[row-1].hi
	}
	rows := h.rows[row:]
	l.Tail = h.width > 1 && !slices.ContainsFunc(rows, func(r []headField) bool { return len(r) >= h.width && r[h.width-1] != headField{} })
	if given == NoHeader || len(rows) == 0 || given == AnyHeader && !hasNames(rows) {
		return start
	}
	line, names, width := h.lines[row], rows[0], h.width
	if l.Tail {
		width--
		names = names[:min(len(names), width)]
	}
	if len(names) == width-1 && !slices.ContainsFunc(rows[1:], func(r []headField) bool { return len(r) != h.width }) {
		names = slices.Insert(slices.Clone(names), 0, headField{}) // R gives the names of rows none
	}
	for len(names) < width {
		names = append(slices.Clip(names), headField{})
	}
	if l.Header = nil; len(names) > 1 && (given == WithHeader || usual(names) || numbersBelow(rows)) {
		l.Header = bytes.Clone(bytes.TrimRight(h.text[line.lo:line.hi], "\r\n"))
	}
	var texts []string
	for _, f := range names {
		texts = append(texts, f.text)
	}
	l.Names = append(l.Names, uniqueNames(texts)...)
	if len(rows) > 1 && isRule(rows[1]) {
		return h.lines[row+1].hi
	}
	return line.hi
}

// uniqueNames returns the names of columns for the texts of a header: c0, c1, … for empty ones,
// and with _2, _3, … for those that recur.
func uniqueNames(texts []string) (names []string) {
	next := map[string]int{} // the number to try for a name that is taken
	for i, text := range texts {
		name := cmp.Or(strings.TrimSpace(text), fmt.Sprintf("c%d", i))
		unique := name
		for ; next[unique] > 0; next[name]++ {
			unique = fmt.Sprintf("%s_%d", name, next[name])
		}
		next[unique], names = 2, append(names, unique)
	}
	return names
}

// isRule reports whether a row is a line drawn below the names, as sqlcmd and Markdown have it.
func isRule(row []headField) bool {
	drawn := false
	for _, f := range row {
		if strings.Trim(f.text, "-=+: ") != "" {
			return false
		}
		drawn = drawn || strings.Contains(f.text, "---")
	}
	return drawn
}

// hasNames reports whether the first of the rows is a header: text above other values, or text
// that does not recur in its column.
func hasNames(rows [][]headField) bool {
	named, above, again := false, figuresBelow(rows, true), false
	for i := range rows[0] {
		head := &rows[0][i]
		if !head.name() && !labels(rows, i) && !(head.value.Type == column.String && standsOut(rows, i)) {
			return false
		}
		named = named || head.text != ""
		again = again || head.text != "" && !above && recurs(rows, i)
	}
	return named && (!again || usual(rows[0]))
}

// usual reports whether one of the values is a usual name of a column.
func usual(row []headField) bool {
	return slices.ContainsFunc(row, func(f headField) bool { return usualNames[strings.ToLower(f.text)] })
}

// usualNames has common column names that are also values in lists of columns.
var usualNames = setOf("attribute category code column column_name count data_type date description field field_name format id key label length name note " +
	"notes number parameter property size status text time title type unit units value variable")

// recurs reports whether the first value of column i is one of its other values, and they do not
// all differ, as names in a list of columns do.
func recurs(rows [][]headField, i int) bool {
	const few = 5
	seen, again, twice := map[string]bool{}, false, len(rows) <= few
	for _, r := range rows[1:] {
		if i < len(r) {
			again = again || r[i].text == rows[0][i].text
			twice = twice || seen[r[i].text]
			seen[r[i].text] = true
		}
	}
	return again && twice
}

// standsOut reports whether the first value of column i begins like a number, and the next one does
// not.
func standsOut(rows [][]headField, i int) bool {
	for _, r := range rows[1:] {
		if i < len(r) && r[i].text != "" {
			return !r[i].numeric()
		}
	}
	return numbersBelow(rows)
}

// numbersBelow reports whether a name in the first row stands above nothing but numbers,
// amounts or times. Totals and notes below them do not count.
func numbersBelow(rows [][]headField) bool { return figuresBelow(rows, false) }

// figuresBelow is numbersBelow. mostly allows a word, such as "pending", for every three figures.
func figuresBelow(rows [][]headField, mostly bool) bool {
	if len(rows) == 0 {
		return false
	}
columns:
	for i := range rows[0] {
		head, numbers, words := &rows[0][i], 0, 0
		if !head.name() || head.text == "" || head.missing {
			continue
		}
		period := head.isFigure() // Jan 2024 is a name above numbers, and a value above dates
		for _, r := range rows[1:] {
			switch {
			case r[0] == rows[0][0] && slices.Equal(r, rows[0]): // the header again
			case i >= len(r) || r[i].text == "" || r[i].missing:
			case r[i].value.Valid && r[i].value.Type != column.String, !period && r[i].isFigure():
				numbers++
			case numbers > 0 && r[i].text != head.text && (filled(r) == 1 && len(rows[0]) > 1 || totalsLabel(r) >= 0):
			case numbers > 0 && r[i].text != head.text && mostly:
				words++
			default:
				continue columns
			}
		}
		if numbers > 0 && numbers >= 3*words {
			return true
		}
	}
	return false
}

// labels reports whether the first value of column i begins like a number, and is a name: text
// above numbers, or one of several years above nothing, or above numbers that are not all years.
func labels(rows [][]headField, i int) bool {
	head := &rows[0][i]
	next := func(k int) bool { return k >= 0 && k < len(rows[0]) && rows[0][k].year() }
	if !head.year() && head.value.Type != column.String || head.year() && !next(i-1) && !next(i+1) {
		return false
	}
	numbers, others, years := 0, 0, 0
	for _, r := range rows[1:] {
		switch {
		case i >= len(r) || !r[i].value.Valid || r[i].missing:
		case head.year() && r[i].year():
			years++
		case r[i].value.Type == column.String:
			others++
		default:
			numbers++
		}
	}
	return numbers > others || head.year() && numbers+others+years == 0 && len(rows) > 1
}

// name reports whether the value may be the name of a column.
func (f *headField) name() bool {
	return f.text == "" || f.value.Valid && f.value.Type == column.String && !f.numeric()
}

// numeric reports whether the value begins like a number.
func (f *headField) numeric() bool { return strings.ContainsRune("0123456789+-.", rune(f.text[0])) }

// isFigure reports whether the value is not a word: a number or a BOOL, or an amount or a time in
// any spelling, such as $1,250.00, 15-Jan-24 or 10:30.
func (f *headField) isFigure() bool {
	if f.value.Valid && f.value.Type != column.String {
		return true
	}
	digits, letters := 0, 0
	for _, c := range f.text {
		if c >= '0' && c <= '9' {
			digits++
		} else if unicode.IsLetter(c) {
			letters++
		}
	}
	if digits == 0 || letters == 0 || f.numeric() && digits >= letters {
		return digits > 0
	}
	_, dayFirst := times.Parse(f.text, times.DayFirst|times.ShortYears)
	_, monthFirst := times.Parse(f.text, times.MonthFirst|times.ShortYears)
	return dayFirst || monthFirst
}

// year reports whether the value is a recent year.
func (f *headField) year() bool {
	return f.value.Valid && f.value.Type == column.Int && isYear(f.value.Int)
}

func isYear(n int64) bool { return n >= 1800 && n <= 2200 }
