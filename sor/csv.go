package sor

import (
	"bytes"
	"encoding/binary"
	"math"
	"math/bits"

	"github.com/eau2db/eau2/column"
)

// csvText is the format of separated values, as RFC 4180 describes it, and as it occurs in
// practice:
//
//   - A field is quoted if it begins with a quote, and the next quote that is not doubled ends it:
//     only blanks may follow before the delimiter, the end of the line or of the text. Any other
//     field ends at the next delimiter or the end of the line, and its quotes are part of the text.
//     So an unclosed quote affects only its field.
//   - A line ends with \n, \r\n or \r. Blank lines are not rows.
type csvText struct {
	delimiter byte
	single    bool // rows have one field, so a blank line is a row with a missing value
	most      int  // longest quoted value; an unclosed quote is data
	comma     bool // numbers have a decimal comma
	repairs   bool // see Layout.repairs
}

func (f csvText) end(text []byte, last bool) int {
	for at := 0; ; at++ {
		if _, at = f.next(text, at, last); at < 0 || at == len(text) || text[at] != f.delimiter {
			return at
		}
	}
}

// next returns the field of text that begins at from, and the position of the delimiter or line
// break that ends it, or of the end of text. The position is -1 if more text is needed. last says
// that there is no more.
func (f csvText) next(text []byte, from int, last bool) (v field, end int) {
	open := f.skipBlanks(text, from)
	if open < len(text) && text[open] == '"' {
		switch n, end := f.closing(text, open+1, last); {
		case n >= 0:
			return field{start: open + 1, end: n, quoted: true}, end
		case n == needMore:
			return field{}, -1
		}
	}
	at := from
	for at < len(text) && text[at] != f.delimiter && text[at] != '\n' && text[at] != '\r' {
		at++
	}
	return field{start: from, end: at}, f.lineBreak(text, at, last)
}

// What closing returns if there is no closing quote.
const (
	never    = -1 // the opening quote is data
	needMore = -2 // more text is needed
)

// closing returns the position of the quote that closes the value that begins at from, and the end
// of its field, as next does.
func (f csvText) closing(text []byte, from int, last bool) (n, end int) {
	within, cut := text, false
	if f.most > 0 && len(text)-from > f.most {
		within, cut = text[:from+f.most], true
	}
	for at := from; ; at += 2 {
		n := -1
		if at < len(within) {
			n = bytes.IndexByte(within[at:], '"')
		}
		if n < 0 && !cut && !last {
			return needMore, -1
		} else if n < 0 {
			return never, -1
		}
		if at += n; at+1 < len(text) && text[at+1] == '"' {
			continue
		}
		end := f.skipBlanks(text, at+1)
		if end == len(text) && !last {
			return needMore, -1
		}
		if end < len(text) && text[end] != f.delimiter && text[end] != '\n' && text[end] != '\r' {
			return never, -1
		}
		if end = f.lineBreak(text, end, last); end < 0 {
			return needMore, -1
		}
		return at, end
	}
}

// lineBreak returns the position of the last byte of the line break that begins at a position, or
// the position itself if there is none. It returns -1 if more text is needed. Some programs write
// \r\r\n.
func (csvText) lineBreak(text []byte, at int, last bool) int {
	end := at
	for end < len(text) && text[end] == '\r' {
		end++
	}
	switch {
	case end == len(text) && !last:
		return -1
	case end < len(text) && text[end] == '\n':
		return end
	case end == len(text) && end > at:
		return end - 1
	}
	return at
}

func (f csvText) skipBlanks(text []byte, at int) int {
	for at < len(text) && (text[at] == ' ' || text[at] == '\t') && text[at] != f.delimiter {
		at++
	}
	return at
}

