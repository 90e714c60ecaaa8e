package format

import (
	"cmp"
	"errors"
	"io"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/times"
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
// both empty fields.
func newTSV(w io.Writer, columns []column.Field, o Options) (Writer, error) {
	separator := cmp.Or(o.Delimiter, '\t')
	return newDelimited(w, columns, o, separator, func(b []byte, s string) []byte {
		quote, splits, ascii := scanField(s, separator)
		return appendField(b, s, splits || quote && s[0] == '"', quote, ascii)
	})
}

// newDelimited returns a Writer of one line a row. field appends a string.
func newDelimited(w io.Writer, columns []column.Field, o Options, separator byte, field func(b []byte, s string) []byte) (Writer, error) {
	t := &text{w: w}
	if o.EscapeFormulas {
		plain := field
		field = func(b []byte, s string) []byte {
			if isFormula(s) {
				s = "'" + s
			}
			return plain(b, s)
		}
	}
	if !o.NoHeader {
		for i, c := range columns {
			if i > 0 {
				t.b = append(t.b, separator)
			}
			t.b = field(t.b, c.Name)
		}
		t.b = append(t.b, '\n')
	}
	t.row = func(b []byte, columns []*vector.Vec, i int) []byte {
		for c, v := range columns {
			if c > 0 {
				b = append(b, separator)
			}
			switch {
			case v.IsNull(i):
				b = append(b, o.Null...)
			case v.Times != nil:
				b = v.AppendTime(b, i)
			default:
				b = appendValue(b, v, i, field)
			}
		}
		return append(b, '\n')
	}
	const digits = "0123456789"
	if !strings.Contains(digits+".", string(separator)) && !strings.ContainsAny(o.Null, digits) {
		t.takesTimes = func(s *times.Scale) bool { return arePlainFields(s, field) }
	}
	return t, nil
}

// arePlainFields reports whether field appends all strings of a scale as they are. It must treat
// all digits and fractions alike.
func arePlainFields(s *times.Scale, field func(b []byte, s string) []byte) bool {
	texts := slices.Concat(s.Below, s.Above)
	for _, f := range s.Forms {
		texts = append(texts, string(f.Append(nil, times.Time{})))
	}
	return !slices.ContainsFunc(texts, func(text string) bool { return string(field(nil, text)) != text })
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
	for b = append(b, '"'); hasQuote; {
		at := strings.IndexByte(s, '"')
		if hasQuote = at >= 0; hasQuote {
			b, s = append(append(b, s[:at+1]...), '"'), s[at+1:]
		}
	}
	return append(append(b, s...), '"')
}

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
