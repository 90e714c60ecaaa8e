package sor

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"

	"github.com/eau2db/eau2/internal/files/readoptions"
)

// A quote that nothing closes within the limit of a row is a stray one if rows follow it. Otherwise
// it begins a value that is too long, whose lines must not become rows.

var errStrayQuote = errors.New("a quote begins a value and does not enclose it")

func longValue(limit int) string {
	return fmt.Sprintf("a value in quotes is longer than the limit of %d bytes, which max_line_size raises", limit)
}

// rowsFollow reports whether at least half of the next lines after the first have width fields.
func rowsFollow(text []byte, separator string, width int) bool {
	lines, rows := 0, 0
	for text = text[linesEnd(text, 1):]; len(text) > 0 && lines < headRows; {
		line := text[:linesEnd(text, 1)]
		text = text[len(line):]
		if len(bytes.TrimSpace(line)) > 0 {
			lines++
			rows += oneIf(bytes.Count(line, []byte(separator)) == width-1)
		}
	}
	return 2*rows >= lines
}

// staysOpen reports whether a text has more than limit bytes, among which all quotes are doubled
// or follow the escape, which may be "".
func staysOpen(text []byte, quote byte, escape string, limit int) bool {
	if len(text) <= limit {
		return false
	}
	for at := 0; at < limit; at++ {
		isDoubled := text[at] == quote && text[at+1] == quote
		if text[at] == quote && !isDoubled {
			return false
		}
		if isDoubled || escape != "" && text[at] == escape[0] {
			at++
		}
	}
	return true
}

// refusesStrayQuote reports whether a quote that does not enclose its value has dropped its row or
// ended the read. row and quote are positions in the block.
func (w *worker) refusesStrayQuote(row, quote int) bool {
	l, rest := w.rd.layout, w.block.buf[quote+1:w.block.hi]
	switch {
	case staysOpen(rest, '"', "", w.o.MaxRow) && !rowsFollow(rest, string([]byte{l.Delimiter}), l.Width):
		w.fail(row, -1, longValue(w.o.MaxRow))
	case w.o.SQL.Strict == readoptions.Yes:
		w.malformed(row, errStrayQuote)
	default:
		return false
	}
	return true
}

// checkStrayQuote is refusesStrayQuote for a rewriter. rest is the text after the quote.
func (rd *reader) checkStrayQuote(file string, line int64, rest []byte) error {
	d, o := &rd.dialect, &rd.o
	if at := bytes.IndexByte(rest, '"'); at > 0 && rest[at-1] == '\\' {
		if err := rd.checkEscape(); err != nil {
			return err
		}
	}
	switch {
	case staysOpen(rest, cmp.Or(d.Quote, `"`)[0], d.Escape, o.MaxRow) && !rowsFollow(rest, d.Separator, d.width):
		return fmt.Errorf("line %d: %s", line, longValue(o.MaxRow))
	case o.SQL.Strict == readoptions.Yes && o.OnError == FailLoad:
		return fmt.Errorf("line %d: %w", line, errStrayQuote)
	}
	o.remarks.add(file, fmt.Sprint("line ", line), errStrayQuote.Error()+", so it was kept")
	return nil
}

// withoutOpenValue returns the head of a file without a last row whose value in quotes goes on
// after the head. The lines of that value would outvote the few rows above it.
func withoutOpenValue(text []byte) []byte {
	if len(text) < headBytes/2 || bytes.Count(text, []byte{'"'})%2 == 0 {
		return text
	}
	quote := bytes.LastIndexByte(text, '"')
	for quote > 0 && text[quote-1] == '"' {
		quote = bytes.LastIndexByte(text[:quote-1], '"')
	}
	above := text[:bytes.LastIndexByte(text[:quote], '\n')+1]
	if len(above) == 0 || bytes.Count(above, []byte{'\n'}) >= headRows {
		return text
	}
	delimiter := delimiterOf(above, dialect{})
	width := newHead(above, delimiter).width
	opens := quote == len(above) || text[quote-1] == delimiter
	if !opens || width < 2 || rowsFollow(text[quote:], string([]byte{delimiter}), width) {
		return text
	}
	return above
}
