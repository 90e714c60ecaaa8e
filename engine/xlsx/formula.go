package xlsx

import (
	"bytes"

	"github.com/eau2db/eau2/internal/files/workbook"
)

// termsOf returns the cells that a formula in a column adds up or otherwise summarizes, if all are
// in that column: SUM(B2:B9), B2+B3+B4 or ROUND(AVERAGE(B2:B9),1) in B, or the
// SUBTOTAL(109,Sales[Units]) below a table. For any other formula it returns the zero Terms.
func termsOf(formula []byte, col, row int) (t workbook.Terms) {
	if bytes.HasPrefix(formula, []byte("SUBTOTAL(")) && bytes.HasSuffix(formula, []byte("])")) && !bytes.ContainsAny(formula, "@#") {
		return workbook.Terms{Top: 1, Bottom: int32(row - 1), Count: int32(row - 1)}
	}
	ranges := false
	for rest := formula; len(rest) > 0; {
		n := bytes.IndexAny(rest, "+(), ")
		if n < 0 {
			n = len(rest)
		}
		word, isFunction := rest[:n], n < len(rest) && rest[n] == '('
		rest = rest[min(n+1, len(rest)):]
		switch {
		case isFunction && summaries[string(word)], len(word) == 0, index(word) >= 0, string(word) == `""`:
			continue
		case isFunction:
			return workbook.Terms{}
		}
		from, to, isRange := bytes.Cut(word, []byte(":"))
		if !isRange {
			to = from
		}
		top, bottom := rowInColumn(from, col), rowInColumn(to, col)
		if top == 0 || bottom < top {
			return workbook.Terms{}
		}
		if t.Count == 0 || top < t.Top {
			t.Top = top
		}
		t.Bottom, t.Count, ranges = max(t.Bottom, bottom), min(t.Count+bottom-top+1, workbook.MaxRows), ranges || isRange
	}
	if t.Count < 2 && !ranges { // B2+1 counts on
		return workbook.Terms{}
	}
	return t
}

// summaries has the functions that a row of totals applies to its column, or to such a result.
var summaries = map[string]bool{
	"SUM": true, "SUBTOTAL": true, "AGGREGATE": true, "_xlfn.AGGREGATE": true, "AVERAGE": true, "MEDIAN": true, "MIN": true, "MAX": true,
	"COUNT": true, "COUNTA": true, "ROUND": true, "IFERROR": true,
}

// rowInColumn returns the row of a reference such as B2 or $B$2, or 0 if it is to no cell of a
// column.
func rowInColumn(reference []byte, col int) int32 {
	var buf [len("XFD1048576")]byte
	name := buf[:0]
	for _, c := range reference {
		if c != '$' {
			name = append(name, c)
		}
	}
	c, row, ok := workbook.ParseCell(name)
	if !ok || c != col {
		return 0
	}
	return int32(row)
}
