package sor

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/eau2db/eau2/internal/fileformat"
)

// Format is a way to write rows to a file.
type Format uint8

// The formats.
const (
	Any Format = iota // the one that the name of the input, or else its first lines, suggest
	SoR
	CSV  // separated values, as RFC 4180 describes them
	JSON // objects: one per line, in an array, or one after the other
	XLSX // an Excel workbook; the program must import engine/xlsx
)

var formatNames = [...]string{"any", "sor", "csv", "json", "xlsx"}

// String returns the name of the format.
func (f Format) String() string { return formatNames[f] }

// ParseFormat returns the format with a name.
func ParseFormat(name string) (Format, error) {
	for i, n := range formatNames {
		if n == name {
			return Format(i), nil
		}
	}
	return Any, fmt.Errorf("unknown format %s", name)
}

// Layout is what a read detects about a text before it looks at the values.
type Layout struct {
	Format    Format
	Delimiter byte     // set for a CSV
	Names     []string // the columns in the header of a CSV or the keys of JSON; nil if there are none
	Chosen    bool     // the caller chose the keys that are columns
	Absent    []string // the chosen keys that the first objects do not have
	Start     int64    // offset of the first row after the header
	Lines     int64    // line breaks before it
	Width     int      // fields in most rows
	Header    []byte   // the line with the names
	Tail      bool     // each line ends with a trailing delimiter
	// OpenRows says that some rows span several lines, so that the text must not be split at arbitrary
	// line breaks.
	OpenRows bool
	Spread   bool // JSON objects are not one per line, so they are rewritten as lines first
	Latin    bool // a CSV was detected to be in Windows-1252
	Stream   bool // the text is written or encoded so that only a stream can read it; see reader.open
	Comments bool // blank lines of a CSV may have been comments
	Comma    bool // the numbers of a CSV have a decimal comma
	Encoded  bool `json:",omitempty"` // the caller has named the encoding of a CSV
	Fenced   bool `json:",omitempty"` // a CSV begins as a code block of Markdown does

	Doubts []string `json:",omitempty"` // warnings about the header of a CSV
}

// format returns the format of the rows, which have up to maxRow bytes.
func (l *Layout) format(maxRow int) format {
	switch l.Format {
	case CSV:
		return csvText{delimiter: l.Delimiter, single: l.Width == 1 && !l.Comments, most: maxRow, comma: l.Comma}
	case JSON:
		return newJSONText(l)
	}
	return sorFormat
}

// headBytes is the length of the text from which a read detects the layout, and headLines is the
// least number of its lines.
const (
	headBytes = 64 << 10
	headLines = 4
)

// detect detects the layout.
func (rd *reader) detect(ctx context.Context) error {
	l := &Layout{Format: rd.o.Format, Delimiter: rd.o.Delimiter}
	l.Comma, l.Comments = rd.o.CSV.Decimal == ",", rd.o.comments
	rd.layout, rd.decode, rd.rewrite = l, nil, nil
	defer func() { rd.use(l) }()
	if l.Format == Any {
		l.Format, l.Delimiter = byName(rd.in.name, l.Delimiter)
	}
	if rd.o.CSV != (CSVOptions{}) {
		if l.Format != Any && l.Format != CSV {
			return fmt.Errorf("it is %s, and options such as quote and skip are for separated values", l.Format)
		}
		l.Format = CSV
	}
	if rd.o.Rows != "" {
		if l.Format != Any && l.Format != JSON {
			return fmt.Errorf("it is %s, and the option rows is for JSON", l.Format)
		}
		l.Format = JSON
	}
	if rd.returns {
		rd.useReturns()
	}
	if l.Format == SoR {
		return nil
	}
	text, err := rd.headText(ctx)
	if err == nil {
		err = rd.checkText(text)
	}
	if err != nil {
		return err
	}
	if l.Format == JSON || l.Format == Any && isJSON(text) {
		l.Format = JSON
		for i, c := range rd.o.Columns {
			l.Names, l.Chosen = append(l.Names, cmp.Or(c.Name, fmt.Sprintf("c%d", i))), true
		}
		if l.Spread = rd.spread || rd.o.Rows != "" || isMultiline(text); l.Spread {
			rd.toStream()
		}
		return checkJSONForm(text, rd.o.SQL.InArray)
	}
	if l.Format == Any && (hasSoR(text) || len(bytes.TrimSpace(text)) == 0 || bytes.IndexByte(text, 0) >= 0) {
		l.Format = SoR
		return nil
	}
	below := rd.below()
	if text, err = rd.decoded(text, below); err != nil {
		return err
	}
	if len(text) > 4 && text[0] != 0 && text[1] == 0 && text[2] != 0 && text[3] == 0 {
		return errors.New("it is UTF-16 without a byte order mark: WITH (encoding='utf-16') reads it")
	}
	text = rd.plain(text, below)
	from := linesEnd(text, rd.o.CSV.Skip)
	if n := fenceLine(text[from:]); n > 0 {
		from, l.Fenced = from+n, true
	}
	_, n := separatorLine(text[from:])
	from += n
	h := newHead(text[from:], l.Delimiter)
	h.skipped = bytes.Count(text[:from], []byte{'\n'})
	if rd.o.notes != nil && len(h.rows) > 0 { // the text of a sheet needs no guesses
		h.rows, h.width = h.rows[:1], len(h.rows[0])
	}
	given := rd.o.Header
	if l.Format == Any && h.width < 2 && given == AnyHeader && !numbersBelow(h.rows) {
		given = NoHeader // a list of anything, such as ls writes it
	}
	l.Format, l.Width = CSV, h.width
	l.Start = int64(from + h.names(l, given))
	l.Lines = int64(bytes.Count(text[:l.Start], []byte{'\n'}))
	return nil
}

