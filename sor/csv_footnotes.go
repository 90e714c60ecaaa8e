package sor

import (
	"bytes"
	"math"
	"slices"
	"strings"
)

// Notes below the table of a CSV are among its last noteLines lines, and are compared with the
// others of these.
const noteLines = 100

// findNotes returns the length of a text without the notes at its end, if they are to be left out,
// and what the caller must know about them. The text has the last rows of a CSV.
func (f totalsFinder) findNotes(text []byte) (end int, t Totals) {
	if !f.mayEndWithNotes(text) {
		return len(text), t
	}
	last := lastLines(text, noteLines)
	e := ending{head: splitRows(append(slices.Clip(last), '\n'), f.layout.Delimiter, math.MaxInt)}
	e.width = f.layout.Width
	first, sure := e.firstNote(f.layout.Fenced)
	if first < 0 || len(last) < len(text) && bytes.Count(e.text[e.lines[first].lo:], []byte{'"'})%2 != 0 { // it is within a value
		return len(text), t
	}
	for i := first; i < len(e.rows); i++ {
		switch {
		case filled(e.rows[i]) == 0 || isFenceRow(e.rows[i]):
		case t.Row == "":
			t = Totals{Row: e.excerpt(i), Notes: true, Kept: !sure && !f.skip}
		default:
			t.Footer++
		}
	}
	if t.Kept {
		return len(text), t
	}
	if f.skip {
		t = Totals{}
	}
	for first > 0 && filled(e.rows[first-1]) == 0 && e.width > 1 {
		first--
	}
	if first == 0 {
		return len(text) - len(last), t
	}
	return len(text) - len(last) + e.lines[first-1].hi, t
}

// mayEndWithNotes is a quick test that rules out most texts.
func (f totalsFinder) mayEndWithNotes(text []byte) bool {
	rows := splitRows(append(slices.Clip(lastLines(text, 1)), '\n'), f.layout.Delimiter, math.MaxInt).rows
	if len(rows) == 0 {
		return false
	}
	if f.layout.Fenced || !isPlainRow(rows[len(rows)-1], f.layout.Width) {
		return true
	}
	last := lastLines(text, footerLines)
	return hasWordOf(last, noteLabels) || hasGap(last, f.layout.Delimiter)
}

// isPlainRow reports whether nothing in a row suggests a note.
func isPlainRow(row []headField, width int) bool {
	return filled(row) > 1 && len(row) >= width && !isSentence(row)
}

// ending has the last rows of a CSV.
type ending struct {
	head
	table  summaries // describes the rows that are plainly no notes
	spaced bool      // the rows have blanks after their delimiters
}

// firstNote returns the number of the row with which the notes begin, or -1. sure is false if they
// may as well be rows with a single value. fenced says that a code block was opened.
func (e *ending) firstNote(fenced bool) (first int, sure bool) {
	end := slices.IndexFunc(e.rows, isFenceRow)
	if end < 0 || !fenced && slices.ContainsFunc(e.rows[end:], func(r []headField) bool { return filled(r) == e.width && !isSentence(r) }) {
		end = len(e.rows)
	}
	first, sure = e.firstNoteBefore(end)
	if at := e.firstMetadata(0, end); at >= 0 && (!sure || at < first) {
		return at, true
	}
	if end < len(e.rows) && !sure {
		return end, true
	}
	return first, sure
}

// firstNoteBefore is firstNote for the rows before end.
func (e *ending) firstNoteBefore(end int) (first int, sure bool) {
	if at := e.belowFigures(end); at >= 0 || e.width < 2 {
		return at, at >= 0
	}
	rows := end
	for rows > 1 && !isPlainRow(e.rows[rows-1], e.width) {
		rows--
	}
	if rows == end {
		return -1, false
	}
	e.table, e.spaced = summarize(e.rows[:rows], e.width), e.isSpaced(0)
	first = end
	for first > rows && e.mayBeNote(first-1) {
		first--
	}
	all, lone, gaps := 0, 0, 0 // among the rows of the table
	for i := range first {
		all += oneIf(filled(e.rows[i]) > 0)
		lone += oneIf(filled(e.rows[i]) == 1)
		gaps += oneIf(filled(e.rows[i]) > 0 && e.apart(i))
	}
	if 2*lone >= all {
		return -1, false
	}
	for ; first < end; first++ {
		r := e.rows[first]
		switch {
		case filled(r) == 0:
		case e.apart(first) && (gaps == 0 || 4*gaps < all):
			return first, slices.ContainsFunc(e.rows[first:end], func(r []headField) bool { return isSentence(r) || e.contradicts(r) })
		case hasNoteMark(r) && (len(r) < e.width || e.contradicts(r) || hasNoteLabel(r) && filled(r) == 1):
			return first, true
		case filled(r) == 1 && e.contradicts(r) && strings.Contains(firstValue(r).text, " "):
			return first, true
		case len(r) == 1 && isSentence(r) && lone == 0:
			return first, false
		}
	}
	return -1, false
}

