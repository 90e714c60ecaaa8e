package main

import (
	"context"
	"math"
	"sync/atomic"
	"time"

	"github.com/eau2db/eau2/cmd/eau2sh/internal/display"
	"github.com/eau2db/eau2/engine"
)

// endsTime is how long the shell looks for the last rows of a table, or counts the rows that a
// terminal does not show. countingTime is how long it counts them for another output.
const (
	endsTime     = time.Second
	countingTime = 100 * time.Millisecond
)

// A terminal has frameLines lines that are not for rows: the statement, five around the rows of a
// table, two of the footer, and the next prompt. However small it is, it shows minRows lines.
const frameLines, minRows = 9, 5

// show writes the rows of a statement to the output and closes them. stop ends the statement.
func (sh *shell) show(ctx context.Context, stop func(), rows result, st statement, bar *progressBar) (seen shown, err error) {
	defer rows.Close()
	if st.result != nil {
		*st.result = retained{ran: len(rows.Columns()) > 0, repeatable: traitsOf(st).repeatable(), mode: sh.settings.mode}
	}
	if !rows.More() && rows.Err() != nil || len(rows.Columns()) == 0 {
		for rows.Next() {
			seen.rows++
		}
		return seen, rows.Err()
	}
	out, finish, err := sh.nextOutput(ctx)
	if err != nil {
		return seen, err
	}
	defer func() { err = finish(err) }()
	p := sh.newPage(ctx, out)
	if out.people {
		p.before = bar.close
	}
	seen, err = sh.write(p, rows, st, stop)
	flushed := p.flush()
	if err == nil {
		err = flushed
	}
	seen.columns, seen.paged = len(rows.Columns()), p.opened
	if k := st.result; k != nil {
		k.cut, k.complete = !seen.all(), err == nil && !seen.more && int64(len(k.rows)) == seen.total
	}
	note := sh.footer(st, seen, out)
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

// write writes rows to the page in the mode of its output.
func (sh *shell) write(p *page, rows result, st statement, stop func()) (seen shown, err error) {
	set := sh.settings
	m := mustMode(p.out.mode)
	switch {
	case st.vertical, set.vertical && (p.out.people || !p.out.file): // a file keeps the format of its name
		m = mustMode("vertical")
	case set.mode != nil:
		m = *set.mode
	}
	o := renderOptions{header: set.header, null: set.null, widths: set.widths, plain: !hasUTF8(sh.env.getenv), arg: m.arg}
	limit, counting := max(0, set.maxRows), deadline{countingTime, stop}
	if sh.inTransaction() { // cancelling a statement, unlike closing it, may abort the transaction
		counting.stop = func() {}
	}
	if sh.whole {
		limit = 0
	}
	if p.out.terminal {
		t := traitsOf(st)
		counting.after = endsTime
		if t.changes {
			counting.after = math.MaxInt64
		}
		if st.result != nil && m.make != nil {
			rows = st.result.record(rows)
		}
		width, height := terminalSize(p.out.of)
		o.width, o.color, o.wide, o.wraps = width, sh.colored(p.out.of), sh.whole || p.pager != nil, t.listing
		if t.changes && !sh.interactive { // a script has no .last to show what was cut
			o.wide = true
		}
		if !st.dot {
			o.types, o.preferred = logicalTypes(rows), display.PreferredColumns(st.text)
		}
		// What the engine writes is not recorded, so it is only cut if it can be had again.
		if !o.wide && set.maxRows < 0 && !t.listing && (m.make != nil || t.repeatable()) {
			o.height = max(minRows, height-frameLines)
			limit = int64(rowsThatFit(m.name, o.height, len(rows.Columns())))
		}
	}
	if m.make == nil {
		seen.rows, err = rows.Write(p, engine.WriteOptions{Format: m.name, NoHeader: !o.header,
			Delimiter: set.separator, MaxRows: limit, EscapeFormulas: m.arg == escapeFormulas})
	} else {
		r := m.make(o)
		g, isTable := r.(*grid)
		if p.pager != nil {
			p.pager.chops = isTable
		}
		if r, ok := r.(shortener); ok {
			defer func() { seen.hidden, seen.cut = r.leftOut() }()
		}
		if isTable && o.height > 0 {
			return p.renderEnds(g, rows, counting)
		}
		seen.rows, err = p.render(r, rows, limit)
	}
	seen.total = seen.rows
	if err != nil {
		return seen, err
	}
	if more := rows.More(); rows.Err() != nil || !more {
		return seen, rows.Err()
	}
	err = p.flush() // the user sees these rows while the rest is counted
	left, more := counting.skim(rows, func() {})
	seen.total, seen.more = seen.rows+left, more || rows.Err() != nil
	return seen, err
}

// rowsThatFit returns how many rows of a mode fill so many lines, or 0 if it needs all rows.
func rowsThatFit(mode string, lines, columns int) int {
	switch mode {
	case "chart", "trash":
		return 0
	case "line", "vertical":
		return max(1, lines/(columns+1))
	}
	return lines
}

// deadline limits how long the shell reads rows that it does not show.
type deadline struct {
	after time.Duration
	stop  func() // ends the statement, also while it looks for the next row
}

// skim reads the rows that are left, calls each for them, and returns their number. more says that
// the deadline came before the last one.
func (d deadline) skim(rows result, each func()) (n int64, more bool) {
	var late atomic.Bool
	timer := time.AfterFunc(d.after, func() {
		late.Store(true)
		d.stop()
	})
	defer timer.Stop()
	for ; rows.Next(); n++ {
		if late.Load() {
			return n, true
		}
		each()
	}
	return n, late.Load() && rows.Err() != nil
}
