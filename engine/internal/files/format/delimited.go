package format

import (
	"cmp"
	"encoding/binary"
	"errors"
	"io"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// newCSV returns a Writer of CSV according to RFC 4180, but with \n as the end of a line. NULL is
// an empty field, and the empty string is "".
func newCSV(w io.Writer, columns []column.Field, o Options) (Writer, error) {
	separator := cmp.Or(o.Delimiter, ',')
	return newDelimited(w, columns, o, separator, func(b []byte, s string) []byte {
		quote, splits, ascii := scanField(s, separator)
		return appendField(b, s, quote || splits || s == o.Null || s == "", quote, ascii)
	})
}

// newTSV returns a Writer of fields with tabs between them, for tools such as cut and awk. It
// quotes a field only if a reader of CSV would otherwise misread it. NULL and the empty string are
// both empty fields, unless the options tell them apart.
func newTSV(w io.Writer, columns []column.Field, o Options) (Writer, error) {
	separator, quotesNull := cmp.Or(o.Delimiter, '\t'), o.KeepsEmpty || o.Null != ""
	return newDelimited(w, columns, o, separator, func(b []byte, s string) []byte {
		quote, splits, ascii := scanField(s, separator)
		isMisread := splits || quote && s[0] == '"'
		return appendField(b, s, isMisread || quotesNull && s == o.Null, quote, ascii)
	})
}

// fieldFunc appends a string as a field.
type fieldFunc = func(b []byte, s string) []byte

// newDelimited returns a Writer of one line a row. usual serves options without a Layout.
func newDelimited(w io.Writer, columns []column.Field, o Options, separator byte, usual fieldFunc) (Writer, error) {
	t, l := &text{w: w}, layoutOf(o, separator)
	quoted, err := l.quotedColumns(columns)
	if err != nil {
		return nil, err
	}
	const digits = "0123456789"
	digitsMatter := strings.ContainsAny(l.Delimiter, digits+".") || strings.ContainsAny(o.Null, digits)
	for i, c := range columns {
		field := usual
		if o.Layout != nil {
			field = l.field(o.Null, quoted[i])
		}
		if o.EscapeFormulas {
			field = withoutFormulas(field)
		}
		f := newTextField(c.Type, o.Kinds.At(i), o.Style, field)
		f.null, f.digitsMatter = o.Null, digitsMatter
		f.quotesNumbers = quoted[i] || strings.ContainsAny(l.Delimiter, digits+".-") || mayBeValue(o.Null)
		if i > 0 {
			f.prefix = l.Delimiter
		}
		if o.ShowsScales {
			f.scale = ShownScale(c.Type, o.Kinds.At(i))
		}
		if !o.NoHeader {
			t.b = field(append(t.b, f.prefix...), c.Name)
		}
		t.fields = append(t.fields, f)
	}
	l.frame(t, !o.NoHeader)
	return t, nil
}

// mayBeValue reports whether a number or a BOOL may be written as s.
func mayBeValue(s string) bool {
	_, notNumber := strconv.ParseFloat(s, 64)
	_, notBool := strconv.ParseBool(s)
	return notNumber == nil || notBool == nil
}

// withoutFormulas returns a function like field that puts an apostrophe before formulas.
func withoutFormulas(field fieldFunc) fieldFunc {
	return func(b []byte, s string) []byte {
		if isFormula(s) {
			s = "'" + s
		}
		return field(b, s)
	}
}

// ShownScale returns the digits after the point that all numbers of a column have where scales are
// shown, or -1 if that depends on the value.
func ShownScale(t column.Type, k sqltype.Kind) int {
	if k.Of != column.Decimal || k.AnyScale || t != column.Float {
		return -1
	}
	return int(k.Scale)
}

// appendField appends s as valid UTF-8. If quoted is set, it appends s in quotes, and doubles those
// in s.
func appendField(b []byte, s string, quoted, hasQuote, ascii bool) []byte {
	if !ascii {
		s = validText(s)
	}
	if !quoted {
		return append(b, s...)
	}
	b = append(b, '"')
	if !hasQuote {
		return append(append(b, s...), '"')
	}
	// The bytes are spread over quotes, without a branch: JSON has many of them.
	at, end := len(b), len(b)+len(s)+strings.Count(s, `"`)+1
	for len(b) < end {
		b = binary.LittleEndian.AppendUint64(b, '"'*0x0101010101010101)
	}
	for _, c := range []byte(s) {
		b[at] = c
		at += 1 + int(isQuote[c])
	}
	return b[:end]
}

var isQuote = [256]uint8{'"': 1}

// isFormula reports whether a spreadsheet would run a string instead of showing it. It may do that
// if the text begins with one of formulaSigns and is not a number. Some first remove what is
// invisible. The page has the same rule for cells that it copies.
func isFormula(s string) bool {
	if s != "" && strings.IndexByte("\t\r\n", s[0]) >= 0 {
		return true
	}
	s = strings.TrimLeftFunc(s, isInvisible)
	if first, _ := utf8.DecodeRuneInString(s); !strings.ContainsRune(formulaSigns, first) {
		return false
	}
	_, err := strconv.ParseFloat(s, 64)
	return err != nil && !errors.Is(err, strconv.ErrRange) || strings.Trim(s, "+-.0123456789eE") != ""
}

// formulaSigns also has the full-width forms, which spreadsheets take in East Asian locales.
const formulaSigns = "=+-@＝＋－＠"

// isInvisible reports whether r is a blank, a control character, or one such as the zero-width
// space and the byte order mark.
func isInvisible(r rune) bool {
	if r < unicode.MaxASCII {
		return r <= ' '
	}
	return unicode.In(r, unicode.Z, unicode.Cc, unicode.Cf)
}
