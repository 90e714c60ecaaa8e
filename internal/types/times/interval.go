package times

import (
	"math"
	"strconv"
	"strings"

	"github.com/eau2db/eau2/internal/types/calendar"
)

// Interval is an amount of time. The parts have their own signs.
type Interval struct {
	Months, Days int32
	Micros       int64
}

// Length returns the whole days of iv and the microseconds beyond them, with 30 days to a month.
// Intervals are compared by it.
func (iv Interval) Length() (days, micros int64) {
	days, micros = calendar.Divide(iv.Micros, DayMicros)
	return days + int64(iv.Months)*30 + int64(iv.Days), micros
}

// InDays returns the length of iv in days. It is what an interval counts as a number.
func (iv Interval) InDays() float64 {
	return float64(float64(iv.Months)*30) + float64(iv.Days) + float64(iv.Micros)/DayMicros
}

// Plus returns the sum. ok is false if a part overflows.
func (iv Interval) Plus(o Interval) (sum Interval, ok bool) {
	sum = Interval{iv.Months + o.Months, iv.Days + o.Days, iv.Micros + o.Micros}
	return sum, (sum.Months < iv.Months) == (o.Months < 0) && (sum.Days < iv.Days) == (o.Days < 0) && (sum.Micros < iv.Micros) == (o.Micros < 0)
}

// Times returns iv multiplied by x. Fractions of months become days, and fractions of days
// microseconds. ok is false if a part overflows.
func (iv Interval) Times(x float64) (product Interval, ok bool) {
	months, ofMonth := split(float64(iv.Months) * x)
	days, ofDay := split(float64(iv.Days) * x)
	more, ofDay := split(float64(ofMonth*30) + ofDay)
	days += more
	micros := math.RoundToEven(float64(float64(iv.Micros)*x) + float64(ofDay*DayMicros))
	product = Interval{int32(months), int32(days), int64(micros)}
	if x == math.Trunc(x) {
		product.Micros = iv.Micros * int64(x) // exact beyond 53 bits
	}
	return product, max(math.Abs(months), math.Abs(days)) <= math.MaxInt32 && math.Abs(micros) < math.MaxInt64
}

// split is math.Modf for a number that may have missed a whole one by a rounding error.
func split(x float64) (whole, fraction float64) {
	whole = math.Trunc(x * (1 + 1e-14))
	return whole, float64(x) - whole // x may be a product, and must not fuse
}

// Append appends iv as 1 year 2 months 3 days 04:05:06.7, without the parts that are zero.
func (iv Interval) Append(dst []byte) []byte {
	from := len(dst)
	for i, n := range [...]int32{iv.Months / 12, iv.Months % 12, iv.Days} {
		if n == 0 {
			continue
		}
		dst = append(strconv.AppendInt(dst, int64(n), 10), [...]string{" year", " month", " day"}[i]...)
		if n != 1 && n != -1 {
			dst = append(dst, 's')
		}
		dst = append(dst, ' ')
	}
	if iv.Micros != 0 || len(dst) == from {
		return AppendTimeOfDay(dst, iv.Micros)
	}
	return dst[:len(dst)-1]
}

// String returns what Append appends.
func (iv Interval) String() string { return string(iv.Append(nil)) }

// IntervalUnit returns the unit with a name such as hour, HOURS or h.
func IntervalUnit(name string) (unit Interval, ok bool) {
	if name = strings.ToLower(name); len(name) > 2 {
		name = strings.TrimSuffix(name, "s")
	}
	switch name {
	case "microsecond", "usecond", "usec", "us", "µ":
		unit.Micros = 1
	case "millisecond", "msecond", "msec", "ms":
		unit.Micros = 1e3
	case "second", "sec", "s":
		unit.Micros = 1e6
	case "minute", "min", "m":
		unit.Micros = 60e6
	case "hour", "hr", "h":
		unit.Micros = 3600e6
	case "day", "d":
		unit.Days = 1
	case "week", "w":
		unit.Days = 7
	case "month", "mon":
		unit.Months = 1
	case "quarter":
		unit.Months = 3
	case "year", "yr", "y":
		unit.Months = 12
	case "decade", "dec":
		unit.Months = 120
	case "century", "centurie", "cent", "c":
		unit.Months = 1200
	case "millennium", "millennia", "mil":
		unit.Months = 12000
	}
	return unit, unit != Interval{}
}

