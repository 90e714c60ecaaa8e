package sor

import (
	"slices"
	"strconv"
	"strings"
	"unicode"
)

// A spreadsheet pads a title to the width of its table. So "Sales report,," fits most targets as
// well as the row "Eva Lund,," does, and more than the types must decide.

var titleWords = setOf("analysis balance data export exported generated inventory list overview page printed " +
	"report results sales sheet statement statistics summary table")

// isTitle reports whether the first of some rows, which has only text, is rather no row of the
// target.
func (t *target) isTitle(rows [][]headField) bool {
	row := rows[0]
	if t.refuses(row) {
		return true
	}
	if !hasOnlyFirst(row) {
		return false
	}
	isUnlikeOthers := readsAsTitle(row) && !slices.ContainsFunc(rows[1:min(len(rows), 3)], readsAsTitle)
	return isUnlikeOthers || t.isChecked && mayBeTitle(rows)
}

// isTitle is that of the target for row i. An empty line below it shows a title, too.
func (h *head) isTitle(i int) bool {
	standsAlone := hasOnlyFirst(h.rows[i]) && i+1 < len(h.rows) && h.apart(i+1)
	return h.target.match(h.rows[i]).values == 0 && (standsAlone || h.target.isTitle(h.rows[i:]))
}

// refuses reports whether NOT NULL or the length of a column keeps a row out of the table.
func (t *target) refuses(row []headField) bool {
	for i := range t.columns {
		c, text := &t.columns[i], textAt(row, i)
		if c.notNull && text == "" || c.isTooLong(text) {
			return true
		}
	}
	return false
}

func hasOnlyFirst(row []headField) bool { return len(row) > 1 && row[0].text != "" && filled(row) == 1 }

// readsAsTitle reports whether a row begins with a comment, or with a phrase that has a year or a
// common word of titles.
func readsAsTitle(row []headField) bool {
	words := strings.FieldsFunc(strings.ToLower(row[0].text), func(c rune) bool {
		return unicode.IsSpace(c) || unicode.IsPunct(c)
	})
	isTelling := func(word string) bool {
		n, err := strconv.ParseInt(word, 10, 64)
		return titleWords[word] || err == nil && isYear(n)
	}
	isPhrase := strings.Contains(row[0].text, " ")
	return isComment(row) || isPhrase && slices.ContainsFunc(words, isTelling)
}

// mayBeTitle reports whether the first row has one value, with more words than any below it.
func mayBeTitle(rows [][]headField) bool {
	words := len(strings.Fields(rows[0][0].text))
	hasAsMany := func(r []headField) bool { return len(strings.Fields(r[0].text)) >= words }
	return hasOnlyFirst(rows[0]) && words > 1 && !slices.ContainsFunc(rows[1:], hasAsMany)
}
