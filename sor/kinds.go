package sor

import (
	"bytes"
	"strings"

	"github.com/eau2db/eau2/column"
)

// Postcodes and long ids look like integers, but an INT would lose their leading zeros, and a
// FLOAT their last digits. With Options.ForTable, such a column of a CSV or JSON file stays a
// STRING.

// digitsOf returns the kind that a column needs for a number, which has been parsed as t.
func digitsOf(text []byte, t column.Type) column.TextKind {
	switch text = trimBlanks(text); {
	case t == column.Int && len(text) > 1 && text[0] == '0':
		return column.Digits
	case t == column.Float && len(text) > 18 && len(bytes.TrimLeft(text[1:], "0123456789")) == 0 && text[0] != '.' && text[0] != ',':
		return column.LongDigits
	}
	return column.NoKind
}

// noteDigits notes that column i needs a kind.
func (s *sample) noteDigits(i int, kind column.TextKind) {
	if s.digits == nil {
		s.digits = map[int]column.TextKind{}
	}
	s.digits[i] = max(s.digits[i], kind)
}

// keepDigits makes STRINGs of the columns of integers that need a kind, and returns Schema.Kinds.
func (s *sample) keepDigits(o *Options, fields []column.Field, typed []bool) map[int]column.TextKind {
	kinds := map[int]column.TextKind{}
	for i := range fields {
		switch f := &fields[i]; {
		case typed[i] && f.Type == column.String:
			kinds[i] = o.kindOf(f.Name)
		case typed[i] || f.Type != column.Int || s.digits[i] == column.NoKind:
		case o.ForTable:
			f.Type, kinds[i] = column.String, s.digits[i]
		case s.digits[i] == column.LongDigits:
			f.Type = column.Float
		}
	}
	if !o.ForTable {
		return nil
	}
	return kinds
}

// kindOf returns the kind that the caller has given to a column.
func (o *Options) kindOf(name string) column.TextKind {
	for _, c := range o.Types {
		if strings.EqualFold(c.Name, name) {
			return o.Kinds[c.Name]
		}
	}
	return o.Kinds[name]
}

// losesLeadingZeros reports whether a leading zero would show that column j is not an INT.
func (w *worker) losesLeadingZeros(j int) bool {
	return w.open(j) && !w.unused[j] && w.rd.schema.Kinds != nil && w.scanner.format != sorFormat
}

// leastOf has the least number with n digits and no leading zero.
var leastOf = [32]int64{2: 1e1, 1e2, 1e3, 1e4, 1e5, 1e6, 1e7, 1e8, 1e9, 1e10, 1e11, 1e12, 1e13, 1e14, 1e15}

// hasLeadingZeros reports whether a field of column j has a leading zero. numbers are their
// values.
func (w *worker) hasLeadingZeros(j int, numbers []int64) bool {
	below := int64(0)
	for i, n := range w.digits.Length[:len(numbers)] {
		below |= numbers[i] - leastOf[n%32]
	}
	v := &w.scanner.vector
	place, stride := v.column(j), 2*v.stride
	for i := 0; below < 0 && i < v.n; i++ {
		if s, e := place[i*stride]+2, place[i*stride+1]; e-s > 1 && v.buf[s] == '0' {
			return true
		}
	}
	return false
}

// asDigits returns a field as a value of column j, whose kind is one of numbers.
func (w *worker) asDigits(j int, text []byte, quoted bool) (column.Value, fit) {
	v := w.scanner.format.parse(text, quoted && !w.rd.schema.Typed[j])
	switch kind := digitsOf(text, v.Type); {
	case !v.Valid:
		return column.Null(column.String), fits
	case v.Type > column.Int && kind == column.NoKind, !isDigit(trimBlanks(text)[len(trimBlanks(text))-1]), kind > w.kinds[j] && w.open(j):
		return column.Null(column.String), misfits
	}
	return convert(trimBlanks(text), false, column.String)
}

// checkDigits checks the fields of column j, whose kind is one of numbers, and makes missing ones
// NULL. It returns false if the rows must be read one by one.
func (w *worker) checkDigits(j int, starts, ends []uint32) bool {
	buf := w.scanner.vector.buf
	for i, s := range starts {
		e := ends[i]
		if int32(e-s) < 0 {
			continue
		}
		quoted := buf[s-1] == '"'
		if _, ok := textOf(buf).digits(e, e-s); ok && e > s && (!quoted || w.rd.layout.Format == CSV) {
			continue
		}
		v, fit := w.asDigits(j, buf[s:e], quoted)
		if fit != fits || v.Valid && len(v.Str) != int(e-s) {
			return false
		}
		if !v.Valid {
			ends[i] = s - 1
		}
	}
	return true
}
