package sor

import "bytes"

// scanner finds the rows of a text and their fields, and passes them to a rowSink.
type scanner struct {
	vector
	format  format
	rowSink rowSink
	maxRow  int
	spare   []uint64 // the marks of rows that are added one by one
	breaks  int      // line breaks in the rows so far of the block
	fields  []field  // the fields of the last odd row

	count func(text []byte) (length, rows int) // see worker.countRows; may be nil

	openRows bool // a row had several lines

	partial bool // the text may end within a row
	last    bool // no text follows, so the last row ends with it
}

// rowSink receives the rows that a scanner finds, in their order. Each method reports whether the
// scanner should continue.
type rowSink interface {
	// rows receives the rows collected in the vector, which the scanner then clears.
	rows() bool
	// odd receives an irregular row, from the slow path. taken is false if the row should go into the
	// vector.
	odd(at int, line []byte, fields []field) (taken, more bool)
	// malformed receives a malformed row.
	malformed(at int, err error) bool
	// early reports whether the rowSink needs the rows before a malformed row first.
	early() bool
}

func newScanner(f format, t rowSink, width int, o *Options) scanner {
	if j, ok := f.(*jsonText); ok {
		f = j.with(j.names)
	}
	return scanner{vector: newVector(f, width, o.vector), format: f, rowSink: t, maxRow: o.MaxRow, partial: o.partial}
}

// split returns the fields of a single row. They are valid until the next call.
func (s *scanner) split(line []byte) (fields []field, err error) {
	if len(line) > s.maxRow {
		return nil, errTooLong(s.maxRow)
	}
	s.fields, err = s.format.split(line, s.fields[:0])
	return s.fields, err
}

// flush passes the collected rows to the rowSink.
func (s *scanner) flush() bool {
	if s.n > 0 && !s.rowSink.rows() {
		return false
	}
	s.clear()
	return true
}

// scan finds the rows of the text buf[lo:hi], which must consist of whole lines. rest is the number
// of bytes at its end that begin a row without its end. more is false if the rowSink wants no more.
func (s *scanner) scan(buf []byte, lo, hi int) (rest int, more bool) {
	more = s.format.scan(s, buf, lo, hi)
	if s.last {
		for more && s.start < hi {
			_, more = s.odd(hi)
		}
		more = more && s.flush()
	}
	return hi - s.start, more
}

// within reports whether the row being read belongs to a part that ends at a position. A part ends
// with a \n, so a row that ends with another line break is not its last.
func (s *scanner) within(place int) bool { return s.start < place || s.buf[s.start-1] != '\n' }

// scanUntil is scan for the rows before a position. The text after them only tells what the quotes
// before it mean.
func (s *scanner) scanUntil(place int, buf []byte, lo, hi int) (rest int, more bool) {
	s.begin(buf, lo)
	for more = true; more && s.within(place); {
		start := s.start
		_, more = s.odd(hi)
		if s.start == start {
			break
		}
	}
	return hi - s.start, more && s.flush()
}

// block finds the rows of a block from source, and drops the text after them from the block: it
// pushes back that of a row that has no end in the block. more is false if the rowSink wants no
// more.
func (s *scanner) block(b *block, source blocks) (more bool, err error) {
	scan := s.scan
	if b.partEnd > 0 {
		scan = func(buf []byte, lo, hi int) (int, bool) { return s.scanUntil(b.partEnd, buf, lo, hi) }
	}
	s.last, s.breaks = b.last, 0
	rest, more := scan(b.buf, b.lo, b.hi)
	if rest > 0 && more && (b.partEnd == 0 || s.within(b.partEnd)) {
		if source.back(rest) || s.partial {
			b.drop(rest)
			return true, nil
		}
		s.last = true
		rest, more = scan(b.buf, b.hi-rest, b.hi)
	}
	s.last = false
	b.drop(rest)
	if b.blind && more && s.start > b.partEnd {
		return false, errOpenRow
	}
	return more, nil
}

// odd reads the row being read alone, and returns the position of the next row. If the row does
// not end before hi, it stays the row being read, and odd returns hi.
func (s *scanner) odd(hi int) (next int, more bool) {
	at := s.start
	n := s.format.end(s.buf[at:hi], s.last)
	if n < 0 {
		return hi, true
	}
	return at + n + 1, s.oddUntil(at + n)
}

// countBreaks counts the line breaks of the row being read, whose last is at the position end.
func (s *scanner) countBreaks(end int) {
	within := bytes.Count(s.buf[s.start:end], []byte{'\n'})
	s.breaks += within + oneIf(s.buf[end] == '\n')
	s.openRows = s.openRows || within > 0
}

// oddUntil is odd for a row whose line break is at the position end.
func (s *scanner) oddUntil(end int) (more bool) {
	at := s.start
	line := s.buf[at:end]
	s.countBreaks(end)
	fields, err := s.split(line)
	more = true
	switch {
	case err != nil:
		if s.rowSink.early() {
			more = s.flush()
		}
		more = more && s.rowSink.malformed(at, err)
		s.skip(end)
	case len(fields) == 0:
		s.skip(end)
	default:
		taken := false
		if taken, more = s.rowSink.odd(at, line, fields); taken {
			s.skip(end)
			break
		}
		s.add(fields, end)
		if s.n == s.limit {
			more = s.flush()
		}
	}
	return more
}
