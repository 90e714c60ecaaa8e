package sor

import (
	"bytes"
	"cmp"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/files/readoptions"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// spelling returns the decisions for column j.
func (w *worker) spelling(j int) readoptions.Spelling {
	if w.spellings != nil && w.rd.schema.Typed[j] {
		return w.spellings[j]
	}
	return readoptions.Spelling{Point: w.o.point(), IsFinal: true, PointsGroup: w.rd.layout.Comma}
}

// useSpellings makes some decisions those for the next rows.
func (w *worker) useSpellings(all []readoptions.Spelling) {
	w.spellings = all
	for j, c := range w.converters {
		if c != nil {
			c.SetOrder(w.spelling(j).Order)
			clear(w.screenedCodes[j].passed)
			w.seeksUnclearDate[j] = w.lacksOrder(j)
		}
	}
}

// lacksOrder reports whether column j has dates for an existing table, and neither that nor the
// file has shown an order of day and month.
func (w *worker) lacksOrder(j int) bool {
	casts, s := &w.o.SQL.Casts, w.rd.schema
	isOpen := casts.Into.Exists() && w.o.needsOrder(s, j) && w.spelling(j).Order == 0
	return isOpen && !casts.Types[w.o.givenName(s.Fields[j].Name)].Type().Order.Known()
}

// findUnclearDate is noteUnclearDate for a vector.
func (w *worker) findUnclearDate(j int, text []byte, starts, ends []uint32) {
	if !w.seeksUnclearDate[j] || w.hasUnclearDate(j) {
		return
	}
	for row, s := range starts {
		if s < ends[row] && isUnclearDate(text[s:ends[row]]) {
			w.atRow(row)
			w.noteUnclearDate(j, text[s:ends[row]])
			return
		}
	}
}

// noteUnclearDate notes the first date of the part that needs the order which column j lacks.
func (w *worker) noteUnclearDate(j int, text []byte) {
	if !w.hasUnclearDate(j) && isUnclearDate(text) {
		w.noteChange(j, readoptions.UnclearOrder, borrow(text))
	}
}

func (w *worker) hasUnclearDate(j int) bool {
	return slices.ContainsFunc(w.tally.findings.Changes, func(c readoptions.Change) bool {
		return c.Effect == readoptions.UnclearOrder && c.Column == w.rd.schema.Fields[j].Name
	})
}

// followFile takes the decisions of the file that has a row of the vector, if each has its own. It
// reports whether they hold for the rest of the vector.
func (w *worker) followFile(v *vector, row int) bool {
	if !w.rd.spellings.differByFile() || v.n == 0 {
		return true
	}
	startOfFile := func(row int) int64 {
		_, start := w.rd.in.fileAt(w.block.offset + int64(v.at(row)-w.block.lo))
		return start
	}
	start := startOfFile(row)
	if own := w.rd.spellings.byFile[start]; !slices.Equal(own, w.spellings) {
		w.cut(false) // a chunk has one spelling
		w.useSpellings(own)
	}
	return start == startOfFile(v.n-1)
}

// findSeparators collects the evidence in the plain numbers of columns that are still open. The
// kernels read these, and all others come to plainNumber.
func (w *worker) findSeparators(v *vector) {
	for j, s := range w.spellings {
		usesKernel := w.types[j] == column.Float || w.rounded.At(j).StoresDigits()
		if !s.IsFinal && w.givenNumbers[j] && usesKernel {
			w.findSeparator(v, j)
		}
	}
}

func (w *worker) findSeparator(v *vector, j int) {
	place, stride, e := v.column(j), 2*v.stride, &w.tally.evidence[j]
	for row := 0; e.Point(0) == 0 && row < v.n; row++ {
		text := v.buf[place[row*stride]+2 : place[row*stride+1]]
		// A whole column may have three decimal places, or none.
		point := len(text) - len(".250")
		isUnclear := uint(point-1) < 3 && text[point] == '.' && text[0]-'1' < 9
		if !(isUnclear && e.HasUnclearNumber) && hasSeparator(text) {
			text, _ = w.field(j, row)
			e.addNumber(text)
		}
	}
}

// findOrder adds what the builder has found in a chunk of column j to the evidence.
func (w *worker) findOrder(j int, a *column.Array) {
	if n := a.Stats.Times; n != nil && (n.Orders.Known() || n.Orders.Unclear()) {
		w.tally.evidence[j].Orders |= n.Orders
	}
}

// plainNumber returns a field of a column with a given type as the parsers and the cast take it:
// an amount loses its unit and its separators of thousands, and gets a decimal point. Any other
// field stays as it is. The result is valid until the next vector.
func (w *worker) plainNumber(j int, text []byte, quoted bool) (_ []byte, isQuoted bool) {
	if !w.givenNumbers[j] {
		return text, quoted
	}
	s, number := w.spelling(j), trimBlanks(text)
	if w.rd.layout.Format == JSON && quoted && bytes.IndexByte(text, '\\') >= 0 {
		number = w.scanner.format.unescape(nil, number)
	}
	shape, e := shapeOf(number), &w.tally.evidence[j]
	if shape == shapeInt {
		return text, quoted
	}
	groups := s.PointsGroup
	if w.rd.layout.Format != CSV { // only a string can be an amount
		groups = s.Point == ',' && quoted
	}
	isBareJSON := w.rd.layout.Format == JSON && !quoted
	if shape == shapeFloat && !groups || isBareJSON {
		if !s.IsFinal {
			e.addNumber(number)
		}
		return text, quoted
	}
	a, ok := sqltype.ParseAmount(borrow(number), s.Point)
	if ok {
		e.Add(&a)
		e.HasUnclearAmount = e.HasUnclearAmount || a.Point == 0 && hasSeparator(number)
	}
	if w.kinds[j] == column.Amount {
		return text, quoted
	} else if !ok || !w.takesAmount(j, &a, number) {
		return csvText{comma: w.rd.layout.Comma}.number(text), quoted
	}
	start := len(w.numbers)
	w.numbers = a.Append(w.numbers)
	return w.numbers[start:len(w.numbers):len(w.numbers)], false
}

// takesAmount reports whether column j reads a text as the amount a, and notes any doubt.
func (w *worker) takesAmount(j int, a *sqltype.Amount, text []byte) bool {
	if a.Irregular || a.Doubtful && (w.rd.schema.notes(j)&^hasText|hasDoubtful).kind().Of != column.Amount {
		return false
	}
	switch s := w.spelling(j); {
	case a.Point != 0 && a.Point != cmp.Or(s.Point, '.'):
		if w.o.point() != 0 {
			return false
		}
		w.noteChange(j, readoptions.OtherSeparator, borrow(text))
		return a.Unit != "" || !s.IsFinal && w.tally.evidence[j].Point(0) == a.Point
	case a.Unclear && w.types[j] != column.Int: // an integer has no fraction
		w.noteChange(j, readoptions.PointAssumed, borrow(text))
	case w.o.point() == 0 && w.rd.layout.Delimiter != ';' && isUnclearFloat(text):
		w.noteChange(j, readoptions.CommaAssumed, borrow(text)) // the comma may be a slip
	}
	return true
}

// formatOf returns the format that reads the fields of column j, after plainNumber.
func (w *worker) formatOf(j int) format {
	if w.givenNumbers[j] && w.rd.layout.Comma {
		return csvText{}
	}
	return w.scanner.format
}
