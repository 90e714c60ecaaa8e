package sor

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
)

// headRows is the number of rows from which a read detects the layout.
const headRows = 100

// head has the first rows of a CSV.
type head struct {
	text  []byte
	rows  [][]headField
	lines []span // the bounds of the rows in text, with their line breaks
	width int    // fields in most rows
	// returns says that some of their lines end with \r.
	returns bool
	skipped int  // lines of the file before text
	padded  bool // a short header lacks its last names, as null_padding says
	renamed bool // the caller names the columns

	target    *target     // may be nil
	overruled bool        // the target has changed where the rows begin
	top       []headField // the header, or else the first row; nil if the options tell which it is
	guessed   bool        // see verdict.guessed
	doubts    []string    // about a header further down, which the target has made a row
}

// headField is a value of the first rows.
type headField struct {
	text    string
	value   column.Value
	missing bool // the text is a NULL marker for numbers, such as n/a
	torn    bool // the value begins or ends within quotes
	loose   bool // the value begins with a quote, but is not in quotes

	indented bool // a blank stands before it
}

// newHead splits the first rows of text at a delimiter.
func newHead(text []byte, delimiter byte) head {
	h := splitRows(text, delimiter, headRows)
	if len(h.rows) < headRows {
		h.cutMetadata()
	}
	if h.width == 1 && len(h.rows) < headRows {
		h.width = h.widthAboveNotes()
	}
	return h
}

// widthAboveNotes returns the width of a table that has more lines of notes below it than rows, or
// else 1.
func (h *head) widthAboveNotes() int {
	top := slices.IndexFunc(h.rows, func(r []headField) bool { return len(r) > 1 })
	if top < 0 {
		return 1
	}
	width := len(h.rows[top])
	end := top + 1
	for end < len(h.rows) && len(h.rows[end]) == width {
		end++
	}
	if end-top < 2 || !slices.ContainsFunc(h.rows[end:], isSentence) {
		return 1
	}
	if !h.apart(end) && !hasNoteMark(h.rows[end]) || !numbersBelow(h.rows[top:end]) && (top > 0 || !usual(h.rows[top])) {
		return 1
	}
	return width
}

