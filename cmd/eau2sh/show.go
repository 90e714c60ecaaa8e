package main

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/internal/destination"
)

// terminalRows is the default number of rows that a terminal shows without a pager: of a table the
// first and the last ones. endsTime is how long the shell looks for the last ones, or counts the
// rows that a terminal does not show. countingTime is how long it counts them for another output.
const (
	terminalRows = 40
	endsTime     = time.Second
	countingTime = 100 * time.Millisecond
)

// shown says which rows of a result were written.
type shown struct {
	rows  int64
	total int64 // rows of the result; if more is set, there are more
	more  bool
	paged time.Time // when the pager opened, if it did
}

// show writes the rows to the output and closes them. stop ends the statement.
func (sh *shell) show(ctx context.Context, stop func(), rows result, vertical bool, bar *progressBar) (seen shown, err error) {
	defer rows.Close()
	if !rows.More() && rows.Err() != nil || len(rows.Columns()) == 0 {
		for rows.Next() {
			seen.rows++
		}
		return seen, rows.Err()
	}
	out := sh.output
	if target := sh.once; target != "" {
		sh.once = ""
		if out, err = openOutput(ctx, sh.env, target, sh.settings.mode != nil, destination.Create); err != nil {
			return seen, err
		}
		defer func() {
			if err != nil && out.abort != nil {
				out.abort()
			} else if closed := out.close(); err == nil {
				err = closed
			}
		}()
	}
	p := sh.newPage(ctx, out)
	if out.people {
		p.before = bar.close
	}
	r, seen, err := sh.write(p, rows, vertical, stop)
	if flushed := p.flush(); err == nil {
		err = flushed
	}
	note := sh.describe(r, rows, seen, out.terminal)
	seen.paged = p.opened
	switch {
	case err != nil || note == "":
	case p.out != out:
		p.text = append(p.text, note+"\n"...)
		err = p.flush()
	default:
		sh.note(note)
	}
	return seen, p.leave(out, err)
}

// write writes rows to the page in the mode of its output. r is nil if the engine wrote them.
func (sh *shell) write(p *page, rows result, vertical bool, stop func()) (r renderer, seen shown, err error) {
	set := sh.settings
	o := renderOptions{header: set.header, null: set.null, widths: set.widths, plain: !hasUTF8(sh.env.getenv)}
	limit, ends := max(0, set.maxRows), false
	if p.out.terminal {
		o.width, _ = terminalSize(p.out.of)
		o.color = sh.colored(p.out.of)
		o.wide = sh.whole || p.pager != nil
		if p.pager == nil && set.maxRows < 0 {
			limit, ends = terminalRows, true
		}
	}
	if sh.whole {
		sh.whole, limit, ends = false, 0, false
	}
	m := mustMode(p.out.mode)
	switch {
	case vertical, set.vertical && (p.out.people || !p.out.file): // a file keeps the format of its name
		m = mustMode("vertical")
	case set.mode != nil:
		m = *set.mode
	}
	if m.make == nil {
		seen.rows, err = rows.Write(p, engine.WriteOptions{Format: m.name, NoHeader: !o.header, Delimiter: set.separator, MaxRows: limit, EscapeFormulas: m.arg == escapeFormulas})
	} else {
		o.arg = m.arg
		r = m.make(o)
		g, isTable := r.(*grid)
		if p.pager != nil {
			p.pager.chops = isTable
		}
		if isTable && ends {
			seen, err = p.renderEnds(g, rows, stop)
			return r, seen, err
		}
		seen.rows, err = p.render(r, rows, limit)
	}
	if seen.total = seen.rows; err != nil {
		return r, seen, err
	}
	if more := rows.More(); rows.Err() != nil || !more {
		return r, seen, rows.Err()
	}
	err = p.flush() // before counting
	counting := countingTime
	if p.out.terminal {
		counting = endsTime
	}
	seen.total, seen.more = countRows(rows, seen.rows, counting, stop)
	return r, seen, err
}

// describe returns what to tell about a result: how many rows it has, and what was not shown.
func (sh *shell) describe(r renderer, rows result, seen shown, terminal bool) string {
	var notes []string
	switch {
	case seen.rows < seen.total:
		of, hint := thousands(seen.total), "--max-rows 0 shows all"
		if seen.more {
			of = "more than " + of
		}
		if sh.interactive {
			hint = ".last shows all"
		}
		notes = append(notes, fmt.Sprintf("(%s of %s rows shown; %s)", thousands(seen.rows), of, hint))
	case terminal && !sh.settings.timing: // which tells it, too
		notes = append(notes, plural(seen.rows, "row"))
	}
	if g, ok := r.(*grid); ok && len(g.hidden()) > 0 {
		notes = append(notes, fmt.Sprintf(`not shown: %s; \G shows all columns`, fit(strings.Join(g.hidden(), ", "), max(minText, g.width-35))))
	}
	return strings.Join(notes, "\n")
}

// countRows counts the rows that are left, after n that were shown. After a time, stop ends the
// statement. more says that it did not see the last one.
func countRows(rows result, n int64, after time.Duration, stop func()) (total int64, more bool) {
	timer := time.AfterFunc(after, stop)
	defer timer.Stop()
	for rows.Next() {
		n++
	}
	return n, rows.Err() != nil || !timer.Stop()
}
