package sor

import (
	"context"
	"errors"
	"io"
)

// cutter finds the ends of rows in a text where rows may span lines. It is a rowSink that ignores
// the rows.
type cutter struct {
	scanner scanner
	lines   *lineReader
}

func newCutter(rd *reader) *cutter {
	c := &cutter{lines: newLineReader(rd.o.MaxRow, rd.o.block)}
	c.scanner = newScanner(rd.format, c, max(rd.layout.Width, 1), &rd.o)
	return c
}

// cut returns the position of the line break that ends the range of a source from lo to hi: see
// ranges.
func (c *cutter) cut(ctx context.Context, source Source, lo, hi int64) (int64, error) {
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

func (c *cutter) rows() bool                                  { return true }
func (c *cutter) odd(int, []byte, []field) (taken, more bool) { return true, true }
func (c *cutter) malformed(int, error) bool                   { return true }
func (c *cutter) early() bool                                 { return false }