// splitRows splits up to limit rows of text at a delimiter.
func splitRows(text []byte, delimiter byte, limit int) head {
	h, f, widths := head{text: text}, csvText{delimiter: delimiter}, map[int]int{}
	var spare []field
	for at := 0; at < len(text) && len(h.rows) < limit; {
		line := text[at:]
		n := f.end(line, true)
		place := span{at, at + min(n+1, len(line))}
		at = place.hi
		h.returns = h.returns || n < len(line) && line[n] == '\r'
		fields, err := f.split(line[:n], spare[:0])
		if err != nil || len(fields) == 0 {
			continue
		}
		spare = fields
		row := make([]headField, len(fields))
		for i, v := range fields {
			t := line[v.start:v.end]
			row[i] = headField{text: string(trimBlanks(t)), value: f.parse(t, v.quoted), torn: !v.quoted && bytes.Count(t, []byte{'"'})%2 != 0}
			row[i].loose = !v.quoted && bytes.HasPrefix(trimBlanks(t), []byte{'"'})
			row[i].indented = !v.quoted && len(t) > 0 && isBlank(t[0])
			if v.quoted {
				row[i].text = string(f.unescape(nil, t))
			}
			if row[i].missing = !row[i].value.Valid && row[i].text != ""; row[i].missing {
				row[i].value = column.StringValue(row[i].text)
			}
		}
		h.rows, h.lines = append(h.rows, row), append(h.lines, place)
		if len(row) > 1 || !isComment(row) {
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

// fenceLine returns the length of a first line that opens a code block of Markdown, or 0.
func fenceLine(text []byte) int {
	n := linesEnd(text, 1)
	if !isFence(string(bytes.TrimSpace(text[:n]))) {
		return 0
	}
	return n
}

// isFence reports whether a line is like ``` or ~~~csv, which enclose a code block of Markdown.
func isFence(line string) bool {
	return (strings.HasPrefix(line, "```") || strings.HasPrefix(line, "~~~")) && !strings.ContainsFunc(strings.TrimLeft(line, "`~ "), noLetter)
}

// ctrlA is the delimiter of Hive.
const ctrlA = 1

// delimiters are those that a read detects, in the order in which it prefers them.
const delimiters = "\x01\t;|,"

// isOneSentence reports whether the only row has a blank and a word after its first delimiter.
func (h *head) isOneSentence() bool {
	if len(h.rows) != 1 || len(h.rows[0]) < 2 {
		return false
	}
	return h.rows[0][1].indented && h.rows[0][1].name()
}

// delimiterOf returns the delimiter that gives most rows the same number of fields, and more than
// one. A text with decimal commas between semicolons has both, so the semicolon comes first. Of a
// comma and a bar, the one that gives more numbers wins.
func delimiterOf(text []byte, o dialect) byte {
	best, most, numbers := byte(','), 0, 0
	proseWidth := 0 // the width with best, if that may be punctuation
	for _, d := range []byte(delimiters) {
		if bytes.IndexByte(text, d) < 0 {
			continue
		}
		h := newHead(o.with(d, text), d)
		same, found := h.regular(func(f headField) bool { return !f.torn }), h.numbers()
		mayYield := best == '|' || proseWidth > 0 && h.width > proseWidth
		winsTie := same == most && mayYield && found > numbers
		if h.width > 1 && h.titles() >= 0 && (same > most || winsTie) {
			proseWidth = h.width * oneIf(h.isOneSentence())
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

// escapeGain returns how many more rows of a head have regular fields if a backslash before a quote
// makes it a part of its value.
func escapeGain(text []byte, delimiter byte) int {
	at := bytes.Index(text, escapedQuote)
	if at < 0 {
		return 0
	}
	text = text[bytes.LastIndexByte(text[:at], '\n')+1:]
	backslashes := dialect{CSVOptions: CSVOptions{Separator: string([]byte{delimiter}), Escape: `\`}}
	plain, escaped := newHead(text, delimiter), newHead(rewritten(text, backslashes), delimiter)
	closed := func(f headField) bool { return !f.loose }
	return escaped.regular(closed) - plain.regular(closed)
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
		if n := filled(r); n > h.width/2 && len(r) >= h.width && !isComment(r) {
			break
		}
	}
	first := max(0, slices.IndexFunc(h.rows, func(r []headField) bool {
		return filled(r) > 0 && (len(r) == h.width || !isComment(r))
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
	const fullRows = 10 // the most that a preamble has
	most, full := 0, 0  // values in a row above; rows without padding
	named := false      // one of the rows may have the names
	for i, r := range h.rows {
		rows, n, apart := h.rows[i:], filled(r), h.apart(i)
		switch {
		case i == 0 || len(r) != h.width || n <= h.width/2 || full > 0 && !apart || !hasNames(rows):
		case full > 0:
			if numbersBelow(rows) && !numbersBelow(h.rows[:i]) &&
				slices.ContainsFunc(slices.Concat(h.rows[:i]...), func(f headField) bool { return f.isFigure() }) {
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
		if filled(r) > 1 && (filled(r) > h.width/2 || len(r) == h.width) || filled(r) == 1 &&
			(r[0].text == "" || h.width == 2 && !strings.Contains(r[0].text, " ") && !isFence(r[0].text)) {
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
	row, rival, v := 0, 0, verdict{names: true, clear: true}
	if given == AnyHeader && len(h.rows) > 0 {
		row, rival, v = h.findNames()
		h.top, h.guessed = h.rows[row], v.guessed
	}
	if row > 0 {
		start = h.lines[row-1].hi
	}
	rows := h.rows[row:]
	l.Tail = h.width > 1 && !slices.ContainsFunc(rows, func(r []headField) bool {
		return len(r) >= h.width && r[h.width-1] != headField{indented: r[h.width-1].indented}
	})
	if t := h.target; t != nil && t.isWhole && len(t.columns) == h.width {
		l.Tail = false // the last column has only NULLs
	}
	if given == NoHeader || len(rows) == 0 {
		return start
	}
	top := row
	if given == AnyHeader {
		if v.names {
			top = h.topOfHeader(row)
		}
		l.Doubts = h.doubtsAbove(top)
		isSure := v.names && !v.guessed
		if l.Doubts == nil && !isSure && h.target.hasTypes() {
			l.Doubts = h.doubtsOnTitles(top)
		}
		l.Doubts = append(l.Doubts, h.doubts...)
	}
	switch {
	case rival > 0:
		l.Doubts = append(l.Doubts, h.doubtOnRival(row, rival))
	case top < row:
		l.Doubts = append(l.Doubts, h.doubtOnRows(top, row))
	case v.close, v.guessed, v.unproven:
		l.Doubts = append(l.Doubts, h.doubtOnRow(row, v))
	}
	if !v.names {
		return start
	}
	line, names := h.lines[row], h.fitted(h.namesIn(top, row), rows[1:], l)
	if len(names) > 1 && (v.clear || v.close || usual(rows[0])) {
		l.Header = bytes.Clone(bytes.TrimRight(h.text[line.lo:line.hi], "\r\n"))
	}
	l.Names = append(l.Names, uniqueNames(names)...)
	if rival == row+1 { // the rival has its warning
		return line.hi
	}
	last, doubts := h.endOfHeader(row, given)
	l.Doubts = append(l.Doubts, doubts...)
	return h.lines[last].hi
}

// fitted returns at least one name for each column of the rows below them.
func (h *head) fitted(names []string, rows [][]headField, l *Layout) []string {
	width := h.width
	if l.Tail {
		width--
		names = names[:min(len(names), width)]
	}
	isOdd := func(r []headField) bool { return len(r) != h.width }
	if len(names) == width-1 && !h.padded && !slices.ContainsFunc(rows, isOdd) {
		names = slices.Insert(names, 0, "")
		if !h.renamed {
			l.Doubts = append(l.Doubts, "the header has one name too few, so the names begin at the second column, "+
				"as R writes them; null_padding=true "+csvOptions+" begins at the first")
		}
	}
	for len(names) < width {
		names = append(names, "")
	}
	return names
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
