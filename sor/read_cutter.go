package sor

import (
	"bytes"
	"context"
	"errors"
	"io"
	"slices"
)

// cutter finds the ends of rows in a text where rows may span lines. It is a rowSink that ignores
// the rows.
type cutter struct {
	scanner scanner
	lines   *lineReader
	ahead   []byte // the text for guess; nil if a wrong guess could not be undone
}

func newCutter(rd *reader) *cutter {
	c := &cutter{lines: newLineReader(rd.o.MaxRow, rd.o.block)}
	c.scanner = newScanner(rd.format, c, max(rd.layout.Width, 1), &rd.o)
	return c
}

// cut returns the position of the line break that ends the range of a source from lo to hi: see
// ranges.
func (c *cutter) cut(ctx context.Context, source Source, lo, hi int64) (int64, error) {
	if end, ok := c.guess(source, hi); ok {
		return end, nil
	}
	c.lines.reset(&sourceReader{source: source, pos: lo}, lo, hi)
	if lo > 0 {
		if _, err := c.lines.skipLine(ctx); err != nil {
			return 0, err
		}
	}
	end := c.lines.pos
	for {
		b, err := c.lines.next(ctx)
		if errors.Is(err, io.EOF) {
			return max(end-1, hi), nil
		}
		if err == nil && !b.long {
			_, err = c.scanner.block(&b, c.lines)
		}
		if err != nil {
			return 0, err
		}
		end = b.offset + b.size
	}
}

// guess returns a line break soon after hi that is followed by some rows of the usual width,
// without stray quotes. This spares one thread a scan of all text. If the line break is within a
// value after all, the worker of the range finds out, and the read restarts.
func (c *cutter) guess(source Source, hi int64) (end int64, ok bool) {
	const tries, rows = 32, 3
	if c.ahead == nil {
		return 0, false
	}
	n, _ := source.ReadAt(c.ahead, hi) // reading the text will give the same error
	text, s := c.ahead[:n], &c.scanner
	for try, at := 0, 0; try < tries; try++ {
		line := bytes.IndexByte(text[at:], '\n')
		if line < 0 {
			break
		}
		at += line + 1
		for row, rest := 1, text[at:]; ; row++ {
			n := s.format.end(rest, false)
			fields, _ := s.split(rest[:max(n, 0)])
			if n < 0 || len(fields) != s.width || slices.ContainsFunc(fields, func(f field) bool {
				return !f.quoted && bytes.IndexByte(rest[f.start:f.end], '"') >= 0
			}) {
				break
			}
			rest = rest[n+1:]
			if row == rows {
				return hi + int64(at-1), true
			}
		}
	}
	return 0, false
}

func (c *cutter) rows() bool                                  { return true }
func (c *cutter) odd(int, []byte, []field) (taken, more bool) { return true, true }
func (c *cutter) malformed(int, error) bool                   { return true }
func (c *cutter) early() bool                                 { return false }
