package sor

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/eau2db/eau2/internal/files/matching"
	"github.com/eau2db/eau2/internal/files/readoptions"
)

// SoR has no header and no word for NULL, but the options header, skip and null give it these.

// needsCSV reports whether some option is one that SoR cannot follow.
func (o *Options) needsCSV() bool {
	shared := CSVOptions{Skip: o.CSV.Skip, Null: o.CSV.Null}
	return o.CSV != shared || o.SQL.Fields.NotNull != nil || o.SQL.Candidates != 0
}

// hasLineOptions reports whether there are options that only CSV and SoR can follow.
func (o *Options) hasLineOptions() bool {
	return o.CSV.Skip > 0 || o.CSV.Null != "" || o.SQL.Fields.Nulls != nil
}

// hasTopLines reports whether the options put lines above the rows of a SoR file.
func (o *Options) hasTopLines() bool { return o.CSV.Skip > 0 || o.Header == WithHeader }

// formatOfLines chooses between CSV and SoR for the head of a text that hasLineOptions.
func (o *Options) formatOfLines(text []byte) Format {
	text = bytes.TrimSpace(text[linesEnd(text, o.CSV.Skip):])
	fields, err := splitRow(withoutBreak(text[:linesEnd(text, 1)]), nil)
	if err == nil && len(fields) > 1 && o.Delimiter == 0 { // <NA> alone may be a CSV's
		return SoR
	}
	return CSV
}

// detectSoR finds the first row of a SoR file, and makes open replace its words for NULL.
func (rd *reader) detectSoR(ctx context.Context) error {
	rd.layout.Format = SoR
	if rd.o.hasTopLines() {
		line, err := rd.lineAt(ctx, 0)
		if err != nil {
			return err
		}
		if hasReturnBetweenRows(line) {
			rd.returns = true
			rd.useReturns()
		}
		if err := rd.findTopLines(ctx); err != nil {
			return err
		}
	}
	if rd.o.CSV.Null == "" && rd.o.SQL.Fields.Nulls == nil {
		return nil
	}
	before, words := rd.rewrite, dialect{CSVOptions: rd.o.CSV, Fields: rd.o.SQL.Fields}
	rd.rewrite = func(r io.Reader) io.Reader {
		if before != nil {
			r = before(r)
		}
		return &nullReader{r: bufio.NewReaderSize(r, headBytes), words: words, maxRow: rd.o.MaxRow}
	}
	rd.layout.Stream = true
	rd.toStream()
	return nil
}

// findTopLines moves the start of the layout past the skipped lines and the header.
func (rd *reader) findTopLines(ctx context.Context) error {
	text, err := rd.fromTop(ctx)
	if err != nil {
		return err
	}
	if rd.in.again {
		defer rd.meter.bytes.Store(0)
	}
	l, lines := rd.layout, bufio.NewReader(text)
	var line []byte
	for seeks := rd.o.Header == WithHeader; seeks || l.Lines < int64(rd.o.CSV.Skip); {
		line, err = appendLine(line[:0], lines, rd.o.MaxRow)
		if err != nil && !errors.Is(err, io.EOF) {
			return err
		}
		if len(line) == 0 {
			rd.endsEarly = true
			break
		}
		if l.Lines >= int64(rd.o.CSV.Skip) && len(bytes.TrimSpace(line)) > 0 {
			rd.takeNames(withoutBreak(line))
			seeks = false
			if l.Names == nil {
				break
			}
		}
		l.Start += int64(len(line))
		l.Lines += int64(bytes.Count(line, []byte{'\n'}))
	}
	if l.Start == 1 && l.Lines == 1 { // no slice begins after a first line that is empty
		l.Start, l.Lines = 0, 0
	}
	return nil
}

// takeNames gives the layout the names in a line of SoR, unless it may be a row:
// COPY … TO accepts HEADER for SoR, and writes none.
func (rd *reader) takeNames(line []byte) {
	l := rd.layout
	fields, err := splitRow(line, nil)
	if err != nil || len(line) > rd.o.MaxRow {
		l.Doubts = append(l.Doubts, fmt.Sprintf("line %d is no header, because it is malformed; "+
			"skip=%[1]d leaves it out", l.Lines+1))
		return
	}
	var names []string
	var row []headField
	for _, f := range fields {
		text := line[f.start:f.end]
		names = append(names, string(text))
		row = append(row, headField{text: string(text), value: csvText{}.parse(text, false)})
	}
	isRow := !onlyLabels(row)
	if t := rd.target; t != nil && t.isTable {
		m := t.match(row)
		isRow = m.names == 0 && m.fitsAll()
	}
	if isRow {
		l.Doubts = append(l.Doubts, fmt.Sprintf("read %s as a row despite header=true, because it has values; "+
			"skip=%d in its place leaves it out", excerpt(line), l.Lines+1))
		return
	}
	l.Names = uniqueNames(names)
}

// appendLine appends the next line with its line break, or a part of it that exceeds a limit.
func appendLine(to []byte, r *bufio.Reader, limit int) ([]byte, error) {
	for {
		part, err := r.ReadSlice('\n')
		to = append(to, part...)
		if !errors.Is(err, bufio.ErrBufferFull) {
			return to, err
		}
		if len(to) > limit {
			return to, nil
		}
	}
}

