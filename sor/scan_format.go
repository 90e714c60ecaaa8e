package sor

import (
	"bytes"

	"github.com/eau2db/eau2/column"
)

// format is a line-oriented text format. Its slow methods define the format; scan, the fast path,
// must agree with them.
type format interface {
	// end returns the position of the line break that ends the first row of text, or -1 if text ends
	// before the row does. last says that no text follows, so that the row ends in it.
	end(text []byte, last bool) int
	// split finds the fields of a row, and appends them to fields. A malformed row gives an error,
	// and a blank line gives no fields. line has no line break at its end.
	split(line []byte, fields []field) ([]field, error)
	// scan finds the rows of buf[lo:hi]: see scanner.scan.
	scan(s *scanner, buf []byte, lo, hi int) bool
	// parse returns a field as a value of the narrowest type that holds it. A number beyond FLOAT
	// becomes an infinite FLOAT. The value is not valid if it says nothing about the type.
	parse(text []byte, quoted bool) column.Value
	// convert returns a field, which must not be missing, as a value of type t. The string of a
	// STRING value may share the memory of text.
	convert(text []byte, quoted bool, t column.Type) (column.Value, fit)
	// unescape appends the string that a quoted field stands for to to.
	unescape(to, text []byte) []byte
}

// sorFormat is the format SoR.
var sorFormat format = sorText{}

type sorText struct{}

func (sorText) end(text []byte, _ bool) int { return bytes.IndexByte(text, '\n') }

func (sorText) split(line []byte, fields []field) ([]field, error) { return splitRow(line, fields) }

func (sorText) parse(text []byte, quoted bool) column.Value {
	if quoted {
		return column.Value{Type: column.String, Valid: true}
	}
	return parse(text)
}

func (sorText) convert(text []byte, quoted bool, t column.Type) (column.Value, fit) {
	return convert(text, quoted, t)
}

func (sorText) unescape(to, text []byte) []byte { return append(to, text...) }
