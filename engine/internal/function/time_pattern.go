package function

import (
	"cmp"
	"errors"
	"fmt"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/types/calendar"
	"github.com/eau2db/eau2/internal/types/times"
)

// formatLanguage is a language of formats for times, such as that of STRFTIME.
type formatLanguage struct {
	reader   func(format string) (*dateReader, error)
	writer   func(format string) (*dateWriter, error)
	anyOrder bool // the format may come before the date to write, because DuckDB and SQLite differ
}

var (
	mysqlFormats   = &formatLanguage{reader: mysqlReader, writer: mysqlWriter}
	cFormats       = &formatLanguage{reader: cReader, writer: cWriter, anyOrder: true}
	patternFormats = &formatLanguage{reader: patternReader, writer: patternWriter}
)

// sample returns some time in a format, and the kind of what is read from that. The kind is NoKind
// if it cannot be read.
func (l *formatLanguage) sample(format string) (string, column.TextKind) {
	w, err := l.writer(format)
	if err != nil {
		return "", column.NoKind
	}
	r, err := l.reader(format)
	if err != nil {
		return "", column.NoKind
	}
	text := string(w.append(nil, dateTime{days: calendar.Day(2001, 2, 3), micros: 4*hour + 5*minute + 6*second}))
	switch _, ok := r.read(text); {
	case !ok:
		return "", column.NoKind
	case !r.hasDate:
		return text, column.Time
	case !r.hasTime:
		return text, column.Date
	}
	return text, column.Timestamp
}

// cCodes has MySQL's codes for those of strftime in C and DuckDB, where they differ.
var cCodes = map[byte]string{
	'A': "%W", 'B': "%M", 'D': "%m/%d/%" + string(cYear), 'F': "%Y-%m-%d", 'G': "%x", 'M': "%i", 'R': "%H:%i", 'V': "%v", 'X': "%H:%i:%s",
	'c': "%Y-%m-%d %H:%i:%s", 'h': "%b", 'n': "\n", 't': "\t", 'x': "%Y-%m-%d",
	'y': "%" + string(cYear), 'u': "%" + string(cWeekday), 'W': "%" + string(cWeek), 'g': "%" + string(cMillis),
	'z': "%" + string(cZone), 'Z': "%" + string(cZoneName), 's': "%" + string(cEpoch),
}

// fromC returns a format with the codes of strftime as one with MySQL's codes.
func fromC(format string) (string, error) {
	var b strings.Builder
	for {
		i := strings.IndexByte(format, '%')
		if i < 0 || i+1 == len(format) {
			b.WriteString(format)
			return b.String(), nil
		}
		b.WriteString(format[:i])
		format = format[i+1:]
		if format[0] == '-' && len(format) > 1 && strings.IndexByte("dmyHIMSj", format[1]) >= 0 {
			b.WriteString("%" + string(cNoZeros))
			code := cmp.Or(cCodes[format[1]], "%"+format[1:2])
			b.WriteString(code[1:])
			format = format[2:]
			continue
		}
		switch other := cCodes[format[0]]; {
		case other != "":
			b.WriteString(other)
		case strings.IndexByte("HISTUYabdefjklmprw%", format[0]) >= 0:
			b.WriteString("%" + format[:1])
		default:
			return "", fmt.Errorf("unknown code %%%c in the format of a date", format[0])
		}
		format = format[1:]
	}
}

// cWriter returns the writer of a format with the codes of strftime.
func cWriter(format string) (*dateWriter, error) {
	format, err := fromC(format)
	if err != nil {
		return nil, err
	}
	return mysqlWriter(format)
}

// cReader returns the reader of a format with the codes of strftime.
func cReader(format string) (*dateReader, error) {
	format, err := fromC(format)
	switch {
	case err != nil:
		return nil, err
	case strings.IndexByte(format, cEpoch) >= 0:
		return nil, errors.New("%s stands in formats of STRFTIME only; FROM_UNIXTIME takes such a number")
	}
	r := newDateReader(format)
	r.missing = dateParts{year: 1900, hasYear: true, month: 1, day: 1, twelveIsNoon: true}
	r.ignores = func(rest string) bool { return strings.TrimSpace(rest) == "" }
	return r, nil
}

