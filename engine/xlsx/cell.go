package xlsx

import (
	"fmt"
	"math"
	"strconv"
	"strings"
	"unicode/utf16"
	"unicode/utf8"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/internal/types/times"
)

// The limits of a cell.
const (
	maxText  = 32767 // units of UTF-16
	maxWhole = 1e15  // Excel drops the digits after the 15th
)

// leastWidth returns the characters that a column needs for the format of its kind.
func leastWidth(k sqltype.Kind) int {
	switch k.Of {
	case column.Timestamp:
		return len("2024-01-05 09:30:00.000")
	case column.Amount, column.Decimal, column.Time, column.Interval:
		return 16
	}
	return len("2024-01-05")
}

// value appends the cell for a value. NULL has none.
func (w *writer) value(v *vector.Vec, i int) {
	switch k := w.Kinds.At(w.col); {
	case v.IsNull(i):
	case v.Type == column.Bool && v.Bool[i]:
		w.cell(plainStyle, `" t="b"><v>1</v></c>`)
	case v.Type == column.Bool:
		w.cell(plainStyle, `" t="b"><v>0</v></c>`)
	case v.Type == column.Int && (v.Int[i] >= maxWhole || v.Int[i] <= -maxWhole):
		w.appendAsText(v.Value(i).String(), "numbers of more than 15 digits are text, since Excel would round them")
	case v.Type == column.Int:
		w.number(float64(v.Int[i]), "0") // General shows 12 digits with an exponent
	case v.Type == column.Float && (math.IsNaN(v.Float[i]) || math.IsInf(v.Float[i], 0)):
		w.warn("Excel has only finite numbers, so others are the error #NUM!", fmt.Sprint(v.Float[i]))
		w.cell(plainStyle, `" t="e"><v>#NUM!</v></c>`)
	case v.Type == column.Float && k.Of == column.Decimal && k.Scale > 0:
		w.number(v.Float[i], "0.000000000000000"[:2+min(k.Scale, 15)])
	case v.Type == column.Float:
		w.number(v.Float[i], "")
	case k.Of == column.Date || k.Of == column.Timestamp:
		w.instant(v.Text(i), k)
	case k.Of == column.Time || k.Of == column.Interval:
		w.duration(v.Text(i), k)
	case k.Of == column.Amount:
		w.appendAmount(v.Text(i), k)
	default:
		w.text(v.Text(i))
	}
}

func (w *writer) warn(what, example string) { w.Lose(w.columns[w.col].Name, what, example) }

// cell begins a cell, up to the quote that ends its last attribute, and appends rest.
func (w *writer) cell(style int, rest string) {
	w.append(`<c r="`, w.letters[w.col], w.digits)
	if style != plainStyle {
		w.append(`" s="`, strconv.Itoa(style))
	}
	w.append(rest)
}

func (w *writer) number(x float64, format string) {
	w.cell(w.style(format), `"><v>`)
	notation := byte('f')
	if size := math.Abs(x); size >= maxWhole || size < 1e-7 && x != 0 {
		notation = 'E'
	}
	w.b = append(strconv.AppendFloat(w.b, x, notation, -1, 64), "</v></c>"...)
}

// instant appends a date or timestamp. Other strings among them stay text.
func (w *writer) instant(s string, k sqltype.Kind) {
	t, ok := k.Time(s)
	switch {
	case !ok:
		w.text(s)
	case t.Sec*1000 < (leapDay+1-unixDay)*dayMillis:
		w.appendAsText(s, "dates before March 1900 are text, since spreadsheets lack them or disagree on them")
	case !t.Clock:
		w.number(float64(t.Sec*1000/dayMillis+unixDay), "yyyy-mm-dd")
	default:
		if local, ok := w.localTime(s, k); ok && local.Sec != t.Sec {
			t = local
			w.warn("cells have no time zones, so times are those of the session's zone", s)
		} else if hasOffset(s, t, k) {
			w.warn("cells have no time zones, so times are in UTC, unless AT TIME ZONE chooses another", s)
		}
		w.days(s, (t.Sec*1000+unixDay*dayMillis)*1000+int64(t.Nano)/1000, "yyyy-mm-dd hh:mm:ss")
	}
}

// localTime returns the time that the text of an instant shows, if the session has a zone.
func (w *writer) localTime(s string, k sqltype.Kind) (_ times.Time, ok bool) {
	if !w.LocalTimes || !k.IsInstant() {
		return times.Time{}, false
	}
	offset := strings.LastIndexAny(s, "+-")
	if offset < len("2024-01-02 03:04:05") || s[len("2024")] != '-' {
		return times.Time{}, false
	}
	return k.Time(s[:offset])
}

