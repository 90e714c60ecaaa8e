package sor

import "slices"

// Above columns of text, no type shows where a header ends. Its lower row is told from values by
// its words, and by the gaps that merged cells leave in both rows.

// sureSigns is the number of signs that make a row the lower one of a header. Fewer give a warning.
const sureSigns = 2

// signsOfNames counts the signs that row i has names for the groups of columns in the rows from top
// down to it.
func (h *head) signsOfNames(top, i int) int {
	if i+1 >= len(h.rows) || h.apart(i) || slices.Equal(h.rows[i], h.rows[top]) {
		return 0
	}
	rows := h.rows[i:]
	if !onlyNewWords(rows) || !onlyLabels(h.rows[i-1]) || !hasNames(rows) {
		return 0
	}
	groups, common, repeated, merged := 0, 0, 0, false
	seen := map[string]bool{}
	for col, f := range rows[0] {
		full := !hasBelow(rows, col, func(v *headField) bool { return v.text == "" })
		named := isNamed(h.rows[top:i], col)
		if f.text == "" {
			merged = merged || named && full
			continue
		}
		groups += oneIf(!named && col > 0 && isNamed(h.rows[top:i], col-1) && firstBelow(rows, col) != nil)
		common += oneIf(f.isCommonName() && !hasBelow(rows, col, (*headField).isCommonName))
		repeated += oneIf(seen[f.text])
		seen[f.text] = true
	}
	if groups == 0 {
		return oneIf(common > 1 && 2*common >= len(rows[0]) && common > commonNames(h.rows[i-1]))
	}
	signs := common + oneIf(groups > 1) + oneIf(repeated > 1) + oneIf(merged)
	emptyCorner := !isNamed(h.rows[top:i], 0) && rows[0][0].text != ""
	return signs + oneIf(emptyCorner)
}

// onlyNewWords reports whether the first of the rows has only words, which their columns lack.
func onlyNewWords(rows [][]headField) bool {
	for col, f := range rows[0] {
		same := func(v *headField) bool { return v.text == f.text }
		if f.text != "" && (f.shape() != aWord || hasBelow(rows, col, same)) {
			return false
		}
	}
	return true
}

// hasBelow reports whether a column has a field that matches, below the first of the rows.
func hasBelow(rows [][]headField, col int, matches func(*headField) bool) bool {
	return slices.ContainsFunc(rows[1:], func(r []headField) bool { return col < len(r) && matches(&r[col]) })
}

// isNamed reports whether one of the rows has a name for a column, other than that of the one
// before it.
func isNamed(rows [][]headField, col int) bool {
	return slices.ContainsFunc(rows, func(r []headField) bool {
		return textAt(r, col) != "" && (col == 0 || r[col].text != r[col-1].text || r[col].missing)
	})
}