func (f csvText) split(line []byte, fields []field) ([]field, error) {
	line = bytes.TrimRight(line, "\r")
	if !f.single && f.skipBlanks(line, 0) == len(line) {
		return fields, nil
	}
	for at := 0; ; at++ {
		if len(fields) == maxFields {
			return fields, errTooMany
		}
		var v field
		v, at = f.next(line, at, true)
		fields = append(fields, v)
		if at == len(line) {
			return fields, nil
		}
	}
}

func (f csvText) parse(text []byte, quoted bool) column.Value {
	text = trimBlanks(text)
	if b, ok := word(text); ok {
		return column.BoolValue(b)
	}
	if len(text) == 0 || isMissing(text) {
		return column.Value{}
	}
	v := parse(f.number(text))
	switch {
	case isPhone(text):
		return column.StringValue("")
	case v.Type == column.Bool:
		return column.IntValue(v.Int)
	case v.Type == column.Float && math.IsInf(v.Float, 0):
		return column.StringValue("")
	}
	return v
}

func (f csvText) convert(text []byte, quoted bool, t column.Type) (column.Value, fit) {
	if t == column.String {
		if quoted {
			text = f.unescape(nil, text)
		}
		return convert(text, quoted, t)
	}
	text = trimBlanks(text)
	if len(text) == 0 || isMissing(text) {
		return column.Null(t), fits
	}
	if b, ok := word(text); ok {
		if t == column.Bool {
			return column.BoolValue(b), fits
		}
		return column.Null(t), misfits
	}
	if t == column.Bool {
		return column.Null(t), misfits
	}
	v, fit := convert(f.number(text), false, t)
	return v, min(fit, misfits) // a number that is too large is a string
}

// number returns a number with a decimal comma, as in 1.234,50, as one with a point. Any other text
// stays as it is, unless it is a number only with a decimal point.
func (f csvText) number(text []byte) []byte {
	if !f.comma || !bytes.ContainsAny(text, ",.") {
		return text
	}
	whole, fraction, comma := bytes.Cut(text, []byte{','})
	thousands := bytes.Split(whole, []byte{'.'})
	for i, t := range thousands {
		if i > 0 && len(t) != 3 || i == 0 && len(thousands) > 1 && len(bytes.TrimLeft(t, "+-")) > 3 {
			return []byte{','}
		}
	}
	number := bytes.Join(thousands, nil)
	if comma {
		number = append(append(number, '.'), fraction...)
	}
	return number
}

// isPhone reports whether a text is a plus sign and seven or more digits. Such a value is not
// numeric.
func isPhone(text []byte) bool {
	return len(text) > 7 && text[0] == '+' && bytes.IndexFunc(text[1:], func(c rune) bool { return c < '0' || c > '9' }) < 0
}

// word returns the value of true or false, in any case.
func word(text []byte) (value, ok bool) {
	switch len(text) {
	case 4:
		ok = bytes.EqualFold(text, []byte("true"))
		return ok, ok
	case 5:
		return false, bytes.EqualFold(text, []byte("false"))
	}
	return false, false
}

func trimBlanks(text []byte) []byte { return bytes.Trim(text, " \t") }

// unescape puts one quote in place of each two.
func (csvText) unescape(to, text []byte) []byte {
	for {
		n := nearQuote(text)
		if n >= 0 { // as in JSON
			to = binary.LittleEndian.AppendUint64(to, binary.LittleEndian.Uint64(text))[:len(to)+n+1]
		} else if n = bytes.IndexByte(text, '"'); n >= 0 && n+1 < len(text) {
			to = append(to, text[:n+1]...)
		} else {
			return append(to, text...)
		}
		if text = text[n+1:]; text[0] == '"' {
			text = text[1:]
		}
	}
}

// nearQuote returns the index of the first quote among the first eight bytes of a longer text, or
// else -1.
func nearQuote(text []byte) int {
	if len(text) <= 8 {
		return -1
	}
	w := binary.LittleEndian.Uint64(text) ^ '"'*ones
	if found := (w - ones) &^ w & (0x80 * ones); found != 0 {
		return bits.TrailingZeros64(found) / 8
	}
	return -1
}
