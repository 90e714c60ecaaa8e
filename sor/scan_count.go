package sor

import "github.com/eau2db/eau2/internal/kernel"

// If a read needs no column, a kernel counts the rows about which nothing would be reported,
// without finding their fields. It stops before any other row, and the usual path reads the next
// vector.

// useCounter lets the scanner pass rows to countRows, if nothing depends on their fields.
func (w *worker) useCounter() {
	rd, stride := w.rd, w.scanner.stride
	for j := range w.types {
		if !w.ignores(j) {
			return
		}
	}
	if c := w.fieldCount(); c.refusesSome() && c.want != len(w.types) || w.tail {
		return
	}
	hasSoRHeader := rd.layout.Format == SoR && rd.layout.Header != nil
	needsPlaces := len(w.files) > 0 || w.o.SQL.Hooks.FileRows != nil || rd.spellings.differByFile()
	needsValues := w.checks || len(w.notNull) > 0 || w.insertWatches != nil
	if hasSoRHeader || needsPlaces || needsValues {
		return
	}
	if stride < 2 || w.o.marksAll { // a line with one mark may be blank
		return
	}
	if w.counter = kernel.NewCounter(stride); w.counter != nil {
		w.scanner.count = w.countRows
	}
}

// countRows adds some first rows of a text, each of one line, and returns their length and number.
func (w *worker) countRows(text []byte) (length, rows int) {
	counted := w.builders[0]
	room := (w.most - counted.Len()) * w.scanner.stride // a mark is a byte
	text = text[:min(len(text), room, w.o.MaxRow)]
	if csv, ok := w.scanner.format.(csvText); ok {
		length, rows = w.counter.CSV(text, csv.delimiter, w.rd.layout.Header)
	} else {
		length, rows = w.counter.SoR(text)
	}
	counted.ExtendBools(rows)
	w.tally.rows += int64(rows)
	if counted.Len() >= w.most {
		w.cut(false)
	}
	w.setLimit()
	return length, rows
}

// skipCounted leaves out the rows before hi that s.count takes. It reports whether there were any.
func (s *scanner) skipCounted(hi int) bool {
	if s.count == nil || s.n > 0 {
		return false
	}
	length, rows := s.count(s.buf[s.start:hi])
	if rows > 0 {
		s.breaks += rows
		s.skip(s.start + length - 1)
	}
	return rows > 0
}
