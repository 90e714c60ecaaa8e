package sor

import (
	"bytes"
	"cmp"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/readoptions"
	"github.com/eau2db/eau2/internal/sqltype"
)

// spelling returns the decisions for column j.
func (w *worker) spelling(j int) readoptions.Spelling {
	if all := w.rd.schema.Spellings; all != nil && w.rd.schema.Typed[j] {
		return all[j]
	}
	return readoptions.Spelling{Point: w.o.point(), IsFinal: true, PointsGroup: w.rd.layout.Comma}
}

// findSeparators looks for the decimal separators that the schema has left open, in the order of
// the vector's rows. Integers need no such pass: all that have a separator come to plainNumber.
func (w *worker) findSeparators(v *vector) {
	for j, s := range w.rd.schema.Spellings {
		if !s.IsFinal && w.givenNumbers[j] && w.types[j] != column.Int {
			w.findSeparator(v, j)
		}
	}
}

func (w *worker) findSeparator(v *vector, j int) {
	place, stride, e := v.column(j), 2*v.stride, &w.tally.evidence[j]
	for row := 0; e.Point == 0 && row < v.n; row++ {
		text := v.buf[place[row*stride]+2 : place[row*stride+1]]
		// A whole column may have three decimal places, or none.
		point := len(text) - len(".250")
		isLikeEarlier := e.HasUnclearNumber && uint(point-1) < 3 && text[point] == '.' && text[0]-'1' < 9
		if !isLikeEarlier && hasSeparator(text) {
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
	if !w.givenNumbers[j] || w.kinds[j] == column.Amount {
		return text, quoted
	}
	s, number := w.spelling(j), trimBlanks(text)
	if w.rd.layout.Format == JSON && quoted && bytes.IndexByte(text, '\\') >= 0 {
		number = w.scanner.format.unescape(nil, number)
	}
	if !s.IsFinal {
		w.tally.evidence[j].addNumber(number)
	}
	groups := s.PointsGroup
	if w.rd.layout.Format != CSV { // only a string can be an amount
		groups = s.Point == ',' && quoted
	}
	isBareJSON := w.rd.layout.Format == JSON && !quoted
	if shape := shapeOf(number); shape == shapeInt || shape == shapeFloat && !groups || isBareJSON {
		return text, quoted
	}
	a, ok := sqltype.ParseAmount(borrow(number), s.Point)
	if !ok || !w.takesAmount(j, &a, number) {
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
		return a.Unit != "" || !s.IsFinal && w.tally.evidence[j].Point == a.Point
	case a.Unclear && w.types[j] != column.Int: // an integer has no fraction
		w.noteChange(j, readoptions.PointAssumed, borrow(text))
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
