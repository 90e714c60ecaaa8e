package sor

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"io"
)

// A file of SoR whose lines end with \r alone seems to be one malformed row. Only then does a read
// look for these line breaks, so other files pay nothing for them.

// findReturns reports whether one of the problems is such a file. The next detect then chooses a
// layout that reads it.
func (rd *reader) findReturns(ctx context.Context, problems ...Problem) (found bool, err error) {
	if rd.layout.Format != SoR || rd.returns {
		return false, nil
	}
	var starts []int64 // a stream forgets them when it is opened again
	for _, p := range problems {
		if _, start := rd.in.fileAt(p.Offset); start == p.Offset && p.Column == "" {
			starts = append(starts, start)
		}
	}
	for _, start := range starts {
		line, err := rd.lineAt(ctx, start)
		if err != nil {
			return false, err
		}
		if hasReturnBetweenRows(line) {
			rd.returns = true
			break
		}
	}
	return rd.returns, nil
}

// lineAt returns the line at an offset of the text, or its beginning if it is long.
func (rd *reader) lineAt(ctx context.Context, offset int64) ([]byte, error) {
	const most = 1 << 20
	var r io.Reader = &sourceReader{source: rd.in.source, pos: offset}
	if rd.in.source == nil {
		text, err := rd.open(ctx, false)
		if err != nil {
			return nil, err
		}
		if rd.in.again {
			defer rd.meter.bytes.Store(rd.meter.bytes.Load())
		}
		r = &interrupted{ctx, text}
		if _, err := io.CopyN(io.Discard, r, offset); err != nil {
			return nil, err
		}
	}
	line, err := bufio.NewReader(io.LimitReader(r, most)).ReadBytes('\n')
	if errors.Is(err, io.EOF) {
		return line, nil
	}
	return line, err
}

// hasReturnBetweenRows reports whether a line has \r after a whole row, and then another row. A
// single one before a \n is damage in a file with the usual line breaks.
func hasReturnBetweenRows(line []byte) bool {
	if text, ok := bytes.CutSuffix(line, []byte{'\n'}); ok && bytes.Count(trimReturn(text), []byte{'\r'}) < 2 {
		return false
	}
	afterRow := false
	for piece := range bytes.SplitSeq(line, []byte{'\r'}) {
		fields, err := splitRow(piece, nil)
		switch {
		case afterRow && len(fields) > 0:
			return true
		case err != nil && bytes.IndexByte(piece, '"') >= 0: // the next \r may be within a string
			return false
		}
		afterRow = afterRow || err == nil && len(fields) > 0
	}
	return false
}

// useReturns makes open return \n for each line break.
func (rd *reader) useReturns() {
	rd.layout.Format, rd.layout.Stream = SoR, true
	rd.rewrite = func(r io.Reader) io.Reader { return returnReader{bufio.NewReader(r)} }
	rd.toStream()
}

// returnReader replaces each \r by \n, unless one follows. All offsets stay the same.
type returnReader struct{ r *bufio.Reader }

func (r returnReader) Read(p []byte) (int, error) {
	n, err := r.r.Read(p)
	for rest := p[:n]; ; {
		at := bytes.IndexByte(rest, '\r')
		if at < 0 {
			return n, err
		}
		next := rest[at+1:]
		if len(next) == 0 && err == nil {
			next, err = r.r.Peek(1)
		}
		if len(next) == 0 || next[0] != '\n' {
			rest[at] = '\n'
		}
		rest = rest[at+1:]
	}
}
