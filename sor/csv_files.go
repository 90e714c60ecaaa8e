package sor

import (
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

// csvFiles normalizes several CSV files, so that they can be read as one text: all get the
// encoding, quoting, delimiter and order of columns of the first. Most files need no change.
type csvFiles struct {
	*joined
	first  *reader  // has the layout of the first file
	header []byte   // the text before its first row
	top    []string // the values of that row
	wordy  bool     // all of them might be column names
}

// errHasHeader says that a file has a header, and the first one does not seem to.
var errHasHeader = errors.New("a later file has names")

// addCSV adds files, the first of which has been detected by first.
func (j *joined) addCSV(ctx context.Context, first *reader, files []*Input) error {
	text, err := first.headText(ctx)
	if err != nil {
		return err
	}
	c := csvFiles{wordy: true, joined: j, first: first, header: text[:first.layout.Start]}
	for _, f := range slices.Concat(splitRows(text[len(c.header):], first.layout.Delimiter, 1).rows...) {
		c.top, c.wordy = append(c.top, f.text), c.wordy && f.name()
	}
	if err := c.add(ctx, files[0], first, nil); err != nil {
		return err
	}
	for _, f := range files[1:] {
		own, blank, err := c.sameDialect(ctx, f)
		var order []int
		if err == nil && own == nil && !blank {
			j.haveOneLayout = false
			own, order, err = c.detect(ctx, f)
		}
		if err == nil && !blank {
			err = c.add(ctx, f, own, order)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// sameDialect returns a reader of f if its beginning shows that it has the dialect of the first
// file. This takes far less time than detect. blank says that f has no text.
func (c csvFiles) sameDialect(ctx context.Context, f *Input) (own *reader, blank bool, err error) {
	text, err := f.Start(ctx, headBytes)
	if err != nil {
		return nil, false, fmt.Errorf("%s: %w", f.name, err)
	}
	if len(text) < headBytes && len(bytes.TrimSpace(text)) == 0 {
		return nil, true, nil
	}
	own = newReader(f, c.first.o)
	l := *c.first.layout
	own.layout, own.dialect, l.Latin = &l, c.first.dialect, false
	if text, err = own.decoded(text); err != nil {
		return nil, false, err
	}
	if c.first.rewrite != nil {
		if own.o.SQL.Fields.QuotedNulls == readoptions.Default { // each file decides for itself
			own.dialect.QuotedNulls = readoptions.Default
			own.dialect.settleQuotedNulls(text)
		}
		own.useDialect()
		text = rewritten(text, own.dialect)
	} else if bytes.Contains(text, []byte(`\"`)) {
		return nil, false, nil
	}
	n, ok := sameHeader(text, c.header)
	if !ok && l.Names != nil && !own.dialect.changesValues() {
		n, ok = headerEnd(text, c.header)
	}
	if ok && l.Names == nil {
		h := splitRows(append(text[n:], '\n'), l.Delimiter, headLines)
		ok = len(h.rows) > 0 && !h.returns && len(h.rows[0]) == l.Width && (own.o.Header == NoHeader || !hasNames(h.rows))
		if t := c.first.target; ok && t != nil {
			m, line := t.match(h.rows[0]), h.text[:h.lines[0].hi]
			mayDiffer := m.misfits > 0 || c.first.o.Delimiter == 0 && otherDelimiters(line, l.Delimiter) != nil
			ok = !m.isHeader() && !mayDiffer
		}
	}
	l.Start = int64(n)
	if !ok {
		return nil, false, nil
	}
	return own, false, nil
}

// detect returns a reader with the layout of f, and the positions in f of the columns of the first
// file, if these have names.
func (c csvFiles) detect(ctx context.Context, f *Input) (own *reader, order []int, err error) {
	want, o := c.first.layout, c.first.o
	o.Format = CSV
	with := func(h Header, delimiter byte) Options {
		try := o
		try.Delimiter = delimiter
		if o.Header == AnyHeader {
			try.Header = h
		}
		return try
	}
	tries := []Options{o, with(WithHeader, o.Delimiter), with(WithHeader, want.Delimiter)}
	if want.Names == nil {
		tries = []Options{o, with(NoHeader, o.Delimiter), with(NoHeader, want.Delimiter)}
	}
	var names []string
	for i, try := range tries {
		own = newReader(f, try)
		err := own.detect(ctx)
		own.release()
		if err != nil {
			return nil, nil, fmt.Errorf("%s: %w", f.name, err)
		}
		l := own.layout
		if names == nil {
			names = l.Names
		}
		order = o.orderOf(want.Names, l.Names)
		if i == 0 && order == nil && c.decidesAlone(own) {
			return c.alone(ctx, f, own)
		}
		hasHeader := l.Header != nil && l.Doubts == nil || matching.Permutation(c.top, l.Names) != nil
		switch {
		case want.Names == nil && o.Header == AnyHeader && hasHeader:
			return nil, nil, errHasHeader
		case order != nil, want.Names == nil && l.Names == nil && (l.Width == want.Width || i == len(tries)-1):
			if order == nil && names != nil && o.Header == AnyHeader && c.wordy && c.headerWarnings == nil {
				c.headerWarnings = []Problem{{File: f.name, Line: 1, Reason: "this line may have names, but was read as a row, like the first of " +
					c.first.in.name + "; the option header=true or header=false tells"}}
			}
			if first := c.first.dialect.notNull; first != nil { // given names follow the first file
				for col, at := range order {
					own.dialect.notNull[at] = first[col]
				}
			}
			return own, order, nil
		}
	}
	advice := unionAdvice
	if o.notes == nil { // no workbook
		advice += ", and so has read_csv(…, union_by_name = true)"
	}
	return nil, nil, otherNamesError(f, c.first.in, names, want.Names, advice)
}

const unionAdvice = "SELECT * FROM one file UNION ALL BY NAME SELECT * FROM the other has the columns of both"

func otherNamesError(f, first *Input, names, want []string, advice string) error {
	return fmt.Errorf("%s has other names of columns than %s: %s instead of %s. %s",
		f.name, first.name, excerpt([]byte(strings.Join(names, ","))), excerpt([]byte(strings.Join(want, ","))), advice)
}

// decidesAlone reports whether a file that lacks the names of the first one keeps its own layout.
// That needs a target. Two headers must still agree, and a first row that recurs is a header.
func (c csvFiles) decidesAlone(own *reader) bool {
	want, l := c.first.layout, own.layout
	switch {
	case !own.target.hasTypes() || own.o.Header != AnyHeader:
		return false
	case l.Names == nil:
		return matching.Permutation(want.Names, textsOf(own.top)) == nil
	case want.Names == nil:
		return matching.Permutation(c.top, l.Names) == nil
	}
	hasOneHeader := c.first.guessed && c.first.topFits() || own.guessed && own.topFits()
	return hasOneHeader && l.Width == want.Width
}

// topFits reports whether the header would also fit the target as a row.
func (rd *reader) topFits() bool {
	m := rd.target.match(rd.top)
	return m.names == 0 && m.fitsAll()
}

func textsOf(row []headField) (texts []string) {
	for _, f := range row {
		texts = append(texts, f.text)
	}
	return texts
}

// alone is detect for a file that decidesAlone.
func (c csvFiles) alone(ctx context.Context, f *Input, own *reader) (_ *reader, order []int, err error) {
	l := own.layout
	c.overruled = c.overruled || l.Names != nil || c.first.layout.Names != nil
	if own.guessed && own.topFits() { // a header would be like that of the first file
		c.addDoubts(f.name, []string{"read its first line as a row, although it may be the header; " +
			"the option header=true or header=false tells"})
		o := own.o
		o.Header = NoHeader
		own, err = detected(ctx, f, o)
		return own, nil, err
	}
	c.addDoubts(f.name, l.Doubts)
	if order = matching.Permutation(own.target.columnNames(), l.Names); order != nil {
		return own, order, nil
	}
	doubts, err := own.o.checkOrder(l)
	if err != nil {
		return nil, nil, fmt.Errorf("%s: %w", f.name, err)
	}
	c.addDoubts(f.name, doubts)
	return own, nil, nil
}

// add adds the rows of f, whose layout own has.
func (c csvFiles) add(ctx context.Context, f *Input, own *reader, order []int) (err error) {
	l, want, name := own.layout, c.first.layout, f.name
	if f.part {
		if f, err = wholeRows(ctx, f, l.format(own.o.MaxRow)); err != nil {
			return err
		}
	}
	if own.decode != nil {
		f = f.as(own.decode)
	}
	if own.rewrite != nil {
		f = f.as(own.rewrite)
	}
	own.in = f
	if f.source != nil {
		own.cutTotals()
		f = own.in
	} else if own.seeksTotals() {
		f = f.as(own.withoutTotals)
	}
	c.overruled = c.overruled || own.overruled
	c.addDoubts(name, own.delimiterDoubts)
	skip, isDelimited := l.Start, l.Width > 1 || l.Delimiter == noDelimiter
	if own == c.first {
		skip = 0
	} else if !slices.IsSorted(order) || l.Delimiter != want.Delimiter && isDelimited || l.Tail && !want.Tail {
		skip = l.Lines // blank lines replace the header, so that rows keep the numbers of their lines
		f = f.as(func(r io.Reader) io.Reader {
			header := bytes.NewReader(bytes.Repeat([]byte{'\n'}, int(l.Lines)))
			return io.MultiReader(header, newRearranger(ctx, r, own, want, order))
		})
	}
	c.files, c.skips, c.latin = append(c.files, f), append(c.skips, skip), c.latin || l.Latin
	c.readers = append(c.readers, own)
	c.totals = append(c.totals, func() []Totals { return own.totals.found(name) })
	return nil
}

// sameHeader reports whether text begins with the header of another file, and returns its length
// there. Carriage returns make no difference, nor does a line break that is missing at the end of
// text.
func sameHeader(text, header []byte) (n int, ok bool) {
	rest := text
	for line := range bytes.Lines(header) {
		own := rest
		if end := bytes.IndexByte(rest, '\n'); end >= 0 {
			own = rest[:end+1]
		}
		if !bytes.Equal(withoutBreak(own), withoutBreak(line)) {
			return 0, false
		}
		rest = rest[len(own):]
	}
	return len(text) - len(rest), true
}

// headerEnd returns the length of text up to the line with the names, the last of a header that
// has titles above them.
func headerEnd(text, header []byte) (n int, ok bool) {
	header = bytes.TrimSuffix(header, []byte{'\n'})
	at := bytes.LastIndexByte(header, '\n')
	if at < 0 {
		return 0, false
	}
	for line := range bytes.Lines(text) {
		n += len(line)
		if bytes.Equal(withoutBreak(line), trimReturn(header[at+1:])) {
			return n, true
		}
	}
	return 0, false
}

func withoutBreak(line []byte) []byte { return trimReturn(bytes.TrimSuffix(line, []byte{'\n'})) }
