package times

import (
	"strings"
	"time"

	"github.com/eau2db/eau2/internal/types/calendar"
)

// Time is an instant from the year 0 to the year 9999.
type Time struct {
	Sec   int64 // seconds since 1970-01-01 in UTC
	Nano  int32
	Clock bool // the text has a time of day
}

const (
	daySeconds = 24 * 60 * 60
	firstSec   = calendar.First * daySeconds
	lastSec    = (calendar.Last+1)*daySeconds - 1
)

// UTC returns t as a time of Go.
func (t Time) UTC() time.Time { return time.Unix(t.Sec, int64(t.Nano)).UTC() }

// Parse returns the instant of a text. The date is written as 2024-01-05, 2024/1/5, 20240105,
// 5.1.2024, 5-Jan-24, Fri, Jan 5 2024, Jan 2024 or, in the order o, 5/1/2024. A time of day may
// follow, with seconds, a fraction, AM or PM, and an offset or a zone. docs/types.md has all forms.
func Parse(s string, o Order) (t Time, ok bool) {
	p := parser{s: s}
	return p.time(o)
}

func (p *parser) time(o Order) (t Time, ok bool) {
	if len(p.s) < len("1/1/24") {
		return t, false
	}
	p.blanks()
	y, m, d := p.date(o)
	if p.bad || m < 1 || m > 12 || d < 1 || d > calendar.DaysInMonth(y, m) {
		return t, false
	}
	if !p.read.Clock && p.s != "" {
		apart := p.eat(' ')
		marked := !apart && p.eatAny("Tt,:-")
		if apart = p.blanks() || apart; marked || apart && p.s != "" {
			_ = p.atDigit() || p.eatWord("at ") || p.eatWord("@ ") || p.eatWord("- ")
			p.timeOfDay()
		}
	}
	p.shown = p.read.Sec + int64(calendar.Day(y, m, d))*daySeconds
	t = Time{p.instant(p.shown), p.read.Nano, p.read.Clock}
	return t, !p.bad && p.s == "" && t.InRange()
}

// parser reads the parts of a time from the start of s.
type parser struct {
	s   string
	bad bool // a part was missing or wrong

	short  bool           // the year had two digits
	points bool           // the time of day is written as 19.30.00
	read   Time           // the time of day
	shown  int64          // the seconds of the date and time, as they are written
	zoned  bool           // an offset or a zone was read
	ahead  int            // the seconds that it is ahead of UTC
	place  *time.Location // the zone, if the offset depends on the date
}

func (p *parser) need(ok bool) { p.bad = p.bad || !ok }

func (p *parser) atDigit() bool { return p.s != "" && p.s[0]-'0' <= 9 }

// peek returns a byte of the rest, or 0 after its end.
func (p *parser) peek(i int) byte {
	if i < len(p.s) {
		return p.s[i]
	}
	return 0
}

// digits counts the digits that come next.
func (p *parser) digits() (n int) {
	for p.peek(n)-'0' <= 9 {
		n++
	}
	return n
}

// eatAny is eat for one of some bytes.
func (p *parser) eatAny(set string) bool {
	for i := range len(set) {
		if p.eat(set[i]) {
			return true
		}
	}
	return false
}

// eat skips c, and reports whether it was there.
func (p *parser) eat(c byte) bool {
	if p.s == "" || p.s[0] != c {
		return false
	}
	p.s = p.s[1:]
	return true
}

// eatWord is eat for a word in upper or lower case.
func (p *parser) eatWord(w string) bool {
	if len(p.s) < len(w) || p.s[0]|0x20 != w[0]|0x20 || !strings.EqualFold(p.s[:len(w)], w) {
		return false
	}
	p.s = p.s[len(w):]
	return true
}

// blanks is eat for any number of blanks, also those at which no line breaks.
func (p *parser) blanks() bool { return p.s != "" && p.s[0]-'!' > 0x7f-'!' && p.someBlanks() }

func (p *parser) someBlanks() (some bool) {
	for p.eat(' ') || p.peek(0) > 0x7f && (p.eatWord("\u202f") || p.eatWord("\u00a0")) {
		some = true
	}
	return some
}

