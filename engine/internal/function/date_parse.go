package function

import (
	"strings"
	"unicode"

	"github.com/eau2db/eau2/internal/calendar"
	"github.com/eau2db/eau2/internal/times"
)

// strToDate reads a date in a format with MySQL's % codes. The result is NULL if s does not begin
// in this format, or if the date does not exist. It has a date and a time if the format has codes
// for both, else only one of them. If s ends early, the missing parts of the time are 0.
func strToDate(dst []byte, s, format string) ([]byte, error) {
	var p dateParts
	if _, ok := p.parse(s, format); !ok {
		return nil, errNull
	}
	return p.append(dst, format)
}

// wholeDate is strToDate for functions that do not come from MySQL. The month and the day may be
// missing in the format, and without early the year. s may end before the format only if early is
// set, and go on after it only if more says so.
func wholeDate(dst []byte, s, format string, early bool, more func(rest string) bool) ([]byte, error) {
	p := dateParts{year: 1900, hasYear: !early, month: 1, day: 1}
	rest, ok := p.parse(s, format)
	if !ok || p.early && !early || strings.TrimSpace(rest) != "" && !more(rest) {
		return nil, errNull
	}
	return p.append(dst, format)
}

// append appends the date, with what the format has codes for. It is in UTC if the string has the
// offset of a time zone.
func (p *dateParts) append(dst []byte, format string) ([]byte, error) {
	t, ok := p.clock()
	if !ok {
		return nil, errNull
	}
	hasTime := hasCode(format, timeCodes)
	if p.zone != "" {
		days, _ := p.date()
		shown := int64(days)*(day/second) + t/second
		sec, known := times.InZone(shown, p.zone)
		p.ahead = (shown - sec) * second
		if !known {
			return nil, errNull
		}
	}
	if !hasCode(format, dateCodes) {
		if !hasTime {
			return nil, errNull
		}
		return appendClock(dst, dateTime{micros: t}.addMicros(-p.ahead).micros), nil
	}
	m := dateTime{micros: t, hasTime: hasTime}
	if m.days, ok = p.date(); !ok {
		return nil, errNull
	}
	if m = m.addMicros(-p.ahead); !m.inRange() {
		return nil, errNull
	}
	return m.append(dst), nil
}

// date returns the day, or false if it does not exist or parts of it are missing.
func (p *dateParts) date() (days int, ok bool) {
	switch {
	case p.weekCode != 0 && p.weekday != 0:
		return p.weekDate()
	case !p.hasYear:
		return 0, false
	case p.yearDay > 0:
		return calendar.Day(p.year, 1, 1) + p.yearDay - 1, p.yearDay <= calendar.DaysInYear(p.year)
	case p.month < 1 || p.month > 12 || p.day < 1 || p.day > calendar.DaysInMonth(p.year, p.month):
		return 0, false
	}
	return calendar.Day(p.year, p.month, p.day), true
}

// dateParts has the parts of a date for which the format has codes.
type dateParts struct {
	year, month, day, yearDay int
	weekYear, week            int
	weekday                   int  // 1 for Monday to 7 for Sunday, or 0 if unknown
	weekYearCode, weekCode    byte // the codes that gave the year and the week, or 0
	hour, minute, second      int
	micros                    int64
	ahead                     int64  // how far the time zone is ahead of UTC, in microseconds
	zone                      string // its name, if it has that in place of an offset
	hour12, pm                bool
	hasYear, hasOffset        bool
	early                     bool // the input has ended before the format
}

// weekDate returns the date of a weekday in a week. The codes %V and %v need the year of %X and %x.
// The codes %U and %u need the year of the calendar.
func (p *dateParts) weekDate() (days int, ok bool) {
	year, ok := p.year, p.hasYear && p.weekYearCode == 0
	switch p.weekCode {
	case 'V':
		year, ok = p.weekYear, p.weekYearCode == 'X'
	case 'v':
		year, ok = p.weekYear, p.weekYearCode == 'x'
	}
	first := calendar.Day(year, 1, 1)
	if p.weekCode == 'U' || p.weekCode == 'V' { // week 1 begins with the first Sunday
		return first + 6 - weekday(first) + 7*(p.week-1) + p.weekday%7, ok
	}
	if p.weekCode == cWeek { // week 1 begins with the first Monday
		return first + (7-weekday(first))%7 + 7*(p.week-1) + p.weekday - 1, ok
	}
	first += 3 // 4 January is in week 1
	return first - weekday(first) + 7*(p.week-1) + p.weekday - 1, ok
}

// clock returns the time of the day.
func (p *dateParts) clock() (int64, bool) {
	h := p.hour
	if p.hour12 {
		if h < 1 || h > 12 {
			return 0, false
		}
		h %= 12
		if p.pm {
			h += 12
		}
	}
	if h > 23 || p.minute > 59 || p.second > 59 {
		return 0, false
	}
	return int64(h)*hour + int64(p.minute)*minute + int64(p.second)*second + p.micros, true
}

