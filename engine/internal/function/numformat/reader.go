package numformat

import (
	"bytes"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/eau2db/eau2/internal/sqlstate"
)

// reader reads one number into the digits of its Format.
type reader struct {
	*Format
	rest     string
	sign     byte // 0 until one is found
	hasPoint bool
	decimals int // the digits after it
}

// Read appends the digits of the number in s, with a minus and a point if it has them. As in
// PostgreSQL, each pattern takes its own part of s, and the rest of s is ignored.
func (f *Format) Read(dst []byte, s string) ([]byte, error) {
	if f.has(roman | exponent) {
		return nil, sqlstate.New(sqlstate.FeatureNotSupported, "RN and EEEE only write numbers")
	}
	f.digits = f.digits[:0]
	r := reader{Format: f, rest: s}
	for i := 0; i < len(f.items) && r.rest != ""; i++ {
		r.readItem(f.items[i].pattern)
	}
	if len(f.digits) == 0 {
		return nil, sqlstate.Errorf(sqlstate.InvalidTextRepresentation, "%.100q is not a number in this format", s)
	}
	digits, scale := bytes.TrimLeft(f.digits, "0"), r.decimals+f.shift
	if len(digits)-scale > f.whole {
		return nil, sqlstate.Errorf(sqlstate.NumericValueOutOfRange, "%.100q has more digits than its format", s)
	}
	if r.sign == '-' && len(digits) > 0 {
		dst = append(dst, '-')
	}
	for range scale + 1 - len(digits) {
		dst = append(dst, '0')
	}
	dst = append(dst, digits...)
	if scale > 0 {
		dst = slices.Insert(dst, len(dst)-scale, '.')
	}
	return dst, nil
}

func (r *reader) readItem(p pattern) {
	switch p {
	case literal:
		r.skip()
	case nine, zero, point:
		r.readPosition(p)
	case comma:
		if !r.has(fillMode) {
			r.rest = strings.TrimPrefix(r.rest, ",")
		}
	case currency:
		r.skipSymbol()
	case ordinal:
		if !r.has(point) {
			r.skipSymbol()
			r.skipSymbol()
		}
	case minus, plus, plus | minus:
		if !(p&minus != 0 && r.readSign("-")) && !(p&plus != 0 && r.readSign("+")) {
			r.skipSymbol()
		}
	}
}

// readPosition reads a digit or the point, and a sign beside it.
func (r *reader) readPosition(p pattern) {
	r.rest = strings.TrimPrefix(r.rest, " ")
	if r.sign == 0 && p != point && len(r.digits) == 0 {
		if r.has(brackets) && r.readSign("<") {
			r.sign = '-'
		} else {
			r.readSign("+-")
		}
	}
	switch {
	case r.isAt(decimalDigits) && (!r.hasPoint || r.decimals < r.fraction):
		r.digits = append(r.digits, r.rest[0])
		if r.hasPoint {
			r.decimals++
		}
	case r.isAt(".") && r.has(point) && !r.hasPoint:
		r.hasPoint = true
	default:
		if !r.readLastSign(plus | minus) {
			r.rest = r.rest[min(1, len(r.rest)):]
		}
		return
	}
	r.skip()
	r.readLastSign(anchoredSign)
}

const decimalDigits = "0123456789"

func (r *reader) isAt(set string) bool { return r.rest != "" && strings.IndexByte(set, r.rest[0]) >= 0 }

func (r *reader) readSign(signs string) bool {
	if !r.isAt(signs) {
		return false
	}
	r.sign, r.rest = r.rest[0], r.rest[1:]
	return true
}

// readLastSign reads a sign after the digits, if the format has one of some patterns.
func (r *reader) readLastSign(p pattern) bool {
	isDue := r.sign == 0 && len(r.digits) > 0
	return isDue && r.has(p) && r.readSign("+-")
}

func (r *reader) skip() {
	_, size := utf8.DecodeRuneInString(r.rest)
	r.rest = r.rest[size:]
}

// skipSymbol skips a character that cannot be part of a number.
func (r *reader) skipSymbol() {
	if !r.isAt(decimalDigits + ".,+-") {
		r.skip()
	}
}
