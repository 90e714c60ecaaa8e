package function

import (
	"strings"
	"time"

	"github.com/eau2db/eau2/internal/types/calendar"
	"github.com/eau2db/eau2/internal/types/times"
)

const (
	second = 1_000_000 // microseconds
	minute = 60 * second
	hour   = 60 * minute
	day    = 24 * hour
)

// dateTime is a date, with or without a time of day.
type dateTime struct {
	days    int
	micros  int64 // the time since midnight
	hasTime bool
}

// parseDateTime reads a time as times.Parse does, to the microsecond.
func parseDateTime(s string) (dateTime, bool) {
	if m, ok := parseUsual(s); ok {
		return m, true
	}
	t, ok := times.Parse(s, 0)
	return dateTimeOf(t), ok
}

// parseUsual reads YYYY-MM-DD[ HH:MM:SS].
func parseUsual(s string) (m dateTime, ok bool) {
	if len(s) == len(time.DateTime) && s[10] == ' ' {
		m.micros, m.hasTime = parseUsualClock(s[11:])
	}
	if !m.hasTime && len(s) != len(time.DateOnly) || s[0]-'0' > 9 || s[1]-'0' > 9 {
		return m, false
	}
	y, mon, d, ok := threePairs(word(s, 2), '-')
	y += 1000*int(s[0]-'0') + 100*int(s[1]-'0')
	if !ok || mon < 1 || mon > 12 || d < 1 || d > calendar.DaysInMonth(y, mon) {
		return m, false
	}
	m.days = calendar.Day(y, mon, d)
	return m, true
}

// parseUsualClock reads HH:MM:SS before 24:00.
func parseUsualClock(s string) (micros int64, ok bool) {
	if len(s) != len(time.TimeOnly) {
		return 0, false
	}
	h, m, sec, ok := threePairs(word(s, 0), ':')
	return int64(3600*h+60*m+sec) * second, ok && h < 24 && m < 60 && sec < 60
}

// threePairs reads eight bytes such as 12:34:56.
func threePairs(w, separator uint64) (a, b, c int, ok bool) {
	const between = 1<<16 | 1<<40
	w ^= '0'*(lowBits-between) + separator*between
	pairs := 10*w + w>>8
	return int(uint8(pairs)), int(uint8(pairs >> 24)), int(uint8(pairs >> 48)), (w|(w+0x76*lowBits+9*between))&highBits == 0
}

func dateTimeOf(t times.Time) dateTime {
	m := ofEpoch(t.Sec*second + int64(t.Nano)/1000)
	m.hasTime = t.Clock
	return m
}

// offset reads '+HH[[:]MM]', and returns how far this is ahead of UTC.
func offset(s string) (ahead int64, rest string, ok bool) {
	if s[0] != '+' && s[0] != '-' {
		return 0, s, false
	}
	h, rest, ok := number2(s[1:])
	m := 0
	if minutes := strings.TrimPrefix(rest, ":"); ok && minutes != "" && minutes[0]-'0' <= 9 {
		m, rest, ok = number2(minutes)
	}
	ahead = int64(h)*hour + int64(m)*minute
	if s[0] == '-' {
		ahead = -ahead
	}
	return ahead, rest, ok && h < 24 && m < 60
}

// number2 reads one or two digits.
func number2(s string) (n int, rest string, ok bool) {
	if s == "" || s[0]-'0' > 9 {
		return 0, s, false
	}
	n = int(s[0] - '0')
	if len(s) > 1 && s[1]-'0' <= 9 {
		return n*10 + int(s[1]-'0'), s[2:], true
	}
	return n, s[1:], true
}

// maxTime is the longest time in MySQL: 838:59:59.
const maxTime = 839*hour - second

// parseTime reads a time of day, or a time of MySQL. It returns microseconds.
func parseTime(s string) (micros int64, ok bool) {
	if micros, ok = parseLongTime(s); ok {
		return micros, true
	}
	return times.ParseTimeOfDay(s)
}