// nullReader puts blanks in place of the values that stand for NULL. All offsets stay the same.
type nullReader struct {
	r          *bufio.Reader
	words      dialect
	maxRow     int
	line, rest []byte // rest is what has not been returned of line
	err        error
}

func (r *nullReader) Read(p []byte) (n int, _ error) {
	for n < len(p) {
		if len(r.rest) == 0 {
			if r.err != nil {
				return n, r.err
			}
			r.line, r.err = appendLine(r.line[:0], r.r, r.maxRow)
			r.rest = r.line
			if r.words.Nulls != nil || strings.Contains(borrow(r.line), r.words.Null) {
				r.clearNulls(r.line)
			}
		}
		copied := copy(p[n:], r.rest)
		n, r.rest = n+copied, r.rest[copied:]
	}
	return n, nil
}

// clearNulls does not use splitRow, because a word for NULL may have blanks.
func (r *nullReader) clearNulls(line []byte) {
	for at := skipBlanks(line, 0); at < len(line) && line[at] == '<'; {
		start, read := skipBlanks(line, at+1), plainField
		if start < len(line) && line[start] == '"' {
			read = quotedField
		}
		f, next := read(line, start)
		if next < 0 {
			return
		}
		if r.words.isNull(line[f.start:f.end]) && (!f.quoted || r.words.QuotedNulls == readoptions.Yes) {
			for i := start; i < next-1; i++ {
				line[i] = ' '
			}
		}
		at = skipBlanks(line, next)
	}
}

// addSoR adds files of SoR. Only the first keeps its skipped lines and its header.
func (j *joined) addSoR(ctx context.Context, files []*Input, o Options) error {
	o.Format, o.CSV.Null, o.SQL.Fields = SoR, "", readoptions.Fields{}
	j.overruled = o.hasTopLines()
	var names []string
	for i, f := range files {
		start := int64(0)
		if o.hasTopLines() {
			own, err := detectedBelow(ctx, f, o, names)
			if err != nil {
				return err
			}
			if own.endsEarly && (j.files != nil || i < len(files)-1) {
				continue
			}
			if own.rewrite != nil {
				f = f.as(own.rewrite)
			}
			l := own.layout
			start = l.Start
			if j.files == nil {
				names = l.Names
			} else {
				j.addDoubts(f.name, l.Doubts)
				j.haveOneLayout = j.haveOneLayout && slices.Equal(l.Names, names)
			}
			if err := j.checkHeaderOfSoR(f, l, names, &o); err != nil {
				return err
			}
		}
		if f.source != nil && o.SQL.Casts.Into.Exists() {
			j.addDoubts(f.name, o.doubtOnWidth(widthOfSoR(f.source, start, &o)))
		}
		if j.files == nil {
			start = 0
		}
		j.files, j.skips = append(j.files, f), append(j.skips, start)
	}
	return nil
}

// checkHeaderOfSoR checks the header of a file, given that of the first. The fields of SoR are not
// rearranged.
func (j *joined) checkHeaderOfSoR(f *Input, l *Layout, first []string, o *Options) error {
	switch {
	case o.SQL.Order != nil:
		j.addDoubts(f.name, []string{"it has its columns in another order than the first file, and was read by " +
			"position; the option by_name matches its names with those of the table"})
	case j.files == nil || l.Names == nil:
	case first == nil:
		doubts, err := o.checkOrder(l)
		if err != nil {
			return fmt.Errorf("%s: %w", f.name, err)
		}
		j.addDoubts(f.name, doubts)
	case !o.keepsOrder(first, l.Names):
		return otherNamesError(f, j.files[0], l.Names, first, unionAdvice)
	}
	return nil
}

// detectedBelow is detected for a file of SoR that follows one with some names, or none. A first
// row that has none of them is no header.
func detectedBelow(ctx context.Context, f *Input, o Options, names []string) (*reader, error) {
	own, err := detected(ctx, f, o)
	index := matching.NewIndex(names)
	isKnown := func(name string) bool { return index.Column(name) >= 0 }
	if err != nil || names == nil || own.layout.Names == nil || slices.ContainsFunc(own.layout.Names, isKnown) {
		return own, err
	}
	o.Header = NoHeader
	if own, err = detected(ctx, f, o); err == nil {
		own.layout.Doubts = append(own.layout.Doubts,
			"read its first line as a row despite header=true, because it has no name of the first file")
	}
	return own, err
}

// widthOfSoR returns the most fields in the first rows from an offset on. It stops at a full row.
func widthOfSoR(s Source, start int64, o *Options) (width int) {
	lines := bufio.NewReaderSize(&sourceReader{source: s, pos: start}, 512)
	var line []byte
	var err error // reading the text will give the same one
	for n := 0; n < DefaultSample && width < len(o.Columns) && err == nil; n++ {
		line, err = appendLine(line[:0], lines, o.MaxRow)
		if fields, malformed := splitRow(withoutBreak(line), nil); malformed == nil {
			width = max(width, len(fields))
		}
	}
	return width
}
