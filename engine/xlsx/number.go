package xlsx

import (
	"bytes"
	"math"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/eau2db/eau2/internal/files/workbook"
	"github.com/eau2db/eau2/internal/types/times"
)

// numberFormat is what the format of a cell makes of its number. Only the format tells dates from
// amounts.
type numberFormat struct {
	date, clock bool   // the format shows these parts of a time
	elapsed     bool   // the format shows a duration, as [h]:mm does
	code        string // a pattern such as 00000 or INV-000, with a zero byte for each digit
	unit        string // the text around a number, such as € or kg

	sections []section // set if the format shows times only on some condition
}

func (f *numberFormat) isTime() bool { return f.date || f.clock || f.elapsed }

// builtIn returns the format with a number that a workbook need not define. Those from 27 on depend
// on the locale.
func builtIn(id int) (f numberFormat) {
	within := func(lo, hi int) bool { return id >= lo && id <= hi }
	f.date = within(14, 17) || id == 22 || within(27, 31) || within(34, 36) || within(50, 58) || within(71, 74) || id == 77 || id == 81
	f.clock = within(18, 22) || within(32, 33) || within(45, 47) || within(75, 80)
	f.elapsed = id == 46 || id == 79
	return f
}

const maxFormat = 255 // Excel's limit on the length of a format

// parseSection reads the first section of a format. more says that a semicolon and others follow.
func parseSection(s string) (f section, others string, more bool) {
	var marks, pattern []byte // all but the literal text; that text with the digits
	var unit []byte
	for i := 0; i < len(s) && !more; i++ {
		switch c, rest := s[i], s[i+1:]; c {
		case ';':
			others, more = rest, true
		case '"':
			text, _, _ := strings.Cut(rest, `"`)
			pattern, unit, i = append(pattern, text...), append(unit, text...), i+len(text)+1
		case '\\':
			_, n := utf8.DecodeRuneInString(rest)
			pattern, unit, i = append(pattern, rest[:n]...), append(unit, rest[:n]...), i+n
		case '_', '*': // padding
			_, n := utf8.DecodeRuneInString(rest)
			i += n
		case '[': // a colour, a condition, a currency, a locale or a unit
			text, _, _ := strings.Cut(rest, "]")
			f.setCondition(text)
			f.elapsed = f.elapsed || text != "" && strings.Trim(text, "hmsHMS") == ""
			i += len(text) + 1
			if len(text) > 1 && text[0] == '$' && text[1] != '-' {
				symbol, _, _ := strings.Cut(text[1:], "-")
				marks, unit = append(marks, '$'), append(unit, symbol...)
			}
		case '-', ' ', '(', ')':
			pattern = append(pattern, c)
		case '0':
			marks, pattern = append(marks, c), append(pattern, 0)
		default:
			marks = append(marks, c)
			if c == '$' || c >= utf8.RuneSelf {
				unit = append(unit, c)
			}
		}
	}
	m := strings.ToLower(string(marks))
	f.forText = strings.Contains(m, "@")
	if len(m) > 1 && len(s) <= maxFormat && strings.Trim(m, "0") == "" {
		f.numberFormat = numberFormat{code: strings.TrimSpace(string(pattern))}
		return f, others, more
	}
	f.unit = strings.Trim(string(unit), " \u00a0()+-")
	whole, _, _ := strings.Cut(m, "s.0") // the fraction of a second has digits, too
	if f.elapsed || strings.ContainsAny(whole, "0#?@") || strings.Contains(m, "general") {
		return f, others, more
	}
	f.clock = strings.ContainsAny(m, "hs")
	f.date = strings.ContainsAny(m, "yd") || !f.clock && strings.Contains(m, "m")
	f.literal = !f.isTime()
	return f, others, more
}

// appendNumber appends a stored number as a workbook.Cell has it.
func (f *numberFormat) appendNumber(b, stored []byte, date1904 bool) (workbook.Type, []byte) {
	if f.sections != nil {
		return f.appendBySection(b, stored, date1904)
	}
	isTime, from := f.isTime(), len(b)
	if !isTime && isPlain(stored) {
		return f.pad(append(b, stored...), from)
	}
	x, err := strconv.ParseFloat(string(stored), 64)
	switch {
	case err != nil || math.IsNaN(x) || math.IsInf(x, 0):
		return workbook.Error, append(b, stored...)
	case isTime && x > firstDay && x < lastDay && (!date1904 || x < lastDay-days1904):
		return f.appendTime(b, int64(math.Round(x*dayMillis)), date1904)
	}
	return f.pad(appendFloat(b, x), from)
}

