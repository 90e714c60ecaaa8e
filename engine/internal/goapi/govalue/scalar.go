package govalue

import (
	"cmp"
	"fmt"
	"math"
	"strconv"
	"time"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector/nested"
	"github.com/eau2db/eau2/internal/types/decimal"
	"github.com/eau2db/eau2/internal/types/jsontext"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/internal/types/times"
)

const daySeconds = 24 * 60 * 60

// scalar returns d in the form that suits the type to, and the kind of that form. It need not be a
// value of that type. A string is valid until the next call.
func (w *writer) scalar(d *Datum, to *sqltype.Type) (column.Value, sqltype.Kind, error) {
	v, f := d.value, d.form
	if d.usesText(to) {
		v, f = column.StringValue(d.text), plainForm
	}
	switch {
	case f == timeForm:
		v, k := w.timeValue(d, to)
		return v, k, nil
	case f == durationForm && (to.Of == column.Interval || to.Of == column.Time):
		return w.spelled(w.appendDuration(w.scratch[:0], time.Duration(v.Int))), sqltype.Kind{Of: to.Of}, nil
	case f == digitsForm:
		return digitsValue(v.Str, to)
	case f == float32Form && (to.Of == column.Decimal || to.Of.IsNumber()): // 0.1, and not 0.10000000149
		w.scratch = strconv.AppendFloat(w.scratch[:0], v.Float, 'e', -1, 32)
		v.Float, _ = strconv.ParseFloat(view(w.scratch), 64)
	case f == uuidForm && to.Sub != sqltype.Blob:
		v = w.spelled(sqltype.AppendUUID(w.scratch[:0], []byte(v.Str)))
	case f == jsonForm && isJSON(to) && v.Str == "":
		v = column.Null(column.String)
	case f == jsonForm && w.typed && to.IsAnyJSON():
		if jsontext.Valid(v.Str) {
			return v, sqltype.AnyJSON.Kind, nil
		}
	case w.texts != nil && v.Valid && v.Type == column.String:
		v.Str = w.texts.read(v.Str, to)
	}
	return v, sqltype.Kind{}, nil
}

// appendDuration appends the text of an interval, and notes if that lacks nanoseconds.
func (w *writer) appendDuration(text []byte, d time.Duration) []byte {
	if d%time.Microsecond != 0 {
		w.cut = cmp.Or(w.cut, d)
	}
	return times.AppendTimeOfDay(text, d.Microseconds())
}

// spelled returns the string in b, which the caller has appended to the empty scratch buffer.
func (w *writer) spelled(b []byte) column.Value {
	w.scratch = b
	return column.StringValue(view(b))
}

func isJSON(t *sqltype.Type) bool { return t.IsNested() || t.Of == column.JSON }

// usesText reports whether the type to gets the text from MarshalText in place of the value.
func (d *Datum) usesText(to *sqltype.Type) bool {
	switch {
	case !d.hasText || to.Sub == sqltype.Blob:
		return false
	case d.form == uuidForm:
		return to.Sub != sqltype.UUID
	case to.IsZero() || isJSON(to):
		return false
	case d.isNested(), d.form == bytesForm: // plain text holds their JSON or bytes
		return !to.IsOnly(column.String)
	}
	return to.Storage == column.String && !to.Of.IsNumber()
}

// timeValue returns a time in UTC, except for a DATE. For a TIME, a time without a date, as
// time.Parse and drivers make it, is its time of day.
func (w *writer) timeValue(d *Datum, to *sqltype.Type) (column.Value, sqltype.Kind) {
	seconds, isMidnight := d.value.Int, false
	if to.Of == column.Date {
		seconds, isMidnight = w.clockForDate(seconds, int(d.nanos), int(d.offset))
	}
	t := time.Unix(seconds, int64(d.nanos)).UTC()
	layout, kind := time.DateTime+".999999999", sqltype.Timestamp
	switch {
	case isMidnight:
		layout, kind = time.DateOnly, sqltype.Date
	case to.Of == column.Time && t.Year() <= 1:
		layout, kind = time.TimeOnly+".999999", sqltype.TimeOfDay
	}
	return w.spelled(t.AppendFormat(w.scratch[:0], layout)), kind
}

// clockForDate returns the local time that gives an instant its day, in seconds since 1970. That is
// the time at its own offset if it is midnight there. Midnight in UTC is a date, too, unless it was
// given as a local time of the session. All others have their day in the zone of the session.
func (w *writer) clockForDate(seconds int64, nanos, offset int) (local int64, isMidnight bool) {
	own := seconds + int64(offset)
	if own%daySeconds == 0 && nanos == 0 {
		return own, true
	}
	local = seconds
	if w.zone != nil {
		local += w.zone.Ahead(seconds*1e6) / 1e6
	}
	if seconds%daySeconds == 0 && nanos == 0 && local != own {
		return seconds, true
	}
	return local, local%daySeconds == 0 && nanos == 0
}

// digitsValue returns a number as a DECIMAL. Only LONG_DIGITS take one that is too long for that.
func digitsValue(digits string, to *sqltype.Type) (column.Value, sqltype.Kind, error) {
	if v, ok := nested.ParseDecimal(digits); ok {
		return v, sqltype.Numeric.Kind, nil
	}
	if to.Of == column.LongDigits {
		return column.StringValue(digits), digitsType.Kind, nil
	}
	const message = "%.100s is no DECIMAL of up to %d digits: pass it as a string for LONG_DIGITS"
	return column.Value{}, sqltype.Kind{}, fmt.Errorf(message, digits, decimal.MaxDigits)
}

// convert returns v as a value of the type to. A wide number may have its digits in Str.
func convert(v column.Value, to *sqltype.Type) (column.Value, error) {
	isNumberOrBool := v.Valid && v.Type != column.String
	switch {
	case isNumberOrBool && to.IsAnyJSON():
		return column.StringValue(v.String()), nil
	case v.Valid && to.IsWide():
		if n, ok := exactNumber(v); ok && (to.Storage == column.Float || n.Scale() == 0) {
			return nested.NumberValue(n, to.Storage), nil
		}
	case isNumberOrBool && v.Str != "" && to.Storage == column.Int: // the FLOAT may be a whole number
		n, ok := wholeNumber(v)
		if !ok {
			return v, fmt.Errorf("%s %s is not %s", v.Type, v, to.Storage)
		}
		return column.IntValue(n), nil
	}
	return to.Convert(v)
}

// exactNumber returns the digits of a number, or of a string that spells one.
func exactNumber(v column.Value) (n decimal.Number, ok bool) {
	switch {
	case v.Str != "":
		n, exact, ok := decimal.Parse(v.Str)
		return n, ok && exact && !math.IsInf(n.Nearest(), 0)
	case v.Type == column.Float:
		return decimal.OfFloat(v.Float), true
	}
	return decimal.OfInt(v.Int), v.Type == column.Int
}

// wholeNumber returns v as an int64, if that is its exactNumber.
func wholeNumber(v column.Value) (int64, bool) {
	n, ok := exactNumber(v)
	whole, fits := n.Int64()
	return whole, ok && fits && n.Scale() == 0
}
