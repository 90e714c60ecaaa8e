package function

import (
	"strconv"
	"strings"

	"github.com/eau2db/eau2/internal/types/calendar"
	"github.com/eau2db/eau2/internal/types/times"
)

// resolutionOf returns a unit within which a format writes all times alike.
func resolutionOf(format string) times.Unit {
	switch {
	case hasCode(format, "isSfTr"+string(cMillis)+string(cEpoch)):
		return times.Micro
	case hasCode(format, timeCodes):
		return hour * times.Micro
	}
	return times.Day
}

// Some codes of strftime mean something else in MySQL, or nothing. In formats they are these bytes,
// which stand for no letter: see fromC.
const (
	cYear     = '\x01' // %y: 69 is 1969
	cWeekday  = '\x02' // %u: 1 for Monday to 7
	cWeek     = '\x03' // %W: week 1 begins with the first Monday
	cMillis   = '\x04' // %g
	cZone     = '\x05' // %z
	cZoneName = '\x06' // %Z
	cEpoch    = '\x0e' // %s: seconds since 1970
	cNoZeros  = '\x0f' // the - of %-d: no zeros at the start of the next code
)

// These codes stand for a part of a date, and for a part of a time.
const (
	dateCodes = "YymcMbdeDjWawUuVvXx" + string(cYear) + string(cWeekday) + string(cWeek) + string(cEpoch)
	timeCodes = "HkhIlisSfpTr" + string(cMillis) + string(cZone) + string(cZoneName)
)

// hasCode reports whether a format has at least one of the codes.
func hasCode(format, codes string) bool {
	for i := 0; i+1 < len(format); i++ {
		if format[i] == '%' {
			i++
			if format[i] == cNoZeros && i+1 < len(format) {
				i++
			}
			if strings.IndexByte(codes, format[i]) >= 0 {
				return true
			}
		}
	}
	return false
}

// timeFormat is TIME_FORMAT. The time may have more than 24 hours. Codes for dates make the result
// NULL.
func timeFormat() Overload {
	writers := formatCache[*dateWriter]{compile: func(format string) (*dateWriter, error) {
		w := &dateWriter{longHours: true}
		return w, w.addFormat(format)
	}}
	return text2(func(dst []byte, s, format string) ([]byte, error) {
		w, err := writers.get(format)
		if err != nil {
			return nil, err
		}
		t, ok := parseClock(s)
		if !ok || w.hasDate {
			return nil, errNull
		}
		if t < 0 {
			dst, t = append(dst, '-'), -t
		}
		return w.append(dst, dateTime{micros: t}), nil
	})
}

// appendCode appends the part of m for which a code stands.
func (m dateTime) appendCode(dst []byte, code byte) []byte {
	h := int(m.micros / hour)
	h12 := (h+11)%12 + 1
	switch code {
	case 'H':
		if h >= 100 {
			dst = append(dst, byte('0'+h/100))
		}
		return append2(dst, h)
	case 'k':
		return strconv.AppendInt(dst, int64(h), 10)
	case 'h', 'I':
		return append2(dst, h12)
	case 'l':
		return strconv.AppendInt(dst, int64(h12), 10)
	case 'i':
		return append2(dst, int(m.micros/minute%60))
	case 's', 'S':
		return append2(dst, int(m.micros/second%60))
	case 'f':
		return appendMicros(dst, int(m.micros%second))
	case cMillis:
		return appendMicros(dst, int(m.micros%second))[:len(dst)+3]
	case cZone:
		return append(dst, "+00"...)
	case cZoneName:
		return append(dst, "UTC"...)
	case 'p':
		return append(dst, halfDay(h)...)
	case 'T':
		return appendClock(dst, m.micros-m.micros%second)
	case 'r':
		dst = appendClock(dst, int64(h12)*hour+m.micros%hour-m.micros%second)
		return append(append(dst, ' '), halfDay(h)...)
	}
	return m.appendDateCode(dst, code)
}

func halfDay(h int) string {
	if h%24 < 12 {
		return "AM"
	}
	return "PM"
}

// appendDateCode appends the part of the date for which a code stands. Other characters stand for
// themselves.
func (m dateTime) appendDateCode(dst []byte, code byte) []byte {
	y, mon, d := calendar.Date(m.days)
	switch code {
	case 'Y':
		return append4(dst, y)
	case 'y', cYear:
		return append2(dst, y)
	case cEpoch:
		return strconv.AppendInt(dst, m.sinceEpoch()/second, 10)
	case 'm':
		return append2(dst, mon)
	case 'c':
		return strconv.AppendInt(dst, int64(mon), 10)
	case 'M':
		return append(dst, monthNames[mon-1]...)
	case 'b':
		return append(dst, monthNames[mon-1][:3]...)
	case 'd':
		return append2(dst, d)
	case 'e':
		return strconv.AppendInt(dst, int64(d), 10)
	case 'D':
		return append(strconv.AppendInt(dst, int64(d), 10), ordinal(d)...)
	case 'j':
		n := int(dayOfYear(m))
		return append2(append(dst, byte('0'+n/100)), n)
	case 'W':
		return append(dst, dayNames[weekday(m.days)]...)
	case 'a':
		return append(dst, dayNames[weekday(m.days)][:3]...)
	case 'w':
		return append(dst, byte('0'+(weekday(m.days)+1)%7))
	case cWeekday:
		return append(dst, byte('1'+weekday(m.days)))
	case 'U', 'u', 'V', 'v', 'X', 'x', cWeek:
		w, year := weekOf(m.days, codeMode(code))
		if code == 'X' || code == 'x' {
			return append4(dst, year)
		}
		return append2(dst, w)
	}
	return append(dst, code)
}

// codeMode returns the mode in which a code counts weeks.
func codeMode(code byte) int {
	switch code {
	case 'U':
		return weekFirst
	case 'u':
		return weekMonday
	case cWeek:
		return weekMonday | weekFirst
	case 'V', 'X':
		return weekYear | weekFirst
	}
	return weekYear | weekMonday
}

func ordinal(d int) string {
	if d/10 != 1 {
		switch d % 10 {
		case 1:
			return "st"
		case 2:
			return "nd"
		case 3:
			return "rd"
		}
	}
	return "th"
}