// isPlain reports whether appendFloat would spell a number alike. A whole number keeps its digits,
// even if a double would not.
func isPlain(s []byte) bool {
	s = bytes.TrimPrefix(s, []byte("-"))
	point := -1
	for i, c := range s {
		if c == '.' && point < 0 && i > 0 {
			point = i
		} else if c-'0' > 9 {
			return false
		}
	}
	return len(s) > 0 && (s[0] != '0' || len(s) == 1 || point == 1) && (point < 0 || len(s) <= 16 && s[len(s)-1] > '0')
}

// appendFloat appends x without the noise of binary arithmetic, which Excel hides by showing 15
// digits: 0.30000000000000004 is 0.3. A number that needs most of these, such as 1/3, keeps all.
func appendFloat(b []byte, x float64) []byte {
	shown := strconv.AppendFloat(b, math.Abs(x), 'e', 14, 64)[len(b):]
	if x != math.Trunc(x) && string(shown[13:16]) == "000" {
		rounded, _ := strconv.ParseFloat(string(shown), 64)
		x = math.Copysign(rounded, x)
	}
	if size := math.Abs(x); size >= 1e18 || size < 1e-7 && x != 0 {
		return strconv.AppendFloat(b, x, 'e', -1, 64)
	}
	return strconv.AppendFloat(b, x, 'f', -1, 64)
}

// pad rewrites the whole number in b[from:] by the pattern of a code, if f is one.
func (f *numberFormat) pad(b []byte, from int) (workbook.Type, []byte) {
	if f.code == "" || bytes.ContainsAny(b[from:], "-.e") {
		return workbook.Number, b
	}
	places, typ := strings.Count(f.code, "\x00"), workbook.Number
	digits := strings.Repeat("0", max(places-len(b[from:]), 0)) + string(b[from:])
	b = b[:from]
	for _, c := range []byte(f.code) {
		if c != 0 {
			b, typ = append(b, c), workbook.Text
			continue
		}
		places--
		n := len(digits) - places // the first place takes those that are too many
		b, digits = append(b, digits[:n]...), digits[n:]
	}
	return typ, b
}

// Times are stored as days since 1899-12-30, or since 1904-01-01, and are exact to the millisecond.
const (
	dayMillis = 24 * 60 * 60 * 1000
	unixDay   = 25569 // 1970-01-01
	days1904  = 1462
	leapDay   = 60                   // Excel counts a February 29 in 1900, so earlier days are off by one
	firstDay  = -693594              // 0000-12-31
	lastDay   = 2958465 + 0.99999999 // just before the year 10000
)

// appendTime appends a number of milliseconds as the time or duration that f shows. It keeps the
// parts that f hides.
func (f *numberFormat) appendTime(b []byte, ms int64, date1904 bool) (workbook.Type, []byte) {
	day := ms / dayMillis
	switch {
	case f.elapsed, !f.date && (ms < 0 || day > 0 && day < 366):
		return workbook.Duration, times.AppendTimeOfDay(b, 1000*ms)
	case day == 0 && (!f.date || ms > 0 && !date1904):
		return workbook.Time, times.AppendTimeOfDay(b, 1000*ms)
	case date1904:
		ms += days1904 * dayMillis
	case ms == 0: // Excel shows a reference to an empty cell like this
		return workbook.Time, append(b, "1900-01-00"...)
	case day == leapDay:
		return workbook.Time, f.appendClock(append(b, "1900-02-29"...), ms%dayMillis)
	case ms > 0 && day < leapDay:
		ms += dayMillis
	}
	return workbook.Time, f.appendInstant(b, ms-unixDay*dayMillis)
}

// appendInstant appends milliseconds since 1970.
func (f *numberFormat) appendInstant(b []byte, ms int64) []byte {
	ofDay := (ms%dayMillis + dayMillis) % dayMillis
	return f.appendClock(times.Date.Append(b, times.Time{Sec: (ms - ofDay) / 1000}), ofDay)
}

func (f *numberFormat) appendClock(b []byte, ms int64) []byte {
	if ms == 0 && !f.clock {
		return b
	}
	return times.AppendTimeOfDay(append(b, ' '), 1000*ms)
}

// appendISO appends a time that is stored as text, as in strict files.
func (f *numberFormat) appendISO(b, stored []byte) (workbook.Type, []byte) {
	if t, ok := times.Parse(string(stored), 0); ok {
		return workbook.Time, f.appendInstant(b, 1000*t.Sec+(int64(t.Nano)+5e5)/1e6)
	}
	if stored[0] == 'P' {
		return workbook.Duration, append(b, stored...)
	}
	return workbook.Time, append(b, bytes.TrimPrefix(stored, []byte("T"))...)
}
