package sor

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/files/readoptions"
)

// With a readoptions.RowFilter, the columns of plain text are converted last. If the filter keeps
// few rows of the vector, only these get their strings. Numbers and times are always converted:
// that costs little more than the check that their types need anyway.

const (
	// fewKept is the divisor for the rows of a vector up to which their strings are added one by one.
	fewKept = 16
	// longestPause is the most vectors for which a filter is not asked, after it has kept many rows.
	longestPause = 64
)

// lateStrings is the state of a worker's RowFilter.
type lateStrings struct {
	filter   readoptions.RowFilter // nil if there is none
	copies   []*column.Builder     // the vector's values of the filter's columns; nil for others
	arrays   []*column.Array
	cols     []int // the late columns of the vector
	wait     int   // vectors until the filter is asked again
	lastWait int
}

// converted has the values that the vector has just given to a column. The bounds of strings are
// those of the worker.
type converted struct {
	bools  []bool
	ints   []int64
	floats []float64
	text   []byte
}

// useFilter prepares for the RowFilter of the read, if there is one and the values of its columns
// are final when they are converted.
func (w *worker) useFilter() {
	if w.o.SQL.Hooks.NewRowFilter == nil {
		return
	}
	filter, copies := w.o.SQL.Hooks.NewRowFilter(), make([]*column.Builder, len(w.types))
	for _, j := range filter.Columns() {
		if j >= len(w.types) || !w.isConvertedOnce(j) {
			return
		}
		copies[j] = column.NewBuilder(w.types[j], nil)
		copies[j].Brief()
		if filter.HasTimes(j) {
			copies[j].FindTimes(column.Timestamp)
		}
	}
	w.late = lateStrings{filter: filter, copies: copies}
}

// isConvertedOnce reports whether no cast, rounding or path of a file replaces the values of column
// j.
func (w *worker) isConvertedOnce(j int) bool {
	isCast := w.rd.schema.Logical[j] != "" || w.types[j] == column.String && w.converters[j] != nil
	return !isCast && !w.unused[j] && !slices.Contains(w.rd.files.places, j)
}

// chooseLate sets the late columns of the next vector.
func (w *worker) chooseLate() {
	l := &w.late
	l.cols = l.cols[:0]
	if w.repair {
		return
	}
	if l.wait > 0 {
		l.wait--
		return
	}
	offset := w.block.offset + int64(w.scanner.at(0)-w.block.lo) - w.rd.layout.Start
	for j, b := range l.copies {
		if b != nil {
			b.Truncate(0) // the last vector may have given up
		}
		isPlainText := w.types[j] == column.String && w.kinds[j] == column.NoKind
		if isPlainText && l.filter.IsLate(j, offset) && w.isConvertedOnce(j) {
			l.cols = append(l.cols, j)
		}
	}
}

// copyForFilter keeps the values that column j has just got, if the filter will need them.
func (w *worker) copyForFilter(j int) {
	if len(w.late.cols) == 0 || w.late.copies[j] == nil {
		return
	}
	b, n := w.late.copies[j], w.scanner.n
	switch w.types[j] {
	case column.Bool:
		copy(b.ExtendBools(n), w.converted.bools)
	case column.Int:
		copy(b.ExtendInts(n), w.converted.ints)
	case column.Float:
		copy(b.ExtendFloats(n), w.converted.floats)
	case column.String:
		b.ExtendStrings(w.converted.text, w.starts[:n], w.ends[:n])
	}
	for _, row := range w.nulls {
		b.SetNull(row)
	}
}

// keptRows asks the filter. ok is false unless it keeps few rows of the vector.
func (w *worker) keptRows() (kept []int32, ok bool) {
	l, n := &w.late, w.scanner.n
	l.arrays = l.arrays[:0]
	for _, j := range l.filter.Columns() {
		padWithNulls(l.copies[j], n) // see defers
		l.arrays = append(l.arrays, l.copies[j].Lend())
	}
	if kept, ok = l.filter.Keep(n, l.arrays); ok && len(kept) <= 1+n/fewKept {
		l.lastWait = 0
		return kept, true
	}
	l.wait = min(2*l.lastWait+1, longestPause)
	l.lastWait = l.wait
	return nil, false
}

// addLate adds the strings of the late columns. Their builders have some rows before the vector.
func (w *worker) addLate(before int) {
	if len(w.late.cols) == 0 {
		return
	}
	v := &w.scanner.vector
	kept, areFew := w.keptRows()
	for _, j := range w.late.cols {
		b := w.builders[j]
		if !areFew {
			padWithNulls(b, before)
			w.strings(j)
			continue
		}
		for _, row := range kept {
			padWithNulls(b, before+int(row))
			text, start, end := v.buf, w.starts[:1], w.ends[:1]
			if quoted := v.values(j, int(row), start, end); quoted && v.escapes {
				text = w.unescape(start, end)
			}
			b.ExtendStrings(text, start, end)
		}
	}
	padWithNulls(w.builders[0], before+v.n) // the others may fall behind, as in schema_sparse.go
}