// plain finds the delimiter of a CSV, given its head and lines from all parts of it. If the text is
// not written as csvText reads it, plain returns one that is, and makes open do the same.
func (rd *reader) plain(text, below []byte) []byte {
	l, o := rd.layout, rd.o.CSV
	if o.Separator != "" {
		l.Delimiter = delimiterAfter(o.Separator)
	}
	rest := text[linesEnd(text, o.Skip):]
	rest = rest[fenceLine(rest):]
	if d, n := separatorLine(rest); n > 0 {
		l.Delimiter, rest = cmp.Or(l.Delimiter, d), rest[n:]
	}
	if l.Delimiter == 0 {
		l.Delimiter = delimiterOf(rest, o)
	}
	if o.Separator == "" {
		o.Separator = string([]byte{l.Delimiter})
	}
	h := head{}
	if !o.rewrites() {
		if o.Escape == "" && (escapes(rest, l.Delimiter) || escapes(below, l.Delimiter)) {
			o.Escape = `\`
		}
		h = newHead(rest, l.Delimiter)
	}
	if !o.rewrites() && !h.returns {
		return text
	}
	rd.rewrite = func(r io.Reader) io.Reader { return newRewriter(r, o, rd.o.MaxRow) }
	rd.toStream()
	l.Comments, l.Stream = o.Comment != "", true
	text, _ = io.ReadAll(rd.rewrite(bytes.NewReader(text))) // a bytes.Reader has no errors
	return text
}

// linesEnd returns the length of the first n lines of a text.
func linesEnd(text []byte, n int) (end int) {
	for ; n > 0 && end < len(text); n-- {
		at := bytes.IndexAny(text[end:], "\r\n")
		if at < 0 {
			return len(text)
		}
		end = csvText{}.lineBreak(text, end+at, true) + 1
	}
	return end
}

// toStream makes the input one that is read from its beginning to its end.
func (rd *reader) toStream() {
	if rd.in.source != nil {
		rd.in = rd.in.streamed()
		rd.meter = newMeter(rd.in, &rd.o)
	}
}

// byName returns the format and the delimiter that the name of a file suggests.
func byName(name string, delimiter byte) (Format, byte) {
	switch fileformat.OfName(name) {
	case fileformat.SoR:
		return SoR, delimiter
	case fileformat.CSV:
		return CSV, delimiter
	case fileformat.TSV:
		return CSV, cmp.Or(delimiter, '\t')
	case fileformat.JSON, fileformat.JSONL:
		return JSON, delimiter
	}
	return Any, delimiter
}

// headText returns the first lines of the text.
func (rd *reader) headText(ctx context.Context) ([]byte, error) {
	var r io.Reader
	if rd.in.source != nil {
		r = &sourceReader{source: rd.in.source}
	} else {
		text, err := rd.open(ctx, false)
		if err != nil {
			return nil, err
		}
		if rd.in.again {
			defer rd.meter.bytes.Store(0)
		}
		r = &interrupted{ctx, text}
	}
	text := make([]byte, headBytes)
	n, err := io.ReadFull(r, text)
	for err == nil && n < rd.o.MaxRow && bytes.Count(text, []byte{'\n'}) < headLines && !isJSON(text) {
		text = append(text, make([]byte, len(text))...) // the names may be long
		var more int
		more, err = io.ReadFull(r, text[n:])
		n += more
	}
	text = text[:n]
	switch {
	case errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF):
		if n > 0 && text[n-1] != '\n' {
			text = append(text, '\n')
		}
	case err != nil:
		return nil, fmt.Errorf("at byte %d: %w", n, err)
	default:
		if last := bytes.LastIndexByte(text, '\n'); last >= 0 {
			text = text[:last+1]
		}
	}
	return text, nil
}

// hasSoR reports whether one of the lines begins like a row of SoR.
func hasSoR(text []byte) bool {
	for line := range bytes.Lines(text) {
		if bytes.HasPrefix(bytes.TrimSpace(line), []byte("<")) {
			return true
		}
	}
	return false
}

// Header says whether the first row of a CSV is a header with the column names.
type Header uint8

// The values of Header.
const (
	AnyHeader  Header = iota // the first row is a header if it looks like names above values
	WithHeader               // the first row is a header
	NoHeader                 // the first row has values
)
