package sor

import (
	"bytes"
	"strings"

	"github.com/eau2db/eau2/column"
)

// Postcodes and long ids look like numbers, but an INT would lose their leading zeros, and a FLOAT
// their last digits. With Options.ForTable, such a column of a CSV or JSON file stays a STRING with
// a kind, as does a column of amounts in a CSV.

// addKinds makes STRINGs of the columns of a schema that need a kind, and sets Kinds and Notes.
func (s *sample) addKinds(o *Options, to *Schema) *Schema {
	if !o.ForTable {
		return to
	}
	to.Kinds, to.Notes = map[int]column.TextKind{}, make([]uint32, len(to.Fields))
	to.Logical = map[int]string{}
	file := s.fileNotes(o, &to.Layout)
	for i := range to.Fields {
		f, n := &to.Fields[i], s.notesOf(i)|o.notesOf(i)|file
		if to.Layout.Format == CSV && o.notes == nil {
			n = n.withTable(o.SQL.Destination, i)
		}
		to.Notes[i] = uint32(n)
		switch {
		case to.Typed[i] && f.Type == column.String:
			to.Kinds[i] = o.Kinds[o.givenName(f.Name)]
			if o.Logical[o.givenName(f.Name)] != "" {
				to.Logical[i] = o.Logical[o.givenName(f.Name)]
			}
		case to.Typed[i] && f.Type == column.Float && storesDigits(o.Logical[o.givenName(f.Name)]):
			f.Type, to.Kinds[i], to.Logical[i] = column.String, column.LongDigits, o.Logical[o.givenName(f.Name)]
		case to.Typed[i] && f.Type == column.Float && o.Logical[o.givenName(f.Name)] != "":
			to.Logical[i] = o.Logical[o.givenName(f.Name)]
		case !to.Typed[i] && n.kind().Of != column.NoKind:
			f.Type, to.Kinds[i] = column.String, n.kind().Of
		}
	}
	return to
}

// notes returns the notes on column i.
func (s *Schema) notes(i int) notes {
	if i < len(s.Notes) {
		return notes(s.Notes[i])
	}
	return 0
}

// reportAmounts gives r the types of amounts, and the FLOATs that may be whole numbers instead.
func (s *Schema) reportAmounts(r *Report) {
	for i, f := range s.Fields {
		n := s.notes(i)
		if s.Kinds[i] == column.Amount {
			r.SetType(i, (n | when(s.Typed[i], hasUnit)).amount().Type()) // a declaration allows fractions
		} else if f.Type == column.Float && !s.Typed[i] && s.Layout.Delimiter == ';' && n.mayHaveThousands() && n&filePoint == 0 {
			r.unclear = append(r.unclear, f.Name)
		}
	}
}

// givenName returns the name of a column as the caller has written it.
func (o *Options) givenName(name string) string {
	for _, c := range o.Types {
		if strings.EqualFold(c.Name, name) {
			return c.Name
		}
	}
	return name
}

// watches reports whether a value may still show that column j needs another kind.
func (w *worker) watches(j int) bool {
	isNeeded := !w.unused[j] || w.awaitsSeparator
	return w.open(j) && isNeeded && w.rd.schema.Kinds != nil && w.scanner.format != sorFormat
}

// awaitsSeparator reports whether a column in use has only numbers such as 1.250, so that later
// rows of any column may show what they mean.
func (rd *reader) awaitsSeparator() bool {
	s := rd.schema
	for j, f := range s.Fields {
		n := s.notes(j)
		isUnclearAmount := s.Kinds[j] == column.Amount && n&(hasUnclear|hasPoint|hasComma) == hasUnclear
		isUnclear := isUnclearAmount || f.Type == column.Float && n.mayHaveThousands()
		if isUnclear && !s.Typed[j] && !rd.o.unused(j) {
			return s.First
		}
	}
	return false
}

// findsFirstPoint reports whether the vector has the first number of the file that needs a decimal
// point, while some column waits for one. The kernels read such numbers, and changesKind all others.
func (w *worker) findsFirstPoint(v *vector) bool {
	if !w.awaitsSeparator || w.rd.schema.notes(0)&filePoint != 0 {
		return false
	}
	for j, t := range w.types {
		if t != column.Float || !w.open(j) || w.rd.layout.Comma {
			continue
		}
		w.findSeparator(v, j)
		if w.tally.evidence[j].HasPoint {
			return true
		}
	}
	return false
}