// number reads from least to most digits.
func (p *parser) number(least, most int) (n int) {
	i := 0
	for ; i < most && i < len(p.s) && p.s[i]-'0' <= 9; i++ {
		n = n*10 + int(p.s[i]-'0')
	}
	p.s = p.s[i:]
	p.need(i >= least)
	return n
}

// name skips the English name of a month or weekday, or its first three letters.
func (p *parser) name(full string) bool {
	if !p.eatWord(full[:3]) {
		return false
	}
	if len(full) > 3 && !p.eatWord(full[3:]) && full == "September" {
		p.eatWord("t")
	}
	p.eat('.')
	return true
}

// month reads the name of a month, and returns its number or 0.
func (p *parser) month() int {
	for m := time.January; m <= time.December; m++ {
		if p.name(m.String()) {
			return int(m)
		}
	}
	return 0
}

// year reads four digits, or two if short allows that.
func (p *parser) year(short bool) int {
	if !short || p.digits() > 2 {
		return p.number(4, 4)
	}
	p.short = true
	return 1969 + (p.number(2, 2)+31)%100
}

// skipGap skips what stands between the parts of a date with the name of its month.
func (p *parser) skipGap() {
	mark := p.eatAny("-/,.")
	p.need(p.blanks() || mark)
}

// pair returns the number of the two digits at s[i], or a very negative one.
func pair(s string, i int) int {
	if a, b := s[i]-'0', s[i+1]-'0'; a <= 9 && b <= 9 {
		return int(a*10 + b)
	}
	return -1e5
}

func (p *parser) date(o Order) (y, m, d int) {
	if s := p.s; len(s) >= dateLen && s[2] == s[5] && (s[2] == '.' || s[2] == '/' && o.Known()) && o&YearFirst == 0 { // the most common of the slow forms
		if d, m, y = pair(s, 0), pair(s, 3), 100*pair(s, 6)+pair(s, 8); d|m|y >= 0 {
			p.s = s[dateLen:]
			if s[2] == '/' && o&MonthFirst != 0 {
				return y, d, m
			}
			return y, m, d
		}
	}
	for day := time.Sunday; day <= time.Saturday && !p.atDigit(); day++ {
		if p.name(day.String()) {
			p.skipGap()
			break
		}
	}
	digits, short := p.digits(), o&ShortYears != 0
	switch {
	case digits == 0:
		m = p.month()
		p.skipGap()
		if p.digits() == 4 && len(p.s) == 4 {
			return p.year(false), m, 1
		}
		d = p.day()
		p.skipGap()
		return p.lastYear(), m, d
	case digits == 8 || digits == 14:
		return p.compact()
	case digits == 4:
		return p.yearFirst()
	case digits == 2 && o&anyOrder == YearFirst:
		start := *p
		y, m, d = p.yearFirst()
		if !p.bad && !p.atDigit() {
			return y, m, d
		}
		*p = start // 15 Jan 2024
	}
	first := p.day()
	if isLetter(p.peek(0)) { // 15JAN2024
		m = p.month()
		return p.year(true), m, first
	}
	if p.peek(1)-'0' > 9 && (p.peek(0) != '.' || p.peek(2)-'0' > 9) {
		p.skipGap()
		m = p.month()
		p.skipGap()
		return p.lastYear(), m, first
	}
	between := p.s[0]
	p.need(between-'-' <= '/'-'-' && p.eat(between)) // one of -./
	spaced := between == '.' && p.eat(' ')
	second := p.number(1, 2)
	p.need(p.eat(between) && (!spaced || p.eat(' ')))
	switch {
	case between == '.', o&anyOrder == DayFirst:
		return p.year(short), second, first
	case o&anyOrder == MonthFirst:
		return p.year(short), first, second
	}
	return 0, 0, 0
}