// belowFigures returns the number of a line such as "Notes" or "Source: …" after an empty one, if a
// column has figures above it, and none like them from there to end. Otherwise it returns -1.
func (e *ending) belowFigures(end int) int {
	at := 1
	for at < end && !(e.apart(at) && isNoteHeading(e.rows[at])) {
		at++
	}
	if at >= end {
		return -1
	}
	table, figures := summarize(e.rows[:at], e.width), false
	for col := range table {
		if !table[col].figures() {
			continue
		}
		if slices.ContainsFunc(e.rows[at:end], func(r []headField) bool { return col < len(r) && r[col].shape()&table[col].shapes != 0 }) {
			return -1
		}
		figures = true
	}
	if !figures {
		return -1
	}
	return at
}

// isNoteHeading reports whether a row is only a word such as Notes, or begins like "Notes:".
func isNoteHeading(row []headField) bool {
	return filled(row) > 0 && hasNoteLabel(row) || filled(row) == 1 && noteLabels[strings.ToLower(row[0].text)]
}

// mayBeNote reports whether row i is empty, or unlike the rows of the table.
func (e *ending) mayBeNote(i int) bool {
	r := e.rows[i]
	switch {
	case filled(r) == 0:
		return true
	case filled(r) == 1:
		return firstValue(r).shape() == aWord || !e.table.fits(r) && firstValue(r).shape() != aNumber
	case e.isSpaced(i) && !e.spaced && isSentence(r): // a sentence with commas
		return true
	}
	fits := func(col int) bool { return col < e.width && e.table[col].figures() && r[col].isFigure() }
	for col := 1; col < len(r); col++ {
		if fits(col) {
			return false
		}
	}
	return e.contradicts(r) || hasNoteLabel(r)
}

// isSpaced reports whether row i has delimiters, and a blank after each.
func (e *ending) isSpaced(i int) bool {
	return len(e.rows[i]) > 1 && filled(e.rows[i][1:]) > 0 && !slices.ContainsFunc(e.rows[i][1:], func(f headField) bool { return f.text != "" && !f.indented })
}

// contradicts reports whether a row has a word in a column of figures.
func (e *ending) contradicts(row []headField) bool {
	for col := range min(len(row), e.width) {
		if e.table[col].figures() && row[col].shape() == aWord {
			return true
		}
	}
	return false
}

// firstValue returns the first field of a row that has a value. There must be one.
func firstValue(row []headField) *headField {
	return &row[slices.IndexFunc(row, func(f headField) bool { return f.text != "" })]
}

// isSentence reports whether a row reads as a note: it is marked as one, or has a value of three or
// more words that stands alone, after a short mark, or beside commas with blanks.
func isSentence(row []headField) bool {
	const shortMark = 4
	if filled(row) == 0 {
		return false
	}
	words, others := 0, 0
	for i, f := range row {
		words = max(words, len(strings.Fields(f.text)))
		others += oneIf(i > 0 && f.text != "" && !f.indented)
	}
	marked := others == 1 && len(row[0].text) <= shortMark
	return hasNoteMark(row) || words >= 3 && (filled(row) == 1 || others == 0 || marked)
}

// hasNoteMark reports whether a row begins as notes do: with a label, or with a sign such as *.
func hasNoteMark(row []headField) bool {
	if filled(row) == 0 {
		return false
	}
	f := firstValue(row)
	return hasNoteLabel(row) || !f.missing && !f.isFigure() && strings.ContainsRune("*#†‡©¹²³([", []rune(f.text)[0])
}

// hasNoteLabel reports whether a row, which has a value, begins with a label such as "Source:".
func hasNoteLabel(row []headField) bool {
	label, _, ok := strings.Cut(firstValue(row).text, ":")
	words := strings.Fields(strings.ToLower(label))
	return ok && len(words) > 0 && len(words) <= 2 && noteLabels[words[len(words)-1]]
}

var noteLabels = setOf("source sources note notes footnote footnotes legend disclaimer copyright quelle quellen hinweis anmerkung fuente fonte nota notas bron")

func isFenceRow(row []headField) bool { return filled(row) == 1 && isFence(row[0].text) }
