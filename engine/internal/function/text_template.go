package function

import (
	"cmp"
	"strconv"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
)

// template is a compiled format of PRINTF or FORMAT.
type template struct {
	slots []slot
	text  []byte // all that stands between the slots
	err   error  // the error in what follows the slots; their own errors come first
}

// slot is the place of an argument in a template.
type slot struct {
	at, arg int32       // the positions in the text, and among the arguments after the format
	writer  valueWriter // nil for the text of the value as it is
}

// valueWriter appends a row of a vector of any type, as it would append the text of its value.
type valueWriter interface {
	append(dst []byte, v *vector.Vec, row int) ([]byte, error)
}

// formatter returns the overload of PRINTF or FORMAT. compile fills an empty template from a format
// for n arguments. It does so again whenever the format changes, in the same memory.
// parse reads the part of a format for one slot.
func formatter[W valueWriter](parse func(string) (W, error), compile func(t *template, format string, n int, writers *formatCache[W]) error) Overload {
	prepare := func() Kernel {
		var t template
		writers := formatCache[W]{compile: parse}
		var format []byte // the source of t
		compiled := false
		return func(args []*vector.Vec, out *vector.Vec) error {
			for _, v := range args {
				v.Strings() // looks up the strings of a dictionary faster than row by row
			}
			formats := args[0].Str
			return eachString(out, func(dst []byte, i int) ([]byte, error) {
				if !compiled || formats[i] != string(format) {
					format, compiled = append(format[:0], formats[i]...), true
					t.slots, t.text = t.slots[:0], t.text[:0]
					t.err = compile(&t, formats[i], len(args)-1, &writers)
				}
				return t.append(dst, args[1:], i)
			})
		}
	}
	return Overload{Args: []column.Type{column.String, column.String}, Optional: 1, Variadic: true,
		AsText: true, WritesNumbers: true, Result: column.String, Prepare: prepare}
}

func (t *template) add(arg int, w valueWriter) {
	t.slots = append(t.slots, slot{int32(len(t.text)), int32(arg), w})
}

func (t *template) append(dst []byte, args []*vector.Vec, row int) (_ []byte, err error) {
	at := int32(0)
	for _, s := range t.slots {
		if s.at > at {
			dst, at = append(dst, t.text[at:s.at]...), s.at
		}
		if s.writer == nil {
			dst = appendValue(dst, args[s.arg], row)
		} else {
			dst, err = s.writer.append(dst, args[s.arg], row)
		}
		if err != nil || len(dst) > vector.MaxString {
			return nil, cmp.Or(err, vector.ErrTooLong)
		}
	}
	return append(dst, t.text[at:]...), t.err
}

// appendValue appends a number or a string as CAST writes it.
func appendValue(dst []byte, v *vector.Vec, row int) []byte {
	switch v.Type {
	case column.Int:
		return AppendInt(dst, v.Int[row])
	case column.Float:
		return column.AppendFloat(dst, v.Float[row])
	}
	return append(dst, v.Str[row]...)
}

// asFloat returns ParseFloat of the text of a value.
func asFloat(v *vector.Vec, row int) (float64, bool) {
	switch v.Type {
	case column.Int:
		return float64(v.Int[row]), true
	case column.Float:
		return v.Float[row], finite(v.Float[row])
	}
	return ParseFloat(v.Str[row])
}

// asInt returns what parse makes of the text of a value. It uses the capacity of dst.
func asInt(dst []byte, v *vector.Vec, row int, parse func(string) (int64, bool)) (int64, bool) {
	if v.Type == column.Int {
		return v.Int[row], true
	}
	return parse(stringOf(appendValue(dst[len(dst):], v, row)))
}

// layout says how a value is written and padded.
type layout struct {
	verb      byte // a verb of package fmt, or 0
	precision int  // -1 if there is none
	width     int
	align     byte // <, > or ^; 0 puts strings on the left, and numbers on the right
	fill      string
	zeros     bool   // a number is padded with zeros after its sign
	plus      string // the sign of a number that is not negative
	thousands string // the separator of thousands
}

func (l *layout) takesInt() bool {
	return l.verb == 'd' || l.verb|0x20 == 'x' || l.verb == 'o' || l.verb == 'b'
}

func (l *layout) appendString(dst []byte, v *vector.Vec, row int) []byte {
	start := len(dst)
	dst = appendValue(dst, v, row)
	if l.precision >= 0 {
		dst = dst[:start+offsetOf(stringOf(dst[start:]), int64(l.precision))]
	}
	return l.pad(dst, start, '<')
}

func (l *layout) appendInt(dst []byte, n int64) []byte {
	start := len(dst)
	switch l.verb {
	case 'd':
		dst = AppendInt(dst, n)
	case 'b':
		dst = strconv.AppendInt(dst, n, 2)
	case 'o':
		dst = strconv.AppendInt(dst, n, 8)
	default:
		dst = strconv.AppendInt(dst, n, 16)
	}
	if l.verb == 'X' {
		upperASCII(dst[start:])
	}
	return l.finishNumber(dst, start)
}

// finishNumber gives the number at dst[start:] its sign, separators and padding.
func (l *layout) finishNumber(dst []byte, start int) []byte {
	digits := start + 1
	if dst[start] != '-' {
		dst = insertCopies(dst, start, l.plus, 1)
		digits = start + len(l.plus)
	}
	if l.thousands != "" {
		_, end := readDigits(stringOf(dst), digits, 0)
		for at := end - 3; at > digits; at -= 3 {
			dst = insertCopies(dst, at, l.thousands, 1)
		}
	}
	if l.zeros {
		return insertCopies(dst, digits, "0", l.width-len(dst)+start)
	}
	return l.pad(dst, start, '>')
}

// pad fills dst[start:] up to the width. usual is the alignment if l has none.
func (l *layout) pad(dst []byte, start int, usual byte) []byte {
	if l.width == 0 {
		return dst
	}
	missing, left := l.width-int(length(stringOf(dst[start:]))), 0
	switch cmp.Or(l.align, usual) {
	case '>':
		left = missing
	case '^':
		left = missing / 2
	}
	dst = insertCopies(dst, start, l.fill, left)
	return insertCopies(dst, len(dst), l.fill, missing-left)
}

// insertCopies inserts s n times before dst[at].
func insertCopies(dst []byte, at int, s string, n int) []byte {
	size := n * len(s)
	if size <= 0 {
		return dst
	}
	dst, _ = extend(dst, size)
	copy(dst[at+size:], dst[at:])
	for range n {
		for i := range len(s) {
			dst[at] = s[i]
			at++
		}
	}
	return dst
}
