package sor

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// A header may have several rows: the upper ones have labels for groups of columns, and the names
// of the columns that are in no group. Its lowest row looks much like a row of values with a note
// beside it, in a column that the header does not name.

// maxHeaderRows is the greatest number of rows in a header.
const maxHeaderRows = 3

// headerRow returns the number of the row with the names, or of the first row with values. rival is
// a later row that may have the names instead, or 0.
func (h *head) headerRow() (row, rival int) {
	top := max(h.titles(), 0)
	row = h.lowestOfHeader(top)
	if upper := h.aboveSideNote(row); upper >= 0 {
		return upper, row
	}
	if h.signsOfNames(top, row+1) > 0 && hasNames(h.rows[row:]) {
		return row, row + 1
	}
	return row, 0
}

// apart reports whether an empty line or row stands above row i.
func (h *head) apart(i int) bool {
	return i > 0 && (filled(h.rows[i-1]) == 0 || h.lines[i-1].hi < h.lines[i].lo)
}

// lowestOfHeader returns the lowest row of a header that begins in row top: one that names a column
// of figures, which the rows above it leave without a name, or with that of the column before.
// Above text, signsOfNames decides.
func (h *head) lowestOfHeader(top int) int {
	row := top
	for i := top + 1; i < min(top+maxHeaderRows, len(h.rows)-1); i++ {
		if h.apart(i) || !onlyLabels(h.rows[i-1]) || !onlyLabels(h.rows[i]) {
			break
		}
		if row == i-1 && h.signsOfNames(top, i) >= sureSigns {
			row = i
			continue
		}
		for col := range h.rows[i] {
			if !isNamed(h.rows[top:i], col) && namesFigures(h.rows[i:], col) && hasNames(h.rows[i:]) {
				row = i
				break
			}
		}
	}
	return row
}

// onlyLabels reports whether a row has no numbers but years and the like.
func onlyLabels(row []headField) bool {
	return !slices.ContainsFunc(row, func(f headField) bool { return f.shape() == aNumber && !f.period() })
}

func textAt(row []headField, col int) string {
	if col < len(row) {
		return row[col].text
	}
	return ""
}

// namesFigures reports whether the first value of a column is a label, the next one a number or a
// time, and most others are, too.
func namesFigures(rows [][]headField, col int) bool {
	f, next := &rows[0][col], firstBelow(rows, col)
	if f.shape() == 0 || next == nil || !next.isFigure() {
		return false
	}
	switch below := valuesBelow(rows, col); {
	case f.shape() == aWord:
		return below.numbers+below.figures >= below.words && !recurs(rows, col)
	case f.shape() == aFigure:
		return below.mostly(below.numbers)
	default:
		return f.period() && below.periods == 0
	}
}

// aboveSideNote returns the number of the true header if row i only looks like one because of a
// note in a column without a name. Otherwise it returns -1.
func (h *head) aboveSideNote(i int) int {
	top := slices.IndexFunc(h.rows[:i], func(r []headField) bool { return filled(r) > 1 && !isComment(r) })
	if top < 0 || !onlyLabels(h.rows[top]) || !hasNames(h.rows[top:]) {
		return -1
	}
	upper, lower := h.rows[top], h.rows[i]
	together := true
	for k := top + 1; k <= i; k++ {
		together = together && !h.apart(k)
	}
	values, figures := 0, 0 // below names: values of the lower row, and figures above that
	for col, f := range upper {
		if f.text == "" {
			continue
		}
		between := valuesBelow(h.rows[top:i], col)
		n := between.numbers + between.figures
		if strings.HasSuffix(f.text, ":") || col < len(lower) && namesFigures(h.rows[i:], col) && (n < 2 || between.words > 0) {
			return -1
		}
		values, figures = values+oneIf(textAt(lower, col) != ""), figures+n
	}
	names, rivals := commonNames(upper), commonNames(lower)
	switch {
	case names < rivals || 2*values <= filled(upper) && figures == 0:
	case names > max(rivals, 1), together && 2*filled(upper) > h.width && filled(lower)-values == 1:
		return top
	}
	return -1
}

// commonNames returns the number of values that are common names of columns.
func commonNames(row []headField) (n int) {
	for _, f := range row {
		n += oneIf(f.isCommonName())
	}
	return n
}

func isComment(row []headField) bool { return strings.HasPrefix(row[0].text, "#") }

