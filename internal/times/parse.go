package times

import (
	"fmt"
	"strings"
	"time"

	"github.com/eau2db/eau2/internal/calendar"
)

// Time is an instant from the year 0 to the year 9999.
type Time struct {
	Sec   int64 // since 1970-01-01 in UTC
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

// Order says how to read a date such as 01/02/2024. With the zero Order and with Unclear it is an
// odd text.
type Order uint8

// The orders. They are bits, so the orders of two values can be joined by |.
const (
	DayFirst Order = 1 << iota
	MonthFirst
	ShortYears // beside one of the two: a year may have two digits, for 1969 to 2068

	Unclear = DayFirst | MonthFirst
)

// Known reports whether o says which of day and month comes first.
func (o Order) Known() bool { return o&Unclear == DayFirst || o&Unclear == MonthFirst }

// ParseOrder returns the Order for the option dates: dmy, mdy, or "" if it is not given.
func ParseOrder(name string) (Order, error) {
	switch strings.ToLower(name) {
	case "":
		return 0, nil
	case "dmy":
		return DayFirst | ShortYears, nil
	case "mdy":
		return MonthFirst | ShortYears, nil
	}
	return 0, fmt.Errorf("dates must be 'dmy' or 'mdy', not '%s'", name)
}

// OrdersOf returns the orders in which s is a time, if it needs one: Unclear for 01/02/2024, and
// DayFirst for 31/12/2023. It returns 0 for all other strings.
func OrdersOf(s string) (o Order) {
	if _, ok := Parse(s, 0); ok {
		return 0
	}
	for _, try := range [...]Order{DayFirst, MonthFirst} {
		if _, ok := Parse(s, try); ok {
			o |= try
		}
	}
	return o
}

// Parse returns the instant of a text. The date is written as 2024-01-05, 2024/1/5, 5.1.2024,
// 5 Jan 2024, Fri, Jan 5 2024 or, in the order o, 5/1/2024. A time of day may follow, with seconds,
// a fraction, AM or PM, and Z, UTC or an offset.
func Parse(s string, o Order) (t Time, ok bool) {
	if len(s) < len("1/1/24") {
		return t, false
	}
	p := parser{s: s}
	p.blanks()
	y, m, d := p.date(o)
	if p.bad || m < 1 || m > 12 || d < 1 || d > calendar.DaysInMonth(y, m) {
		return t, false
	}
	t.Sec = int64(calendar.Day(y, m, d)) * daySeconds
	marked := p.eat('T') || p.eat('t') || p.eat(',') || p.eat(':')
	if apart := p.blanks(); marked || apart && p.s != "" {
		sec, nano := p.clock()
		t.Sec, t.Nano, t.Clock = t.Sec+int64(sec-p.zone()), int32(nano), true
	}
	return t, !p.bad && p.s == "" && t.Sec >= firstSec && t.Sec <= lastSec
}

// parser reads the parts of a time from the start of s.
type parser struct {
	s   string
	bad bool // a part was missing or wrong
}

func (p *parser) need(ok bool) { p.bad = p.bad || !ok }

func (p *parser) atDigit() bool { return p.s != "" && p.s[0]-'0' <= 9 }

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

// blanks is eat for any number of blanks.
func (p *parser) blanks() (some bool) {
	for p.eat(' ') {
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

func (p *parser) year(o Order) int {
	if o&ShortYears == 0 || len(p.s) > 2 && p.s[2]-'0' <= 9 {
		return p.number(4, 4)
	}
	return 1969 + (p.number(2, 2)+31)%100
}

// gap skips what stands between the parts of a date with the name of its month.
func (p *parser) gap() {
	mark := p.eat('-') || p.eat('/') || p.eat(',') || p.eat('.')
	p.need(p.blanks() || mark)
}

func (p *parser) date(o Order) (y, m, d int) {
	for day := time.Sunday; day <= time.Saturday && !p.atDigit(); day++ {
		if p.name(day.String()) {
			p.gap()
			break
		}
	}
	if !p.atDigit() {
		m = p.month()
		p.gap()
		d = p.number(1, 2)
		p.gap()
		return p.year(o), m, d
	}
	before := len(p.s)
	first := p.number(1, 4)
	digits := before - len(p.s)
	if len(p.s) < 2 || digits == 3 {
		return 0, 0, 0
	}
	between := p.s[0]
	if digits < 4 && p.s[1]-'0' > 9 {
		p.gap()
		m = p.month()
		p.gap()
		return p.year(o), m, first
	}
	p.need(p.eat('-') || p.eat('/') || digits < 4 && p.eat('.'))
	second := p.number(1, 2)
	p.need(p.eat(between))
	switch {
	case digits == 4:
		return first, second, p.number(1, 2)
	case between == '.', o&Unclear == DayFirst:
		return p.year(o), second, first
	case o&Unclear == MonthFirst:
		return p.year(o), first, second
	}
	return 0, 0, 0
}

// clock reads a time of day. It ignores digits beyond nanoseconds.
func (p *parser) clock() (sec, nano int) {
	hour, minute := p.number(1, 3), 0
	hasMinute := p.eat(':')
	if hasMinute {
		minute = p.number(1, 2)
	}
	if p.eat(':') {
		if sec = p.number(1, 2); p.eat('.') || p.eat(',') {
			for unit := int(1e8); p.atDigit(); unit /= 10 {
				nano += unit * p.number(1, 1)
			}
		}
	}
	p.blanks()
	if pm := p.eatWord("pm"); pm || p.eatWord("am") {
		p.need(hour <= 12)
		if hour %= 12; pm {
			hour += 12
		}
	} else {
		p.need(hasMinute)
	}
	p.need(hour < 24 && minute < 60 && sec < 60)
	return hour*3600 + minute*60 + sec, nano
}

// zone reads what may follow a time of day, and returns how many seconds it is ahead of UTC.
func (p *parser) zone() (ahead int) {
	p.blanks()
	if p.s == "" {
		return 0
	}
	named := p.eatWord("z") || p.eatWord("utc") || p.eatWord("gmt")
	if west := p.eat('-'); west || p.eat('+') {
		hours, minutes := p.number(1, 2), 0
		if p.eat(':') || p.atDigit() {
			minutes = p.number(1, 2)
		}
		p.need(hours < 24 && minutes < 60)
		if ahead = hours*3600 + minutes*60; west {
			ahead = -ahead
		}
		if p.blanks() && !named && len(p.s) <= 5 { // Go adds the zone's name: +0100 CET
			p.s = strings.TrimLeft(p.s, "ABCDEFGHIJKLMNOPQRSTUVWXYZ")
		}
	}
	p.blanks()
	return ahead
}