// changesKind reports whether a field, parsed as v, shows that column j needs another kind.
func (w *worker) changesKind(j int, text []byte, v column.Value) bool {
	if !w.watches(j) {
		return false
	}
	n := w.rd.schema.notes(j)
	more := n.with(text, v)
	return more != n && (more.kind() != n.kind() || more&hasText != 0)
}

// mayBeCode reports whether a number of column j needs a look by changesKind.
func (w *worker) mayBeCode(j int, text []byte) bool {
	if text[0] != '+' {
		return hasLeadingZero(text) && w.watches(j)
	}
	return w.watches(j) && (isPhone(text) || w.rd.schema.notes(j)&(hasMinus|hasFraction) == 0)
}

// firstWithLeadingZero returns the first integer of column j that has one, or nil. The
// kernel must just have read the column. That integer's row becomes the current one.
func (w *worker) firstWithLeadingZero(j int) []byte {
	v := &w.scanner.vector
	place, stride := v.column(j), 2*v.stride
	for i := range w.unreadRows {
		if text := v.buf[place[i*stride]+2 : place[i*stride+1]]; hasLeadingZero(text) && shapeOf(text) == shapeInt {
			w.atRow(i)
			return text
		}
	}
	return nil
}

// asDigits returns a field as a value of column j, whose kind is one of numbers.
func (w *worker) asDigits(j int, text []byte, quoted bool) (column.Value, fit) {
	v, number := w.formatOf(j).parse(text, quoted && !w.rd.schema.Typed[j]), trimBlanks(text)
	switch kind := w.kinds[j]; {
	case !v.Valid:
		return column.Null(column.String), fits
	case w.changesKind(j, text, v):
	case kind == column.Amount && bytes.IndexByte(text, '"') < 0 && bytes.IndexByte(text, '\\') < 0:
		return convert(text, false, column.String)
	case kind == column.Amount: // a text among them stays, as among dates
		return w.scanner.format.convert(text, quoted, column.String)
	case v.Type == column.String:
	case shapeOf(number) == shapeInt || kind == column.LongDigits && shapeOf(number) == shapeFloat && (w.givenNumbers[j] || !w.rd.layout.Comma):
		if k := w.rounded.At(j); k.RoundsDigits() {
			digits, _, _ := k.Fit(string(number))
			return column.StringValue(digits), fits
		}
		return convert(number, false, column.String)
	}
	return column.Null(column.String), misfits
}

// checkDigits checks the fields of column j, whose kind is one of numbers, and makes missing ones
// NULL. It returns false if the rows must be read one by one.
func (w *worker) checkDigits(j int, starts, ends []uint32) bool {
	buf := w.scanner.vector.buf
	var fitting [64]uint64 // patterns of amounts
	for i, s := range starts {
		e := ends[i]
		if int32(e-s) < 0 {
			continue
		}
		quoted := buf[s-1] == '"'
		pattern := uint64(1)
		if w.kinds[j] == column.Amount {
			if pattern = patternOf(buf[s:e]); fitting[pattern>>58] == pattern {
				continue
			}
		} else if _, ok := textOf(buf).digits(e, e-s); ok && e > s && (!quoted || w.rd.layout.Format == CSV) {
			continue
		}
		w.atRow(i)
		text, quoted := w.plainNumber(j, buf[s:e], quoted)
		v, fit := w.asDigits(j, text, quoted)
		if fit != fits || v.Valid && v.Str != string(buf[s:e]) {
			return false
		}
		if !v.Valid {
			w.noteNull(j, buf[s:e])
			ends[i] = s - 1
		} else if e-s < 16 {
			fitting[pattern>>58] = pattern
		}
	}
	return true
}

// patternOf returns a hash that is the same for amounts with the same notes. Of their digits only a
// leading zero counts, and those of an exponent.
func patternOf(text []byte) uint64 {
	hash, last, exponent := uint64(1), byte(0), false
	for _, c := range text {
		exponent = exponent || isDigit(last) && c|0x20 == 'e'
		if isDigit(c) && !exponent && (c != '0' || isDigit(last)) {
			c = '1'
		}
		hash, last = (hash^uint64(c))*0x9e3779b97f4a7c15, c
	}
	return hash
}
