package sor

import (
	"bytes"
	"fmt"
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// noDelimiter is the delimiter of a file with one column whose values may have the usual ones.
const noDelimiter = ctrlA

// delimiterRows is the number of rows that are compared with a target to find the delimiter.
const delimiterRows = 20

// findDelimiter returns the delimiter of a text, and warns if another is plausible.
func (rd *reader) findDelimiter(text []byte) byte {
	guess := delimiterOf(text, rd.dialect)
	best := rd.delimiterFor(text, guess)
	rd.overruled, rd.delimiterDoubts = best != guess, nil
	if rd.overruled {
		rd.delimiterDoubts = rd.doubtOnOverruling(text, best, guess)
	} else if rival := rivalDelimiter(text, rd.dialect, best); rival != 0 && !rd.rulesOut(text, best, rival) {
		rd.delimiterDoubts = []string{fmt.Sprintf("split its lines at %s, although %s fits as well; "+
			"delimiter=%[2]s %s splits them there, and delimiter=%[1]s confirms it",
			showDelimiter(best), showDelimiter(rival), csvOptions)}
	}
	return best
}

// doubtOnOverruling returns a warning if the target has chosen another delimiter than a query on
// the file would split its lines at. A header with just the target's names leaves no doubt.
func (rd *reader) doubtOnOverruling(text []byte, best, guess byte) []string {
	rows := rd.firstRows(text, best)
	if len(rows) == 0 || rd.target.match(rows[0]).hasOnlyNames() {
		return nil
	}
	if newHead(rd.dialect.with(guess, text), guess).width < 2 {
		return nil
	}
	what := "split its lines at " + showDelimiter(best)
	if best == noDelimiter {
		what = "read each line as one value"
	}
	return []string{fmt.Sprintf("%s to fit the columns, although the file alone suggests the delimiter %s; "+
		"delimiter=%[2]s %s splits them there, and delimiter=%s confirms it",
		what, showDelimiter(guess), csvOptions, showDelimiter(best))}
}

// rulesOut reports whether there is a target, and fewer rows fit it with the rival than with best.
func (rd *reader) rulesOut(text []byte, best, rival byte) bool {
	t := rd.target
	if !t.hasTypes() || !t.isWhole {
		return false
	}
	return t.countFitting(rd.firstRows(text, rival)) < t.countFitting(rd.firstRows(text, best))
}

// showDelimiter returns a delimiter as the value of an option.
func showDelimiter(d byte) string {
	switch d {
	case noDelimiter:
		return "''"
	case '\t':
		return `'\t'`
	}
	return "'" + string(d) + "'"
}

// firstRows returns the rows that are compared with a target, as a delimiter splits them.
func (rd *reader) firstRows(text []byte, d byte) [][]headField {
	return splitRows(rd.dialect.with(d, text), d, delimiterRows).rows
}

// delimiterFor returns the delimiter with which most rows of a text fit the target, given the one
// that the text alone suggests.
func (rd *reader) delimiterFor(text []byte, guess byte) byte {
	t := rd.target
	if !t.hasTypes() || !t.isWhole {
		return guess
	}
	if len(t.columns) == 1 {
		if rd.o.SQL.ChecksFields() || rd.o.SQL.Sniff { // the options say what becomes of long rows
			return guess
		}
		return t.delimiterOfOne(guess, rd.firstRows(text, guess), rd.firstRows(text, noDelimiter))
	}
	others := otherDelimiters(text, guess)
	if others == nil {
		return guess
	}
	guessed := rd.firstRows(text, guess)
	if t.hasWideHeader(guessed) {
		return guess
	}
	best, most := guess, t.countFitting(guessed)
	for i := 0; i < len(others) && most < len(guessed); i++ {
		rows := rd.firstRows(text, others[i])
		if n := t.countFitting(rows); n > most && 2*n >= len(rows) {
			best, most = others[i], n
		}
	}
	return best
}

// otherDelimiters returns the delimiters that a text has besides one.
func otherDelimiters(text []byte, besides byte) (others []byte) {
	for _, d := range []byte(delimiters) {
		if d != besides && bytes.IndexByte(text, d) >= 0 {
			others = append(others, d)
		}
	}
	return others
}

// hasWideHeader reports whether the first row has several fields, and a name among them.
func (t *target) hasWideHeader(rows [][]headField) bool {
	if len(rows) == 0 || len(rows[0]) < 2 {
		return false
	}
	m := t.match(rows[0])
	return m.names > 0 && m.values == 0
}

// countFitting returns the number of rows that have a field for each column, and no misfit.
func (t *target) countFitting(rows [][]headField) (n int) {
	for _, r := range rows {
		if last := len(t.columns); len(r) == last+1 && r[last].text == "" {
			r = r[:last]
		}
		if len(r) == len(t.columns) && !slices.ContainsFunc(r, isLoose) {
			n += oneIf(t.match(r).misfits == 0)
		}
	}
	return n
}

func isSplit(row []headField) bool { return len(row) > 1 }

func isLoose(f headField) bool { return f.loose }

// delimiterOfOne is delimiterFor for a single column. It gets the first rows as the guess splits
// them, and as whole lines.
func (t *target) delimiterOfOne(guess byte, rows, lines [][]headField) byte {
	if len(rows) == 0 || t.hasWideHeader(rows) || slices.ContainsFunc(slices.Concat(lines...), isLoose) {
		return guess
	}
	width := len(rows[0])
	c := &t.columns[0]
	if c.takesAnyText() {
		isProse := func(r []headField) bool { return r[1].indented }
		split := slices.DeleteFunc(slices.Clone(rows), func(r []headField) bool { return filled(r[1:]) == 0 })
		hasFields := width > 1 && (numbersBelow(rows) || !slices.ContainsFunc(split, isProse))
		hasTails := len(split) == 0 && slices.ContainsFunc(rows, isSplit)
		isRefused := func(r []headField) bool { return strings.IndexByte(r[0].text, guess) >= 0 && c.isTooLong(r[0].text) }
		if hasFields || hasTails || slices.ContainsFunc(lines, isRefused) {
			return guess
		}
		return noDelimiter
	}
	if c.typ.Storage == column.Int && !slices.ContainsFunc(rows, isSplit) {
		return guess
	}
	for _, line := range lines {
		if f := &line[0]; strings.IndexByte(f.text, guess) >= 0 && !t.fitsExactly(f) {
			return guess
		}
	}
	return noDelimiter
}

// fitsExactly reports whether a field with a delimiter fits the first column without rounding.
func (t *target) fitsExactly(f *headField) bool {
	if !t.columns[0].hasNumbers() {
		return t.fits(0, f)
	}
	a, ok := sqltype.ParseAmount(f.text, 0)
	isRounded := t.columns[0].typ.Storage == column.Int && strings.Contains(a.Plain(), ".")
	return ok && !a.Irregular && !isRounded
}
