package sor

import (
	"bytes"
	"math/bits"

	"github.com/eau2db/eau2/internal/kernel"
)

// carry is the state that one 64-byte step passes to the next: bits for the first of these, and
// inside, which is all ones if that one is in quotes and zero otherwise.
type carry struct{ open, close, closed, line, ret, inside uint64 }

// scanner finds the rows of a text and their fields, and passes them to a rowSink.
type scanner struct {
	vector
	format  format
	rowSink rowSink
	maxRow  int
	masks   [32]kernel.Masks // describe the text ahead
	fields  []field          // the fields of the last odd row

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
	s.last = b.last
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

// scan goes through the text in steps of 64 bytes. A row is ordinary if all of the following holds;
// scan leaves all other rows to splitRow:
//
//   - a line begins with <, and after > comes < or the line break, perhaps with a carriage return
//     before it;
//   - outside of quotes there is no other <, no other line break and no blank;
//   - quotes come in pairs, the first right after < and the second right before >.
//
// In such a row, the text between two > is exactly one field, because a pair of quotes has no third
// quote inside that could have closed it earlier or later. scan returns false if the rowSink wants
// no more.
func (sorText) scan(s *scanner, buf []byte, lo, hi int) bool {
	s.begin(buf, lo)
	var c carry
	start := lo              // the start of the row where the scan begins, or continues after an odd row
	first, maskEnd := lo, lo // range of the masks
	for base := lo; base < hi; base += 64 {
		if base >= maskEnd {
			n := min(len(s.masks), (hi-base+63)/64)
			kernel.FindMasks(s.masks[:n], buf[base:], '<', '>')
			first, maskEnd = base, base+64*n
		}
		m := &s.masks[(base-first)/64]
		live, begin := ^uint64(0), uint64(0)
		if start >= base {
			begin = 1 << (start - base)
			live = -begin
			c = carry{}
		}
		if rest := hi - base; rest < 64 {
			live &= 1<<rest - 1
		}
		open, closing, line, blank := m.Open&live, m.Close&live, m.Line&live, m.Blank&live
		bad := uint64(0)
		if quote := m.Quote & live; quote|c.inside|c.closed != 0 {
			s.quotes = true
			in := prefixXor(quote) ^ c.inside
			left, right := quote&in, quote&^in
			open &^= in
			closing &^= in
			blank &^= in
			bad = left&^(open<<1|c.open) | (right<<1|c.closed)&^closing | line&in
			c.inside, c.closed = uint64(int64(in)>>63), right>>63
		}
		blank &^= line
		var ret uint64
		if blank != 0 {
			ret = returns(buf, base, blank)
		}
		afterLine := line<<1 | c.line | begin
		after := closing<<1 | c.close | ret<<1 | c.ret | afterLine
		bad |= (after ^ (open | line | ret)) | afterLine&^open | blank&^ret
		bad &= live
		c.open, c.close, c.line, c.ret = open>>63, closing>>63, line>>63, ret>>63

		good := ^uint64(0)
		if bad != 0 {
			good = bad&-bad - 1
		}
		ordinary, more := s.marks(base, (closing|line)&good, line&good)
		if more && (bad != 0 || !ordinary) {
			start, more = s.odd(hi)
			base = lo + (start-lo)&^63 - 64
		}
		if !more {
			return false
		}
	}
	return s.flush()
}

// marks stores the positions of the marks in the 64 bytes at base. ordinary is false if a row has
// more fields than the table, or is too long, or may be blank.
func (s *scanner) marks(base int, marks, lines uint64) (ordinary, more bool) {
	before := s.next // mark number i is in slot before+i
	s.emit(base, marks)
	for ; lines != 0; lines &= lines - 1 {
		through := lines ^ (lines - 1)
		at := before + bits.OnesCount64(marks&through) - 1
		end := base + bits.TrailingZeros64(lines)
		if at > s.row+s.stride || end-s.start > s.maxRow || at == s.row+1 && s.shift != 0 && s.buf[s.start] <= ' ' {
			return false, true
		}
		if s.returns && s.buf[end-1] == '\r' {
			s.slots[at]-- // the last field ends before it
		}
		if at < s.row+s.stride {
			s.end(at, end)
			s.emit(base, marks&^through)
			before = s.row + 1 - bits.OnesCount64(marks&through)
		} else {
			s.lines[s.n] = span{s.start, end}
			s.row, s.start = at, end+1
			s.n++
		}
		if s.n == s.limit {
			before -= s.row
			if !s.flush() {
				return true, false
			}
		}
	}
	return s.next <= s.row+s.stride, true
}

// odd reads the row being read alone, and returns the position of the next row. If the row does
// not end before hi, it stays the row being read, and odd returns hi.
func (s *scanner) odd(hi int) (next int, more bool) {
	at := s.start
	n := s.format.end(s.buf[at:hi], s.last)
	if n < 0 {
		return hi, true
	}
	end := at + n
	line := s.buf[at:end]
	s.openRows = s.openRows || bytes.IndexByte(line, '\n') >= 0
	fields, err := s.split(line)
	more = true
	switch {
	case err != nil:
		if s.rowSink.early() {
			s.next = s.row + 1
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
	return end + 1, more
}

// returns returns the bits of blank that stand for a carriage return before a line break.
func returns(buf []byte, base int, blank uint64) (ret uint64) {
	for ; blank != 0; blank &= blank - 1 {
		i := base + bits.TrailingZeros64(blank)
		if buf[i] == '\r' && buf[i+1] == '\n' {
			ret |= blank & -blank
		} else {
			break // the row is odd
		}
	}
	return ret
}
