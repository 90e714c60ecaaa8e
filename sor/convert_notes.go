package sor

import (
	"bytes"
	"cmp"
	"strconv"
	"unsafe"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/files/readoptions"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// notes say how the numbers of a column are written. Each value may add some, in any order, and
// together they decide whether the column must keep its texts.
type notes uint32

const (
	hasText     notes = 1 << iota // a value that is no number in any spelling
	hasZero                       // 0510
	hasPlus                       // +49301
	hasMinus                      // a negative integer, so that a plus is a sign
	hasLong                       // an integer beyond 64 bits
	hasWide                       // an integer whose digits a FLOAT would change
	hasShort                      // an integer that needs no separator
	hasFraction                   // an exponent counts, too
	hasCode                       // 008.45 or 9535e6
	hasAmount                     // a value that only sqltype.ParseAmount reads
	hasDoubtful                   // the same, but it may be something else
	hasUnit                       // a currency or %
	hasPoint                      // a value that needs a decimal point, or the option says so
	hasComma                      // the same for a comma
	hasUnclear                    // 1.250 or 1,250
	pointSplits                   // a value is no INT if the point is the decimal separator
	commaSplits                   // the same for the comma

	// The others are about the file.
	filePoint    // some column has a decimal point
	fileComma    // some column has a decimal comma
	allowsCommas // the file is a CSV with another delimiter
	readsCommas  // see Layout.Comma

	// These are about a column of a workbook.
	hasTextNumber // a text cell that is spelled like a number
	hasDurations  // most cells are formatted as such
)

// with returns n with the notes on a field of a CSV or JSON, which has been parsed as v.
func (n notes) with(text []byte, v column.Value) notes {
	if !v.Valid || n&hasText != 0 {
		return n
	}
	text = trimBlanks(text)
	if v.Type == column.Bool || isPhone(text) || v.Type == column.String && (v.Str == "" || shapeOf(text) != shapeText) {
		return n | hasText // the strings of JSON, too
	}
	s := unsafe.String(unsafe.SliceData(text), len(text))
	if v.Type == column.String || shapeOf(text) != shapeInt {
		e := max(bytes.IndexByte(text, 'e'), bytes.IndexByte(text, 'E'))
		n |= when(bytes.IndexByte(text, '.') >= 0, pointSplits) | when(bytes.IndexByte(text, ',') >= 0,
			commaSplits) | when(e > 0 || len(text) > 23, pointSplits|commaSplits)
		if v.Type == column.String {
			return n.withAmount(s, true)
		}
		if hasLeadingZero(text) || e > 1 && len(text) > 5 && !bytes.ContainsAny(text, ".+-") {
			n |= hasCode
		}
		if n&hasPoint == 0 {
			n = n.withAmount(s, false)
		}
		return n | hasFraction
	}
	return n | when(hasLeadingZero(text), hasZero) | when(text[0] == '+' && len(text) > 4, hasPlus) | when(text[0] == '-', hasMinus) |
		when(len(text) > 18 && parse(text).Type == column.Float, hasLong) | when(len(text) <= 3,
		hasShort) | when(len(text) > 15 && n&hasWide == 0 && isWide(s), hasWide)
}

// cover reports quickly whether a number without an exponent has nothing to add to n, apart from
// what its decimal point shows.
func (n notes) cover(number []byte) bool {
	switch c := number[0]; {
	case c == '+', len(number) > 15 && n&hasWide == 0, len(number) <= 3 && n&(hasShort|hasFraction) == 0:
		return false
	case c == '-':
		return n&(hasMinus|hasFraction) != 0
	}
	return n&hasZero != 0 || !hasLeadingZero(number)
}

// withAmount returns n with the notes on the separators in s. only says that s is no plain number.
func (n notes) withAmount(s string, only bool) notes {
	a, ok := sqltype.ParseAmount(s, 0)
	if !ok || a.Irregular {
		return n | when(only, hasText)
	}
	return n | when(only && a.Doubtful, hasDoubtful) | when(only && !a.Doubtful, hasAmount) | when(a.Unit != "", hasUnit) |
		when(a.Point == '.', hasPoint) | when(a.Point == ',', hasComma) | when(a.Unclear, hasUnclear)
}

func when(is bool, n notes) notes {
	if is {
		return n
	}
	return 0
}

func hasLeadingZero(text []byte) bool { return len(text) > 1 && text[0] == '0' && isDigit(text[1]) }

// isWide reports whether an integer is another one after it has been a FLOAT.
func isWide(s string) bool {
	x, _ := strconv.ParseFloat(s, 64)
	return strconv.FormatFloat(x, 'f', -1, 64) != s && strconv.FormatFloat(x, 'f', 0, 64) != s
}

// kind returns the kind that a column needs. It is the zero Kind for text and for plain numbers.
func (n notes) kind() sqltype.Kind {
	switch {
	case n&hasDurations != 0:
		return sqltype.Kind{Of: column.Interval}
	case n&hasText != 0:
	case n&(hasAmount|hasDoubtful) != 0:
		if n&hasZero == 0 && n&(hasAmount|hasShort|hasFraction) != 0 && n&(hasPoint|hasComma|hasUnit) != hasPoint|hasComma {
			return n.amount()
		}
	case n&hasFraction == 0 && n&hasLong != 0:
		return sqltype.Kind{Of: column.LongDigits}
	case n&hasFraction == 0 && (n&(hasZero|hasTextNumber) != 0 || n&(hasPlus|hasMinus) == hasPlus):
		return sqltype.Kind{Of: column.Digits}
	case n&hasFraction == 0 || n&readsCommas != 0:
	case n&(hasZero|hasWide|hasCode|hasTextNumber) != 0:
		return sqltype.Kind{Of: column.LongDigits}
	case n.mayHaveThousands() && n&fileComma != 0:
		return n.amount()
	}
	return sqltype.Kind{}
}

// mayHaveThousands reports whether all points in a column of FLOATs may separate thousands.
func (n notes) mayHaveThousands() bool {
	return n&(hasUnclear|hasPoint|hasComma|commaSplits|allowsCommas) == hasUnclear|allowsCommas
}

// amount returns the kind of amounts. The column decides on the decimal separator, or else the
// file.
func (n notes) amount() sqltype.Kind {
	k := sqltype.Kind{Of: column.Amount}
	switch cmp.Or(n&(hasPoint|hasComma), n&(filePoint|fileComma)) {
	case hasPoint, filePoint:
		k.Point = '.'
	case hasComma, fileComma:
		k.Point = ','
	}
	k.Whole = n&(hasUnit|hasLong|when(k.Point == ',', commaSplits)|when(k.Point != ',', pointSplits)) == 0
	return k
}

// withTable returns the notes on column i with the decimal separator of the amounts that it joins
// in a table, in place of that of the file.
func (n notes) withTable(table readoptions.Destination, i int) notes {
	if i >= len(table) {
		return n
	}
	t := table[i].Type.Type()
	if t.Of != column.Amount || t.Point == 0 {
		return n
	}
	return n&^(filePoint|fileComma) | when(t.Point == '.', filePoint) | when(t.Point == ',', fileComma)
}

// notesOf returns the notes on column i so far.
func (s *sample) notesOf(i int) notes {
	if i < len(s.notes) {
		return s.notes[i]
	}
	return 0
}

// notesOf returns the notes on column i that come from the cells of a workbook.
func (o *Options) notesOf(i int) notes {
	if i < len(o.notes) {
		return o.notes[i]
	}
	return 0
}

// mayHaveAmounts reports whether column i, a STRING, needs a look at further values.
func (s *sample) mayHaveAmounts(i int) bool {
	return s.format != sorFormat && s.notesOf(i)&hasText == 0
}

// note adds notes on column i.
func (s *sample) note(i int, n notes) {
	for len(s.notes) <= i {
		s.notes = append(s.notes, 0)
	}
	s.notes[i] |= n
}

// fileNotes returns the notes that all columns get from the file and the options.
func (s *sample) fileNotes(o *Options, l *Layout) notes {
	all := when(l.Format == CSV && l.Delimiter != ',', allowsCommas) | when(l.Comma, readsCommas|hasComma) | when(o.CSV.Decimal == ".", hasPoint)
	for i := range s.notes {
		all |= s.separatorsOf(i)
	}
	return all
}

// separatorsOf returns filePoint and fileComma, as far as column i has numbers that show them.
func (s *sample) separatorsOf(i int) notes {
	n := s.notesOf(i)
	if n == 0 || s.types[i] != column.Float && n.kind().Of != column.Amount {
		return 0
	}
	return when(n&hasPoint != 0, filePoint) | when(n&hasComma != 0, fileComma)
}
