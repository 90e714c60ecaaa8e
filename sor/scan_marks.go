package sor

import (
	"math"
	"slices"

	"github.com/eau2db/eau2/internal/kernel"
)

// SoR and CSV are scanned in passes, each of which begins with a row. A kernel writes the marks
// into the free slots of the vector, until that is full or a byte is irregular. If all rows have
// all fields, the slots are then right as they are. The row with that byte is odd, and the next
// pass begins after it.

// marker is a format with a kernel that finds its marks.
type marker interface {
	// mark makes a pass, and notes in v what the fields may have.
	mark(v *vector, m kernel.Marker, text []byte) kernel.Marked
}

func (sorText) mark(v *vector, m kernel.Marker, text []byte) kernel.Marked {
	found := m.SoR(text)
	v.mayOverflow = v.mayOverflow || found.Special
	return found
}

func (f csvText) mark(v *vector, m kernel.Marker, text []byte) kernel.Marked {
	found := m.CSV(text, f.delimiter)
	v.escapes = v.escapes || found.Special
	return found
}

func (f sorText) scan(s *scanner, buf []byte, lo, hi int) bool { return s.scanMarks(f, buf, lo, hi) }
func (f csvText) scan(s *scanner, buf []byte, lo, hi int) bool { return s.scanMarks(f, buf, lo, hi) }

// scanMarks is scanner.scan for a marker.
func (s *scanner) scanMarks(f marker, buf []byte, lo, hi int) bool {
	s.begin(buf, lo)
	for s.start < hi {
		if s.skipCounted(hi) {
			continue
		}
		free := s.slots[s.row+1:][:(s.limit-s.n)*s.stride+kernel.MarkSlack]
		found := f.mark(&s.vector, kernel.Marker{Slots: free, First: s.mark(s.start)}, buf[s.start:hi])
		needsOdd, more := s.addMarked(free[:found.Slots], found)
		if !more {
			return false
		} else if !needsOdd {
			continue
		}
		start := s.start
		if _, more := s.odd(hi); !more {
			return false
		}
		if s.start == start { // the row continues after the text
			break
		}
	}
	return s.flush()
}

// addMarked adds the rows of a pass, whose marks are in their slots, as far as the vector has room.
// needsOdd says that only the slow path can find the end of the next row. more is false if the
// rowSink wants no more.
func (s *scanner) addMarked(marks []uint64, found kernel.Marked) (needsOdd, more bool) {
	if found.Lines == 0 {
		return true, true
	}
	end := s.start + found.Bytes
	if len(marks) == found.Lines*s.stride && s.addFullRows(marks) {
		return found.IsNextOdd && s.start == end, s.n < s.limit || s.flush()
	}
	s.spare = append(s.spare[:0], marks...)
	for marks, more = s.spare, true; more && len(marks) > 0; {
		n := 1 + slices.IndexFunc(marks, func(mark uint64) bool { return s.buf[uint32(mark)] == '\n' })
		line := span{s.start, int(uint32(marks[n-1]))}
		if line.hi-line.lo > s.maxRow { // a quote may be data, then
			return true, true
		}
		more = s.addRow(line, marks[:n]) && (s.n < s.limit || s.flush())
		marks = marks[n:]
	}
	return found.IsNextOdd, more
}

// addFullRows is addMarked for stride marks to each line. It adds nothing, and returns false,
// unless each row has that many and none is odd.
func (s *scanner) addFullRows(marks []uint64) bool {
	lines := s.lines[s.n:][:len(marks)/s.stride]
	longest, leastLast, ok := findLines(lines, textOf(s.buf), s.start, marks[s.stride-1:], s.stride)
	if !ok || longest > s.maxRow {
		return false
	}
	lines = lines[:min(len(lines), s.limit-s.n)]
	blank := byte(' ')
	if s.shift != 0 && s.stride > 1 { // the last field of a CSV may end with a blank
		blank = '\r'
	}
	if leastLast <= blank || lines[0].lo == lines[0].hi {
		for _, line := range lines {
			if !s.isOrdinary(line, s.stride) {
				return false
			}
		}
		for i := range lines {
			s.dropReturn(s.row + (i+1)*s.stride)
		}
	}
	s.n, s.breaks, s.row = s.n+len(lines), s.breaks+len(lines), s.row+len(lines)*s.stride
	s.start, s.longest = lines[len(lines)-1].hi+1, max(s.longest, longest)
	return true
}

// findLines sets the bounds of lines, the first of which begins at start. Each ends with one of
// every stride marks, and ok is false if that is no line break. leastLast is the least of the bytes
// before these.
func findLines(lines []span, t text, start int, marks []uint64, stride int) (longest int, leastLast byte, ok bool) {
	least := uint32(math.MaxUint8)
	for i := range lines {
		end := uint32(marks[i*stride])
		if t.byte(end) != '\n' {
			return 0, 0, false
		}
		lines[i] = span{start, int(end)}
		longest, least = max(longest, int(end)-start), min(least, uint32(t.byte(end-1)))
		start = int(end) + 1
	}
	return longest, byte(least), true
}

// addRow adds the row being read, which has some marks. It reports whether the rowSink wants more.
func (s *scanner) addRow(line span, marks []uint64) (more bool) {
	if len(marks) > s.stride || !s.isOrdinary(line, len(marks)) {
		return s.oddUntil(line.hi)
	}
	s.countBreaks(line.hi)
	s.longest = max(s.longest, line.hi-line.lo)
	copy(s.slots[s.row+1:], marks)
	s.dropReturn(s.row + len(marks))
	s.end(s.row+len(marks), line.hi)
	return true
}

// isOrdinary reports whether a regular line with some marks needs no closer look. It does if it may
// be blank, or has more than a carriage return after the last bracket of SoR.
func (s *scanner) isOrdinary(line span, marks int) bool {
	switch last := s.buf[line.hi-1]; {
	case marks == 1:
		return s.buf[line.lo] > ' '
	case s.shift == 0:
		return last == '>' || last == '\r' && s.buf[line.hi-2] == '>'
	}
	return true
}