// parseLongTime reads '[-]H:MM[:SS[.ffffff]]'.
func parseLongTime(s string) (micros int64, ok bool) {
	negative := false
	if s != "" && s[0] == '-' {
		negative, s = true, s[1:]
	}
	h, n := 0, 0
	for n < len(s) && n < 3 && s[n]-'0' <= 9 {
		h = h*10 + int(s[n]-'0')
		n++
	}
	if n == 0 || n == len(s) || s[n] != ':' {
		return 0, false
	}
	m, s, ok := number2(s[n+1:])
	if !ok || m > 59 {
		return 0, false
	}
	micros = int64(h)*hour + int64(m)*minute
	if s != "" {
		if s[0] != ':' {
			return 0, false
		}
		var sec int
		if sec, s, ok = number2(s[1:]); !ok || sec > 59 {
			return 0, false
		}
		micros += int64(sec) * second
		if s != "" {
			if s[0] != '.' {
				return 0, false
			}
			f, rest := fraction(s[1:])
			if rest != "" {
				return 0, false
			}
			micros += f
		}
	}
	if negative {
		micros = -micros
	}
	return micros, micros >= -maxTime && micros <= maxTime
}

// fraction reads the digits after a decimal point as microseconds. It ignores digits beyond the
// sixth.
func fraction(s string) (micros int64, rest string) {
	i, scale := 0, int64(second)
	for i < len(s) && s[i]-'0' <= 9 {
		if scale /= 10; scale > 0 {
			micros += int64(s[i]-'0') * scale
		}
		i++
	}
	return micros, s[i:]
}

// parseClock reads a time, or a date with a time. A date without a time has the time 0.
func parseClock(s string) (micros int64, ok bool) {
	if micros, ok := parseUsualClock(s); ok {
		return micros, true
	}
	if m, ok := parseDateTime(s); ok {
		return m.micros, true
	}
	return parseTime(strings.Trim(s, " "))
}

func append2(dst []byte, n int) []byte { return append(dst, byte('0'+n/10%10), byte('0'+n%10)) }

func append4(dst []byte, n int) []byte { return append2(append2(dst, n/100), n) }

// appendClock appends a time, with microseconds if they are not 0.
func appendClock(dst []byte, micros int64) []byte { return times.AppendClock(dst, micros) }

func appendMicros(dst []byte, f int) []byte {
	return append2(append2(append2(dst, f/10000), f/100), f)
}

// append appends m as a date, with its time if it has one.
func (m dateTime) append(dst []byte) []byte {
	dst = calendar.Append(dst, m.days)
	if m.hasTime {
		dst = appendClock(append(dst, ' '), m.micros)
	}
	return dst
}

// inRange reports whether the year is from 0 to 9999.
func (m dateTime) inRange() bool { return m.days >= calendar.First && m.days <= calendar.Last }

// addMicros returns m moved by n microseconds.
func (m dateTime) addMicros(n int64) dateTime {
	days := n / day
	m.micros += n % day
	switch {
	case m.micros >= day:
		m.micros -= day
		days++
	case m.micros < 0:
		m.micros += day
		days--
	}
	m.days += int(days)
	return m
}

// addMonths returns m moved by n months. If the new month does not have the day, the result is the
// last day of this month.
func (m dateTime) addMonths(n int) dateTime {
	var ok bool
	if m.days, ok = calendar.AddMonths(m.days, n); !ok {
		m.days = calendar.Last + 1
	}
	return m
}

// sinceEpoch returns the microseconds since 1970-01-01.
func (m dateTime) sinceEpoch() int64 { return int64(m.days)*day + m.micros }

// ofEpoch returns the dateTime after that many microseconds. It is the inverse of sinceEpoch.
func ofEpoch(micros int64) dateTime {
	days, rest := micros/day, micros%day
	if rest < 0 {
		days, rest = days-1, rest+day
	}
	return dateTime{days: int(days), micros: rest, hasTime: true}
}
