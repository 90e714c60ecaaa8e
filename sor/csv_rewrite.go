package sor

import (
	"bytes"
	"errors"
	"io"
	"strings"

	"github.com/eau2db/eau2/internal/files/readoptions"
)

// CSVOptions describe the dialect of a CSV, where it cannot be detected. The zero value detects
// it. Null and Skip also apply to SoR.
type CSVOptions struct {
	Separator string // between fields, of any length
	Quote     string // the character around values, if it is no double quote; or NoQuote
	Escape    string // the character before quotes within values, if they are not doubled
	Comment   string // lines that begin with it are skipped
	Null      string // stands for NULL in all columns; in quotes only if the file always has them
	Decimal   string // "," if numbers have a decimal comma, "." for a point; with "" the values decide
	Encoding  string // see Encodings
	Skip      int    // lines to skip before the first row
	// Totals says what becomes of a last row with a label such as Total, and of notes below the table:
	// "keep" or "skip". With "" the values decide, and the Report says how.
	Totals string
}

// NoQuote as the Quote of CSVOptions says that no value is in quotes: all quotes are text.
const NoQuote = "none"

// Check returns an error for invalid options.
func (o *CSVOptions) Check() error {
	switch {
	case strings.ContainsAny(o.Separator, "\"\r\n"):
		return errors.New("a delimiter has no quotes and no line breaks")
	case o.Quote != NoQuote && len(o.Quote) > 1 || o.Quote != "" && strings.ContainsAny(o.Quote, " \t\r\n"):
		return errors.New("a quote is one character, such as ', or none")
	case len(o.Escape) > 1 || strings.ContainsAny(o.Escape, " \t\r\n"):
		return errors.New(`an escape is one character, such as \`)
	case strings.ContainsAny(o.Comment, "\r\n"):
		return errors.New("what begins a comment has no line breaks")
	case o.Decimal != "" && o.Decimal != "," && o.Decimal != ".":
		return errors.New("a decimal point is . or ,")
	case o.Totals != "" && o.Totals != keepTotals && o.Totals != skipTotals:
		return errors.New("a row of totals is one to keep or to skip")
	case o.Skip < 0:
		return errors.New("the number of lines to skip cannot be negative")
	}
	_, err := encodingOf(o.Encoding)
	return err
}

// rewrites reports whether only a rewriter can read the text.
func (o *CSVOptions) rewrites() bool {
	return len(o.Separator) > 1 || o.Quote != "" && o.Quote != `"` || o.Escape != "" && o.Escape != `"` || o.Comment != "" || o.Null != ""
}

// rewriter reads a CSV in the dialect of its options, and returns it as csvText reads it. All
// lines stay lines; comments become blank ones. It follows the same rule for quotes.
type rewriter struct {
	r         io.Reader
	o         dialect
	delimiter byte // the delimiter of the new text
	most      int  // longest value in quotes

	// Both may be nil. observe sees each value. strayQuote gets the text after a quote that does
	// not enclose its value, and may end the read.
	observe    func(value []byte, quoted bool)
	strayQuote func(line int64, rest []byte) error
	// cutValue gets the first line whose comment may be a part of a value. It may be nil.
	cutValue func(line int64)
	// consumed gets the text of each field or skipped line after it was rewritten. It may be nil.
	consumed func(text []byte)

	buf      []byte
	text     []byte // what is read and not rewritten yet, in buf
	out      []byte // what is rewritten and not returned yet, in all
	all      []byte
	field    int   // the position of the next field in its row
	lines    int64 // line breaks so far, outside of all[counted:]
	counted  int
	inHeader bool // the header may not have ended
	skip     int  // lines to skip
	err      error
}

// newRewriter returns a reader of the text of r. o has a Separator.
func newRewriter(r io.Reader, o dialect, maxRow int) *rewriter {
	w := &rewriter{r: r, o: o, delimiter: delimiterAfter(o.Separator), most: maxRow, skip: o.Skip, inHeader: true}
	if o.Quote == "" {
		w.o.Quote = `"`
	}
	if o.Escape == w.o.Quote {
		w.o.Escape = ""
	}
	return w
}

// delimiterAfter returns the delimiter that a rewriter puts in place of another.
func delimiterAfter(separator string) byte {
	if len(separator) == 1 {
		return separator[0]
	}
	return ','
}

// rewritten returns a text as a rewriter does.
func rewritten(text []byte, o dialect) []byte {
	text, _ = io.ReadAll(newRewriter(bytes.NewReader(text), o, maxRowLimit)) // a bytes.Reader has no errors
	return text
}

func (w *rewriter) Read(p []byte) (int, error) {
	for len(w.out) == 0 {
		if w.err != nil && len(w.text) == 0 {
			return 0, w.err
		}
		w.fill()
		if w.err != nil && !errors.Is(w.err, io.EOF) {
			return 0, w.err
		}
		w.countLines()
		w.all, w.counted = w.all[:0], 0
		for len(w.text) > 0 {
			n := w.next()
			if n < 0 {
				break
			}
			if w.consumed != nil {
				w.consumed(w.text[:n])
			}
			w.text = w.text[n:]
		}
		w.out = w.all
	}
	n := copy(p, w.out)
	w.out = w.out[n:]
	return n, nil
}

// fill reads at least as much text as waits to be rewritten, so that none is searched too often.
func (w *rewriter) fill() {
	have := len(w.text)
	if need := max(2*have, 64<<10); len(w.buf) < need {
		w.buf = append(make([]byte, 0, need), w.text...)[:need]
	} else {
		copy(w.buf, w.text)
	}
	for n := 0; have < len(w.buf) && w.err == nil; have += n {
		n, w.err = w.r.Read(w.buf[have:])
	}
	w.text = w.buf[:have]
}

// next rewrites the next field with the delimiter or line break after it, or a line that is not a
// row. It returns the length of its text, or -1 if more text is needed.
func (w *rewriter) next() int {
	text, last := w.text, w.err != nil
	if w.field == 0 && (w.skip > 0 || w.o.Comment != "" && w.has(text, w.o.Comment)) {
		n := bytes.IndexAny(text, "\r\n")
		if n < 0 && last {
			return len(text)
		} else if n < 0 {
			return -1
		}
		if n = w.end(text, n, last); n >= 0 {
			w.skip = max(0, w.skip-1)
		}
		return n
	}
	if !last && len(text) < len(w.o.Comment) {
		return -1
	}
	open := w.skipBlanks(text, 0)
	if w.o.Quote != NoQuote && open < len(text) && text[open] == w.o.Quote[0] {
		n, end := w.closing(text, open+1, last)
		if n == needMore {
			return -1
		}
		if n >= 0 {
			from := len(w.all)
			w.write(text[open+1:n], true)
			return w.endOrUndo(from, text, end, last)
		}
		if w.strayQuote != nil {
			if err := w.strayQuote(w.countLines()+1, text[open+1:]); err != nil {
				w.text, w.err = nil, err
				return -1
			}
		}
	}
	at := 0
	for at < len(text) && !w.ends(text[at:]) {
		at++
	}
	if at == len(text) && !last {
		return -1
	}
	if w.o.TrailingComments {
		at = w.cutComment(text, at)
	}
	from := len(w.all)
	isBlankLine := at == open && w.field == 0 && !w.has(text[at:], w.o.Separator)
	if isBlankLine && w.o.width != 1 {
		w.all = append(w.all, text[:at]...)
	} else {
		w.write(text[:at], false)
	}
	return w.endOrUndo(from, text, at, last)
}

const cutByComment = "a comment was cut off that may be a part of the last value; put such values in quotes"

// cutComment returns the length of the field text[:end] without its comment. Only the last field
// of a row has one, since values such as #fff are common.
func (w *rewriter) cutComment(text []byte, end int) int {
	value, _, found := bytes.Cut(text[:end], []byte(w.o.Comment))
	switch {
	case !found, w.field == 0 && len(trimBlanks(value)) == 0:
		return len(value)
	case w.field < w.o.width-1, w.o.width == 0 && w.has(text[end:], w.o.Separator):
		return end
	}
	if w.cutValue != nil {
		w.cutValue(w.countLines() + 1)
		w.cutValue = nil
	}
	return len(value)
}

// countLines returns the number of line breaks in the new text so far.
func (w *rewriter) countLines() int64 {
	w.lines += int64(bytes.Count(w.all[w.counted:], []byte{'\n'}))
	w.counted = len(w.all)
	return w.lines
}

// write writes the next field, given its text without the quotes around it.
func (w *rewriter) write(value []byte, quoted bool) {
	if w.observe != nil {
		w.observe(value, quoted)
	}
	w.inHeader = w.inHeader && w.countLines() < w.o.headerLines
	notNull := w.field < len(w.o.notNull) && w.o.notNull[w.field]
	switch mayBeNull := !notNull && !w.inHeader; {
	case mayBeNull && w.standsForNull(value, quoted):
	case quoted, notNull && len(value) == 0, bytes.IndexByte(value, '"') >= 0, bytes.IndexByte(value, w.delimiter) >= 0:
		w.quote(value, quoted)
	default:
		w.all = append(w.all, value...)
	}
}

func (w *rewriter) standsForNull(value []byte, quoted bool) bool {
	if quoted {
		return w.o.QuotedNulls == readoptions.Yes && w.o.isNull(value)
	}
	return w.o.isNull(value) || w.o.Null != "" && w.o.isNull(trimBlanks(value))
}

// beginsComment reports whether text, which is within a row, begins with a comment.
func (w *rewriter) beginsComment(text []byte) bool {
	return w.o.TrailingComments && w.has(text, w.o.Comment)
}

// endOrUndo is end, and removes the field from the new text, from a position on, if more text is
// needed.
func (w *rewriter) endOrUndo(from int, text []byte, at int, last bool) int {
	n := w.end(text, at, last)
	if n < 0 {
		w.all = w.all[:from]
	}
	return n
}

// end rewrites the delimiter or line break at a position, and returns the position after it, or -1
// if more text is needed.
func (w *rewriter) end(text []byte, at int, last bool) int {
	if w.beginsComment(text[at:]) {
		for at < len(text) && text[at] != '\n' && text[at] != '\r' {
			at++
		}
	}
	if at == len(text) && !last {
		return -1
	} else if at == len(text) {
		if w.o.width == 1 { // a NULL would leave no trace of its row
			w.all = append(w.all, '\n')
		}
		return at
	}
	if w.has(text[at:], w.o.Separator) {
		at += len(w.o.Separator)
		if at == len(text) && !last {
			return -1
		}
		w.all, w.field = append(w.all, w.delimiter), w.field+1
		if at == len(text) {
			w.write(nil, false)
		}
		return at
	}
	end := csvText{}.lineBreak(text, at, last)
	if end < 0 {
		return -1
	}
	w.all, w.field = append(w.all, '\n'), 0
	return end + 1
}

// closing is csvText.closing for the quotes of w.
func (w *rewriter) closing(text []byte, from int, last bool) (n, end int) {
	quote, escape := w.o.Quote[0], w.o.Quote[0]
	if w.o.Escape != "" {
		escape = w.o.Escape[0]
	}
	for at := from; at < len(text) && at-from <= w.most; at++ {
		switch c := text[at]; {
		case c != quote && c != escape:
		case c == escape && c != quote, at+1 < len(text) && text[at+1] == quote:
			at++
		default:
			end := w.skipBlanks(text, at+1)
			if !last && len(text)-end < max(len(w.o.Separator), len(w.o.Comment)) {
				return needMore, 0
			}
			if end == len(text) || w.ends(text[end:]) || w.beginsComment(text[end:]) {
				return at, end
			}
			return never, 0
		}
	}
	if !last && len(text)-from <= w.most {
		return needMore, 0
	}
	return never, 0
}

// quote writes a value in quotes. If it was in quotes, its quotes and escapes may be escaped.
func (w *rewriter) quote(value []byte, escaped bool) {
	w.all = append(w.all, '"')
	for i := 0; i < len(value); i++ {
		c := value[i]
		if escaped && i+1 < len(value) {
			next := value[i+1]
			if c == w.o.Quote[0] && next == c || w.o.Escape != "" && c == w.o.Escape[0] && (next == c || next == w.o.Quote[0]) {
				c = next
				i++
			}
		}
		w.all = append(w.all, c)
		if c == '"' {
			w.all = append(w.all, c)
		}
	}
	w.all = append(w.all, '"')
}

// ends reports whether text begins with a delimiter or line break.
func (w *rewriter) ends(text []byte) bool {
	return text[0] == '\n' || text[0] == '\r' || text[0] == w.o.Separator[0] && w.has(text, w.o.Separator)
}

func (*rewriter) has(text []byte, prefix string) bool {
	return len(text) >= len(prefix) && string(text[:len(prefix)]) == prefix
}

func (w *rewriter) skipBlanks(text []byte, at int) int {
	for at < len(text) && isBlank(text[at]) && !w.has(text[at:], w.o.Separator) {
		at++
	}
	return at
}