// patterns are those of TO_CHAR and TO_DATE in PostgreSQL and Oracle, with MySQL's codes. If a
// pattern is the beginning of another one, it comes later.
var patterns = []struct{ pattern, code string }{
	{"FMDD", "%e"}, {"FMMM", "%c"}, {"FM", ""}, {"YYYY", "%Y"}, {"YY", "%y"}, {"IYYY", "%x"}, {"IW", "%v"}, {"MONTH", "%M"}, {"MON", "%b"}, {"MM", "%m"},
	{"DDD", "%j"}, {"DD", "%d"}, {"DAY", "%W"}, {"DY", "%a"}, {"HH24", "%H"}, {"HH12", "%h"},
	{"HH", "%h"}, {"MI", "%i"}, {"SS", "%s"}, {"MS", "%f"}, {"US", "%f"},
	{"AM", "%p"}, {"PM", "%p"}, {"Q", ""}, {"WW", ""}, {"W", ""}, {"D", ""}, {"%", "%%"},
}

// nextPattern returns the first pattern of a format, the code for it, and the rest of the format. A
// character or quoted text that is no pattern is its own code.
func nextPattern(format string) (pattern, code, rest string) {
	if quoted, ok := strings.CutPrefix(format, `"`); ok {
		quoted, rest, _ = strings.Cut(quoted, `"`)
		return "", strings.ReplaceAll(quoted, "%", "%%"), rest
	}
	for _, p := range patterns {
		if n := len(p.pattern); len(format) >= n && strings.EqualFold(format[:n], p.pattern) {
			return format[:n], p.code, format[n:]
		}
	}
	return "", format[:1], format[1:]
}

// patternWriter returns the writer of a format of TO_CHAR.
func patternWriter(format string) (*dateWriter, error) {
	w := &dateWriter{resolution: times.Day}
	for format != "" {
		var written, code string
		written, code, format = nextPattern(format)
		if written == "MS" || written == "ms" {
			code = "%" + string(cMillis)
		} else if part := partWithoutCode(written, code); part != nil {
			w.open().then = part
			code = ""
		}
		if err := w.addFormat(code); err != nil {
			return nil, err
		}
	}
	return w, nil
}

// partWithoutCode returns a function that appends a pattern of TO_CHAR, or nil if its code does.
func partWithoutCode(written, code string) func(dst []byte, m dateTime) []byte {
	switch written {
	case "MONTH", "MON", "DAY", "DY", "month", "mon", "day", "dy": // the name has the case of the pattern
		return func(dst []byte, m dateTime) []byte {
			const lower = 'a' - 'A'
			start := len(dst)
			dst = m.appendDateCode(dst, code[1])
			for i := start; i < len(dst); i++ {
				dst[i] = dst[i]&^lower | written[0]&lower
			}
			return dst
		}
	case "Q", "q":
		return func(dst []byte, m dateTime) []byte {
			_, month, _ := calendar.Date(m.days)
			return append(dst, byte('0'+(month+2)/3))
		}
	case "WW", "ww": // weeks from the first day of the year
		return func(dst []byte, m dateTime) []byte { return append2(dst, int(dayOfYear(m)-1)/7+1) }
	case "W", "w": // weeks from the first day of the month
		return func(dst []byte, m dateTime) []byte {
			_, _, day := calendar.Date(m.days)
			return append(dst, byte('0'+(day-1)/7+1))
		}
	case "D", "d": // 1 for Sunday
		return func(dst []byte, m dateTime) []byte { return append(dst, byte('1'+(weekday(m.days)+1)%7)) }
	}
	return nil
}

// patternReader returns the reader of a format of TO_CHAR.
func patternReader(format string) (*dateReader, error) {
	var b strings.Builder
	for format != "" {
		var code string
		_, code, format = nextPattern(format)
		b.WriteString(code)
	}
	r := newDateReader(b.String())
	r.missing = dateParts{year: 1900, month: 1, day: 1}
	r.mayEndEarly = true
	r.ignores = func(rest string) bool { return rest[0]-'0' > 9 } // PostgreSQL does so
	return r, nil
}
