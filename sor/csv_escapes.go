package sor

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"sync/atomic"

	"github.com/eau2db/eau2/internal/files/readoptions"
)

// The head of a CSV decides whether a backslash escapes a quote. If it does not tell, the text is
// read without escapes until a quote follows a backslash among irregular rows. Then a pass over the
// text decides, and the read restarts. That pass is the same whichever row has called for it.

var escapedQuote = []byte(`\"`)

// errEscape ends a pass that may have misread a quote after a backslash.
var errEscape = fmt.Errorf("a backslash may escape a quote: %w", readoptions.ErrSpelling)

// findEscape sets the escape of the dialect, or Layout.SeeksEscape, given the head of the text.
func (rd *reader) findEscape(head []byte) {
	l, d := rd.layout, &rd.dialect
	isOpen := rd.escape == readoptions.Default && rd.o.notes == nil
	if rd.in.joined != nil { // each file has had its own look
		l.SeeksEscape = isOpen && rd.whole != nil && rd.given.CSV.Escape == "" && !rd.given.CSV.rewrites()
		return
	}
	if d.Escape != "" {
		return
	}
	gain := escapeGain(head, l.Delimiter)
	if gain > 0 || rd.escape == readoptions.Yes {
		d.Escape = `\`
	}
	l.SeeksEscape = isOpen && gain == 0
}

// mayEscape reports whether a block has a quote after a backslash, and its part an irregular row.
func (w *worker) mayEscape(b *block) bool {
	t, l := &w.tally, w.rd.layout
	if !l.SeeksEscape || b.long {
		return false
	}
	isIrregular := t.loose+t.extra+t.dropped > 0 || len(t.suspects) > 0 || t.failure != nil
	hidesLongRows := len(w.types) > l.Width
	mayBeRearranged := w.rd.in.joined != nil && w.rd.in.source == nil // that makes each row regular
	return (isIrregular || hidesLongRows || mayBeRearranged) && bytes.Contains(b.text(), escapedQuote)
}

func (s *sample) noteEscapedQuote(b *block) {
	if _, isCSV := s.format.(csvText); isCSV && !s.hasEscapedQuote {
		s.hasEscapedQuote = bytes.Contains(b.text(), escapedQuote)
	}
}

// checkEscape returns the error that ends the pass if a backslash may escape a quote. It returns
// nil if the read cannot begin again.
func (rd *reader) checkEscape() error {
	switch {
	case !rd.layout.SeeksEscape, rd.o.SQL.Hooks.Hand != nil:
	case rd.o.Schema != nil && rd.schema.First:
		return ErrWider
	case rd.o.Schema == nil && rd.whole != nil && rd.canRestart():
		return errEscape
	}
	return nil
}

// decidesEscapeFirst reports whether the pass should come before the rows are read: if a look at
// all of them has found such a quote, or if none was needed and the read cannot restart.
func (rd *reader) decidesEscapeFirst(canRestart bool) bool {
	if rd.sample.hasAllRows {
		return rd.layout.SeeksEscape && rd.sample.hasEscapedQuote
	}
	isLastChance := !canRestart && rd.o.Sample == 0
	return rd.layout.SeeksEscape && isLastChance && rd.in.source != nil
}

// decideEscape makes that pass. If it finds escapes, the layout must be detected again.
func (rd *reader) decideEscape(ctx context.Context) error {
	gain, err := rd.gainOfEscapes(ctx)
	rd.escape, rd.layout.SeeksEscape = readoptions.Choose(gain > 0), false
	if err != nil || gain <= 0 || rd.whole == nil {
		return err
	}
	clear(rd.o.remarks.first) // they are about the text as it was misread
	rd.in, rd.end = rd.whole, 0
	if rd.in.files == nil && rd.given.SQL.Order == nil {
		return nil
	}
	// Each file is rewritten by itself, so that rows keep their files and lines.
	o := rd.given
	o.CSV.Escape, o.Sample, o.SQL.Hooks = `\`, rd.o.Sample, rd.o.SQL.Hooks
	if rd.in, err = rd.whole.concatenate(ctx, &o); err != nil {
		rd.in = rd.whole
		return err
	}
	rd.o, rd.meter = o, newMeter(rd.in, &rd.o)
	rd.spool = nil // it has the text as it was misread, and the next open closes it
	return nil
}

// gainOfEscapes is rowsGainedByEscapes for the input of rd.
func (rd *reader) gainOfEscapes(ctx context.Context) (gain int, err error) {
	if j := rd.in.joined; j != nil {
		return j.gainOfEscapes(ctx)
	}
	var text io.Reader = &sourceReader{source: rd.in.source}
	if rd.in.source == nil {
		if text, err = rd.openText(ctx, false); err != nil {
			return 0, err
		}
		defer rd.meter.bytes.Store(rd.meter.bytes.Load())
	}
	if rd.decode != nil {
		text = rd.decode(text)
	}
	return rowsGainedByEscapes(&interrupted{ctx, text}, rd.layout)
}

// gainOfEscapes is rowsGainedByEscapes for the first file in which it makes a difference. It looks
// at the files before they are rearranged.
func (j *joined) gainOfEscapes(ctx context.Context) (int, error) {
	for _, own := range j.readers {
		if own.dialect.Escape != "" {
			continue
		}
		text, err := own.in.reopen(ctx, new(atomic.Int64))
		if err != nil {
			return 0, err
		}
		gain, err := rowsGainedByEscapes(text, own.layout)
		text.Close()
		if gain != 0 || err != nil {
			return gain, err
		}
	}
	return 0, nil
}

// rowsGainedByEscapes returns how many more rows of a text are regular if a backslash escapes a
// quote. It looks at the first blocks that have such a quote.
func rowsGainedByEscapes(r io.Reader, l *Layout) (gain int, err error) {
	const blockSize, mostBlocks = 256 << 10, 8
	buf, held := make([]byte, blockSize), 0
	for blocks := 0; blocks < mostBlocks && err == nil; {
		var n int
		n, err = io.ReadFull(r, buf[held:])
		text := buf[:held+n]
		if end := bytes.LastIndexAny(text, "\r\n"); err == nil && end >= 0 {
			text = text[:end+1]
		}
		if bytes.Contains(text, escapedQuote) {
			gain += regularRows(text, `\`, l) - regularRows(text, "", l)
			blocks++
		}
		held = copy(buf, buf[len(text):held+n])
	}
	if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
		err = nil
	}
	return gain, err
}

// regularRows returns the number of rows with the usual width and without a stray quote, if a text
// is read with an escape, which may be "".
func regularRows(text []byte, escape string, l *Layout) (rows int) {
	d := dialect{CSVOptions: CSVOptions{Separator: string([]byte{l.Delimiter}), Escape: escape}}
	w := newRewriter(bytes.NewReader(text), d, maxRowLimit)
	fields, hasStray := 0, false
	w.strayQuote = func(int64, []byte) error {
		hasStray = true
		return nil
	}
	w.consumed = func([]byte) {
		if w.field > 0 {
			fields = w.field
			return
		}
		rows += oneIf(fields+1 == l.Width && !hasStray)
		fields, hasStray = 0, false
	}
	_, _ = io.Copy(io.Discard, w) // a bytes.Reader has no errors
	return rows
}