// ParseInterval reads numbers with units, and times of day: 1 year 2 mons -3 days 04:05:06, 1.5
// hours ago, 1h30m, 3 04:05, and P1Y2M3DT4H of ISO 8601. A last number without a unit counts
// seconds. In a text without blanks, a sign at the start is that of all parts.
func ParseInterval(s string) (sum Interval, ok bool) {
	if iv, ok := parsePlainInterval(s); ok {
		return iv, true
	}
	if micros, ok := ParseTimeOfDay(s); ok {
		return Interval{Micros: micros}, true
	}
	s, minus, ago := cutIntervalSigns(s)
	p := parser{s: s}
	iso := p.eat('P')
	isoDate := iso
	for first := true; !p.bad && (first || p.s != ""); first = false {
		if iso && p.eat('T') {
			isoDate = false
		}
		part, fits := p.intervalPart(iso, isoDate)
		sum, ok = sum.Plus(part)
		p.need(ok && fits)
		p.eat(',')
		p.blanks()
	}
	if minus != ago {
		sum, ok = sum.Times(-1)
	}
	return sum, ok && !p.bad
}

// cutIntervalSigns returns the parts of an interval, without the signs that apply to all of them.
func cutIntervalSigns(s string) (parts string, minus, ago bool) {
	parts, ago = strings.CutSuffix(strings.Trim(s, "@ \t\r\n"), " ago")
	if !strings.Contains(parts, " ") {
		parts, minus = strings.CutPrefix(parts, "-")
	}
	return parts, minus, ago
}

// UnambiguousInterval returns the text of an interval, in the usual form if dialects differ on how
// far its sign reaches, as in -1h30m.
func UnambiguousInterval(s string) string {
	parts, minus, _ := cutIntervalSigns(s)
	afterFirstNumber := strings.TrimLeft(parts, "0123456789.:")
	if !minus || !strings.ContainsAny(afterFirstNumber, "0123456789") {
		return s
	}
	if iv, ok := ParseInterval(s); ok {
		return iv.String()
	}
	return s
}

// parsePlainInterval is ParseInterval for the usual texts of Append, without signs.
func parsePlainInterval(s string) (iv Interval, ok bool) {
	const years, months, days = 1, 2, 3
	for last := 0; s != ""; {
		n, digits := int32(0), 0
		for ; digits < min(len(s), 6) && s[digits]-'0' <= 9; digits++ {
			n = 10*n + int32(s[digits]-'0')
		}
		switch rest := s[digits:]; {
		case digits == 0:
			return iv, false
		case last < years && strings.HasPrefix(rest, " year"):
			iv.Months, s, last = 12*n, rest[len(" year"):], years
		case last < months && strings.HasPrefix(rest, " month"):
			iv.Months, s, last = iv.Months+n, rest[len(" month"):], months
		case last < days && strings.HasPrefix(rest, " day"):
			iv.Days, s, last = n, rest[len(" day"):], days
		default:
			iv.Micros, ok = parsePlainClock(s)
			return iv, ok
		}
		if s, ok = strings.CutPrefix(strings.TrimPrefix(s, "s"), " "); !ok {
			return iv, s == ""
		}
	}
	return iv, ok
}

// intervalPart reads a number with its unit, or a time of day of any length. In the date of an ISO
// duration, M stands for months.
func (p *parser) intervalPart(iso, isoDate bool) (part Interval, ok bool) {
	sign := 1.0
	if !p.eat('+') && p.eat('-') {
		sign = -1
	}
	n := p.decimal()
	if p.eat(':') {
		minutes, seconds := p.number(1, 2), 0.0
		if p.eat(':') {
			seconds = p.decimal()
		}
		part.Micros = int64(sign) * (int64(n)*3600e6 + int64(minutes)*60e6 + int64(float64(seconds*1e6)+1e-4))
		return part, minutes < 60 && seconds < 60 && n == math.Trunc(n) && n < math.MaxInt64/3600e6-1
	}
	p.blanks()
	end := 0
	for end < len(p.s) && p.s[end] >= 'A' && (!iso || end == 0) {
		end++
	}
	name := p.s[:end]
	switch p.s = p.s[end:]; {
	case name == "" && p.s == "":
		name = "s"
	case name == "" && strings.Contains(p.s[:min(len(p.s), 4)], ":"):
		name = "d"
	case name == "M" && isoDate:
		name = "mon"
	case name == "ns":
		name, n = "us", math.Floor(n/1e3)
	}
	unit, known := IntervalUnit(name)
	if unit.Months >= 12 { // a fraction of a year is whole months
		unit.Months, n = 1, math.RoundToEven(n*float64(unit.Months))
	}
	part, ok = unit.Times(sign * n)
	return part, ok && known
}

// decimal reads a number without a sign, which may have a fraction.
func (p *parser) decimal() float64 {
	n, unit, digits := 0.0, 1.0, 0
	for point := false; ; p.s = p.s[1:] {
		switch {
		case p.atDigit():
			n, digits = float64(n*10)+float64(p.s[0]-'0'), digits+1
			if point {
				unit *= 10
			}
		case !point && strings.HasPrefix(p.s, "."):
			point = true
		default:
			p.need(digits > 0 && digits <= 30)
			return n / unit
		}
	}
}
