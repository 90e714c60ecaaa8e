package sor

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/eau2db/eau2/internal/files/fileformat"
	"github.com/eau2db/eau2/internal/files/readoptions"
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
	// SeeksEscape says that later rows of a CSV may show that a backslash escapes a quote.
	SeeksEscape bool `json:",omitempty"`

	// MatchesKeys says that chosen keys of JSON may have other spellings, except the OtherKeys.
	MatchesKeys bool     `json:",omitempty"`
	OtherKeys   []string `json:",omitempty"`

	Doubts []string `json:",omitempty"` // warnings about the header of a CSV
}

// format returns the format of the rows, which have up to maxRow bytes.
func (l *Layout) format(maxRow int) format {
	switch l.Format {
	case CSV:
		return csvText{
			delimiter: l.Delimiter, single: l.Width == 1 && !l.Comments, most: maxRow, comma: l.Comma,
			repairs: l.repairs(),
		}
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

// followOptions sets the format that some options imply, and refuses those of other formats.
func (l *Layout) followOptions(o *Options) error {
	if o.SQL.Parquet != (readoptions.Parquet{}) {
		return errors.New("the options binary_as_string and file_row_number are for Parquet files")
	}
	for _, implied := range []struct {
		given  bool
		format Format
		reason string
	}{
		{o.needsCSV(), CSV, "options such as quote and comment are for separated values"},
		{o.Rows != "", JSON, "the option rows is for JSON"},
		{o.SQL.NeedsJSON(), JSON, "options such as records and maximum_depth are for JSON"},
	} {
		if !implied.given {
			continue
		}
		if l.Format != Any && l.Format != implied.format {
			return fmt.Errorf("it is %s, and %s", l.Format, implied.reason)
		}
		l.Format = implied.format
	}
	if l.Format == JSON && o.hasLineOptions() {
		return errors.New("it is json, and options such as quote and skip are for separated values")
	}
	if o.SQL.JSON.RareKeys {
		l.Doubts = []string{"field_appearance_threshold has no effect: objects with rare keys are structs, too"}
	}
	return nil
}

// detect detects the layout.
func (rd *reader) detect(ctx context.Context) error {
	l := &Layout{Format: rd.o.Format, Delimiter: rd.o.Delimiter}
	l.Comma, l.Comments = rd.o.CSV.Decimal == ",", rd.o.comments
	rd.layout, rd.decode, rd.rewrite, rd.written = l, nil, nil, nil
	rd.target = newTarget(&rd.o)
	defer func() { rd.use(l) }()
	if l.Format == Any {
		l.Format, l.Delimiter = byName(rd.in.name, l.Delimiter)
	}
	if err := l.followOptions(&rd.o); err != nil {
		return err
	}
	if rd.returns {
		rd.useReturns()
	}
	if l.Format == SoR {
		return rd.detectSoR(ctx)
	}
	text, err := rd.headText(ctx)
	if err == nil && l.Format == Any && rd.o.hasLineOptions() {
		if l.Format = rd.o.formatOfLines(text); l.Format == SoR {
			return rd.detectSoR(ctx)
		}
	}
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
		if rd.o.SQL.JSON.Whole || rd.o.SQL.JSON.Raw {
			return rd.useValues(text)
		}
		if l.Spread = rd.spread || rd.o.Rows != "" || isMultiline(text); l.Spread {
			rd.toStream()
		}
		rd.matchKeys(text)
		return checkJSONForm(text, rd.o.SQL.InArray)
	}
	if l.Format == Any && (hasSoR(text) || len(bytes.TrimSpace(text)) == 0 || bytes.IndexByte(text, 0) >= 0) {
		return rd.detectSoR(ctx)
	}
	if text, err = rd.decoded(text); err != nil {
		return err
	}
	if len(text) > 4 && text[0] != 0 && text[1] == 0 && text[2] != 0 && text[3] == 0 {
		return errors.New("it is UTF-16 without a byte order mark: WITH (encoding='utf-16') reads it")
	}
	return rd.detectCSV(withoutOpenValue(text))
}

// detectCSV detects the layout of a CSV, given its head.
func (rd *reader) detectCSV(written []byte) error {
	l, d := rd.layout, &rd.dialect
	text, doubts := rd.plain(written)
	before := *l
	rd.findHeader(text)
	d.width = l.Width
	if err := rd.findNotNull(); err != nil {
		return err
	}
	// A name is never NULL, so the header is read again, unless it then looks like a row.
	// Comments depend on the width, which is known only now.
	for d.headerLines = l.Lines; d.changesValues() || d.TrailingComments; d.headerLines = 0 {
		text, *l = rewritten(written, *d), before
		rd.findHeader(text)
		if l.Lines >= d.headerLines {
			break
		}
	}
	l.Doubts = append(l.Doubts, doubts...)
	if rd.o.SQL.Sniff && rd.o.notes == nil && rd.in.joined == nil {
		rd.sniffed = rd.describeDialect(written, text)
	}
	return nil
}

// findHeader finds the width, the names and the first row of a CSV, given its head.
func (rd *reader) findHeader(text []byte) {
	l := rd.layout
	from := linesEnd(text, rd.o.CSV.Skip)
	if !rd.o.readsLines() {
		fence := fenceLine(text[from:])
		_, n := separatorLine(text[from+fence:])
		from, l.Fenced = from+fence+n, fence > 0
	}
	h := newHead(text[from:], l.Delimiter)
	h.target = rd.target
	h.skipped = bytes.Count(text[:from], []byte{'\n'})
	h.padded, h.renamed = rd.o.SQL.Padding == readoptions.Yes, len(rd.o.Columns)+len(rd.o.SQL.Names) >= h.width
	if rd.o.notes != nil && len(h.rows) > 0 { // the text of a sheet needs no guesses
		h.rows, h.width = h.rows[:1], len(h.rows[0])
	}
	given := rd.o.Header
	if l.Format == Any && h.width < 2 && given == AnyHeader && !numbersBelow(h.rows) {
		h.overruled = h.target != nil && len(h.rows) > 0 && h.target.match(h.rows[0]).isHeader()
		if !h.overruled {
			given = NoHeader // a list of anything, such as ls writes it
		}
	}
	l.Format, l.Width = CSV, h.width
	l.Start = int64(from + h.names(l, given))
	rd.top, rd.guessed, rd.overruled = h.top, h.guessed, rd.overruled || h.overruled
	l.Lines = int64(bytes.Count(text[:l.Start], []byte{'\n'}))
}

// plain finds the delimiter of a CSV, given its head. If the text is not written as csvText reads
// it, plain returns one that is, and makes open do the same.
func (rd *reader) plain(text []byte) (_ []byte, doubts []string) {
	rd.dialect = dialect{CSVOptions: rd.o.CSV, Fields: rd.o.SQL.Fields}
	l, o := rd.layout, &rd.dialect
	if !l.Encoded { // see Layout.repairs
		o.Nulls = append(slices.Clip(o.Nulls), inWindows1252(append([]string{o.Null}, o.Nulls...))...)
	}
	if o.Separator != "" {
		l.Delimiter = delimiterAfter(o.Separator)
	}
	rest := text[linesEnd(text, o.Skip):]
	rest = rest[fenceLine(rest):]
	if d, n := separatorLine(rest); n > 0 {
		l.Delimiter, rest = cmp.Or(l.Delimiter, d), rest[n:]
	}
	if l.Delimiter == 0 {
		l.Delimiter = rd.findDelimiter(rest)
	}
	if o.Separator == "" {
		o.Separator = string([]byte{l.Delimiter})
	}
	returns := false
	if !o.CSVOptions.rewrites() {
		rd.findEscape(rest)
		returns = bytes.IndexByte(rest, '\r') >= 0 && newHead(rest, l.Delimiter).returns
	}
	if !o.rewrites() && !returns {
		return text, doubts
	}
	doubts = append(doubts, o.settleQuotedNulls(text)...)
	rd.useDialect()
	rd.toStream()
	l.Comments, l.Stream = o.Comment != "", true
	return rewritten(text, *o), doubts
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

// fromTop returns a reader of the text from its beginning.
func (rd *reader) fromTop(ctx context.Context) (io.Reader, error) {
	if rd.in.source != nil {
		return &interrupted{ctx, &sourceReader{source: rd.in.source}}, nil
	}
	text, err := rd.open(ctx, false)
	return &interrupted{ctx, text}, err
}

// headText returns the first lines of the text.
func (rd *reader) headText(ctx context.Context) ([]byte, error) {
	r, err := rd.fromTop(ctx)
	if err != nil {
		return nil, err
	}
	if rd.in.source == nil && rd.in.again {
		defer rd.meter.bytes.Store(0)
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
		// The first object of a JSON may be on the line that is cut.
		if lines := text[:bytes.LastIndexByte(text, '\n')+1]; len(lines) > 0 && isJSON(lines) == isJSON(text) {
			text = lines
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

// Header says whether the first row is a header with the column names. SoR has one only with
// WithHeader.
type Header uint8

// The values of Header.
const (
	AnyHeader  Header = iota // the first row is a header if it looks like names above values
	WithHeader               // the first row is a header
	NoHeader                 // the first row has values
)
