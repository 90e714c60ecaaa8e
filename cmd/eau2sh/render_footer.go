package main

import (
	"fmt"
	"strings"
	"time"
)

// shown says what was written of a result.
type shown struct {
	rows    int64
	total   int64 // rows of the result; if more is set, there are more
	more    bool
	columns int       // columns of the result
	hidden  []string  // the names of the columns that were left out
	cut     string    // what else was shortened, or ""
	paged   time.Time // the time the pager opened, or zero
}

// all reports whether nothing was left out.
func (s shown) all() bool { return s.rows == s.total && len(s.hidden) == 0 && s.cut == "" }

// footer returns what to tell below a result: how large it is, what was left out, and how to see
// that.
func (sh *shell) footer(st statement, seen shown, out *output) string {
	more := ""
	if seen.more {
		more = "more than "
	}
	switch {
	case seen.all() && (!out.terminal || st.dot || sh.settings.timing): // the timer prints the row count
		return ""
	case seen.all():
		return plural(seen.rows, "row")
	case !out.terminal:
		return fmt.Sprintf("(%s of %s%s rows shown; %s)", thousands(seen.rows), more, thousands(seen.total), sh.hint(st, seen))
	}
	text := more + plural(seen.total, "row")
	if seen.rows < seen.total {
		text += " (" + thousands(seen.rows) + " shown)"
	}
	text += ", " + plural(int64(seen.columns), "column")
	if len(seen.hidden) > 0 {
		text += fmt.Sprintf(" (%d shown)", seen.columns-len(seen.hidden))
	}
	if seen.cut != "" {
		text += ", " + seen.cut
	}
	width, _ := terminalSize(out.of)
	if hint := sh.hint(st, seen); len(text)+len("; ")+len(hint) <= width {
		text += "; " + hint
	} else {
		text += "\n" + hint
	}
	if len(seen.hidden) > 0 {
		text += "\n" + fit("not shown: "+strings.Join(seen.hidden, ", "), width)
	}
	return text
}

// hint says how to see all of a result.
func (sh *shell) hint(st statement, seen shown) string {
	narrow := len(seen.hidden) > 0 || seen.cut == valuesCut
	switch {
	case st.result != nil:
		return st.result.hint()
	case sh.interactive && narrow:
		return ".mode line shows all columns"
	case sh.interactive:
		return ".maxrows 0 shows all"
	case narrow && sh.settings.maxRows == 0:
		return "--mode line shows all"
	case narrow:
		return "--max-rows 0 --mode line shows all"
	}
	return "--max-rows 0 shows all"
}

// What a renderer may shorten, other than by leaving out rows and columns.
const valuesCut, barsCut = "long values cut", "bars left out"
