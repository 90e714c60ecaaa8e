package sor

import (
	"bytes"
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// noDelimiter is the delimiter of a file with one column whose values may have the usual ones.
const noDelimiter = ctrlA

// delimiterRows is the number of rows that are compared with a target to find the delimiter.
const delimiterRows = 20

// delimiterFor returns the delimiter with which most rows of a text fit the target, given the one
// that the text alone suggests.
func (rd *reader) delimiterFor(text []byte, guess byte) (best byte, doubts []string) {
	t := rd.target
	if !t.hasTypes() || !t.isWhole {
		return guess, nil
	}
	split := func(d byte) [][]headField { return splitRows(rd.dialect.with(d, text), d, delimiterRows).rows }
	if len(t.columns) == 1 {
		if rd.o.SQL.ChecksFields() || rd.o.SQL.Sniff { // the options say what becomes of long rows
			return guess, nil
		}
		return t.delimiterOfOne(guess, split(guess), split(noDelimiter))
	}
	others := otherDelimiters(text, guess)
	if others == nil {
		return guess, nil
	}
	guessed := split(guess)
	if t.hasWideHeader(guessed) {
		return guess, nil
	}
	best, most := guess, t.countFitting(guessed)
	for i := 0; i < len(others) && most < len(guessed); i++ {
		rows := split(others[i])
		if n := t.countFitting(rows); n > most && 2*n >= len(rows) {
			best, most = others[i], n
		}
	}
	return best, nil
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
func (t *target) delimiterOfOne(guess byte, rows, lines [][]headField) (_ byte, doubts []string) {
	if len(rows) == 0 || t.hasWideHeader(rows) || slices.ContainsFunc(slices.Concat(lines...), isLoose) {
		return guess, nil
	}
	width := len(rows[0])
	isTable := width > 1 && !slices.ContainsFunc(rows, func(r []headField) bool { return len(r) != width })
	c := &t.columns[0]
	if c.takesAnyText() {
		isProse := func(r []headField) bool { return r[1].indented }
		split := slices.DeleteFunc(slices.Clone(rows), func(r []headField) bool { return filled(r[1:]) == 0 })
		hasFields := width > 1 && (numbersBelow(rows) || !slices.ContainsFunc(split, isProse))
		hasTails := len(split) == 0 && slices.ContainsFunc(rows, isSplit)
		isRefused := func(r []headField) bool { return strings.IndexByte(r[0].text, guess) >= 0 && c.isTooLong(r[0].text) }
		if hasFields || hasTails || slices.ContainsFunc(lines, isRefused) {
			return guess, nil
		}
		return noDelimiter, nil
	}
	if c.typ.Storage == column.Int && !slices.ContainsFunc(rows, isSplit) {
		return guess, nil
	}
	for _, line := range lines {
		if f := &line[0]; strings.IndexByte(f.text, guess) >= 0 && !t.fitsExactly(f) {
			return guess, nil
		}
	}
	if isTable && c.typ.Storage == column.Int {
		doubts = []string{"read " + excerpt([]byte(lines[0][0].text)) + " as one number; " +
			"delimiter=',' " + csvOptions + " takes only its first field"}
	}
	return noDelimiter, doubts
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
