package function

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"strings"

	"github.com/eau2db/eau2/internal/calendar"
)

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

// strftime takes the date and the format in any order, because DuckDB and SQLite differ.
func strftime(dst []byte, date, format string) ([]byte, error) {
	if strings.IndexByte(date, '%') >= 0 {
		date, format = format, date
	}
	m, ok := parseDateTime(date)
	if !ok {
		return nil, errNull
	}
	format, err := fromC(format)
	return m.format(dst, format), err
}

// cWriter returns the writer of a format with the codes of strftime.
func cWriter(format string) (dateWriter, error) {
	format, err := fromC(format)
	if err != nil {
		return dateWriter{}, err
	}
	return mysqlWriter(format)
}

func strptime(dst []byte, s, format string) ([]byte, error) {
	format, err := fromC(format)
	switch {
	case err != nil:
		return nil, err
	case strings.IndexByte(format, cEpoch) >= 0:
		return nil, errors.New("%s stands in formats of STRFTIME only; FROM_UNIXTIME takes such a number")
	}
	return wholeDate(dst, s, format, false, func(string) bool { return false })
}

// patterns are those of TO_CHAR and TO_DATE in PostgreSQL and Oracle, with MySQL's codes. If a
// pattern is the beginning of another one, it comes later.
var patterns = []struct{ pattern, code string }{
	{"FMDD", "%e"}, {"FMMM", "%c"}, {"FM", ""}, {"YYYY", "%Y"}, {"YY", "%y"}, {"IYYY", "%x"}, {"IW", "%v"}, {"MONTH", "%M"}, {"MON", "%b"}, {"MM", "%m"},
	{"DDD", "%j"}, {"DD", "%d"}, {"DAY", "%W"}, {"DY", "%a"}, {"HH24", "%H"}, {"HH12", "%h"}, {"HH", "%h"}, {"MI", "%i"}, {"SS", "%s"}, {"MS", "%f"}, {"US", "%f"},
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

func toChar(dst []byte, date, format string) ([]byte, error) {
	m, ok := parseDateTime(date)
	if !ok {
		return nil, errNull
	}
	for format != "" {
		var p datePattern
		p.written, p.code, format = nextPattern(format)
		dst = p.append(dst, m)
	}
	return dst, nil
}

// patternWriter returns the writer of a format of TO_CHAR.
func patternWriter(format string) (dateWriter, error) {
	var all []datePattern
	var codes strings.Builder
	for format != "" {
		var p datePattern
		p.written, p.code, format = nextPattern(format)
		all = append(all, p)
		codes.WriteString(p.code + " ") // a code of one pattern does not go on in the next
	}
	write := func(dst []byte, m dateTime) []byte {
		for _, p := range all {
			dst = p.append(dst, m)
		}
		return dst
	}
	return dateWriter{write, codes.String()}, nil
}

// datePattern is a pattern of TO_CHAR, with its code of MySQL.
type datePattern struct{ written, code string }

func (p datePattern) append(dst []byte, m dateTime) []byte {
	start := len(dst)
	dst = m.format(dst, p.code)
	switch p.written { // as the pattern is written, so is the name
	case "MONTH", "MON", "DAY", "DY":
		copy(dst[start:], bytes.ToUpper(dst[start:]))
	case "month", "mon", "day", "dy":
		copy(dst[start:], bytes.ToLower(dst[start:]))
	case "MS", "ms":
		dst = dst[:start+3]
	case "Q", "q":
		_, month, _ := calendar.Date(m.days)
		dst = append(dst, byte('0'+(month+2)/3))
	case "WW", "ww": // weeks from the first day of the year
		year, _, _ := calendar.Date(m.days)
		dst = fmt.Appendf(dst, "%02d", (m.days-calendar.Day(year, 1, 1))/7+1)
	case "W", "w": // weeks from the first day of the month
		_, _, day := calendar.Date(m.days)
		dst = append(dst, byte('0'+(day-1)/7+1))
	case "D", "d": // 1 for Sunday
		dst = append(dst, byte('1'+(weekday(m.days)+1)%7))
	}
	return dst
}

// fromPattern reads a date in a format of TO_CHAR.
func fromPattern(dst []byte, s, format string) ([]byte, error) {
	var b strings.Builder
	for format != "" {
		var code string
		_, code, format = nextPattern(format)
		b.WriteString(code)
	}
	return wholeDate(dst, s, b.String(), true, func(rest string) bool { return rest[0]-'0' > 9 }) // as in PostgreSQL
}
