package sor

import (
	"bytes"
	"slices"
	"strings"
)

// Exports may end with an empty line and pairs such as "Frequency,Annual". Unlike other notes,
// these have several fields, and some have numbers.

// firstMetadata returns the number of the row with which such lines begin, or -1. The values of the
// table begin in row top, and the text ends before row end.
func (h *head) firstMetadata(top, end int) int {
	const maxGaps = 3 // a table with more has groups of rows
	gaps := 0
	for at := top + 1; at < end && gaps < maxGaps; at++ {
		if !h.apart(at) || filled(h.rows[at]) == 0 {
			continue
		}
		if isMetadata(h.rows[at:end], h.rows[top:at], h.width) {
			return at
		}
		gaps++
	}
	return -1
}

// isMetadata reports whether some lines describe the table above them: none is like its rows, and
// most cannot be rows.
func isMetadata(lines, table [][]headField, width int) bool {
	most, keys := 0, 0
	for _, r := range table {
		most = max(most, filled(r))
		keys += oneIf(hasMetadataKey(r))
	}
	if most < 2 {
		return false
	}
	columns := summarize(table, width)
	// A column with a single value, or a ditto mark, says little about its next rows.
	hasFigures := slices.ContainsFunc(columns, func(c columnSummary) bool { return c.figures() && c.only == "" })
	signs, pairs, plausible := 0, 0, 0
	for _, r := range lines {
		n := filled(r)
		keyed := hasMetadataKey(r) && 2*keys < len(table)
		short := n < most || len(r) < width
		fitting, clashing := columns.compare(r)
		telling := hasFigures || keyed
		odd := telling && clashing > 0 && fitting == 0
		switch {
		case n == 0:
		case n == 1:
			signs += oneIf(keyed)
		case odd && (short || keyed || n == 2), keyed && short && n == 2:
			pairs++
			signs += oneIf(odd) + oneIf(keyed) + oneIf(short)
		case keyed && n == 2:
			pairs += oneIf(clashing > 0)
			signs++
		case short:
			plausible++
		default:
			return false
		}
	}
	return pairs > 0 && signs >= 2*max(plausible, 1) && plausible <= 2*pairs
}

// compare counts the values of a row that are like the figures of their columns, and those unlike.
func (s summaries) compare(row []headField) (fitting, clashing int) {
	for col := range min(len(s), len(row)) {
		switch shape := row[col].shape(); {
		case shape == 0 || !s[col].figures():
		case shape&s[col].shapes != 0:
			fitting++
		default:
			clashing++
		}
	}
	return fitting, clashing
}

// hasMetadataKey reports whether a row begins with a label such as "Owner:" or "Last update".
func hasMetadataKey(row []headField) bool {
	key := row[0].text
	marked := strings.HasSuffix(key, ":") || strings.HasPrefix(key, "#")
	return marked || hasWordOf([]byte(key), metadataWords) || hasWordOf([]byte(key), noteLabels)
}

var metadataWords = setOf("metadata title description author publisher contact licence license version frequency " +
	"unit units coverage period year date update updated modified created generated exported extracted printed " +
	"published downloaded rows records")

// cutMetadata removes narrow lines of metadata from the head of a short text, so that they decide
// neither its width nor its header.
func (h *head) cutMetadata() {
	top := 0 // the first of the fullest rows
	for i, r := range h.rows {
		if filled(r) > filled(h.rows[top]) {
			top = i
		}
	}
	if top+1 >= len(h.rows) || len(h.rows[top+1]) != len(h.rows[top]) {
		return
	}
	table := *h
	table.width = len(h.rows[top])
	at := table.firstMetadata(top+1, len(h.rows))
	if at < 0 || !numbersBelow(h.rows[top:at]) || numbersBelow(h.rows[at:]) && !hasMetadataKey(h.rows[at]) {
		return
	}
	// Lines without keys may be the table, below a wider preamble.
	keyed := slices.DeleteFunc(slices.Clone(h.rows[at:]), func(r []headField) bool { return !hasMetadataKey(r) })
	if len(keyed) > 1 {
		h.rows, h.lines, h.width = h.rows[:at], h.lines[:at], table.width
	}
}

// hasGap reports whether a line without a value stands before another line.
func hasGap(text []byte, delimiter byte) bool {
	padding := " \t\r\n\"" + string(delimiter)
	for line := range bytes.Lines(bytes.TrimRight(text, padding)) {
		if len(bytes.TrimLeft(line, padding)) == 0 {
			return true
		}
	}
	return false
}