// hasOffset reports whether the text of t has a zone other than UTC. Only one without a zone is
// moved by an offset after it.
func hasOffset(s string, t times.Time, k sqltype.Kind) bool {
	for _, utc := range []string{"Z", "UTC", "GMT", "+00", "+0000", "+00:00"} {
		if strings.HasSuffix(s, utc) {
			return false
		}
	}
	moved, ok := k.Time(s + " +00:01")
	return !ok || moved.Sec != t.Sec-60
}

// duration appends a time of day or an interval.
func (w *writer) duration(s string, k sqltype.Kind) {
	if micros, ok := times.ParseTimeOfDay(s); ok && k.Of == column.Time && micros < times.DayMicros {
		w.days(s, micros, "hh:mm:ss")
		return
	}
	iv, ok := times.ParseInterval(s)
	switch days, micros := iv.Length(); {
	case !ok:
		w.text(s)
	case iv.Months != 0 || days < 0 || micros < 0 || float64(days+1) > lastDay:
		w.appendAsText(s, "intervals that are negative or have months are text, since Excel has no such durations")
	default:
		w.days(s, days*times.DayMicros+micros, "[h]:mm:ss")
	}
}

// days appends microseconds, which s spells, as a number of days.
func (w *writer) days(s string, micros int64, format string) {
	if micros%1000 != 0 {
		w.warn("times are cut to milliseconds, unless CAST(… AS STRING) makes them text", s)
	}
	ms := micros / 1000
	if ms%1000 != 0 {
		format += ".000"
	}
	w.number(float64(ms)/dayMillis, format)
}

// appendAmount appends an amount as a number, with its unit in the format.
func (w *writer) appendAmount(s string, k sqltype.Kind) {
	a, ok := sqltype.ParseAmount(s, k.Point)
	x, finite := a.Float()
	switch {
	case !ok || !finite || a.Unclear && k.Point == 0 || len(strings.Trim(a.Plain(), "-0.")) > 15:
		w.appendAsText(s, "amounts that are unclear or have more than 15 digits are text")
	case a.Unit == "":
		w.number(x, "")
	default:
		w.number(x, `#,##0.00" `+a.Unit+`"`)
	}
}

// appendAsText appends a value for which a sheet has no type, and says why.
func (w *writer) appendAsText(s, why string) {
	w.warn(why, s)
	w.text(s)
}

// text appends a string. One that would become a formula or a number if somebody edited it gets the
// format Text.
func (w *writer) text(s string) {
	style := plainStyle
	if s != "" && strings.IndexByte("=+-@0123456789", s[0]) >= 0 {
		style = w.style("@")
	}
	w.styledText(s, style)
}

func (w *writer) styledText(s string, style int) {
	if !utf8.ValidString(s) {
		w.warn("bytes that are not UTF-8 became \ufffd", s)
	}
	if len(s) > maxText {
		units := 0
		for i, c := range s {
			if units += utf16.RuneLen(c); units > maxText {
				w.warn("text is cut to the 32,767 characters of a cell, while CSV and Parquet take all", s)
				s = s[:i]
				break
			}
		}
	}
	w.cell(style, `" t="inlineStr"><is><t`)
	if s != "" && (s[0] <= ' ' || s[len(s)-1] <= ' ' || strings.Contains(s, "\n")) {
		w.append(` xml:space="preserve"`)
	}
	w.b = append(appendEscaped(append(w.b, '>'), s), "</t></is></c>"...)
}

// appendEscaped appends s as text of XML.
func appendEscaped(b []byte, s string) []byte {
	for i, c := range s {
		looksEscaped := false
		if c == '_' && len(s)-i >= escapeBytes { // the closing _ may come from the next escape
			_, looksEscaped = escaped(s[i:i+escapeBytes-1] + "_")
		}
		switch {
		case c == '&' || c == '<' || c == '>' || c == '"' || c == '\r':
			b = append(strconv.AppendInt(append(b, "&#"...), int64(c), 10), ';')
		case c < ' ' && c != '\n' && c != '\t' || c == 0xfffe || c == 0xffff || looksEscaped:
			b = fmt.Appendf(b, "_x%04X_", c)
		default:
			b = utf8.AppendRune(b, c)
		}
	}
	return b
}