// parse reads s in a format. It returns the rest of s.
func (p *dateParts) parse(s, format string) (rest string, ok bool) {
	for i := 0; i < len(format); i++ {
		c := format[i]
		if s != "" && (s[0] <= ' ' || s[0] > 0x7f) {
			s = strings.TrimLeft(s, " \t\u00a0\u202f")
		}
		if c == ' ' || c == '\t' {
			continue
		}
		if s == "" {
			p.early = true
			break
		}
		if c == '%' && i+1 < len(format) {
			if i++; format[i] == cNoZeros && i+1 < len(format) {
				i++
			}
			if format[i] != '%' {
				if s, ok = p.parseCode(s, format[i]); !ok {
					return "", false
				}
				continue
			}
		}
		if s[0] != c {
			return "", false
		}
		s = s[1:]
	}
	return s, true
}

// parseCode reads the part for which a code stands.
func (p *dateParts) parseCode(s string, code byte) (rest string, ok bool) {
	if strings.IndexByte(dateCodes, code) >= 0 {
		return p.parseDateCode(s, code)
	}
	switch code {
	case '.':
		return strings.TrimLeftFunc(s, func(r rune) bool { return unicode.IsPunct(r) || unicode.IsSymbol(r) }), true
	case '@':
		return strings.TrimLeftFunc(s, unicode.IsLetter), true
	case '#':
		return strings.TrimLeftFunc(s, unicode.IsDigit), true
	case 'H', 'k':
		p.hour12 = false
		return digits(s, 2, &p.hour)
	case 'h', 'I', 'l':
		p.hour12 = true
		return digits(s, 2, &p.hour)
	case 'i':
		return digits(s, 2, &p.minute)
	case 's', 'S':
		return digits(s, 2, &p.second)
	case 'f', cMillis:
		if s[0]-'0' > 9 {
			return "", false
		}
		n := min(len(s), 6)
		if code == cMillis {
			n = min(n, 3)
		}
		micros, tail := fraction(s[:n])
		p.micros = micros
		return s[n-len(tail):], true
	case 'p':
		if len(s) < 2 || s[1]|0x20 != 'm' || s[0]|0x20 != 'a' && s[0]|0x20 != 'p' {
			return "", false
		}
		p.pm = s[0]|0x20 == 'p'
		return s[2:], true
	case cZone, cZoneName:
		if name := times.ZoneName(s); name != "" {
			if !p.hasOffset { // %z %Z
				p.zone = name
			}
			return s[len(name):], true
		}
		p.ahead, rest, ok = offset(s)
		p.hasOffset, p.zone = true, ""
		return rest, ok
	case 'T':
		return p.parse(s, "%H:%i:%s")
	case 'r':
		return p.parse(s, "%h:%i:%s %p")
	}
	return "", false
}

// parseDateCode reads the part of a date for which a code stands.
func (p *dateParts) parseDateCode(s string, code byte) (rest string, ok bool) {
	switch code {
	case 'Y', 'y', cYear:
		p.hasYear = true
		most, century := 2, 70
		if code == 'Y' {
			most = 4
		} else if code == cYear {
			century = 69
		}
		if rest, ok = digits(s, most, &p.year); len(s)-len(rest) <= 2 {
			if p.year < century {
				p.year += 100
			}
			p.year += 1900
		}
		return rest, ok
	case 'm', 'c':
		return digits(s, 2, &p.month)
	case 'M', 'b':
		return name(s, monthNames[:], code == 'b', &p.month)
	case 'd', 'e':
		return digits(s, 2, &p.day)
	case 'D':
		if rest, ok = digits(s, 2, &p.day); !ok || len(rest) < 2 {
			return "", false
		}
		return rest[2:], true
	case 'j':
		return digits(s, 3, &p.yearDay)
	case 'W', 'a':
		return name(s, dayNames[:], code == 'a', &p.weekday)
	case 'w':
		rest, ok = digits(s, 1, &p.weekday)
		ok = ok && p.weekday < 7
		if p.weekday == 0 {
			p.weekday = 7
		}
		return rest, ok
	case cWeekday:
		rest, ok = digits(s, 1, &p.weekday)
		return rest, ok && p.weekday > 0 && p.weekday < 8
	case 'U', 'u', 'V', 'v', cWeek:
		p.weekCode = code
		rest, ok = digits(s, 2, &p.week)
		return rest, ok && p.week <= 53 && (p.week > 0 || code != 'V' && code != 'v')
	case 'X', 'x':
		p.weekYearCode = code
		return digits(s, 4, &p.weekYear)
	}
	return "", false
}

// digits reads a number that has 1 to most digits.
func digits(s string, most int, n *int) (rest string, ok bool) {
	i := 0
	*n = 0
	for i < len(s) && i < most && s[i]-'0' <= 9 {
		*n = *n*10 + int(s[i]-'0')
		i++
	}
	return s[i:], i > 0
}

// name reads one of the names, in upper or lower case, and sets n to its number, counted from 1.
// The end of a name may be missing if only one name has this beginning. Short names have three
// letters.
func name(s string, names []string, short bool, n *int) (rest string, ok bool) {
	end := 0
	for end < len(s) && s[end]|0x20 >= 'a' && s[end]|0x20 <= 'z' {
		end++
	}
	found := 0
	for i, name := range names {
		if short {
			name = name[:3]
		}
		if end == 0 || end > len(name) || !strings.EqualFold(s[:end], name[:end]) {
			continue
		}
		found++
		*n = i + 1
		if end == len(name) {
			return s[end:], true
		}
	}
	return s[end:], found == 1
}