func (p *parser) yearFirst() (y, m, d int) {
	y = p.year(true)
	between, least := p.peek(0), 1
	p.need(p.eatAny("-/.: "))
	spaced := between == '.' && p.eat(' ')
	if between == ':' || between == '.' && !spaced {
		least = 2 // 2024.1.2 is a version
	}
	if p.atDigit() && between != ' ' {
		m = p.number(least, 2)
	} else {
		m = p.month()
	}
	p.need(p.eat(between) && (!spaced || p.eat(' ')))
	d = p.number(least, 2)
	if spaced {
		p.eat('.')
	}
	return y, m, d
}

// compact reads 20240115, and a time of day without colons after it.
func (p *parser) compact() (y, m, d int) {
	y, m, d = p.number(4, 4), p.number(2, 2), p.number(2, 2)
	p.need(y >= 1000)
	date := p.s
	p.eatAny("T;_- ")
	if p.digits() != 6 {
		p.s = date
		return y, m, d
	}
	hour, minute, sec := p.number(2, 2), p.number(2, 2), p.number(2, 2)
	p.need(hour < 24 && minute < 60 && sec < 60)
	p.read = Time{Sec: int64(hour*3600 + minute*60 + sec), Nano: int32(p.fraction()), Clock: true}
	p.anyZone()
	return y, m, d
}

// day reads a day of the month, such as 2 or 2nd.
func (p *parser) day() int {
	d := p.number(1, 2)
	if p.peek(0) >= 'a' && p.peek(2)|0x20 < 'a' {
		_ = p.eatWord("th") || p.eatWord("st") || p.eatWord("nd") || p.eatWord("rd")
	}
	return d
}

// lastYear reads the year after the name of a month and a day. A time may stand before it.
func (p *parser) lastYear() int {
	if n := p.digits(); n > 2 || p.peek(n) != ':' {
		return p.year(true)
	}
	p.timeOfDay()
	p.blanks()
	y := p.year(false)
	if p.ahead == 0 && p.place == nil {
		p.anyZone()
	}
	return y
}

// timeOfDay reads the time of a date, and its zone.
func (p *parser) timeOfDay() {
	p.points = p.peek(2) == '.' && p.peek(5) == '.'
	sec, nano := p.clock()
	p.read = (Time{Sec: int64(sec), Nano: int32(nano), Clock: true})
	if p.s != "" {
		p.anyZone()
	}
}

// fraction reads the fraction of a second, if there is one, as nanoseconds.
func (p *parser) fraction() (nano int) {
	if p.eat('.') || p.eat(',') || p.peek(3)-'0' <= 9 && p.peek(4)-'0' > 9 && p.eat(':') {
		for unit := int(1e8); p.atDigit(); unit /= 10 {
			nano += unit * p.number(1, 1)
		}
	}
	return nano
}

// meridiem is eat for AM or P.M., whose first letter the caller has seen.
func (p *parser) meridiem() bool {
	if p.peek(1)|0x20 == 'm' && !isLetter(p.peek(2)) {
		p.s = p.s[2:]
		return true
	}
	return p.eatWord("a.m.") || p.eatWord("p.m.")
}

// clock reads a time of day. It ignores digits beyond nanoseconds.
func (p *parser) clock() (sec, nano int) {
	var hour, minute int
	hasMinute, hasSecond := true, true
	if s := p.s; len(s) >= 8 && s[2] == ':' && s[5] == ':' && pair(s, 0)|pair(s, 3)|pair(s, 6) >= 0 {
		hour, minute, sec, p.s = pair(s, 0), pair(s, 3), pair(s, 6), s[8:]
	} else {
		hour = p.number(1, 3)
		between := byte(':')
		if p.points {
			between = '.'
		}
		if hasMinute = p.eat(between); hasMinute {
			minute = p.number(1, 2)
		}
		if hasSecond = p.eat(between); hasSecond {
			sec = p.number(1, 2)
		}
	}
	if hasSecond && p.peek(0) > ' ' {
		nano = p.fraction()
	}
	p.blanks()
	if half := p.peek(0) | 0x20; (half == 'a' || half == 'p') && p.meridiem() {
		p.need(hour <= 12)
		hour %= 12
		if half == 'p' {
			hour += 12
		}
	} else {
		p.need(hasMinute)
	}
	p.need(hour < 24 && minute < 60 && sec < 60)
	return hour*3600 + minute*60 + sec, nano
}
