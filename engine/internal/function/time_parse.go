package function

import (
	"strings"
	"unicode"

	"github.com/eau2db/eau2/internal/types/calendar"
	"github.com/eau2db/eau2/internal/types/times"
)

// date returns the day, or false if it does not exist or parts of it are missing.
func (p *dateParts) date() (days int, ok bool) {
	switch {
	case p.weekCode != 0 && p.weekday != 0 && !p.ignoresWeek:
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
	zone                      string // the zone's name, if the text has no offset
	hour12                    bool   // the hour must be from 1 to 12
	am, pm                    bool
	hasYear, hasOffset        bool
	twelveIsNoon              bool // 12 without AM or PM is noon
	ignoresWeek               bool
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
	switch {
	case p.hour12 && (h < 1 || h > 12):
		return 0, false
	case p.pm && h < 12:
		h += 12
	case h == 12 && (p.am || p.hour12 && !p.pm && !p.twelveIsNoon):
		h = 0
	}
	if h > 23 || p.minute > 59 || p.second > 59 {
		return 0, false
	}
	return int64(h)*hour + int64(p.minute)*minute + int64(p.second)*second + p.micros, true
}

// parseCode reads the part for which a code stands, unless that is one of numberCodes.
func (p *dateParts) parseCode(s string, code byte) (rest string, ok bool) {
	switch code {
	case '.':
		return strings.TrimLeftFunc(s, func(r rune) bool { return unicode.IsPunct(r) || unicode.IsSymbol(r) }), true
	case '@':
		return strings.TrimLeftFunc(s, unicode.IsLetter), true
	case '#':
		return strings.TrimLeftFunc(s, unicode.IsDigit), true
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
		p.am = !p.pm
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
	}
	return p.parseDateCode(s, code)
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
	case 'M', 'b':
		return name(s, monthNames[:], code == 'b', &p.month)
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
	number, end := readDigits(s[:min(most, len(s))], 0, 0)
	*n = int(number)
	return s[end:], end > 0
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
		if end == 0 || end > len(name) || s[0]&^0x20 != name[0] || !strings.EqualFold(s[:end], name[:end]) {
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
