package sor

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"math"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"
	"unsafe"

	"github.com/eau2db/eau2/column"
)

// Totals describes a row at the end of a CSV that has a label such as Total or Summe, or notes
// below the table.
type Totals struct {
	File   string // set if there are several
	Row    string // the row's text, shortened and in quotes
	Kept   bool   // the values do not prove that it has totals, so it was read as a row
	Footer int    // lines below it that belong to it, such as notes
	Among  bool   // the row was kept, since such rows stand above it, or rows with values below
	Notes  bool   `json:",omitempty"` // the row is the first of some notes, and has no totals
}

// The values of CSVOptions.Totals.
const (
	keepTotals = "keep"
	skipTotals = "skip"
)

// footer is what stands at the end of a CSV. A Row is "" if there is no such thing.
type footer struct{ totals, notes Totals }

// found returns what the footer has, with the name of its file if there are several.
func (f footer) found(file string) (all []Totals) {
	for _, t := range []Totals{f.totals, f.notes} {
		if t.Row != "" {
			t.File = file
			all = append(all, t)
		}
	}
	return all
}

const csvOptions = "in read_csv(…) or LOAD … WITH (…)"

// totalsWarnings returns one warning for all rows that were treated alike.
func totalsWarnings(all []Totals, where string) (warnings []string) {
	for len(all) > 0 {
		t, files := all[0], len(all)
		all = slices.DeleteFunc(slices.Clone(all), func(o Totals) bool { return o.Kept == t.Kept && o.Among == t.Among && o.Notes == t.Notes })
		row, footer := t.Row, ""
		if t.File != "" {
			row += " of " + t.File
		}
		if others := files - len(all) - 1; others > 0 {
			row += fmt.Sprintf(", like one in %s,", count(int64(others), "other file"))
		}
		if t.Footer > 0 {
			footer = fmt.Sprintf(" with %s below it", count(int64(t.Footer), "line"))
		}
		text := fmt.Sprintf("the last row %s has totals, and was left out%s; totals='keep' %s keeps it", row, footer, where)
		if t.Notes && t.Kept {
			text = fmt.Sprintf("the line %s may be a note below the table, and counts as a row; totals='skip' %s leaves it out%s", row, where, footer)
		} else if t.Notes {
			text = fmt.Sprintf("the line %s is a note below the table, and was left out%s; totals='keep' %s keeps it", row, footer, where)
		} else if t.Among {
			text = fmt.Sprintf("the row %s may have totals or subtotals, and counts as a row; a WHERE must leave out all such rows", row)
		} else if t.Kept {
			text = fmt.Sprintf("the last row %s may have totals, and counts as a row; totals='skip' %s leaves it out%s", row, where, footer)
		}
		warnings = append(warnings, text)
	}
	return warnings
}

// A row of totals is one of the last footerLines lines that are not blank. It is compared with the
// rows in the last tailBytes of the text.
const (
	footerLines = 20
	tailBytes   = 64 << 10
)

// totalsFinder finds the row of totals of a CSV, and the notes below its table.
type totalsFinder struct {
	layout *Layout
	skip   bool // the caller has said that there is one
	sheet  bool // the text is that of a sheet, whose notes are left out already
}

// seeksTotals reports whether the text may end with totals or notes that have not been looked for
// yet.
func (rd *reader) seeksTotals() bool {
	l := rd.layout
	return l.Format == CSV && (l.Width > 1 || l.Fenced || l.Names != nil) && rd.o.CSV.Totals != keepTotals && !rd.o.partial
}

func (rd *reader) totalsFinder() totalsFinder {
	return totalsFinder{rd.layout, rd.o.CSV.Totals == skipTotals, rd.o.notes != nil}
}

// cutTotals makes a Source end before its row of totals.
func (rd *reader) cutTotals() {
	s := rd.in.source
	if s == nil || rd.end > 0 || !rd.seeksTotals() {
		return
	}
	tail := make([]byte, min(s.Size(), tailBytes))
	at := s.Size() - int64(len(tail))
	if _, err := io.ReadFull(&sourceReader{source: s, pos: at}, tail); err != nil {
		return // reading the text will give the same error, with its position
	}
	var n int
	if n, rd.totals = rd.totalsFinder().find(tail, at); n < len(tail) {
		rd.end = at + int64(n)
		rd.in = rd.in.section(0, rd.end)
	}
}

// section returns an Input for the bytes of a Source between two offsets.
func (in *Input) section(from, to int64) *Input {
	part := *in
	part.source = io.NewSectionReader(in.source, from, min(to, in.source.Size())-from)
	return &part
}

// withoutTotals is cutTotals for a stream.
func (rd *reader) withoutTotals(text io.Reader) io.Reader {
	return &totalsReader{r: text, finder: rd.totalsFinder(), found: &rd.totals}
}

// totalsReader reads a text without its row of totals. It stays tailBytes ahead of its caller.
type totalsReader struct {
	r      io.Reader
	finder totalsFinder
	found  *footer // set at the end of the text
	ahead  bytes.Buffer
	pos    int64 // bytes returned
	err    error // the error of r
}

