package pgtype

import (
	"bytes"
	"errors"
	"math"
	"strconv"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/engine/internal/vector/nested"
	"github.com/eau2db/eau2/internal/types/decimal"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// appendFloat appends the shortest digits that read back to x.
func appendFloat(dst []byte, x float64) []byte {
	if a := math.Abs(x); a != 0 && (a < 1e-4 || a >= 1e15) {
		return strconv.AppendFloat(dst, x, 'e', -1, 64)
	}
	return appendPlain(dst, x)
}

// appendPlain is appendFloat without exponents.
func appendPlain(dst []byte, x float64) []byte {
	if a := math.Abs(x); a < 1e-4 || a >= 1e15 {
		return strconv.AppendFloat(dst, x, 'f', -1, 64)
	}
	return bytes.TrimSuffix(column.AppendFloat(dst, x), []byte(".0"))
}

// decimal appends the text of a numeric, from a FLOAT or from LONG_DIGITS. ok is false if the value
// becomes NULL.
func (w *writer) decimal(dst []byte, v *vector.Vec, row int) (_ []byte, ok bool) {
	digits, shown := v.DigitsAt(row), 0
	if v.Scales != nil {
		shown = int(min(v.Scales[row], decimal.MaxDigits))
	}
	switch {
	case v.Type == column.String:
		digits = v.Text(row)
	case digits == "" && w.typ.AnyScale:
		return decimal.Pad(appendPlain(dst, v.Float[row]+0), len(dst), shown), true // no -0
	case digits == "":
		return appendDecimal(dst, v.Float[row], int(w.typ.Scale)), true
	}
	n, exact, ok := decimal.Parse(digits)
	if !ok {
		return w.null(dst, digits)
	}
	if !exact {
		w.lose(beyondDecimal, digits, asText)
	}
	return n.AppendFixed(dst, max(int(w.typ.Scale), n.Scale(), shown)), true
}

const beyondDecimal = "digits beyond the 38th were rounded in"

// appendDecimal appends x with scale digits after the point.
func appendDecimal(dst []byte, x float64, scale int) []byte {
	at := len(dst)
	dst = appendPlain(dst, x+0) // no -0
	_, fraction, point := strings.Cut(view(dst[at:]), ".")
	if len(fraction) > scale {
		return appendDecimal(dst[:at], sqltype.CutDigits(x, int64(scale), true), scale)
	}
	if !point && scale > 0 {
		dst = append(dst, '.')
	}
	for range scale - len(fraction) {
		dst = append(dst, '0')
	}
	return dst
}

// A binary numeric has the number of its groups of four digits, the power of 10,000 of the first
// one, one of these signs, the scale, and the groups.
const positive, negative, notANumber, plusInfinity, minusInfinity = 0, 0x4000, 0xc000, 0xd000, 0xf000

// appendNumeric appends the result of appendDecimal as a binary numeric.
func appendNumeric(dst []byte, s string) []byte {
	s, minus := strings.CutPrefix(s, "-")
	whole, fraction, _ := strings.Cut(s, ".")
	at, weight := len(dst), (len(whole)-1)/4
	dst = be.AppendUint16(append(dst, 0, 0, 0, 0, 0, 0), uint16(len(fraction)))
	end := len(dst)
	for i := len(whole) - 4*(weight+1); i < len(whole)+len(fraction); {
		group := uint16(0)
		for range 4 {
			group *= 10
			if i >= 0 && i < len(whole) {
				group += uint16(whole[i] - '0')
			} else if i >= 0 && i+1 < len(s) {
				group += uint16(s[i+1] - '0')
			}
			i++
		}
		if group == 0 && len(dst) == at+8 {
			weight--
		} else {
			dst = be.AppendUint16(dst, group)
			if group != 0 {
				end = len(dst)
			}
		}
	}
	if end > at+8 {
		be.PutUint16(dst[at:], uint16((end-at-8)/2))
		be.PutUint16(dst[at+2:], uint16(weight))
	}
	if minus {
		be.PutUint16(dst[at+4:], negative)
	}
	return dst[:end]
}

// numeric reads a binary numeric.
func (d *Decoder) numeric(data []byte) (column.Value, error) {
	if len(data) < 8 || len(data) != 8+2*int(be.Uint16(data)) {
		return d.malformed()
	}
	switch be.Uint16(data[4:]) {
	case notANumber:
		return d.finite(math.NaN())
	case plusInfinity:
		return d.finite(math.Inf(1))
	case minusInfinity:
		return d.finite(math.Inf(-1))
	case positive:
		d.buf = append(d.buf[:0], "0."...)
	case negative:
		d.buf = append(d.buf[:0], "-0."...)
	default:
		return d.malformed()
	}
	for rest := data[8:]; len(rest) > 0; rest = rest[2:] {
		g := be.Uint16(rest)
		if g > 9999 {
			return d.malformed()
		}
		d.buf = append(d.buf, '0'+byte(g/1000), '0'+byte(g/100%10), '0'+byte(g/10%10), '0'+byte(g%10))
	}
	d.buf = strconv.AppendInt(append(d.buf, 'e'), 4*int64(int16(be.Uint16(data[2:])))+4, 10)
	return d.float(view(d.buf))
}

// float reads the text of a float4, float8 or numeric.
func (d *Decoder) float(s string) (column.Value, error) {
	x, err := strconv.ParseFloat(s, 64)
	switch {
	case err != nil && !errors.Is(err, strconv.ErrRange) || strings.IndexByte(s, '_') >= 0:
		return d.invalid(s)
	case err != nil || x == 0 && significant(s) != "":
		return d.beyond(s)
	case d.typ.OID == Numeric && len(significant(s)) > 15:
		if n, exact, ok := decimal.Parse(s); ok {
			if !exact {
				d.lose(beyondDecimal, s, "a text keeps all digits")
			}
			return nested.DecimalValue(n), nil
		}
		d.lose(roundedToFloat, s, "a text keeps all digits")
	}
	return d.finite(x)
}

// WithDisplayScale returns v, the value of data for a numeric. If its display scale adds zeros, the
// result has that text as its digits.
func WithDisplayScale(v column.Value, binary bool, data []byte) column.Value {
	if !v.Valid {
		return v
	}
	scale := decimal.DisplayScale(view(data))
	if binary {
		scale = int(be.Uint16(data[6:]))
	}
	if n, _, ok := decimal.Parse(v.String()); ok && scale > n.Scale() {
		v.Str = string(decimal.Pad(n.Append(nil), 0, scale))
	}
	return v
}

// Store is Set for a vector that the writer of a table gets for a column of the type t.
func (d *Decoder) Store(v *vector.Vec, row int, data []byte, t *sqltype.Type) error {
	if !t.StoresDigits() {
		return d.Set(v, row, data)
	}
	x, err := d.Value(data)
	if err != nil {
		return err
	}
	if t.AnyScale && d.typ.OID == Numeric {
		x = WithDisplayScale(x, d.binary, data)
	}
	if x, err = t.Convert(x); err == nil {
		v.Set(row, x)
	}
	return err
}

const roundedToFloat = "the nearest double was taken for"

// rounded returns v for a place that has no room for the digits beside a FLOAT.
func (d *Decoder) rounded(v column.Value) column.Value {
	if v.Type == column.Float && v.Str != "" {
		d.lose(roundedToFloat, v.Str, "a text keeps all digits")
		v.Str = ""
	}
	return v
}

// significant returns a number from its first to its last digit that is not 0, without exponent.
func significant(s string) string {
	if i := strings.IndexAny(s, "eE"); i >= 0 {
		s = s[:i]
	}
	return strings.Trim(s, "+-0.")
}

func (d *Decoder) finite(x float64) (column.Value, error) {
	if x-x != 0 {
		d.lose("NULL was taken for", strconv.FormatFloat(x, 'g', -1, 64), "numbers are never NaN or infinite")
		return column.Null(column.Float), nil
	}
	return column.FloatValue(x), nil
}

// integer reads the text of an int2, int4, int8 or oid.
func (d *Decoder) integer(s string) (column.Value, error) {
	n, err := strconv.Atoi(s) // has a fast path
	x := int64(n)
	if err != nil {
		x, err = strconv.ParseInt(s, 10, 64)
	}
	unused := 64 - 8*d.typ.Len
	switch {
	case err != nil && !errors.Is(err, strconv.ErrRange):
		return d.invalid(s)
	case err == nil && d.typ.OID == Oid && x >= math.MinInt32 && x <= math.MaxUint32:
		return column.IntValue(int64(uint32(x))), nil
	case err != nil || x<<unused>>unused != x:
		return d.beyond(s)
	}
	return column.IntValue(x), nil
}
