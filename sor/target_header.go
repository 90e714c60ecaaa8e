package sor

import (
	"fmt"
	"slices"
)

// The votes of header_votes.go know only the file. A target overrules them where it knows better,
// with a warning unless the row has just its names. It also warns of each guess that drops a row.

// judge returns the verdict on the first of some rows, given that of the votes.
func (t *target) judge(rows [][]headField, votes verdict) verdict {
	row := rows[0]
	m := t.match(row)
	switch {
	case m.isHeader():
		return verdict{names: true, clear: votes.clear, close: !votes.names && !m.hasOnlyNames()}
	case !t.hasTypes():
		return votes
	case !votes.names:
		return verdict{close: votes.close && (m.values == 0 || !m.fitsAll())}
	case m.labels > 0 && m.values == 0:
		return votes
	case filled(row) == len(row) && m.unknown == 0 && t.hasOnlyCommonNames(row):
	case m.names == 0 && t.provesValues(rows, m):
		return verdict{close: true}
	case m.unknown > 0 && votes.clear:
		return votes
	}
	votes.guessed = true
	return votes
}

// hasOnlyCommonNames reports whether a row has words such as name or region in all columns of text.
func (t *target) hasOnlyCommonNames(row []headField) (found bool) {
	for i := range row[:min(len(row), len(t.columns))] {
		if t.columns[i].takesAnyText() {
			if !row[i].isCommonName() {
				return false
			}
			found = true
		}
	}
	return found
}

// provesValues reports whether the first of some rows, which has none of the names, is a row of
// the table.
func (t *target) provesValues(rows [][]headField, m rowMatch) bool {
	row := rows[0]
	hasNull := false // in a column that a name would not fit
	for i := range row {
		if i < len(t.columns) && t.columns[i].typed {
			hasNull = hasNull || !t.columns[i].takesAnyText() && row[i].shape() == 0
		} else if figuresBelow(rows, i, true) {
			return false
		}
	}
	switch {
	case m.misfits > 0:
		return m.values > m.misfits && !hasSeries(rows)
	case m.values > 0:
		return true
	}
	common := commonNames(row)
	mayLackName := common > 1 || row[0].text == "" // pandas gives its index none
	return hasNull && !(mayLackName && 2*common > filled(row)) && !t.isTitle(rows)
}

func hasSeries(rows [][]headField) bool {
	return slices.ContainsFunc(seriesIn(rows), func(s series) bool { return s != noSeries })
}

// firstRow returns the number of the header, or else of the first row with values, given the row
// that the votes have chosen.
func (t *target) firstRow(h *head, chosen int) int {
	m := t.match(h.rows[chosen])
	if m.isHeader() {
		return chosen
	}
	if named := t.namedRow(h, chosen); named >= 0 {
		return named
	}
	if chosen == 0 || !t.hasTypes() {
		return chosen
	}
	isNamed := t.judge(h.rows[chosen:], judge(h.rows[chosen:])).names
	hasLabels := m.labels > 0 || m.misfits > 1 && m.values == 0
	for i, r := range h.rows[:chosen] {
		above := t.match(r)
		if len(r) < h.width || isComment(r) && above.values == 0 || h.isTitle(i) {
			continue
		}
		outweighs := above.values > 0 && !hasLabels && !h.apart(chosen)
		if above.fitsAll() && (!isNamed || outweighs) {
			return i
		}
	}
	return chosen
}

// namedRow returns the number of a row with the names of the target, or -1. It stands above a
// chosen row that has values, or below titles that the votes have missed.
func (t *target) namedRow(h *head, chosen int) int {
	const maxTitles = 10
	for i, r := range h.rows[:min(len(h.rows), chosen+maxTitles)] {
		if len(r) >= h.width && t.match(r).isHeader() {
			if i > chosen || t.hasTypes() && t.match(h.rows[chosen]).fitsAll() {
				return i
			}
		}
		isSparse := filled(r) < 2 && h.width > 1 && t.match(r).values == 0
		if i >= chosen && !isSparse {
			break
		}
	}
	return -1
}

// doubtsOnTitles returns a warning if a line with one value is left out above row i, which is not
// known to be a header. It may as well be a short row.
func (h *head) doubtsOnTitles(i int) []string {
	at := slices.IndexFunc(h.rows[:i], func(r []headField) bool {
		return filled(r) > 0 && (!isComment(r) || len(r) >= h.width)
	})
	if at < 0 {
		return nil
	}
	return []string{fmt.Sprintf("left out %s as a title; header=false %s reads it as a row, and skip=%d leaves it out",
		h.excerpt(at), csvOptions, h.linesBefore(i))}
}

// findNames returns the row and its rival as headerRow does, and the verdict on that row.
func (h *head) findNames() (row, rival int, v verdict) {
	row, rival = h.headerRow()
	v = votesOn(h.rows[row:])
	if h.target == nil {
		return row, rival, v
	}
	if first := h.target.firstRow(h, row); first != row {
		if first < row && v.names && !h.target.match(h.rows[first]).isHeader() {
			h.doubts = []string{h.doubtOnRow(row, verdict{})}
		}
		row, rival, v = first, 0, votesOn(h.rows[first:])
		h.overruled = true
	}
	votes := v
	v = h.target.judge(h.rows[row:], votes)
	if votes.names && !v.names && h.isTitle(row) {
		v = verdict{names: true, guessed: true}
	}
	h.overruled = h.overruled || v.names != votes.names
	if !v.names || rival > 0 && h.isRowOfTarget(rival) {
		rival = 0
	}
	return row, rival, v
}

// votesOn is judge, except that a single rule below the first row makes it a header.
func votesOn(rows [][]headField) verdict {
	v := judge(rows)
	if !v.names && len(rows) > 1 && isRule(rows[1]) && !slices.ContainsFunc(rows[2:], isRule) {
		return verdict{names: true, close: true}
	}
	return v
}

// isRowOfTarget reports whether the types of a target show that row i has values.
func (h *head) isRowOfTarget(i int) bool {
	if h.target == nil {
		return false
	}
	m := h.target.match(h.rows[i])
	return m.fitsAll() && m.values > 0
}