func (t *totalsReader) Read(p []byte) (int, error) {
	n, _ := t.ahead.Read(p)
	if t.err != nil {
		if n > 0 {
			return n, nil
		}
		return 0, t.err
	}
	for more := 0; n < len(p) && t.err == nil; n += more { // most of the text is not copied
		more, t.err = t.r.Read(p[n:])
	}
	if t.err == nil {
		_, t.err = io.CopyN(&t.ahead, t.r, int64(tailBytes-t.ahead.Len()))
	}
	if errors.Is(t.err, io.EOF) {
		back := min(n, tailBytes-t.ahead.Len())
		n -= back
		tail := slices.Concat(p[n:n+back], t.ahead.Bytes())
		var end int
		end, *t.found = t.finder.find(tail, t.pos+int64(n))
		t.ahead = *bytes.NewBuffer(tail[:end])
		more, _ := t.ahead.Read(p[n:])
		if n += more; n == 0 && len(p) > 0 {
			return 0, io.EOF
		}
	}
	t.pos += int64(n)
	return n, nil
}

// find returns the length of tail without the totals and notes that are to be left out, and what
// the caller must know about them. tail is the end of the text, from an offset on.
func (f totalsFinder) find(tail []byte, offset int64) (end int, found footer) {
	whole, from := offset <= f.layout.Start, bytes.IndexByte(tail, '\n')+1
	if whole {
		from = int(min(f.layout.Start-offset, int64(len(tail))))
	}
	end = len(tail)
	if f.layout.Width > 1 {
		end, found.totals = f.findTotals(tail, from, whole)
	}
	if f.sheet {
		return end, found
	}
	n, notes := f.findNotes(tail[from:end])
	found.notes = notes
	if found.totals.Kept && from+n < end { // the label may be a part of a note
		n, found.totals = f.findTotals(tail[:from+n], from, whole)
		return n, found
	}
	return from + n, found
}

// findTotals is find for a row of totals in tail[from:]. whole says that this has all rows.
func (f totalsFinder) findTotals(tail []byte, from int, whole bool) (end int, t Totals) {
	if !hasTotalsWord(lastLines(tail[from:], footerLines)) {
		return len(tail), t
	}
	h := splitRows(append(slices.Clip(tail[from:]), '\n'), f.layout.Delimiter, math.MaxInt)
	first := len(h.rows)
	for n := 0; first > 1 && n < footerLines; first-- {
		n += min(filled(h.rows[first-1]), 1)
	}
	for i := max(first, len(h.rows)-10*footerLines); i < len(h.rows); i++ {
		row, label := h.rows[i], totalsLabel(h.rows[i])
		if label < 0 || !whole && bytes.Count(h.text[h.lines[i].lo:], []byte{'"'})%2 != 0 { // it is within a value
			continue
		}
		top := i
		for top > 0 && (filled(h.rows[top-1]) == 0 || isRule(h.rows[top-1])) {
			top--
		}
		above := summarize(h.rows[:top], f.layout.Width)
		below := slices.DeleteFunc(slices.Clone(h.rows[i+1:]), func(r []headField) bool { return filled(r) == 0 })
		last, proven := !slices.ContainsFunc(below, above.fits), above.proves(row, label, whole)
		hasNumber := slices.ContainsFunc(row, func(v headField) bool { return v.shape() == aNumber })
		if top == 0 || !proven && !(last && hasNumber) {
			continue
		}
		found := Totals{Row: h.excerpt(i), Footer: len(below)}
		if last && (proven || f.skip && slices.IndexFunc(below, func(r []headField) bool { return totalsLabel(r) >= 0 }) < 0) {
			if f.skip {
				found = Totals{}
			}
			return min(from+h.lines[top-1].hi, len(tail)), found
		}
		found.Kept, found.Among = true, !last || label < len(above) && above[label].labels
		t = found
	}
	return len(tail), t
}

// lastLines returns the end of a text, with n lines that have letters or digits.
func lastLines(text []byte, n int) []byte {
	at := len(text)
	for at > 0 && n > 0 {
		start := bytes.LastIndexByte(text[:at-1], '\n') + 1
		if bytes.ContainsFunc(text[start:at], func(c rune) bool { return unicode.IsLetter(c) || unicode.IsDigit(c) }) {
			n--
		}
		at = start
	}
	return text[at:]
}

// totalsWords begin or end the label of a row of totals.
var totalsWords = setOf("total totals subtotal grandtotal sum summe gesamt gesamtsumme gesamtbetrag gesamtergebnis ergebnis insgesamt endsumme zwischensumme " +
	"totale totali totales totaux totaal eindtotaal totalt summa somme suma soma razem celkem yhteensä összesen toplam итого всего 合计 总计 合計 総計 합계")

func noLetter(c rune) bool { return !unicode.IsLetter(c) }

// hasTotalsWord is a quick test that rules out most texts.
func hasTotalsWord(text []byte) bool { return hasWordOf(text, totalsWords) }