// topOfHeader returns the first row of the header whose lowest is row i. A row above that is a part
// of it if it completes a name.
func (h *head) topOfHeader(i int) (top int) {
	top = i
	for k := i - 1; k > i-maxHeaderRows && k >= 0; k-- {
		r := h.rows[k]
		if h.apart(k+1) || filled(r) < 2 || isComment(r) || !onlyLabels(r) {
			break
		}
		if !slices.Equal(h.namesIn(k, i), h.namesIn(top, i)) {
			top = k
		}
	}
	return top
}

// namesIn returns the names in the rows from top to i.
func (h *head) namesIn(top, i int) []string {
	var rows [][]string
	for k := top; k <= i; k++ {
		var texts []string
		for col, f := range h.rows[k] {
			if k == i || col < h.width {
				texts = append(texts, f.text)
			}
		}
		rows = append(rows, texts)
	}
	return joinNames(rows)
}

// joinNames returns the names in the rows of a header. They are those of the lowest row. A column
// without one takes the name above it, as a cell that is merged over both rows has it. A name that
// an earlier group has gets the label of its own, which stands above the group's first column.
func joinNames(rows [][]string) []string {
	names := slices.Clone(rows[len(rows)-1])
	for _, labels := range slices.Backward(rows[:len(rows)-1]) {
		for len(names) < len(labels) {
			names = append(names, "")
		}
		label, groups := "", map[string]string{} // the first group with each name
		for col, name := range names {
			if col < len(labels) && labels[col] != "" {
				label, name = labels[col], cmp.Or(name, labels[col])
			}
			group, taken := groups[name]
			if !taken {
				groups[name] = label
			} else if name != "" && label != group && label != name {
				name = label + " " + name
			}
			names[col] = name
		}
	}
	return names
}

// excerpt returns the beginning of row i, for a message.
func (h *head) excerpt(i int) string {
	return excerpt(bytes.TrimRight(h.text[h.lines[i].lo:h.lines[i].hi], "\r\n"))
}

// doubtOnRow returns the warning for a close verdict on row i.
func (h *head) doubtOnRow(i int, v verdict) string {
	if v.guessed {
		return fmt.Sprintf("took %s as the header, although the columns have other names; "+
			"header=false %s reads it as a row, and %s confirms it", h.excerpt(i), csvOptions, h.optionsFor(i))
	}
	if v.names {
		return fmt.Sprintf("took %s as the header, although it may have values; header=false %s reads it as a row", h.excerpt(i), csvOptions)
	}
	return fmt.Sprintf("read %s as a row, although it may be the header; %s %s takes the names from it", h.excerpt(i), h.optionsFor(i), csvOptions)
}

// doubtOnRival returns the warning for a header in row i that may instead be in a later row.
func (h *head) doubtOnRival(i, rival int) string {
	return fmt.Sprintf("took %s as the header, and %s as a row; %s %s takes the names from that",
		h.excerpt(i), h.excerpt(rival), h.optionsFor(rival), csvOptions)
}

// doubtOnRows returns the warning for a header in the rows from top to i.
func (h *head) doubtOnRows(top, i int) string {
	return fmt.Sprintf("took the names from %s, down to %s; %s %s takes them from the first alone, and reads the others as rows",
		count(int64(i-top+1), "line"), h.excerpt(i), h.optionsFor(top), csvOptions)
}

// doubtsAbove returns a warning if rows with several values are left out above row i. Titles and
// comments need none.
func (h *head) doubtsAbove(i int) []string {
	mayBeRow := func(r []headField) bool { return filled(r) > 1 && !isComment(r) }
	first := slices.IndexFunc(h.rows[:i], mayBeRow)
	if first < 0 {
		return nil
	}
	lines := slices.DeleteFunc(slices.Clone(h.rows[:i]), func(r []headField) bool { return filled(r) == 0 })
	return []string{fmt.Sprintf("left out %s above the table, such as %s; %s %s begins the table there",
		count(int64(len(lines)), "line"), h.excerpt(first), h.optionsFor(first), csvOptions)}
}

// optionsFor returns the options that make row i the first.
func (h *head) optionsFor(i int) string {
	if skip := h.linesBefore(i); skip > 0 {
		return fmt.Sprintf("skip=%d, header=true", skip)
	}
	return "header=true"
}

// linesBefore returns the number of lines that the file has before row i.
func (h *head) linesBefore(i int) int {
	return h.skipped + bytes.Count(h.text[:h.lines[i].lo], []byte{'\n'})
}