// hasWordOf reports whether a text has one of some words, which are in lower case.
func hasWordOf(text []byte, words map[string]bool) bool {
	word := make([]byte, 0, 64) // no allocation, since this runs for each cell of a sheet
	for _, c := range unsafe.String(unsafe.SliceData(text), len(text)) {
		switch {
		case c >= 'a' && c <= 'z':
			word = append(word, byte(c))
		case unicode.IsLetter(c):
			word = utf8.AppendRune(word, unicode.ToLower(c))
		case len(word) > 0 && words[string(word)]:
			return true
		default:
			word = word[:0]
		}
	}
	return words[string(word)]
}

// totalsLabel returns the position of a value such as "Total:" or "Sum of all accounts", or -1.
func totalsLabel(row []headField) int {
	const most = 5
	return slices.IndexFunc(row, func(f headField) bool {
		w := strings.FieldsFunc(strings.ToLower(f.text), noLetter)
		return len(w) > 0 && len(w) <= most && (totalsWords[w[0]] || totalsWords[w[len(w)-1]])
	})
}

// valueShape is a set of the ways in which values look.
type valueShape uint8

const (
	aNumber valueShape = 1 << iota // an amount counts, too
	aFigure                        // any other, such as a date
	aWord
)

// shape returns how the value looks. It is 0 for a missing one.
func (f *headField) shape() valueShape {
	switch _, number := f.amount(); {
	case f.text == "" || f.missing:
		return 0
	case number:
		return aNumber
	case f.isFigure():
		return aFigure
	}
	return aWord
}

// amount returns the number in a value such as 1250, $1,250.00, 1.250,00 € or (20.25).
func (f *headField) amount() (n float64, ok bool) {
	switch {
	case f.value.Valid && f.value.Type == column.Int:
		return float64(f.value.Int), true
	case !strings.ContainsAny(f.text, "0123456789"):
		return 0, false
	}
	text := strings.Map(func(c rune) rune {
		if unicode.IsSpace(c) || unicode.Is(unicode.Sc, c) || strings.ContainsRune("%')", c) {
			return -1
		}
		return c
	}, strings.Replace(f.text, "(", "-", 1))
	if comma := strings.LastIndexByte(text, ','); comma > strings.LastIndexByte(text, '.') && len(text)-comma != len(",000") {
		text = strings.ReplaceAll(text[:comma], ".", "") + "." + text[comma+1:]
	}
	text = strings.ReplaceAll(text, ",", "")
	n, err := strconv.ParseFloat(text, 64)
	return n, err == nil && shapeOf([]byte(text)) != shapeText
}

// columnSummary describes the values of a column above a row of totals.
type columnSummary struct {
	values    int
	shapes    valueShape
	sum, size float64 // the sums of the numbers, and of their absolute values
	only      string  // the text of all values, if they have the same
	gaps      bool    // some are missing
	labels    bool    // some are labels of totals
}

// summaries has one entry for each column.
type summaries []columnSummary

func summarize(rows [][]headField, width int) summaries {
	s, n := make(summaries, width), 0
	for _, r := range rows {
		if filled(r) == 0 {
			continue
		}
		for i, v := range r[:min(len(r), width)] {
			c, shape := &s[i], v.shape()
			if shape == 0 {
				continue
			}
			if amount, ok := v.amount(); ok {
				c.sum, c.size = c.sum+amount, c.size+math.Abs(amount)
			}
			if c.values++; c.values == 1 {
				c.only = v.text
			} else if c.only != v.text {
				c.only = ""
			}
			c.shapes, c.labels = c.shapes|shape, c.labels || shape == aWord && totalsLabel(r[i:i+1]) == 0
		}
		n++
	}
	for i := range s {
		s[i].gaps = s[i].values < n
	}
	return s
}

// figures reports whether the column has values, and no word is among them.
func (c *columnSummary) figures() bool { return c.shapes != 0 && c.shapes&aWord == 0 }

// fits reports whether a row below a row of totals is like those above it, and so no note.
func (s summaries) fits(row []headField) (like bool) {
	if totalsLabel(row) >= 0 {
		return false
	}
	for i := range min(len(s), len(row)) {
		if shape := row[i].shape(); shape != 0 && s[i].figures() {
			if shape&s[i].shapes == 0 {
				return false
			}
			like = true
		}
	}
	return like || filled(row) == len(s)
}

// proves reports whether a row cannot be one of the table: it begins with its label, in a column
// of dates or numbers, or its numbers are the sums. If the summaries are not of the whole table, a
// number counts as a sum if it exceeds that of all the rows in them.
func (s summaries) proves(row []headField, label int, whole bool) bool {
	if label < len(s) && s[label].figures() && filled(row[:label]) == 0 {
		return true
	}
	sums, others, gap := false, false, false
	for i := range s {
		if i >= len(row) || row[i].shape() == 0 {
			gap = gap || !s[i].gaps
			continue
		}
		c := &s[i]
		n, number := row[i].amount()
		switch {
		case i == label:
		case number && n != 0 && c.size > 0 && (math.Abs(n-c.sum) <= 1e-9*c.size || !whole && math.Abs(n) > c.size && !c.gaps):
			sums = true
		case row[i].text != c.only:
			others = true
		}
	}
	return sums && (gap || !others)
}
